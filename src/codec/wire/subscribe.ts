import { ALL } from '../../core/access/account.js';
import { checkAggregateType, checkEventType } from '../../core/check-names.js';
import type { SubscribedEvent, SubscribeRequest, SubscriptionStep } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { checkSpace } from './checks.js';
import { recordedEventFromWire, recordedEventToWire } from './event.js';
import { removalFromWire, removalToWire } from './history.js';

/** The node checks later that the checkpoint fits the cluster. @throws INVALID_ARGUMENT */
function subscribeRequestFromWire(message: ringfold.v1.SubscribeRequest): SubscribeRequest {
  checkSpace(message.space);
  const { partitions, aggregateTypes, eventTypes, asStored, removals } = message;
  checkFilter(partitions, 'partitions', LIMITS.partitionCountMax);
  checkFilter(aggregateTypes, 'aggregate types', LIMITS.filterValuesMax);
  checkFilter(eventTypes, 'event types', LIMITS.filterValuesMax);
  for (const aggregateType of aggregateTypes) if (aggregateType !== ALL) checkAggregateType(aggregateType);
  for (const eventType of eventTypes) checkEventType(eventType);
  const request = {
    start: startFromWire(message),
    partitions,
    aggregateTypes,
    eventTypes,
    asStored,
    removals,
  };
  if (!message.redactions) return request;
  checkAsksForRemovals(removals);
  return { ...request, redactions: true };
}

/** @throws INVALID_ARGUMENT */
export function checkAsksForRemovals(removals: boolean): void {
  if (!removals)
    throw new RingfoldError('INVALID_ARGUMENT', 'redactions are reported with removals: ask for both');
}

function subscribeRequestToWire(request: SubscribeRequest): ringfold.v1.ISubscribeRequest {
  const { start } = request;
  return {
    beginning: start.kind === 'beginning' ? {} : undefined,
    now: start.kind === 'now' ? {} : undefined,
    checkpoint: start.kind === 'checkpoint' ? start.checkpoint : undefined,
    partitions: [...request.partitions],
    aggregateTypes: [...request.aggregateTypes],
    eventTypes: [...request.eventTypes],
    asStored: request.asStored,
    removals: request.removals,
    redactions: request.redactions,
  };
}

function subscriptionStepToWire(step: SubscriptionStep): ringfold.v1.ISubscribeResponse {
  return {
    removals: step.removals?.map(({ removal, partition, cursor, continues }) => ({
      removal: removalToWire(removal),
      partition,
      cursor,
      continues,
    })),
    events: step.events.map(({ event, partition, cursor }) => ({
      event: recordedEventToWire(event),
      partition,
      cursor,
    })),
    checkpoint: step.checkpoint,
    caughtUp: step.caughtUp,
    tellsRemovals: step.tellsRemovals,
  };
}

function subscriptionStepFromWire(message: ringfold.v1.SubscribeResponse): SubscriptionStep {
  const removals = message.removals.map(({ removal, partition, cursor, continues }) => ({
    removal: removalFromWire(removal as ringfold.v1.StreamRemoval),
    partition: partition ?? 0,
    cursor: cursor ?? NO_BYTES,
    ...(continues && { continues }),
  }));
  return {
    ...(removals.length > 0 && { removals }),
    ...(message.tellsRemovals && { tellsRemovals: true }),
    events: message.events.map(subscribedEventFromWire),
    checkpoint: message.checkpoint,
    caughtUp: message.caughtUp,
  };
}

function startFromWire(message: ringfold.v1.SubscribeRequest): SubscribeRequest['start'] {
  if (message.checkpoint !== null) return { kind: 'checkpoint', checkpoint: message.checkpoint };
  return message.beginning !== null ? { kind: 'beginning' } : { kind: 'now' };
}

function subscribedEventFromWire(message: ringfold.v1.SubscribedEvent): SubscribedEvent {
  const { event, partition, cursor } = message;
  return { event: recordedEventFromWire(event), partition, cursor };
}

function checkFilter(values: readonly unknown[], what: string, countMax: number): void {
  if (values.length > countMax) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `a subscription names at most ${countMax} ${what}, this one names ${values.length}; leave them out to get all`,
    );
  }
}

export const subscribeCodec = {
  request: coding(ringfold.v1.SubscribeRequest, subscribeRequestToWire, subscribeRequestFromWire),
  response: coding(ringfold.v1.SubscribeResponse, subscriptionStepToWire, subscriptionStepFromWire),
};
