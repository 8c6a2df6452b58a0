import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import type { ListedRefusal, Refusal } from '../../core/people.js';
import { parseJsonBytes } from '../../lib/bytes.js';
import { identity, rule } from './aggregates.js';
import type { IdentityParts } from './parts.js';

/** Lists the block list, and the refusals that nobody has settled since. It scans the cluster, as a subscription does. */
export async function* listRefusals(
  parts: IdentityParts,
  context: CallContext,
): AsyncIterable<ListedRefusal[]> {
  if (!(await parts.hiddenIds.load(context))) return;
  const filter = { aggregateTypes: [identity.type, rule.type], eventTypes: ['refused', 'blocked'] };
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
      const refusal = await standing(parts, event, context);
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
