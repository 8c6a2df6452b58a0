import {
  type Census,
  isAnswered,
  type LinkChange,
  type PeopleHistory,
  precedes,
  type ShownEvent,
  type Span,
} from '../people-history.js';
import { Violation } from './violation.js';

/** An acknowledged link or unlink holds for every later read, until a call may have undone it. */
export function checkLinksKept(history: PeopleHistory): void {
  for (const change of history.linkChanges.filter(({ isChanged }) => isChanged)) {
    const [one, other] = change.customerIds;
    const rivals = rivalsOf(change, history).filter((rival) => !precedes(rival, change));
    for (const read of history.personReads) {
      if (!precedes(change, read) || !rivals.every((rival) => precedes(read, rival))) continue;
      if (!read.customerIds.includes(one) && !read.customerIds.includes(other)) continue;
      const isLinked = read.links.some((pair) => pair.includes(one) && pair.includes(other));
      if (isLinked !== (change.kind === 'link'))
        violated(
          `the ${change.kind} of ${one} and ${other} was acknowledged, and a later read does not show it`,
        );
    }
  }
}

function rivalsOf({ kind, customerIds }: LinkChange, { linkChanges, removals }: PeopleHistory): Span[] {
  return [
    ...linkChanges.filter(
      (other) => other.kind !== kind && other.customerIds.every((id) => customerIds.includes(id)),
    ),
    ...removals.filter(({ names }) => customerIds.some((id) => names.includes(id))),
  ];
}

/**
 * In the end all customers of a person see the same person, whose state counts all their orders. A device has at most
 * one link, and a device that only one user has used belongs to that user.
 */
export function checkSamePerson(history: PeopleHistory, census: Census): void {
  for (const [customerId, { person, events }] of census.customers) {
    const { customerIds, anonymousIds, links, state } = person;
    if (customerIds.length === 0) continue;
    // While a removal is unfinished, the id of a removed customer finds the rest of its person.
    const isBeingRemoved = history.removals.some(
      (removal) => removal.kind === 'person' && !isAnswered(removal) && removal.names.includes(customerId),
    );
    if (!customerIds.includes(customerId) && !(isBeingRemoved && events.length === 0))
      violated(`${customerId} is not in its own person`);
    for (const otherId of customerIds) {
      const theirs = census.customers.get(otherId)?.person.customerIds ?? [];
      if (theirs.join() !== customerIds.join())
        violated(`${customerId} sees the person [${customerIds}], but ${otherId} sees [${theirs}]`);
    }
    const shared = anonymousIds.find((id) => links.filter((pair) => pair.includes(id)).length > 1);
    if (shared !== undefined) violated(`the device ${shared} has several links`);
    const stored = eventsOf(customerIds, census).filter(({ type }) => type === 'order-placed').length;
    const counted = state === '' ? 0 : JSON.parse(state).orders.placed;
    if (counted !== stored)
      violated(`the person of ${customerId} has ${stored} orders, and counts ${counted}`);
  }
  checkLogins(history, census);
}

export function eventsOf(customerIds: readonly string[], { customers }: Census): ShownEvent[] {
  return customerIds.flatMap((customerId) => customers.get(customerId)?.events ?? []);
}

function checkLogins({ messages, linkChanges, removals }: PeopleHistory, census: Census): void {
  const touched = new Set([
    ...linkChanges.flatMap(({ customerIds }) => customerIds),
    ...removals.flatMap(({ names }) => names),
  ]);
  const all = [...messages.values()];
  for (const { id, userId, deviceId, email, attempts } of all) {
    // A removed person's address may suppress the message.
    if (userId === undefined || deviceId === undefined || email !== undefined || !attempts.some(isAnswered))
      continue;
    const isShared = all.some(
      (other) =>
        (other.deviceId === deviceId || other.previousId === deviceId) &&
        (other.userId ?? other.email ?? userId) !== userId,
    );
    const holds = ({ type, data }: ShownEvent) => type === 'identifier-added' && data.value === deviceId;
    const holderId = eventsOf([...census.customers.keys()], census).find(holds)?.customerId;
    if (isShared || [userId, deviceId, holderId ?? ''].some((name) => touched.has(name))) continue;
    if (!eventsOf(census.customers.get(userId)?.person.customerIds ?? [], census).some(holds))
      violated(`${id} was acknowledged, and ${deviceId} does not belong to ${userId}`);
  }
}

function violated(message: string): never {
  throw new Violation('same-person', message);
}
