/** The forms for contact data and traits. */
import { useState } from 'preact/hooks';
import type { Profile } from '../../../src/core/shop/customer-state.js';
import { ApiError, send } from '../../api.js';
import { AppendWarning, changeEach, useAppend } from '../../append.js';
import { inWords, printable, rawText, sentence, valueAt } from '../../format.js';
import { patiently } from '../../pages.js';
import { Change } from '../../parts/dialog.js';
import { FormField } from '../../parts/form-field.js';
import type { Outcome } from '../../parts/outcome.js';
import { mayAppend, mayChange, type Session, useSession } from '../../session.js';
import { type FormProps, type PersonProps, textOf } from './forms.js';
import { type LoadedPerson, loadHoldings, loadPerson, profileOf, shownProfile } from './load-person.js';
import {
  ADDRESS_FIELDS,
  contactChanges,
  eventsFor,
  type Holdings,
  holdersOf,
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
    const events = eventsFor(changes, await loadHoldings(person, session));
    const savedIds: string[] = [];
    const problems: string[] = [];
    const appendTo = async (customerId: string) => {
      const request = () =>
        append({ customerId, aggregate: 'customer' }, JSON.stringify(events.get(customerId)));
      // Once a part is saved, the rest should follow without the user's help.
      await (savedIds.length === 0 ? request() : patiently(request)).catch((thrown) => {
        if (!(thrown instanceof AppendWarning)) throw thrown;
        problems.push(thrown.message);
      });
      savedIds.push(customerId);
    };
    const refusal = await changeEach([...events.keys()], appendTo).catch((thrown) => {
      if (savedIds.length === 0) return throwAtField()(thrown);
      const rest = [...events.keys()].filter((id) => !savedIds.includes(id));
      throw unfinished(`saved for ${savedIds.join(', ')}, but not yet for ${rest.join(', ')}`, thrown);
    });
    const names = changes.map(({ path }) => path.at(-1)).join(', ');
    const identifiers = identifiersIn(changes);
    problems.push(
      ...(await patiently(() => identifyBy(identifiers, person, session)).catch((thrown) => {
        const kinds = identifiers.map(({ path }) => path[0]).join(' and ');
        throw unfinished(
          `saved: ${names}. Orders and reports do not yet find this customer by the new ${kinds}`,
          thrown,
        );
      })),
    );
    if (refusal) return { ...refusal, text: [refusal.text, ...problems].join(' ') };
    const saved = await patiently(() => loadPerson(person.customerId, session)).catch((thrown) => {
      throw unfinished(`saved: ${names}. The profile is not checked yet`, thrown);
    });
    const missing = missingIn(profileOf(saved?.state), changes);
    if (missing.length === 0)
      return { text: [success, ...problems].join(' '), isPartial: problems.length > 0 };
    const hidden =
      `the change of ${missing.join(', ')} was recorded, but the profile does not show it. ` +
      'Look in the timeline for an event with a later date';
    return { text: [sentence(hidden), ...problems].join(' '), isPartial: true };
  };
  // A masked account would overwrite values that it cannot see.
  const editable = fields.filter(
    (field) => !session.rights?.masked && mayAppend(session, 'customer', `${field}-changed`),
  );
  return { isAllowed: editable.length > 0, editable, save };
}

/** The form stays open after this error, and its next attempt does only what is left. */
function unfinished(progress: string, thrown: unknown): Error {
  const advice = thrown instanceof ApiError && thrown.retryable ? '. Save again to finish' : '';
  return new Error(`${progress}: ${(thrown as Error).message}${advice}`, { cause: thrown });
}

/**
 * Makes new addresses identifiers of the customers that have them, as a report would, so that the next order finds the
 * person. Returns what is wrong. The form sends no report, because that skips an invalid value, and registers an account.
 */
async function identifyBy(
  changes: readonly ProfileChange[],
  person: LoadedPerson,
  session: Session,
): Promise<string[]> {
  if (changes.length === 0) return [];
  const unfound = (kinds: string[], reason: string) =>
    `Orders and reports do not find this customer by the new ${kinds.join(' and ')}, because ${reason}.`;
  if (!mayChange(session, 'links'))
    return [
      unfound(
        changes.map(({ path }) => path[0]),
        'your account may not link customers',
      ),
    ];
  const holdings = await loadHoldings(person, session);
  const refused: string[] = [];
  for (const [customerId, own] of Map.groupBy(changes, (change) => holderOf(change, holdings))) {
    if (customerId === undefined) continue;
    const identifiers = Object.fromEntries(own.map(({ path, value }) => [path[0], value]));
    const request = { customerId, identifiers, passive: true };
    const { refusals } = await send<{ refusals: { kind: string }[] }>('POST', 'persons', request);
    refused.push(...refusals.map(({ kind }) => kind));
  }
  return refused.length === 0 ? [] : [unfound(refused, 'it is somebody else’s, blocked or a placeholder')];
}

/** Undefined if the model has refused or changed the value. A device's address identifies the main customer. */
function holderOf(
  { path, value }: ProfileChange,
  { customers, devices, mainId }: Holdings,
): string | undefined {
  return (
    holdersOf(customers, path, value)[0] ?? (holdersOf(devices, path, value).length > 0 ? mainId : undefined)
  );
}

export function EditContact({ person, onDone, short = 'Edit' }: FormProps) {
  const session = useSession();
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
      <ContactFields profile={shownProfile(person, session)} editable={editable} />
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

function traitChange({ state }: LoadedPerson, name: string, value: unknown): ProfileChange {
  return { path: ['traits', name], value, shown: valueAt(profileOf(state).traits, name) };
}

/** Without a name, it adds a trait. */
export function EditTrait({ person, onDone, name, short = 'Add' }: FormProps & { name?: string }) {
  const { isAllowed, save } = useProfile(person, ['traits']);
  const run = (form: FormData) => {
    const value = traitValueOf(textOf(form, 'type') as TraitType, textOf(form, 'value'));
    return save([traitChange(person, name ?? textOf(form, 'name'), value)], 'The trait was saved.');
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
      run={() => save([traitChange(person, name, null)], 'The trait was removed.')}
      onDone={onDone}
    >
      <p>The timeline keeps its earlier values, unless you redact them there.</p>
    </Change>
  );
}
