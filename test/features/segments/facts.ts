import { ActivitySummary } from '../../../src/features/segments/activity-type-overflow.js';
import type { Facts } from '../../../src/features/segments/evaluate.js';
import { type FactEvent, MatchTally } from '../../../src/features/segments/event-matches.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';

/** A person with one state, and events of the type `seen`, each in a batch of its own. */
export function factsAt(
  nowMs: number,
  state: unknown,
  seen: readonly { atMs: number; data: unknown }[] = [],
): Facts {
  const events = seen.map(
    ({ atMs, data }, revision): FactEvent => ({
      customerId: 'ana',
      aggregateType: 'activity',
      type: 'seen',
      revision,
      occurredAtMs: atMs,
      recordedAtMs: atMs,
      data: utf8Bytes(JSON.stringify(data)),
    }),
  );
  return factsWith(
    nowMs,
    state,
    events.map((event) => [event]),
  );
}

/** A person with one state. A condition reads the batches of events until it has enough, unless it is explained. */
export function factsWith(nowMs: number, state: unknown, batches: Iterable<readonly FactEvent[]>): Facts {
  return {
    nowMs,
    states: () => [state],
    isKnown: true,
    orders: () => [],
    activity: (_, type) => new ActivitySummary(type).add([...batches].flat()).entry,
    matches(predicate) {
      const tally = new MatchTally(predicate, nowMs, this.eventsBehind !== undefined);
      for (const batch of batches) if (tally.add(batch)) break;
      return tally;
    },
  };
}
