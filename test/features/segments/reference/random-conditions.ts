/** Generates conditions. Their operands are values that the generated persons have, so about half of the verdicts hold. */
import type { Model } from '../../../../src/core/model/model.js';
import type { Comparison, Condition } from '../../../../src/core/shop/segments.js';
import { leavesOf, parsePredicate } from '../../../../src/features/segments/predicate.js';
import type { Prng } from '../../../../src/lib/numbers/prng.js';
import { DAY_MS } from '../../../support/segments.js';
import { TICKET_AGGREGATES } from './models.js';
import { CURRENCIES, LATE_TYPES, PAGES, PURPOSES, SKUS, TAGS, TOPICS } from './random-events.js';
import { comparedValues } from './reference-evaluator.js';
import type { ReferenceFacts } from './reference-facts.js';

const GROUP_COUNT = 12;
const BOUNDS = ['gt', 'gte', 'lt', 'lte'];
const SPEND_FIELDS = ['placedMinor', 'cancelledMinor', 'paidMinor', 'refundedMinor'];

/** A condition on a value, without its comparison. */
type Measure = Extract<Condition, { state: string } | { did: string } | { netSales: string }>;

export async function randomConditions(
  random: Prng,
  model: Model,
  persons: readonly ReferenceFacts[],
): Promise<Condition[]> {
  const leaves = completeLeaves(random);
  for (const measure of measures(random, model)) {
    const [leaf] = leavesOf(parsePredicate(JSON.stringify({ ...measure, gte: 0 }), model));
    const values: unknown[] = [];
    for (const facts of persons) values.push(...(await comparedValues(leaf!, facts)).flat());
    const isTime = 'state' in measure && /tMs\b/.test(measure.state);
    const comparison = isTime
      ? timeComparison(random, values, persons[0]!.nowMs)
      : valueComparison(random, values, 'state' in measure);
    leaves.push({ ...measure, ...comparison });
  }
  const group = (depth: number): Condition => {
    if (depth === 0) return random.pick(leaves);
    if (random.chance(0.2)) return { not: group(depth - 1) };
    const parts = Array.from({ length: random.between(2, 3) }, () => group(random.below(depth)));
    return random.chance(0.5) ? { all: parts } : { any: parts };
  };
  const mailingList = { all: [{ consent: random.pick(PURPOSES) }, group(1)] };
  return [...leaves, mailingList, ...Array.from({ length: GROUP_COUNT }, () => group(random.between(1, 3)))];
}

function completeLeaves(random: Prng): Condition[] {
  const exists = (...paths: string[]) => ({ state: random.pick(paths), exists: random.chance(0.5) });
  const [currency, purpose] = [random.pick(CURRENCIES), random.pick(PURPOSES)];
  return [
    { known: random.chance(0.5) },
    { consent: purpose },
    { state: 'tags', [random.pick(['contains', 'eq', 'ne'])]: random.pick(TAGS) },
    exists(`spend.${currency}`, `spend.${currency}.${random.pick(SPEND_FIELDS)}`),
    { ...exists(`spend.${random.pick(CURRENCIES)}.${random.pick(SPEND_FIELDS)}`), exists: true, lte: 100 },
    exists('closed', 'closed.reason'),
    exists('mergedInto', 'mergedInto.customerId'),
    exists('tags', 'notes.last', 'profile.address', 'profile.traits', `consents.${purpose}.withdrawnAtMs`),
    {
      state: 'profile.traits.renewsOn',
      ...random.pick<Comparison>([{ gte: 'now', lte: 'now+5d' }, { eq: 'today+3d' }, { lt: 'now' }]),
    },
    { ...exists(`types.${random.pick(LATE_TYPES)}`), aggregate: 'activity' },
  ];
}

function measures(random: Prng, model: Model): Measure[] {
  const state = (...paths: string[]) => ({ state: random.pick(paths) });
  const window = () => ({ within: `${random.pick([1, 2, 3, 7, 10, 30])}d` });
  const did = (...types: string[]) => ({ did: random.pick(types), ...(random.chance(0.6) && window()) });
  const sumOf = (field: string) => ({
    where: { [`${field}.currency`]: random.pick(CURRENCIES) },
    sum: `${field}.amountMinor`,
  });
  const inActivity = (measure: Measure) => ({ ...measure, aggregate: 'activity' });
  const { eventTypes } = model.aggregate('customer');
  const lateEntry = () => `types.${random.pick(LATE_TYPES)}`;
  const departure = random.pick<Comparison>([{ gt: 'now' }, { gte: 'now', lte: 'now+4d' }, { lt: 'today' }]);
  return [
    ...SPEND_FIELDS.map((field) => state(`spend.${random.pick(CURRENCIES)}.${field}`)),
    state('orders.placed'),
    state('orders.cancelled', 'orders.itemsPlaced', 'orders.itemsCancelled'),
    state('orders.firstAtMs'),
    state('orders.lastAtMs'),
    state('profile.name'),
    state('profile.email', 'profile.phone', 'profile.address.city'),
    state('profile.traits.plan'),
    state('profile.traits.seats'),
    state(...PURPOSES.flatMap((one) => [`consents.${one}.givenAtMs`, `consents.${one}.withdrawnAtMs`])),
    state('registeredAtMs'),
    state('closed.atMs', 'closed.reason', 'mergedInto.atMs'),
    state('points'),
    state('notes.count', 'notes.last.text', 'notes.last.author', 'notes.last.atMs'),
    state('changedAtMs.name', 'changedAtMs.email', 'changedAtMs.traits.plan', 'changedAtMs.untagged.new'),
    ...(eventTypes.includes('shop.tier-set') ? [state('stamps'), state('tier'), did('shop.tier-set')] : []),
    { did: 'order-placed' },
    { did: 'order-placed', ...window() },
    { ...did('order-placed'), ...sumOf('total') },
    { ...did('order-placed'), where: { 'items.sku': random.pick(SKUS), 'items.quantity': { gte: 1 } } },
    { ...did('order-placed'), where: { 'items.sku': random.pick(SKUS) }, sum: 'items.quantity' },
    { ...did('payment-received'), ...sumOf('amount') },
    { ...did('payment-refunded', 'payment-corrected', 'refund-corrected'), ...sumOf('amount') },
    did('order-corrected', 'order-voided', 'order-cancelled', 'cancellation-corrected'),
    did('registered', 'name-changed', 'traits-changed'),
    did('closed', 'merged-into'),
    { ...did('consent-given'), where: { purpose: random.pick(PURPOSES) } },
    did(...eventTypes),
    { netSales: 'EUR' },
    { netSales: random.pick(CURRENCIES), ...window() },
    inActivity(state('events', 'lastAtMs', 'firstAtMs')),
    inActivity(state('types.page-viewed.events', 'types.page-viewed.lastData.path')),
    inActivity(state(`${lateEntry()}.events`)),
    inActivity(state(`${lateEntry()}.firstAtMs`, `${lateEntry()}.lastAtMs`, `${lateEntry()}.lastData.seats`)),
    inActivity({ did: 'page-viewed', ...window(), where: { path: random.pick(PAGES) } }),
    inActivity({ ...did('page-viewed'), sum: 'seconds' }),
    inActivity({ ...did('Trip Booked'), where: { departure }, ...(random.chance(0.5) && { sum: 'seats' }) }),
    ...TICKET_AGGREGATES.map((aggregate) => ({ ...state('open', 'topic'), aggregate })),
    {
      ...did('opened'),
      aggregate: random.pick(TICKET_AGGREGATES),
      ...random.pick([{ sum: 'minutes' }, { where: { topic: random.pick(TOPICS) } }]),
    },
  ];
}

function valueComparison(random: Prng, values: readonly unknown[], isOfState: boolean): Comparison {
  const texts = values.filter((value) => typeof value === 'string');
  const numbers = values.filter((value) => typeof value === 'number');
  if (isOfState && numbers.length === 0) {
    if (texts.length === 0) return { exists: false };
    const text = random.pick(texts);
    return random.pick([{ eq: text }, { ne: text }, { in: [text, random.pick(texts)] }, { contains: text }]);
  }
  const candidates = [...numbers.filter((number) => number !== 0), 0];
  const [one, other] = [random.pick(candidates), random.pick(candidates)];
  // Most wrong totals cross the edge of a list with half of the values, but only a few cross a bound.
  if (random.chance(0.5)) return { in: [...new Set([one, ...candidates.filter(() => random.chance(0.5))])] };
  return random.pick<Comparison>([
    { [random.pick(BOUNDS)]: one },
    { gte: one },
    { [random.pick(['eq', 'ne'])]: one },
    { gte: Math.min(one, other), lte: Math.max(one, other) },
  ]);
}

function timeComparison(random: Prng, values: readonly unknown[], nowMs: number): Comparison {
  const timesMs = values.filter((value): value is number => typeof value === 'number' && value > DAY_MS);
  const timeMs = random.pick([...timesMs, nowMs]);
  const days = Math.max(1, Math.ceil((nowMs - timeMs) / DAY_MS)) + random.below(3);
  const operand = random.pick([timeMs, new Date(timeMs).toISOString(), `now-${days}d`, `today-${days}d`]);
  return { [random.pick(BOUNDS)]: operand };
}
