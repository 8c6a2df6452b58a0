import { useSession } from '../../session.js';
import { AddTag, type PersonProps, RecordConsent } from './forms.js';
import { Link } from './links.js';
import { EditContact, EditTrait } from './profile-forms.js';
import { consentsOf, contactOf, tagsOf, traitsOf } from './summary.js';

/** The forms of the cards that are hidden because they are empty. */
export function FirstEntries({ hasSummary, ...props }: PersonProps & { hasSummary: boolean }) {
  const { person } = props;
  const session = useSession();
  const { linked } = person;
  return (
    <div class="row first-entries">
      {hasSummary && (
        <>
          {contactOf(person, session).length === 0 && <EditContact {...props} short="Edit contact details" />}
          {traitsOf(person).length === 0 && <EditTrait {...props} short="Add trait" />}
          {consentsOf(person).length === 0 && <RecordConsent {...props} short="Record consent" />}
          {tagsOf(person).length === 0 && <AddTag {...props} short="Add tag" />}
        </>
      )}
      {linked?.customers.length === 1 && <Link {...props} linked={linked} short="Link a customer" />}
    </div>
  );
}
