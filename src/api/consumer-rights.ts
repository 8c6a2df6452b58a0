/** An account runs the consumers that it was granted. Operators may list and change all of them. */

import type { Caller } from '../core/access/caller.js';
import type {
  ConsumerView,
  Delivery,
  FinishedDelivery,
  FinishRequest,
  ListConsumersRequest,
  TakeRequest,
} from '../core/consumers.js';
import { streamOf } from '../core/consumers.js';
import type { WriteRequest } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Model } from '../core/model/model.js';
import { withoutRuleReason } from '../core/model/rule-errors.js';
import { asBuffer, parseJsonBytes, utf8Bytes } from '../lib/binary/bytes.js';
import type { Filter } from './call.js';
import { maskedEvent, needMask } from './masks.js';

export function needToTake(caller: Caller, { consumer }: TakeRequest, model: Model): void {
  caller.need('consumers', consumer.name);
  for (const type of consumer.aggregateTypes) caller.need('read', type);
  // A handler would finish events without their data, and never get them again.
  if (caller.rights.masked) for (const type of consumer.aggregateTypes) needMask(model, type, caller.name);
}

/**
 * Checks, logs and masks deliveries. It uses the rights that the caller has when the call ends, because they may have
 * changed during a long wait.
 */
export const filterDeliveries: Filter<TakeRequest, Promise<readonly Delivery[]>> =
  (take, access) => async (request, context) => {
    const deliveries = await take(request, context);
    const caller = access.callerOf(context.principal);
    if (caller !== undefined) needToTake(caller, request, access.model);
    // Check the right for timers and refusals too, because they may belong to an aggregate that the consumer no longer lists.
    for (const { subject } of deliveries)
      if (subject.kind !== 'event') caller?.need('read', streamOf(subject).aggregateType);
    if (deliveries.length > 0)
      access.logRead(context.principal, [
        'consume',
        { name: request.consumer.name, events: deliveries.length },
      ]);
    return caller === undefined
      ? deliveries
      : deliveries.map((one) => deliveryFor(one, caller, access.model));
  };

function deliveryFor(delivery: Delivery, caller: Caller, model: Model): Delivery {
  const { subject } = delivery;
  const { masked } = caller.rights;
  if (subject.kind === 'refusal') {
    const { event, write, error } = subject.refusal;
    const refusal = {
      ...subject.refusal,
      event: masked ? event && maskedEvent(event, model) : event,
      write: masked ? maskedWrite(write) : write,
      error: caller.seesReasonOf(error) ? error : withoutRuleReason(error),
    };
    return { ...delivery, subject: { kind: 'refusal', refusal } };
  }
  if (subject.kind !== 'event' || !masked) return delivery;
  return { ...delivery, subject: { kind: 'event', event: maskedEvent(subject.event, model) } };
}

function maskedWrite(write: WriteRequest): WriteRequest {
  const streams = write.streams.map((stream) => ({ ...stream, events: stream.events.map(withoutCopiedId) }));
  return { ...write, streams };
}

/** A consumer copies the correlation id of its cause, where masks may hide it. So no masked account sees it in the copy. */
function withoutCopiedId<Event extends { metadata: Uint8Array }>(event: Event): Event {
  if (!asBuffer(event.metadata).includes('"causedBy"')) return event;
  const { correlationId, ...others } = Object(parseJsonBytes(event.metadata));
  if (correlationId === undefined || others.causedBy === undefined || others.consumerChain === undefined)
    return event;
  return { ...event, metadata: utf8Bytes(JSON.stringify(others)) };
}

/** Refuses each outcome that writes what the caller may not write, and passes the others on. */
export const filterOutcomes: Filter<FinishRequest, Promise<readonly (RingfoldError | undefined)[]>> =
  (finish, access) => async (request, context) => {
    const caller = access.callerOf(context.principal);
    if (caller === undefined) return await finish(request, context);
    const refusals = request.deliveries.map((delivery) => refusalOf(delivery, caller));
    const deliveries = request.deliveries.filter((_, at) => refusals[at] === undefined);
    const results = (await finish({ ...request, deliveries }, context)).values();
    return refusals.map((refusal) => refusal ?? results.next().value);
  };

function refusalOf({ outcome }: FinishedDelivery, caller: Caller): RingfoldError | undefined {
  try {
    if (outcome.kind === 'done') for (const write of outcome.writes) caller.needToWrite(write);
    return undefined;
  } catch (thrown) {
    return RingfoldError.from(thrown);
  }
}

/** Shows a caller only its own consumers, unless it is an operator. */
export const filterViews: Filter<ListConsumersRequest, Promise<readonly ConsumerView[]>> =
  (list, access) => async (request, context) => {
    const caller = access.callerOf(context.principal);
    const views = await list(request, context);
    if (caller === undefined || caller.rights.operate) return views;
    return views.filter(({ name }) => caller.has('consumers', name)).map((view) => viewFor(view, caller));
  };

/** Hides a handler's error message unless the caller may see the whole event, because the message may quote it. */
function viewFor(view: ConsumerView, caller: Caller): ConsumerView {
  const events = view.events.map((event) =>
    caller.seesAllOf(event.aggregateType) ? event : { ...event, message: 'hidden from this account' },
  );
  return { ...view, events };
}
