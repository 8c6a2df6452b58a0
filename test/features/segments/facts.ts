import type { FactEvent, Facts } from '../../../src/features/segments/evaluate.js';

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
      parsedData: () => data,
    }),
  );
  return {
    nowMs,
    states: async () => [state],
    isKnown: true,
    orders: async () => [],
    async *events() {
      for (const event of events) yield [event];
    },
  };
}
