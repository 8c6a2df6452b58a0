import { LRUCache } from 'lru-cache';
import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import type { ListedRefusal, Refusal } from '../../core/people.js';
import { parseJsonBytes } from '../../lib/bytes.js';
import { identity, type LinkHalf, rule } from './aggregates.js';
import { doubtfulJoins } from './doubtful-joins.js';
import { CUSTOMER_ID, nameOf } from './identifiers.js';
import { isByAlias } from './link-marks.js';
import { areLinked, halfOf, type Member } from './members.js';
import { identifierOf, numberedCustomers } from './numbered-customers.js';
import type { IdentityParts } from './parts.js';
import { haveRivalAccounts, isKnown, linksOf, pathBetween } from './person-graph.js';
import { withPresumedLinks } from './presumed-links.js';

const CACHED_PERSONS_MAX = 100;
const NUMBERS_PER_MESSAGE = 1000;

/** Lists the block list, and the refusals and doubts that nobody has settled since. It scans the cluster, as a subscription does. */
export async function* listRefusals(
  parts: IdentityParts,
  context: CallContext,
): AsyncIterable<ListedRefusal[]> {
  if (await parts.hiddenIds.load(context)) yield* listedInIdentities(parts, context);
  yield* sharedNumbers(parts, context);
}

async function* listedInIdentities(
  parts: IdentityParts,
  context: CallContext,
): AsyncIterable<ListedRefusal[]> {
  const filter = { aggregateTypes: [identity.type, rule.type], eventTypes: ['refused', 'blocked', 'linked'] };
  const steps = parts.streams.calls.subscribe(
    { start: { kind: 'beginning' }, partitions: [], ...filter },
    context,
  );
  const blocked = new Set<string>();
  const reviewedIds = new Set<string>();
  // Thousands of refusals may name one holder.
  const persons = new LRUCache<string, Member[]>({ max: CACHED_PERSONS_MAX });
  const personOf = async (member: Member) => {
    const person = persons.get(member.customerId) ?? (await parts.members.walkKnown(member, context));
    persons.set(member.customerId, person);
    return person;
  };
  for await (const { events, caughtUp } of steps) {
    const listed: ListedRefusal[] = [];
    for (const { event } of events) {
      // An identifier that was blocked, unblocked and blocked again has two events.
      if (event.type === 'blocked' && blocked.has(event.customerId)) continue;
      if (event.type === 'blocked') blocked.add(event.customerId);
      const isLink = event.type === 'linked';
      const refusal = await (isLink
        ? standingAlias(parts, event, context)
        : standing(parts, event, personOf, context));
      if (refusal !== undefined) listed.push(refusal);
      if (!isLink || reviewedIds.has(event.customerId) || parseJsonBytes<LinkHalf>(event.data).isAnonymous)
        continue;
      const start = await parts.members.read(event.customerId, context);
      if (!isKnown(start)) continue;
      const { members } = await withPresumedLinks(
        parts,
        await parts.members.walkKnown(start, context),
        context,
      );
      for (const { customerId } of members) reviewedIds.add(customerId);
      listed.push(...(await doubtfulJoins(parts, members, context)));
    }
    yield listed;
    if (caughtUp) return;
  }
}

/** Lists the vendors' numbers that lead to several persons. */
async function* sharedNumbers(parts: IdentityParts, context: CallContext): AsyncIterable<ListedRefusal[]> {
  const { claims, members } = parts;
  let first: { name: string; person: readonly Member[] } | undefined;
  let count = 0;
  for await (const entry of numberedCustomers(parts, undefined, context)) {
    // A client gives up on a stream that stays silent.
    if (++count % NUMBERS_PER_MESSAGE === 0) yield [];
    const identifier = identifierOf(entry);
    if (identifier === undefined) continue;
    const { customerId } = entry;
    if (first?.name !== nameOf(identifier)) {
      const holder = (await claims.holder(identifier, context)) ?? (await members.read(customerId, context));
      first = { name: nameOf(identifier), person: await members.walkKnown(holder, context) };
    }
    if (first.person.some((member) => member.customerId === customerId)) continue;
    const holderId = first.person[0]!.customerId;
    first = { ...first, person: [...first.person, await members.read(customerId, context)] };
    const atMs = await members.firstSeenMs(customerId, context);
    yield [{ ...identifier, reason: 'shared-number', customerId, holderId, atMs }];
  }
}

async function standing(
  { claims }: IdentityParts,
  event: RecordedEvent,
  personOf: (member: Member) => Promise<Member[]>,
  context: CallContext,
) {
  const { kind, value, reason = 'blocked' }: Refusal = parseJsonBytes(event.data);
  const customerId = event.type === 'blocked' ? '' : event.customerId;
  const refusal: ListedRefusal = { kind, value, reason, customerId, holderId: '', atMs: event.recordedAtMs };
  if (reason === 'blocked') return (await claims.ruleOf(refusal, context)).isBlocked ? refusal : undefined;
  const holder = await claims.holder(refusal, context);
  if (holder === undefined) return reason.startsWith('shared') ? undefined : refusal;
  const person = await personOf(holder);
  if (person.some((member) => member.customerId === customerId)) return undefined;
  // Show the customer that the device is linked to, because the device's own id means nothing to a reviewer.
  const other = holder.kind === 'anonymous' ? person[1] : holder;
  return other === undefined && reason === 'shared-device'
    ? undefined
    : { ...refusal, holderId: other?.customerId ?? '' };
}

/** An alias needs a review while it joins two accounts that no other kind of link joins. */
async function standingAlias(
  { members }: IdentityParts,
  event: RecordedEvent,
  context: CallContext,
): Promise<ListedRefusal | undefined> {
  const { customerId } = event;
  const half: LinkHalf = parseJsonBytes(event.data);
  const { customerId: otherId, atMs } = half;
  // Only one half is listed. The lesser id gets its half last, so it has no event of a failed attempt.
  if (!isByAlias(half) || half.isAnonymous || customerId > otherId) return undefined;
  const own = await members.read(customerId, context);
  if (own.kind === 'anonymous' || halfOf(own, otherId)?.atMs !== atMs) return undefined;
  const person = await members.walkKnown(own, context);
  if (
    !areLinked(
      own,
      person.find((member) => member.customerId === otherId),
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
  const beyond = person.filter((member) => pathBetween(links, customerId, member.customerId)[1] === otherId);
  if (
    !haveRivalAccounts(
      beyond,
      person.filter((member) => !beyond.includes(member)),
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
