import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import type { ListedRefusal, Refusal } from '../../core/people.js';
import { parseJsonBytes } from '../../lib/bytes.js';
import { identity, type LinkHalf, rule } from './aggregates.js';
import { CUSTOMER_ID } from './identifiers.js';
import { areLinked, halfOf } from './members.js';
import type { IdentityParts } from './parts.js';
import { haveRivalAccounts, linksOf, pathBetween } from './person-graph.js';
import { isByAlias } from './unconfirmed-links.js';

/** Lists the block list, and the refusals and aliases that nobody has settled since. It scans the cluster, as a subscription does. */
export async function* listRefusals(
  parts: IdentityParts,
  context: CallContext,
): AsyncIterable<ListedRefusal[]> {
  if (!(await parts.hiddenIds.load(context))) return;
  const filter = { aggregateTypes: [identity.type, rule.type], eventTypes: ['refused', 'blocked', 'linked'] };
  const steps = parts.streams.calls.subscribe(
    { start: { kind: 'beginning' }, partitions: [], ...filter },
    context,
  );
  const blocked = new Set<string>();
  for await (const { events, caughtUp } of steps) {
    const listed: ListedRefusal[] = [];
    for (const { event } of events) {
      // An identifier that was blocked, unblocked and blocked again has two events.
      if (event.type === 'blocked' && blocked.has(event.customerId)) continue;
      if (event.type === 'blocked') blocked.add(event.customerId);
      const refusal = await (event.type === 'linked' ? standingAlias : standing)(parts, event, context);
      if (refusal !== undefined) listed.push(refusal);
    }
    yield listed;
    if (caughtUp) return;
  }
}

async function standing({ claims, members }: IdentityParts, event: RecordedEvent, context: CallContext) {
  const { kind, value, reason = 'blocked' }: Refusal = parseJsonBytes(event.data);
  const customerId = event.type === 'blocked' ? '' : event.customerId;
  const refusal: ListedRefusal = { kind, value, reason, customerId, holderId: '', atMs: event.recordedAtMs };
  if (reason === 'blocked') return (await claims.ruleOf(refusal, context)).isBlocked ? refusal : undefined;
  const holder = await claims.holder(refusal, context);
  if (holder === undefined) return reason.startsWith('shared') ? undefined : refusal;
  const person = await members.walkKnown(holder, context);
  if (person.some((member) => member.customerId === customerId)) return undefined;
  // A device's own customer says nothing to a reviewer. The customer that it is linked to does.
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
