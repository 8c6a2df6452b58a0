import {
  ask,
  customerPath,
  type Person,
  personPath,
  type Stream,
  streamPath,
  unlessMissing,
} from '../api.js';
import { useAppend } from '../append.js';
import { dropFormDrafts } from '../form-state.js';
import { printable } from '../format.js';
import { Change, checkTypedId, TypedId } from '../parts/dialog.js';
import { useResource } from '../resource.js';
import { withQuery } from '../route.js';
import { aggregateOf, may, mayAppend, useSession } from '../session.js';
import { CustomerGroup } from './person/customer-lines.js';

interface ChangeProps {
  stream: Stream;
  onDone(): void;
}

export function AppendEvent({ stream, onDone }: ChangeProps) {
  const session = useSession();
  const types = (aggregateOf(session, stream.aggregate)?.eventTypes ?? []).filter((type) =>
    mayAppend(session, stream.aggregate, type),
  );
  const draftKey = [stream.customerId, 'event', stream.aggregate] as const;
  const appendJson = useAppend(draftKey);
  const append = async (form: FormData) => {
    const data = String(form.get('data')).trim() || '{}';
    // Only a check: the node gets the text, so that no number is rounded on the way.
    JSON.parse(data);
    await appendJson(stream, `{"type":${JSON.stringify(form.get('type'))},"data":${data}}`);
  };
  return (
    <Change
      label="Append event"
      question={`Append an event to ${printable(stream.customerId)}?`}
      isAllowed={mayAppend(session, stream.aggregate)}
      draftKey={draftKey}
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
      <p class="muted">You cannot undo an event, only redact it. Consumers may react to it.</p>
    </Change>
  );
}

/** An account that may not remove every aggregate removes the stream that it sees. */
export function RemoveCustomer({ stream, onDone }: ChangeProps) {
  const session = useSession();
  const id = printable(stream.customerId);
  const isWhole = may(session, 'remove', '*');
  const remove = async (form: FormData) => {
    checkTypedId(form, id);
    await ask(isWhole ? customerPath(stream.customerId) : streamPath(stream, ''), { method: 'DELETE' });
    dropFormDrafts([stream.customerId]);
  };
  return (
    <Change
      label={isWhole ? 'Remove this customer' : 'Remove this stream'}
      question={`Remove ${id} for good?`}
      isDangerous
      isAllowed={may(session, 'remove', stream.aggregate)}
      run={remove}
      onDone={onDone}
    >
      <p>
        This deletes {isWhole ? 'all events and values' : `the ${stream.aggregate} stream`} of this customer
        from every node. You cannot undo it.
        {!isWhole && ' Its other streams and its values stay.'}
      </p>
      <StayingCustomers stream={stream} />
      <TypedId id={id} />
    </Change>
  );
}

/** Somebody who answers an erasure request must not take one customer for the whole person. */
function StayingCustomers({ stream: { customerId, aggregate } }: { stream: Stream }) {
  const { value } = useResource(withQuery(personPath(customerId), { aggregate }), {
    load: async (path) => (await ask<Person>(path).catch(unlessMissing))?.customers ?? [],
  });
  const others = value?.filter((one) => one.customerId !== customerId);
  if (others?.length === 0) return null;
  return (
    <>
      <p class="notice warning">
        {others ? 'Its' : 'Any'} linked customers keep their data. To erase the whole person, choose{' '}
        <strong>Erase</strong> in the overview.
      </p>
      {others && <CustomerGroup title="Not removed" customers={others} />}
    </>
  );
}
