/** The cards of the built-in customer. An empty one is not shown, and `FirstEntries` has its form. */
import { useState } from 'preact/hooks';
import { addressText, traitText } from '../../event-words.js';
import { dayText, inWords, printable, shorten } from '../../format.js';
import { Card } from '../../parts/page.js';
import { type Session, useSession } from '../../session.js';
import { AddTag, type PersonProps, RecordConsent, RemoveTag, WithdrawConsent } from './forms.js';
import { type LoadedPerson, profileOf, shownProfile } from './load-person.js';
import { NamedCustomers } from './named-customers.js';
import { EditContact, EditTrait, RemoveTrait } from './profile-forms.js';
import { UncoveredAddresses } from './uncovered-addresses.js';
import { Why } from './why.js';

const TRAITS_AT_FIRST = 8;
const TEXT_LENGTH_MAX = 200;

export function contactOf(person: LoadedPerson, session: Session) {
  const { email, phone } = shownProfile(person, session);
  return Object.entries({
    email: email && printable(email),
    phone: phone && printable(phone),
    address: addressText(person.builtIn?.profile.address),
  }).filter(([, text]) => text !== undefined);
}

export function traitsOf({ state }: LoadedPerson) {
  return Object.entries(profileOf(state).traits ?? {});
}

export function consentsOf({ builtIn }: LoadedPerson) {
  return Object.entries(builtIn?.consents ?? {});
}

export function tagsOf({ builtIn }: LoadedPerson) {
  return builtIn?.tags ?? [];
}

export function Contact(props: PersonProps) {
  const { person } = props;
  const session = useSession();
  const parts = contactOf(person, session);
  if (parts.length === 0 && !session.rights?.masked) return null;
  return (
    <Card title="Contact" aside={<EditContact {...props} />}>
      {parts.length === 0 ? (
        <p class="none">Hidden from your account, as are traits.</p>
      ) : (
        <dl class="facts">
          {parts.map(([part, text]) => (
            <div key={part}>
              <dt>{inWords(part)}</dt>
              <dd>
                <Why person={person} name={inWords(part)} path={['profile', part]}>
                  {text}
                </Why>
              </dd>
            </div>
          ))}
        </dl>
      )}
      {parts.length > 0 && consentsOf(person).length > 0 && <UncoveredAddresses person={person} />}
    </Card>
  );
}

export function Traits(props: PersonProps) {
  const { person } = props;
  const [showsAll, setShowsAll] = useState(false);
  const traits = traitsOf(person);
  if (traits.length === 0) return null;
  return (
    <Card title="Traits" aside={<EditTrait {...props} />}>
      <ul class="lines traits">
        {traits.slice(0, showsAll ? undefined : TRAITS_AT_FIRST).map(([name, value]) => (
          <li key={name}>
            <div>
              <small>{printable(name)}</small>
              <Why person={person} name={printable(name)} path={['profile', 'traits', name]}>
                {shorten(traitText(value), TEXT_LENGTH_MAX)}
              </Why>
              <NamedCustomers name={name} value={value} />
            </div>
            <EditTrait {...props} name={name} />
            <RemoveTrait {...props} name={name} />
          </li>
        ))}
        {traits.length > TRAITS_AT_FIRST && (
          <li>
            <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
              {showsAll ? 'Show fewer traits' : `Show all ${traits.length} traits`}
            </button>
          </li>
        )}
      </ul>
    </Card>
  );
}

export function Consents(props: PersonProps) {
  const { person } = props;
  const consents = consentsOf(person);
  if (consents.length === 0) return null;
  return (
    <Card title="Consents" aside={<RecordConsent {...props} />}>
      <ul class="lines">
        {consents.map(([purpose, { givenAtMs, withdrawnAtMs }]) => (
          <li key={purpose}>
            <div>
              <Why person={person} name={purpose} path={['consents', purpose]}>
                {purpose}
              </Why>{' '}
              {withdrawnAtMs === undefined ? (
                <span class="badge good">Given</span>
              ) : (
                <span class="badge">Withdrawn</span>
              )}
              <small>{dayText(withdrawnAtMs ?? givenAtMs!)}</small>
            </div>
            {withdrawnAtMs === undefined && <WithdrawConsent {...props} purpose={purpose} />}
          </li>
        ))}
      </ul>
    </Card>
  );
}

export function Tags(props: PersonProps) {
  const tags = tagsOf(props.person);
  if (tags.length === 0) return null;
  return (
    <Card title="Tags" aside={<AddTag {...props} />}>
      <ul class="chips">
        {tags.map((tag) => (
          <li key={tag}>
            <bdi>{printable(tag)}</bdi> <RemoveTag {...props} tag={tag} />
          </li>
        ))}
      </ul>
    </Card>
  );
}
