/** The forms for contact data and traits. */
import { useState } from 'preact/hooks';
import type { Profile } from '../../../src/core/shop/customer-state.js';
import { send } from '../../api.js';
import { changeEach, useAppend } from '../../append.js';
import { inWords, printable, rawText, sentence, valueAt } from '../../format.js';
import { Change } from '../../parts/dialog.js';
import { FormField } from '../../parts/form-field.js';
import type { Outcome } from '../../parts/outcome.js';
import { mayAppend, mayChange, type Session, useSession } from '../../session.js';
import { type FormProps, type PersonProps, textOf } from './forms.js';
import { type LoadedPerson, loadAgain, loadOwnProfiles, loadPerson, profileOf } from './load-person.js';
import {
  ADDRESS_FIELDS,
  contactChanges,
  eventsFor,
  identifiersIn,
  missingIn,
  type ProfileChange,
  TRAIT_TYPES,
  type TraitType,
  traitTypeOf,
  traitValueOf,
} from './profile-changes.js';
import { throwAtField } from './refused-values.js';

const CONTACT_PARTS = ['name', 'email', 'phone', 'address'];

function useProfile(person: LoadedPerson, fields: readonly string[]) {
  const session = useSession();
  const append = useAppend();
  const save = async (changes: readonly ProfileChange[], success: string): Promise<Outcome> => {
    if (changes.length === 0) return { text: 'Nothing was changed.' };
    const { now, ids, mainId } = await loadAgain(person, session);
    const events = eventsFor(changes, profileOf(now.state), await loadOwnProfiles(ids), mainId);
    const warning = await changeEach([...events.keys()], (customerId) =>
      append({ customerId, aggregate: 'customer' }, JSON.stringify(events.get(customerId))),
    ).catch(throwAtField());
    if (warning) return warning;
    const problem = await identifyBy(identifiersIn(changes), mainId, session);
    const missing = missingIn(profileOf((await loadPerson(person.customerId, session))?.state), changes);
    if (missing.length === 0)
      return problem ? { text: `${success} ${problem}`, isPartial: true } : { text: success };
    const hidden =
      `the change of ${missing.join(', ')} was recorded, but the profile does not show it. ` +
      'Look in the timeline for an event with a later date';
    return { text: sentence(hidden), isPartial: true };
  };
  // A masked account would overwrite values that it cannot see.
  const editable = fields.filter(
    (field) => !session.rights?.masked && mayAppend(session, 'customer', `${field}-changed`),
  );
  return { isAllowed: editable.length > 0, editable, save };
}

/**
 * Makes new addresses identifiers, as a report would, so that the next order finds the customer. Returns what is wrong.
 * The form sends no report, because that skips an invalid value, saves the rest, and needs the right to register customers.
 */
async function identifyBy(
  identifiers: readonly [string, unknown][],
  customerId: string,
  session: Session,
): Promise<string | undefined> {
  if (identifiers.length === 0) return undefined;
  const unfound = (kinds: string[], reason: string) =>
    `Orders and reports do not find this customer by the new ${kinds.join(' and ')}, because ${reason}.`;
  if (!mayChange(session, 'links'))
    return unfound(
      identifiers.map(([kind]) => kind),
      'your account may not link customers',
    );
  const request = { customerId, identifiers: Object.fromEntries(identifiers), passive: true };
  const { refusals } = await send<{ refusals: { kind: string }[] }>('POST', 'persons', request);
  if (refusals.length === 0) return undefined;
  return unfound(
    refusals.map(({ kind }) => kind),
    'it is somebody else’s, blocked or a placeholder',
  );
}

export function EditContact({ person, onDone, short = 'Edit' }: FormProps) {
  const { isAllowed, editable, save } = useProfile(person, CONTACT_PARTS);
  const run = (form: FormData) =>
    save(
      contactChanges(JSON.parse(textOf(form, 'shown')), (field) => textOf(form, field)),
      'The contact details were saved.',
    );
  return (
    <Change
      label="Edit contact details"
      short={short}
      action="Save"
      question="Edit the contact details"
      draftKey={[person.customerId, 'contact']}
      {...{ isAllowed, run, onDone }}
    >
      <ContactFields profile={profileOf(person.state)} editable={editable} />
    </Change>
  );
}

function ContactFields({ profile, editable }: { profile: Profile; editable: readonly string[] }) {
  // The person may be loaded again while the form is open. Edits count from what it showed first.
  const [shown] = useState(profile);
  const input = (owner: unknown, field: string, part = field) => (
    <FormField key={field} name={field} label={field === 'country' ? 'Country, such as FR' : inWords(field)}>
      <input
        name={field}
        autocomplete="off"
        readOnly={!editable.includes(part)}
        defaultValue={rawText(valueAt(owner, field))}
      />
    </FormField>
  );
  return (
    <div class="contact-fields">
      <input type="hidden" name="shown" value={JSON.stringify(shown)} />
      {['name', 'email', 'phone'].map((field) => input(shown, field))}
      {ADDRESS_FIELDS.map((field) => input(shown.address, field, 'address'))}
    </div>
  );
}

/** Without a name, it adds a trait. */
export function EditTrait({ person, onDone, name, short = 'Add' }: FormProps & { name?: string }) {
  const { isAllowed, save } = useProfile(person, ['traits']);
  const run = (form: FormData) => {
    const value = traitValueOf(textOf(form, 'type') as TraitType, textOf(form, 'value'));
    return save([{ path: ['traits', name ?? textOf(form, 'name')], value }], 'The trait was saved.');
  };
  const words =
    name === undefined
      ? { label: 'Add trait', short, question: 'Add a trait' }
      : {
          label: `Edit trait ${printable(name)}`,
          short: 'Edit',
          question: `Edit the trait “${printable(name)}”`,
        };
  return (
    <Change
      {...words}
      action="Save"
      draftKey={[person.customerId, 'trait', name ?? '']}
      {...{ isAllowed, run, onDone }}
    >
      {name === undefined && (
        <FormField name="name" label="Name">
          <input name="name" autocomplete="off" autocapitalize="off" placeholder="plan" required />
        </FormField>
      )}
      <TraitFields value={name && valueAt(profileOf(person.state).traits, name)} />
    </Change>
  );
}

const PLACEHOLDERS = { text: 'pro', number: '12.5', boolean: 'true', list: '["tea", "coffee"]' };

function TraitFields({ value }: { value: unknown }) {
  const [type, setType] = useState(traitTypeOf(value));
  return (
    <>
      <label>
        Type
        <select
          name="type"
          value={type}
          onChange={({ currentTarget }) => setType(currentTarget.value as TraitType)}
        >
          {Object.entries(TRAIT_TYPES).map(([option, text]) => (
            <option key={option} value={option}>
              {text}
            </option>
          ))}
        </select>
      </label>
      <FormField name="value" label="Value">
        <textarea
          class="prose"
          name="value"
          rows={2}
          defaultValue={rawText(value)}
          placeholder={PLACEHOLDERS[type]}
          required
        />
      </FormField>
    </>
  );
}

export function RemoveTrait({ person, onDone, name }: PersonProps & { name: string }) {
  const { isAllowed, save } = useProfile(person, ['traits']);
  return (
    <Change
      label={`Remove trait ${printable(name)}`}
      short="×"
      action="Remove trait"
      question={`Remove the trait “${printable(name)}”?`}
      isAllowed={isAllowed}
      run={() => save([{ path: ['traits', name], value: null }], 'The trait was removed.')}
      onDone={onDone}
    >
      <p>The timeline keeps its earlier values, unless you redact them there.</p>
    </Change>
  );
}
