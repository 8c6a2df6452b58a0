import type { Caller } from '../../core/access/caller.js';
import type {
  ConsumerView,
  Delivery,
  EventConsumers,
  FinishedDelivery,
  TakeRequest,
} from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { GuardOptions } from './guarded-store.js';
import { maskedEvent } from './masked-reads.js';

/** Lets callers run the consumers that they were granted, and operators look after all. */
export function guardedConsumers(
  consumers: EventConsumers,
  { gate, model, readLog }: GuardOptions,
): EventConsumers {
  const taker = ({ consumer }: TakeRequest, principal: string) => {
    const caller = gate.callerOf(principal);
    caller?.need('consumers', consumer.name);
    for (const type of consumer.aggregateTypes) caller?.need('read', type);
    return caller;
  };
  return {
    async takeEvents(request, context) {
      taker(request, context.principal);
      const deliveries = await consumers.takeEvents(request, context);
      // The call may have waited while the rights changed.
      const caller = taker(request, context.principal);
      // A timer may belong to an aggregate that the consumer's filter has dropped.
      for (const { subject } of deliveries)
        if (subject.kind === 'timer') caller?.need('read', subject.timer.aggregateType);
      if (deliveries.length > 0)
        readLog?.add(context.principal, 'consume', {
          name: request.consumer.name,
          events: deliveries.length,
        });
      return caller?.rights.masked
        ? deliveries.map((delivery) => maskedDelivery(delivery, model))
        : deliveries;
    },

    async finishEvents(request, context) {
      const caller = gate.callerOf(context.principal);
      if (caller === undefined) return await consumers.finishEvents(request, context);
      caller.need('consumers', request.consumer);
      const refusals = request.deliveries.map((delivery) => refusalOf(delivery, caller));
      const deliveries = request.deliveries.filter((_, at) => refusals[at] === undefined);
      const results = (await consumers.finishEvents({ ...request, deliveries }, context)).values();
      return refusals.map((refusal) => refusal ?? results.next().value);
    },

    async listConsumers(request, context) {
      const caller = gate.callerOf(context.principal);
      if (caller?.rights.consumers.length === 0) caller.needOperate();
      const views = await consumers.listConsumers(request, context);
      if (caller === undefined || caller.rights.operate) return views;
      return views.filter(({ name }) => caller.has('consumers', name)).map((view) => viewFor(view, caller));
    },

    async changeConsumer(request, context) {
      const caller = gate.callerOf(context.principal);
      if (!caller?.rights.operate) caller?.need('consumers', request.consumer);
      return await consumers.changeConsumer(request, context);
    },
  };
}

function maskedDelivery(delivery: Delivery, model: Model): Delivery {
  const { subject } = delivery;
  if (subject.kind !== 'event') return delivery;
  return { ...delivery, subject: { kind: 'event', event: maskedEvent(subject.event, model) } };
}

function refusalOf({ outcome }: FinishedDelivery, caller: Caller): RingfoldError | undefined {
  try {
    if (outcome.kind === 'done') for (const write of outcome.writes) caller.needToWrite(write);
    return undefined;
  } catch (thrown) {
    return RingfoldError.from(thrown);
  }
}

/** The error of a handler may quote its event. */
function viewFor(view: ConsumerView, caller: Caller): ConsumerView {
  const events = view.events.map((event) =>
    caller.seesAllOf(event.aggregateType) ? event : { ...event, message: 'hidden from this account' },
  );
  return { ...view, events };
}
