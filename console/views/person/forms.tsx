/** The forms that append an event of the built-in customer. */
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { useAppend } from '../../append.js';
import { printable, valueAt } from '../../format.js';
import { Change } from '../../parts/dialog.js';
import type { Outcome } from '../../parts/outcome.js';
import { may, useSession } from '../../session.js';
import { COMMON_PURPOSES } from '../segments/choices.js';
import { knownIds, type LoadedPerson, loadOwnState, loadPerson } from './load-person.js';

export interface PersonProps {
  person: LoadedPerson;
  /** Reports a change, and loads the person again. */
  onDone(outcome?: Outcome): void;
}

function useEvents({ customerId, state }: LoadedPerson) {
  const session = useSession();
  const append = useAppend();
  const appendTo = (id: string, type: string, data: object) =>
    append({ customerId: id, aggregate: 'customer' }, JSON.stringify({ type, data }));
  // The page may be hours old. Links may have changed, and an append would bring an erased customer back.
  const loadIds = async () => {
    const now = await loadPerson(customerId, session);
    if (now === null || (now.linked === undefined && now.state === undefined && state !== undefined))
      throw new Error('this customer was erased meanwhile, so nothing was saved');
    const ids = knownIds(now);
    return { ids, mainId: ids.includes(customerId) ? customerId : ids[0]! };
  };
  return {
    isAllowed: may(session, 'append', 'customer'),
    add: async (type: string, data: object) => appendTo((await loadIds()).mainId, type, data),
    /** Indexes and consumers see single customers, and a link may end. So each customer that `has` it gets the event. */
    async takeBack(type: string, data: object, has: (state: CustomerState) => boolean) {
      const { ids, mainId } = await loadIds();
      const states = (await Promise.all(ids.map(loadOwnState))) as (CustomerState | undefined)[];
      const holders = ids.filter((_, at) => states[at] && has(states[at]));
      for (const id of holders.length > 0 ? holders : [mainId]) await appendTo(id, type, data);
    },
  };
}

function textOf(form: FormData, name: string): string {
  return String(form.get(name)).trim();
}

export function AddNote({ person, onDone }: PersonProps) {
  const { account } = useSession();
  const { isAllowed, add } = useEvents(person);
  return (
    <Change
      label="Add note"
      question="Add a note"
      isAllowed={isAllowed}
      run={(form) => add('note-added', { text: textOf(form, 'text'), author: account })}
      onDone={() => onDone({ text: 'The note was added.' })}
    >
      <label>
        Note
        <textarea class="prose" name="text" rows={5} maxLength={2000} required />
      </label>
    </Change>
  );
}

export function AddTag({ person, onDone }: PersonProps) {
  const { isAllowed, add } = useEvents(person);
  return (
    <Change
      label="Add tag"
      short="Add"
      question="Add a tag"
      isAllowed={isAllowed}
      run={(form) => add('tagged', { tag: textOf(form, 'tag') })}
      onDone={() => onDone({ text: 'The tag was added.' })}
    >
      <label>
        Tag
        <input name="tag" autocomplete="off" maxLength={100} placeholder="VIP" required />
      </label>
    </Change>
  );
}

export function RemoveTag({ person, onDone, tag }: PersonProps & { tag: string }) {
  const { isAllowed, takeBack } = useEvents(person);
  return (
    <Change
      label={`Remove tag ${printable(tag)}`}
      short="×"
      action="Remove tag"
      question={`Remove the tag “${printable(tag)}”?`}
      isAllowed={isAllowed}
      run={() => takeBack('untagged', { tag }, ({ tags }) => tags.includes(tag))}
      onDone={() => onDone({ text: 'The tag was removed.' })}
    >
      <p>The timeline keeps a record of it.</p>
    </Change>
  );
}

export function RecordConsent({ person, onDone }: PersonProps) {
  const { isAllowed, add } = useEvents(person);
  const purposes = new Set([...Object.keys(person.builtIn?.consents ?? {}), ...COMMON_PURPOSES]);
  const record = (form: FormData) =>
    add('consent-given', { purpose: textOf(form, 'purpose'), source: textOf(form, 'source') || undefined });
  return (
    <Change
      label="Record consent"
      short="Record"
      question="Record a consent"
      isAllowed={isAllowed}
      run={record}
      onDone={() => onDone({ text: 'The consent was recorded.' })}
    >
      <label>
        Purpose, in lower case and without spaces
        <input
          name="purpose"
          list="purposes"
          autocomplete="off"
          autocapitalize="off"
          placeholder="email-marketing"
          required
        />
      </label>
      <datalist id="purposes">
        {[...purposes].map((purpose) => (
          <option key={purpose} value={purpose} />
        ))}
      </datalist>
      <label>
        How it was given (optional)
        <input name="source" autocomplete="off" maxLength={200} placeholder="On the phone" />
      </label>
    </Change>
  );
}

export function WithdrawConsent({ person, onDone, purpose }: PersonProps & { purpose: string }) {
  const { isAllowed, takeBack } = useEvents(person);
  const isInForce = ({ consents }: CustomerState) =>
    Object.hasOwn(consents, purpose) && valueAt(consents, purpose, 'withdrawnAtMs') === undefined;
  return (
    <Change
      label={`Withdraw ${purpose}`}
      short="Withdraw"
      action="Withdraw consent"
      question={`Withdraw the consent to ${purpose}?`}
      isAllowed={isAllowed}
      run={() => takeBack('consent-withdrawn', { purpose }, isInForce)}
      onDone={() => onDone({ text: 'The consent was withdrawn.' })}
    >
      <p>This applies at once, and to all linked customers.</p>
    </Change>
  );
}
