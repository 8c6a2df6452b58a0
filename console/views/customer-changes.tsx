import { useRef } from 'preact/hooks';
import { ask, customerPath } from '../api.js';
import { printable } from '../format.js';
import { Change } from '../parts/dialog.js';
import { may, useSession } from '../session.js';
import { type Stream, streamPath } from './customer-story.js';

interface ChangeProps {
  stream: Stream;
  onDone(): void;
}

export function AppendEvent({ stream, onDone }: ChangeProps) {
  const session = useSession();
  const types = session.model.aggregates.find(({ name }) => name === stream.aggregate)?.eventTypes ?? [];
  // Sending the same event again after a lost answer must not append it twice.
  const attempt = useRef<{ body: string; key: string } | undefined>(undefined);
  const append = async (form: FormData) => {
    const data = String(form.get('data')).trim() || '{}';
    // Only a check: the node gets the text, so that no number is rounded on the way.
    JSON.parse(data);
    const body = `{"type":${JSON.stringify(form.get('type'))},"data":${data}}`;
    if (attempt.current?.body !== body)
      attempt.current = { body, key: crypto.getRandomValues(new Uint32Array(4)).join('-') };
    const headers = { 'content-type': 'application/json', 'idempotency-key': attempt.current.key };
    await ask(streamPath(stream, '/events'), { method: 'POST', headers, body });
    attempt.current = undefined;
  };
  return (
    <Change
      label="Append event"
      question={`Append an event to ${printable(stream.customerId)}?`}
      isAllowed={may(session, 'append', stream.aggregate)}
      run={append}
      onDone={onDone}
    >
      <label>
        Type
        <input name="type" list="event-types" autocomplete="off" placeholder="note-added" required />
      </label>
      <datalist id="event-types">
        {types.map((type) => (
          <option key={type} value={type} />
        ))}
      </datalist>
      <label>
        Data, as JSON
        <textarea name="data" rows={5} spellcheck={false} placeholder='{"text": "Called about a refund"}' />
      </label>
      <p class="muted">An event cannot be changed later, and consumers may react to it.</p>
    </Change>
  );
}

/** An account that may not remove every aggregate removes the stream that it sees. */
export function RemoveCustomer({ stream, onDone }: ChangeProps) {
  const session = useSession();
  const id = printable(stream.customerId);
  const isWhole = may(session, 'remove', '*');
  const remove = async (form: FormData) => {
    if (String(form.get('id')).trim() !== id.trim()) throw new Error('that is not the id of this customer');
    await ask(isWhole ? customerPath(stream.customerId) : streamPath(stream, ''), { method: 'DELETE' });
  };
  return (
    <Change
      label="Remove"
      question={`Remove ${id} for good?`}
      isDangerous
      isAllowed={may(session, 'remove', stream.aggregate)}
      run={remove}
      onDone={onDone}
    >
      <p>
        This deletes {isWhole ? 'all events and values' : `the ${stream.aggregate} stream`} of this customer
        from every node. You cannot undo it.
      </p>
      <label>
        <span>
          Type <code>{id}</code> to confirm
        </span>
        <input name="id" autocomplete="off" autocapitalize="off" required />
      </label>
    </Change>
  );
}
