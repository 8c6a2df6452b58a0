/** The forms that append an event of the built-in customer. */
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { changeEach, useAppend } from '../../append.js';
import type { DraftKey } from '../../drafts.js';
import { printable, valueAt } from '../../format.js';
import { Change } from '../../parts/dialog.js';
import { FormField } from '../../parts/form-field.js';
import type { Outcome } from '../../parts/outcome.js';
import { mayAppend, useSession } from '../../session.js';
import { COMMON_PURPOSES } from '../segments/choices.js';
import { type LoadedPerson, loadAgain, loadHoldings, loadOwnState } from './load-person.js';
import { holdersOf } from './profile-changes.js';
import { throwAtField } from './refused-values.js';

export interface PersonProps {
  person: LoadedPerson;
  /** Reports a change, and loads the person again. */
  onDone(outcome?: Outcome): void;
}

export interface FormProps extends PersonProps {
  /** The text of the button. The default needs the title of a card beside it. */
  short?: string;
}

/** @param draftKey only of a form with fields */
function useEvents(person: LoadedPerson, type: string, draftKey?: DraftKey) {
  const session = useSession();
  const append = useAppend(draftKey);
  const appendTo = (id: string, data: object) =>
    append({ customerId: id, aggregate: 'customer' }, JSON.stringify({ type, data }));
  const addTo = (id: string, data: object) => appendTo(id, data).catch(throwAtField());
  const loadIds = () => loadAgain(person, session);
  return {
    isAllowed: mayAppend(session, 'customer', type),
    add: async (data: object) => addTo((await loadIds()).mainId, data),
    /** A consent covers only its own customer's address, so it goes to a customer with the address that the page shows. */
    async addConsent(data: { purpose: string; source?: string }) {
      const { person: profile, customers, mainId } = await loadHoldings(person, session);
      const field = data.purpose === 'sms-marketing' ? 'phone' : 'email';
      const holders = holdersOf(customers, [field], profile[field]);
      await addTo(holders.includes(mainId) ? mainId : (holders[0] ?? mainId), data);
    },
    /** Indexes and consumers see single customers, and a link may end. So each customer that `has` it gets the event. */
    async takeBack(data: object, has: (state: CustomerState) => boolean) {
      const { ids, mainId } = await loadIds();
      const states = (await Promise.all(ids.map((id) => loadOwnState(id)))) as (CustomerState | undefined)[];
      const holders = ids.filter((_, at) => states[at] && has(states[at]));
      return await changeEach(holders.length > 0 ? holders : [mainId], (id) => appendTo(id, data));
    },
  };
}

export function textOf(form: FormData, name: string): string {
  return String(form.get(name)).trim();
}

export function AddNote({ person, onDone }: PersonProps) {
  const { account, user } = useSession();
  const draftKey = [person.customerId, 'note'] as const;
  const { isAllowed, add } = useEvents(person, 'note-added', draftKey);
  return (
    <Change
      label="Add note"
      question="Add a note"
      draftKey={draftKey}
      isAllowed={isAllowed}
      run={(form) => add({ text: textOf(form, 'text'), author: user ?? account })}
      onDone={() => onDone({ text: 'The note was added.' })}
    >
      <FormField name="text" label="Note">
        <textarea class="prose" name="text" rows={5} maxLength={2000} required />
      </FormField>
    </Change>
  );
}

export function AddTag({ person, onDone, short = 'Add' }: FormProps) {
  const draftKey = [person.customerId, 'tag'] as const;
  const { isAllowed, add } = useEvents(person, 'tagged', draftKey);
  return (
    <Change
      label="Add tag"
      short={short}
      question="Add a tag"
      draftKey={draftKey}
      isAllowed={isAllowed}
      run={(form) => add({ tag: textOf(form, 'tag') })}
      onDone={() => onDone({ text: 'The tag was added.' })}
    >
      <FormField name="tag" label="Tag">
        <input name="tag" autocomplete="off" maxLength={100} placeholder="VIP" required />
      </FormField>
    </Change>
  );
}

export function RemoveTag({ person, onDone, tag }: PersonProps & { tag: string }) {
  const { isAllowed, takeBack } = useEvents(person, 'untagged');
  return (
    <Change
      label={`Remove tag ${printable(tag)}`}
      short="×"
      action="Remove tag"
      question={`Remove the tag “${printable(tag)}”?`}
      isAllowed={isAllowed}
      run={() => takeBack({ tag }, ({ tags }) => tags.includes(tag))}
      onDone={(warning) => onDone(warning ?? { text: 'The tag was removed.' })}
    >
      <p>The timeline keeps a record of it.</p>
    </Change>
  );
}

export function RecordConsent({ person, onDone, short = 'Record' }: FormProps) {
  const draftKey = [person.customerId, 'consent'] as const;
  const { isAllowed, addConsent } = useEvents(person, 'consent-given', draftKey);
  const purposes = new Set([...Object.keys(person.builtIn?.consents ?? {}), ...COMMON_PURPOSES]);
  const record = (form: FormData) =>
    addConsent({ purpose: textOf(form, 'purpose'), source: textOf(form, 'source') || undefined });
  return (
    <Change
      label="Record consent"
      short={short}
      question="Record a consent"
      draftKey={draftKey}
      isAllowed={isAllowed}
      run={record}
      onDone={() => onDone({ text: 'The consent was recorded.' })}
    >
      <FormField name="purpose" label="Purpose, in lower case and without spaces">
        <input
          name="purpose"
          list="purposes"
          autocomplete="off"
          autocapitalize="off"
          placeholder="email-marketing"
          required
        />
      </FormField>
      <datalist id="purposes">
        {[...purposes].map((purpose) => (
          <option key={purpose} value={purpose} />
        ))}
      </datalist>
      <FormField name="source" label="How it was given (optional)">
        <input name="source" autocomplete="off" maxLength={200} placeholder="On the phone" />
      </FormField>
    </Change>
  );
}

export function WithdrawConsent({ person, onDone, purpose }: PersonProps & { purpose: string }) {
  const { isAllowed, takeBack } = useEvents(person, 'consent-withdrawn');
  const isInForce = ({ consents }: CustomerState) =>
    Object.hasOwn(consents, purpose) && valueAt(consents, purpose, 'withdrawnAtMs') === undefined;
  return (
    <Change
      label={`Withdraw ${purpose}`}
      short="Withdraw"
      action="Withdraw consent"
      question={`Withdraw the consent to ${purpose}?`}
      isAllowed={isAllowed}
      run={() => takeBack({ purpose }, isInForce)}
      onDone={(warning) => onDone(warning ?? { text: 'The consent was withdrawn.' })}
    >
      <p>This applies at once, and to all linked customers.</p>
    </Change>
  );
}
