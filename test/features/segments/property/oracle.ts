/** Segments the naive way: every question goes through all events and links again. It shares no code with the product. */
import type { Condition } from '../../../../src/core/shop/segments.js';

const DAY_MS = 86_400_000;

export type Fact =
  | { kind: 'order'; atMs: number; amountMinor: number; sku: string }
  | { kind: 'consent'; atMs: number; isGiven: boolean }
  | { kind: 'view'; atMs: number; path: string; seconds: number; revision?: number };

export interface NaiveSegment {
  readonly condition: Condition;
  holds(facts: readonly Fact[], nowMs: number): boolean;
}

const ordersOf = (facts: readonly Fact[]) => facts.filter((fact) => fact.kind === 'order');
const viewsOf = (facts: readonly Fact[]) => facts.filter((fact) => fact.kind === 'view');
const sumOf = (facts: readonly Fact[]) => ordersOf(facts).reduce((sum, order) => sum + order.amountMinor, 0);
const within = (facts: readonly Fact[], nowMs: number, days: number) =>
  facts.filter(({ atMs }) => nowMs - atMs < days * DAY_MS);
const consents = (facts: readonly Fact[]) =>
  facts
    .filter((fact) => fact.kind === 'consent')
    .sort((one, other) => one.atMs - other.atMs)
    .at(-1)?.isGiven === true;

export const IDLE: NaiveSegment = {
  condition: { not: { did: 'order-placed', within: '4.5d' } },
  holds: (facts, nowMs) => ordersOf(within(facts, nowMs, 4.5)).length === 0,
};

/** Time moves by whole days, and by seconds while the cluster works. So no event is near the edge of a window. */
export const CONDITIONS: readonly NaiveSegment[] = [
  {
    condition: {
      all: [
        { state: 'spend.EUR.placedMinor', gte: 100 },
        { consent: 'mail' },
        { not: { did: 'order-placed', within: '6.5d' } },
      ],
    },
    holds: (facts, nowMs) =>
      sumOf(facts) >= 100 && consents(facts) && ordersOf(within(facts, nowMs, 6.5)).length === 0,
  },
  {
    condition: {
      did: 'order-placed',
      within: '9.5d',
      where: { 'total.currency': 'EUR' },
      sum: 'total.amountMinor',
      gte: 60,
      lt: 150,
    },
    holds: (facts, nowMs) => sumOf(within(facts, nowMs, 9.5)) >= 60 && sumOf(within(facts, nowMs, 9.5)) < 150,
  },
  IDLE,
  {
    condition: {
      any: [
        { did: 'page-viewed', aggregate: 'activity', where: { path: '/pricing' }, within: '7.5d', gte: 2 },
        { did: 'order-placed', where: { 'items.sku': 'rare' }, eq: 1 },
      ],
    },
    holds: (facts, nowMs) =>
      within(facts, nowMs, 7.5).filter((fact) => fact.kind === 'view' && fact.path === '/pricing').length >=
        2 || ordersOf(facts).filter(({ sku }) => sku === 'rare').length === 1,
  },
  { condition: { consent: 'mail' }, holds: consents },
  { condition: { state: 'spend.EUR.placedMinor', lt: 120 }, holds: (facts) => sumOf(facts) < 120 },
];

const VIEWED = { did: 'page-viewed', aggregate: 'activity' };

/** Most views leave these as they are, which the job must tell from those that do not. */
export const VIEW_CONDITIONS: readonly NaiveSegment[] = [
  {
    condition: { ...VIEWED, within: '7.5d', gte: 5 },
    holds: (facts, nowMs) => viewsOf(within(facts, nowMs, 7.5)).length >= 5,
  },
  {
    condition: { ...VIEWED, where: { path: '/pricing' }, within: '9.5d', lt: 3 },
    holds: (facts, nowMs) =>
      viewsOf(within(facts, nowMs, 9.5)).filter(({ path }) => path === '/pricing').length < 3,
  },
  {
    condition: { ...VIEWED, where: { path: '/pricing' }, within: '5.5d', gte: 2, lte: 3 },
    holds: (facts, nowMs) =>
      [2, 3].includes(viewsOf(within(facts, nowMs, 5.5)).filter(({ path }) => path === '/pricing').length),
  },
  {
    condition: { ...VIEWED, within: '7.5d', sum: 'seconds', gt: 100 },
    holds: (facts, nowMs) =>
      viewsOf(within(facts, nowMs, 7.5)).reduce((sum, { seconds }) => sum + seconds, 0) > 100,
  },
];

export class Oracle {
  facts = new Map<string, Fact[]>();
  links: (readonly [string, string])[] = [];
  segments = new Map<string, NaiveSegment>();

  copy(): Oracle {
    return Object.assign(new Oracle(), {
      facts: new Map(this.facts),
      links: this.links,
      segments: new Map(this.segments),
    });
  }

  add(customerId: string, fact: Fact): void {
    this.facts.set(customerId, [...(this.facts.get(customerId) ?? []), fact]);
  }

  replace(customerId: string, earlier: Fact, fact: Fact): void {
    const facts = this.facts.get(customerId)!;
    this.facts.set(customerId, facts.with(facts.indexOf(earlier), fact));
  }

  /** The customer's partners inherit the person's withdrawals. */
  remove(customerId: string): void {
    const withdrawals = (this.persons().find((ids) => ids.includes(customerId)) ?? [])
      .flatMap((id) => this.facts.get(id)!)
      .filter((fact) => fact.kind === 'consent' && !fact.isGiven);
    for (const id of this.links.filter((pair) => pair.includes(customerId)).flat())
      for (const withdrawal of withdrawals) this.add(id, withdrawal);
    this.facts.delete(customerId);
    this.links = this.links.filter((pair) => !pair.includes(customerId));
  }

  /** Each as its sorted customer ids. */
  persons(): string[][] {
    let persons = [...this.facts.keys()].map((id) => [id]);
    for (const pair of this.links) {
      const joined = persons.filter((ids) => pair.some((id) => ids.includes(id)));
      persons = [...persons.filter((ids) => !joined.includes(ids)), joined.flat().sort()];
    }
    return persons;
  }

  members(name: string, nowMs: number): string[][] {
    const segment = this.segments.get(name);
    return this.persons().filter((ids) =>
      segment?.holds(
        ids.flatMap((id) => this.facts.get(id)!),
        nowMs,
      ),
    );
  }
}
