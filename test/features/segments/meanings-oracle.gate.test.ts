/** Draws a meaning first and a spelling second, so that the oracle parses nothing. It finds changes by stepping the clock. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { evaluate, type Facts } from '../../../src/features/segments/evaluate.js';
import { parsePredicate } from '../../../src/features/segments/predicate.js';
import { factsAt } from './facts.js';

const HOUR_MS = 3_600_000;
const STEP_HOURS = 6;
const STEP_MS = STEP_HOURS * HOUR_MS;
const START_MS = Date.parse('2028-02-28T00:00:00Z');
/** All drawn times are whole steps, so a verdict can change only next to one. */
const CLOCK = Array.from({ length: 40 }, (_, step) => START_MS + step * STEP_MS).flatMap((ms) => [
  ms - 1,
  ms,
  ms + 1,
]);
const iso = (ms: number) => new Date(ms).toISOString();
const signed = (count: number) => (count < 0 ? `${count}` : `+${count}`);
const between = (min: number, max: number) => fc.integer({ min, max });

interface Drawn {
  readonly written: string | number;
  readonly isDay?: boolean;
  /** Milliseconds, or cents. */
  at(nowMs: number): number;
}

const fixedTime = (spell: (ms: number) => string | number, isDay = false) =>
  between(-4, 12)
    .map((step) => START_MS + step * STEP_MS)
    .map((ms): Drawn => ({ written: spell(ms), isDay, at: () => ms }));
const timeText = fc.oneof(
  fixedTime(iso),
  fixedTime((ms) => `${iso(ms - 7.5 * HOUR_MS).slice(0, 19)}-07:30`),
  fixedTime((ms) => iso(ms).slice(0, 10), true),
);
const timeValue = fc.oneof(
  timeText,
  timeText,
  fixedTime(Number),
  fixedTime((ms) => String(ms / 1000)),
);
const today = between(-2, 2).map(
  (days): Drawn => ({
    written: `today${signed(days)}d`,
    isDay: true,
    at: (nowMs) => nowMs + days * 24 * HOUR_MS,
  }),
);
const now = between(-6, 6).map(
  (steps): Drawn => ({
    written: `now${signed(steps * STEP_HOURS)}h`,
    at: (nowMs) => nowMs + steps * STEP_MS,
  }),
);
const amountAs = (spell: (major: number) => string | number) =>
  fc
    .constantFrom(-10, 0, 10, 20, 30, 70, 80, 100, 200, 1000)
    .map((cents): Drawn => ({ written: spell(cents / 100), at: () => cents }));
const amount = fc.oneof(
  amountAs(Number),
  amountAs((major) => major.toFixed(2)),
  amountAs((major) => major.toFixed(2).padEnd(30, '0')),
);

const SIGNS = { eq: [0], ne: [-1, 1], gt: [1], gte: [0, 1], lt: [-1], lte: [-1, 0] };
type Clause = [keyof typeof SIGNS, Drawn];

function clausesOf(equal: fc.Arbitrary<Drawn>, bound = equal): fc.Arbitrary<Clause[]> {
  const ordered = fc.tuple(fc.constantFrom('gt', 'gte', 'lt', 'lte'), bound);
  const clause = fc.oneof(ordered, ordered, fc.tuple(fc.constantFrom('eq', 'ne'), equal));
  return fc.uniqueArray(clause, { minLength: 1, maxLength: 2, selector: ([operator]) => operator });
}
const timeClauses = clausesOf(fc.oneof(timeText, today), fc.oneof(timeText, today, now, now));
const json = (clauses: Clause[]) =>
  Object.fromEntries(clauses.map(([operator, { written }]) => [operator, written]));

function passes(values: Drawn[], clauses: Clause[], nowMs: number): boolean {
  const fits = (value: Drawn, [operator, operand]: Clause) => {
    const size = ({ at }: Drawn) =>
      value.isDay || operand.isDay ? new Date(at(nowMs)).setUTCHours(0, 0, 0, 0) : at(nowMs);
    return SIGNS[operator].includes(Math.sign(size(value) - size(operand)));
  };
  const unequal = clauses.find(([operator]) => operator === 'ne');
  const others = clauses.filter((clause) => clause !== unequal);
  if (unequal && !values.every((value) => fits(value, unequal))) return false;
  return others.length === 0 || values.some((value) => others.every((clause) => fits(value, clause)));
}

function expectAgreement(condition: object, facts: Facts, oracle: (nowMs: number) => boolean) {
  const predicate = parsePredicate(JSON.stringify(condition), builtInModel);
  const holds = oracle(facts.nowMs);
  const untilMs = CLOCK.find((ms) => ms > facts.nowMs && oracle(ms) !== holds) ?? Number.POSITIVE_INFINITY;
  expect(evaluate(predicate, { ...facts, eventsBehind: () => [] })).toMatchObject({
    holds,
    untilMs,
  });
  // An unexplained verdict may stop reading, and then ends too early.
  const quick = evaluate(predicate, facts);
  expect([quick.holds, quick.untilMs > facts.nowMs, quick.untilMs <= untilMs]).toEqual([holds, true, true]);
}

const present = fc.constantFrom(...CLOCK.slice(1, 18));

it.each([
  ['times', timeValue, timeClauses],
  ['numbers', amount, clausesOf(amount)],
])('a state with %s has the verdict of the oracle, until the same time', (_, value, comparison) =>
  fc.assert(
    fc.property(fc.array(value, { maxLength: 3 }), comparison, present, (values, clauses, nowMs) =>
      expectAgreement(
        { state: 'x', ...json(clauses) },
        factsAt(nowMs, { x: values.map(({ written }) => written) }),
        (ms) => passes(values, clauses, ms),
      ),
    ),
    { numRuns: 500 },
  ),
);

it('counts and sums of events have the verdict of the oracle, until the same time', () => {
  const event = fc.record({
    atMs: between(0, 6).map((steps) => START_MS - steps * STEP_MS),
    items: fc.array(fc.record({ due: timeValue, price: amount }), { maxLength: 3 }),
  });
  const trial = fc.record({
    events: fc.array(event, { maxLength: 5 }),
    where: timeClauses,
    total: clausesOf(amountAs(Number)),
    isSum: fc.boolean(),
    windowSteps: fc.option(between(4, 20), { nil: undefined, freq: 2 }),
    nowMs: present,
  });
  const property = fc.property(trial, ({ events, where, total, isSum, windowSteps, nowMs }) => {
    const centsAt = (ms: number) =>
      events
        .filter(({ atMs }) => windowSteps === undefined || ms - atMs < windowSteps * STEP_MS)
        .map(({ items }) => items.filter(({ due }) => passes([due], where, ms)))
        .flatMap((items) => (isSum ? items.map(({ price }) => price.at(ms)) : items.length > 0 ? 100 : 0))
        .reduce((sum, cents) => sum + cents, 0);
    const condition = {
      did: 'seen',
      aggregate: 'activity',
      within: windowSteps && `${windowSteps * STEP_HOURS}h`,
      where: { 'items.due': json(where) },
      sum: isSum ? 'items.price' : undefined,
      ...json(total),
    };
    const seen = events.map(({ atMs, items }) => ({
      atMs,
      data: { items: items.map(({ due, price }) => ({ due: due.written, price: price.written })) },
    }));
    return expectAgreement(condition, factsAt(nowMs, {}, seen), (ms) =>
      passes([{ written: '', at: centsAt }], total, ms),
    );
  });
  return fc.assert(property, { numRuns: 700 });
});
