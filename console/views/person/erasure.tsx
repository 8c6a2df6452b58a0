/** The two changes that cannot be undone. */
import { useState } from 'preact/hooks';
import {
  ApiError,
  ask,
  customerPath,
  personPath,
  type Receipt,
  type RecordedEvent,
  type Redacted,
  type RemovedPerson,
  send,
  streamPath,
} from '../../api.js';
import { dropFormDrafts } from '../../form-state.js';
import { counted, inWords, leavesOf, pathText, printable, rawText, sentence, shorten } from '../../format.js';
import { Change, checkTypedId, TypedId } from '../../parts/dialog.js';
import { FormField } from '../../parts/form-field.js';
import type { Outcome } from '../../parts/outcome.js';
import { withQuery } from '../../route.js';
import { may, useSession } from '../../session.js';
import type { PersonProps } from './forms.js';
import { throwAtField } from './refused-values.js';

const NAMED_CUSTOMERS_MAX = 10;
const TEXT_LENGTH_MAX = 60;
const REDACTED = '[redacted]';
/** By field name. A redacted event must still pass its schema. */
const REPLACEMENTS = new Map([
  ['email', 'redacted@example.invalid'],
  ['phone', '000'],
  ['country', 'ZZ'],
]);

function outcomeOf(done: string, receipt: Receipt | undefined): Outcome {
  if (receipt?.complete && receipt.database !== undefined)
    return {
      text: `${done} PostgreSQL has confirmed it. Its dead rows, its WAL, its standbys, backups and exports may still have a copy.`,
    };
  if (receipt?.complete)
    return { text: `${done} Every node has confirmed it. Backups and exports may still have a copy.` };
  const nodes =
    receipt?.nodes.filter(({ cleared }) => !cleared).map(({ address, reason }) => `${address} (${reason})`) ??
    [];
  return {
    text: `${done} Not every node has confirmed yet that its files are clear${nodes.length > 0 ? `: ${nodes.join(', ')}` : ''}.`,
    isPartial: true,
  };
}

/** Replaces the node's advice, which is meant for users of the API. */
function explainRefusal(error: unknown): never {
  if (!(error instanceof ApiError) || error.status !== 412) throw error;
  if (error.hasRelatedCustomers)
    throw new Error(error.message.replace(/add --alone.*/, 'tick the box, and erase again'));
  throw new Error(
    'the person has other customers or identifiers now, so this attempt erased nothing: reload the page',
  );
}

export function Erase({ person: { customerId, linked }, onDone }: PersonProps) {
  const session = useSession();
  const id = printable(customerId);
  const customerIds = linked?.customers.map((customer) => customer.customerId) ?? [customerId];
  const ids = customerIds.map((one) => printable(one));
  const [hasRelated, setHasRelated] = useState(false);
  const erase = async (form: FormData) => {
    checkTypedId(form, id);
    // The version makes the node refuse if the person has other customers than this dialog names.
    const path = withQuery(linked ? personPath(customerId) : customerPath(customerId), {
      version: linked?.version,
      alone: form.has('alone') || undefined,
      receipt: true,
    });
    const {
      customerIds: erasedIds,
      receipt,
      leftOut = [],
      searchFailure,
    } = await ask<Partial<RemovedPerson>>(path, { method: 'DELETE' }).catch((error) => {
      if (error instanceof ApiError && error.hasRelatedCustomers) setHasRelated(true);
      return explainRefusal(error);
    });
    dropFormDrafts(customerIds);
    const isRepeat = erasedIds?.length === 0;
    const done = isRepeat ? 'This person was already erased.' : `Erased ${counted(ids.length, 'customer')}.`;
    const outcome = outcomeOf(done, receipt);
    const remarks = [
      isRepeat && 'Search for their email address and phone number, which other customers may still have',
      leftOut.length > 0 &&
        `Not erased, although they share an email address, a number or a sale: ${leftOut.join(', ')}`,
      searchFailure && `Other customers may have the same email address or phone number: ${searchFailure}`,
    ].flatMap((text) => (text ? sentence(text) : []));
    return remarks.length === 0 ? outcome : { text: [outcome.text, ...remarks].join(' '), isPartial: true };
  };
  return (
    <Change
      label="Erase"
      question={`Erase this ${linked ? 'person' : 'customer'} for good?`}
      isDangerous
      isAllowed={may(session, 'remove', '*') && may(session, 'read', 'customer')}
      run={erase}
      onDone={onDone}
    >
      <p>
        This deletes all events and values of {counted(ids.length, 'customer')}:{' '}
        <strong>{ids.slice(0, NAMED_CUSTOMERS_MAX).join(', ')}</strong>
        {ids.length > NAMED_CUSTOMERS_MAX && ` and ${ids.length - NAMED_CUSTOMERS_MAX} more`}.{' '}
        {linked && 'Imports and tracking will not bring their old data back. '}You cannot undo it.
      </p>
      {!linked && (
        <p class="notice warning">
          Its linked customers cannot be listed, and keep their data. To erase them too, use{' '}
          <code>ringfold remove --person</code>.
        </p>
      )}
      <TypedId id={id} />
      {hasRelated && (
        <label class="row">
          <input type="checkbox" name="alone" /> Keep the other customers, who are other people
        </label>
      )}
    </Change>
  );
}

interface Text {
  readonly path: readonly string[];
  readonly value: unknown;
}

/** Offers the texts of an event. The command line can also replace numbers and whole objects. */
export function Redact({ event, onDone }: Pick<PersonProps, 'onDone'> & { event: RecordedEvent }) {
  const session = useSession();
  const { aggregate, revision, data, metadata } = event;
  const texts = leavesOf({ path: [], value: { data, metadata } }).filter(
    ({ value, path }) => typeof value === 'string' && value !== REDACTED && path.at(-1) !== 'currency',
  );
  if (texts.length === 0) return null;
  const redact = async (form: FormData) => {
    const replacement = form.get('with');
    const json = { path: form.get('path'), with: replacement === REDACTED ? undefined : replacement };
    const path = streamPath(event, `/events/${revision}/redact`, { receipt: true });
    return outcomeOf(
      'The text was replaced in this event.',
      (await send<Redacted>('POST', path, json).catch(throwAtField('with'))).receipt,
    );
  };
  return (
    <Change
      label="Redact"
      short="Redact"
      question="Redact a text of this event for good?"
      isDangerous
      isAllowed={may(session, 'remove', aggregate) && !session.rights?.masked}
      run={redact}
      onDone={onDone}
    >
      <TextChoice texts={texts} />
      <p class="muted">You cannot undo it. Other events with the same text keep it.</p>
    </Change>
  );
}

function TextChoice({ texts }: { texts: readonly Text[] }) {
  const [chosen, setChosen] = useState(texts[0]!);
  return (
    <>
      <label>
        Text
        <select name="path" onChange={({ currentTarget }) => setChosen(texts[currentTarget.selectedIndex]!)}>
          {texts.map(({ path, value }) => (
            <option key={pathText(path)} value={pathText(path)}>
              {inWords(path.at(-1)!)}: {printable(shorten(rawText(value), TEXT_LENGTH_MAX))}
            </option>
          ))}
        </select>
      </label>
      <FormField key={pathText(chosen.path)} name="with" label="Replace it with">
        <input
          name="with"
          autocomplete="off"
          defaultValue={REPLACEMENTS.get(chosen.path.at(-1)!) ?? REDACTED}
          required
        />
      </FormField>
    </>
  );
}
