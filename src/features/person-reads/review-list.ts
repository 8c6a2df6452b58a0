import { LRUCache } from 'lru-cache';
import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import type { Identifier, ListedRefusal, Refusal } from '../../core/shop/people.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { identity, type LinkHalf, restriction } from '../identity/aggregates.js';
import { areLinked, type CustomerIdentity, halfOf } from '../identity/customer-identities.js';
import { CUSTOMER_ID, EMAIL, nameOf } from '../identity/identifiers.js';
import { isByAlias } from '../identity/link-evidence.js';
import { haveRivalAccounts, isKnown, linksOf, pathBetween } from '../identity/person-graph.js';
import { withPresumedLinks } from '../identity/presumed-links.js';
import type { IdentityServices } from '../identity/services.js';
import { identifierOf, numberedCustomers } from '../identity/vendor-number-lookup.js';
import { doubtfulLinks } from './doubtful-links.js';
import { ordersInReview } from './orders-in-review.js';

const CACHED_PERSONS_MAX = 100;
const NUMBERS_PER_MESSAGE = 1000;

/** Lists the block list, and the refusals and doubts that nobody has settled since. It scans the cluster, as a subscription does. */
export async function* listRefusals(
  services: IdentityServices,
  context: CallContext,
): AsyncIterable<ListedRefusal[]> {
  if (await services.hiddenIds.load(context)) yield* listedInIdentities(services, context);
  yield* sharedNumbers(services, context);
  yield* ordersInReview(services, context);
}

async function* listedInIdentities(
  services: IdentityServices,
  context: CallContext,
): AsyncIterable<ListedRefusal[]> {
  const filter = {
    aggregateTypes: [identity.type, restriction.type],
    eventTypes: ['refused', 'blocked', 'linked', 'identifier-added'],
  };
  const steps = services.streams.calls.subscribe(
    { start: { kind: 'beginning' }, partitions: [], ...filter },
    context,
  );
  const blocked = new Set<string>();
  const reviewedIds = new Set<string>();
  const addressedIds = new Set<string>();
  // Cache the persons, because thousands of refusals may name one holder.
  const persons = new LRUCache<string, CustomerIdentity[]>({ max: CACHED_PERSONS_MAX });
  const personOf = async (customer: CustomerIdentity) => {
    const person =
      persons.get(customer.customerId) ?? (await services.identities.walkKnown(customer, context));
    persons.set(customer.customerId, person);
    return person;
  };
  for await (const { events, caughtUp } of steps) {
    const listed: ListedRefusal[] = [];
    for (const { event } of events) {
      // An identifier that was blocked, unblocked and blocked again has two events.
      if (event.type === 'blocked' && blocked.has(event.customerId)) continue;
      if (event.type === 'blocked') blocked.add(event.customerId);
      if (event.type === 'refused' || event.type === 'blocked') {
        const refusal = await unresolvedRefusal(services, event, personOf, context);
        if (refusal !== undefined) listed.push(refusal);
        continue;
      }
      const isLink = event.type === 'linked';
      const alias = isLink ? await unresolvedAlias(services, event, context) : undefined;
      if (alias !== undefined) listed.push(alias);
      const mayBeTwo = isLink
        ? !parseJsonBytes<LinkHalf>(event.data).isAnonymous
        : addsSecondAddress(event, addressedIds);
      if (!mayBeTwo || reviewedIds.has(event.customerId)) continue;
      const start = await services.identities.read(event.customerId, context);
      if (!isKnown(start)) continue;
      const { customers } = await withPresumedLinks(
        services,
        await services.identities.walkKnown(start, context),
        context,
      );
      for (const { customerId } of customers) reviewedIds.add(customerId);
      listed.push(...(await doubtfulLinks(services, customers, context)));
    }
    yield listed;
    if (caughtUp) return;
  }
}

/** @param addressedIds the customers that have got an email address so far. The event's customer is added. */
function addsSecondAddress({ customerId, data }: RecordedEvent, addressedIds: Set<string>): boolean {
  if (parseJsonBytes<Identifier>(data).kind !== EMAIL) return false;
  const hasAddress = addressedIds.has(customerId);
  addressedIds.add(customerId);
  return hasAddress;
}

/** Lists the vendors' numbers that lead to several persons. */
async function* sharedNumbers(
  services: IdentityServices,
  context: CallContext,
): AsyncIterable<ListedRefusal[]> {
  const { claims, identities } = services;
  let first: { name: string; person: readonly CustomerIdentity[] } | undefined;
  let count = 0;
  for await (const entry of numberedCustomers(services, undefined, context)) {
    // Send an empty batch now and then, because a client gives up on a stream that stays silent.
    if (++count % NUMBERS_PER_MESSAGE === 0) yield [];
    const identifier = identifierOf(entry);
    if (identifier === undefined) continue;
    const { customerId } = entry;
    if (first?.name !== nameOf(identifier)) {
      const holder =
        (await claims.holder(identifier, context)) ?? (await identities.read(customerId, context));
      first = { name: nameOf(identifier), person: await identities.walkKnown(holder, context) };
    }
    if (first.person.some((customer) => customer.customerId === customerId)) continue;
    const holderId = first.person[0]!.customerId;
    first = { ...first, person: [...first.person, await identities.read(customerId, context)] };
    const atMs = await identities.firstSeenMs(customerId, context);
    yield [{ ...identifier, reason: 'shared-number', customerId, holderId, atMs }];
  }
}

async function unresolvedRefusal(
  { claims }: IdentityServices,
  event: RecordedEvent,
  personOf: (customer: CustomerIdentity) => Promise<CustomerIdentity[]>,
  context: CallContext,
) {
  const { kind, value, reason = 'blocked' }: Refusal = parseJsonBytes(event.data);
  const customerId = event.type === 'blocked' ? '' : event.customerId;
  const refusal: ListedRefusal = { kind, value, reason, customerId, holderId: '', atMs: event.recordedAtMs };
  if (reason === 'blocked')
    return (await claims.restrictionOf(refusal, context)).isBlocked ? refusal : undefined;
  const holder = await claims.holder(refusal, context);
  if (holder === undefined)
    return reason.startsWith('shared') || reason === 'address-passed-on' ? undefined : refusal;
  const person = await personOf(holder);
  if (person.some((customer) => customer.customerId === customerId)) return undefined;
  // Show the customer that the device is linked to, because the device's own id means nothing to a reviewer.
  const other = holder.kind === 'anonymous' ? person[1] : holder;
  return other === undefined && reason === 'shared-device'
    ? undefined
    : { ...refusal, holderId: other?.customerId ?? '' };
}

/** An alias needs a review while it joins two accounts that no other kind of link joins. */
async function unresolvedAlias(
  { identities }: IdentityServices,
  event: RecordedEvent,
  context: CallContext,
): Promise<ListedRefusal | undefined> {
  const { customerId } = event;
  const half: LinkHalf = parseJsonBytes(event.data);
  const { customerId: otherId, atMs } = half;
  // List the link only for the customer with the lesser id. That one gets its half last, so failed attempts leave no
  // event in its stream.
  if (!isByAlias(half) || half.isAnonymous || customerId > otherId) return undefined;
  const own = await identities.read(customerId, context);
  if (own.kind === 'anonymous' || halfOf(own, otherId)?.atMs !== atMs) return undefined;
  const person = await identities.walkKnown(own, context);
  if (
    !areLinked(
      own,
      person.find((customer) => customer.customerId === otherId),
    )
  )
    return undefined;
  const links = linksOf(person);
  if (
    pathBetween(
      links.filter((link) => !isByAlias(link)),
      customerId,
      otherId,
    ).length > 0
  )
    return undefined;
  const beyond = person.filter(
    (customer) => pathBetween(links, customerId, customer.customerId)[1] === otherId,
  );
  if (
    !haveRivalAccounts(
      beyond,
      person.filter((customer) => !beyond.includes(customer)),
    )
  )
    return undefined;
  return {
    kind: CUSTOMER_ID,
    value: otherId,
    reason: 'aliased-accounts',
    customerId,
    holderId: otherId,
    atMs,
  };
}
