/** The law: a verdict that has outlasted new events is the verdict of a whole evaluation, for as long as it claims. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { RecordedEvent } from '../../../src/core/customer-store.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { knownVerdict, withEvents } from '../../../src/features/segments/cached-verdicts.js';
import { evaluate } from '../../../src/features/segments/evaluate.js';
import { type LeafPredicate, parsePredicate } from '../../../src/features/segments/predicate.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { factsAt } from './facts.js';

const HOUR_MS = 3_600_000;
const START_MS = Date.UTC(2028, 0, 1);
const between = (min: number, max: number) => fc.integer({ min, max });

const bound = between(0, 5);
const conditions = fc.tuple(
  fc.oneof(
    ...['gt', 'gte', 'lt', 'lte', 'eq', 'ne'].map((operator) => fc.record({ [operator]: bound })),
    fc.record({ gte: between(0, 2), lt: between(3, 5) }),
  ),
  fc.constantFrom({}, { within: '6h' }),
  fc.constantFrom({}, {}, { where: { amount: { gte: 1 } } }, { where: { endsAt: { lt: 'now' } } }),
  fc.constantFrom({}, {}, { sum: 'amount' }),
);
const drawnEvents = fc.array(
  fc.record({ lateHours: between(0, 7), amount: between(-1, 2), endsInHours: between(-2, 4) }),
  { maxLength: 4 },
);

it('new events keep a verdict only if it is still right', async () => {
  let keptCount = 0;
  const steps = fc.array(fc.tuple(between(0, 2), drawnEvents), { minLength: 2, maxLength: 4 });
  const law = fc.property(conditions, steps, (parts, drawn) => {
    const condition = Object.assign({ did: 'seen', aggregate: 'activity' }, ...parts);
    const leaf = parsePredicate(JSON.stringify(condition), builtInModel) as LeafPredicate;
    const seen: { atMs: number; data: unknown }[] = [];
    let nowMs = START_MS;
    let known: ReturnType<typeof withEvents>;
    for (const [hours, events] of drawn) {
      nowMs += hours * HOUR_MS;
      const added = events.map(({ lateHours, amount, endsInHours }) => ({
        atMs: nowMs - lateHours * HOUR_MS,
        data: { amount, endsAt: new Date(nowMs + endsInHours * HOUR_MS).toISOString() },
      }));
      seen.push(...added);
      known &&= withEvents(leaf, known, added.map(recorded), nowMs);
      if (known !== undefined && added.length > 0) keptCount++;
      known ??= knownVerdict(leaf, evaluate(leaf, factsAt(nowMs, {}, seen)), nowMs);
      for (let atMs = nowMs; atMs < Math.min(known.untilMs, nowMs + 8 * HOUR_MS); atMs += HOUR_MS / 2)
        expect(evaluate(leaf, factsAt(atMs, {}, seen)).holds).toBe(known.holds);
    }
  });
  await fc.assert(law, { numRuns: 600, seed: 1 });
  expect(keptCount).toBeGreaterThan(150);
});

function recorded({ atMs, data }: { atMs: number; data: unknown }): RecordedEvent {
  const event = { aggregateType: 'activity', type: 'seen', occurredAtMs: atMs, recordedAtMs: atMs };
  return { ...event, data: utf8Bytes(JSON.stringify(data)) } as RecordedEvent;
}
