import {
  type Census,
  isAnswered,
  type PeopleHistory,
  placeText,
  type ShownEvent,
  type TrackedMessage,
} from '../people-history.js';
import type { RemovalReach } from './removal-reach.js';
import { Violation } from './violation.js';

/** A message has one place, however often it is sent, and it belongs to its sender. Only an alias is ever rejected. */
export function checkTrackedOnce(history: PeopleHistory, reach: RemovalReach): void {
  const firstSeen = new Map<string, ShownEvent>();
  for (const event of history.eventReads.flatMap(({ events }) => events)) {
    const message = messageIn(event, history);
    if (message === undefined) continue;
    const { id, userId } = message;
    if (userId !== undefined && userId !== event.customerId)
      violated(`${id} of ${userId} is at ${placeText(event)}`);
    const first = firstSeen.get(id) ?? event;
    firstSeen.set(id, first);
    if (placeText(first) === placeText(event)) continue;
    if (first.customerId === event.customerId || !reach.mayBeStoredAgain(message))
      violated(`${id} was at ${placeText(first)} and at ${placeText(event)}`);
  }
  for (const { id, kind, attempts } of history.messages.values()) {
    const reasons = attempts.flatMap(({ rejection }) => rejection ?? []);
    const wrong = reasons.find((reason) => kind !== 'alias' || reason !== 'link-refused');
    if (wrong !== undefined) violated(`the ${kind} ${id} was rejected as ${wrong}`);
  }
}

/** In the end an acknowledged message is stored, unless a removal may have deleted or suppressed it. */
export function checkTrackedKept(history: PeopleHistory, { customers }: Census, reach: RemovalReach): void {
  const events = [...customers.values()].flatMap((customer) => customer.events);
  const stored = new Set(events.map((event) => messageIn(event, history)));
  for (const message of history.messages.values()) {
    const isAcknowledged = message.attempts.some((one) => isAnswered(one) && one.rejection === undefined);
    if (isAcknowledged && !stored.has(message) && !reach.mayBeMissing(message))
      violated(`the ${message.kind} ${message.id} was acknowledged, and is not stored`);
  }
}

/** Returns the message that has this as its one event. The changes of a profile come in addition to that event. */
function messageIn(event: ShownEvent, { messages }: PeopleHistory): TrackedMessage | undefined {
  if (event.messageId === undefined) return undefined;
  const message = messages.get(event.messageId) ?? violated(`nobody sent ${event.messageId}`);
  return message.kind === 'identify' && event.aggregateType === 'customer' ? undefined : message;
}

function violated(message: string): never {
  throw new Violation('tracked-once', message);
}
