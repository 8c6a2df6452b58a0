/**
 * The law: what a node has cached never changes its answer. RINGFOLD_TEST_HISTORIES sets the number of seeds, and
 * RINGFOLD_SEED the first.
 */
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { CustomerHistory } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { Aggregate } from '../../../src/core/model/aggregate.js';
import { foldedEvent } from '../../../src/core/model/folded-event.js';
import { createModel, customer, defineAggregate, z } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import { withFacts } from '../../../src/features/base/reading/missing-fact.js';
import type { Reading } from '../../../src/features/base/reading/reading.js';
import { featureCalls } from '../../../src/features/base/reserved-streams.js';
import { identityServices } from '../../../src/features/identity/services.js';
import { comparableTimes } from '../../../src/features/person-reads/merge-events.js';
import { PersonHistories } from '../../../src/features/person-reads/person-histories.js';
import { LinkedCustomers, storedPerson } from '../../../src/features/person-reads/person-reading.js';
import { withReservedAggregates } from '../../../src/features/reserved-aggregates.js';
import { evaluate } from '../../../src/features/segments/evaluate.js';
import { type Predicate, parsePredicate } from '../../../src/features/segments/predicate.js';
import { ReadingFacts } from '../../../src/features/segments/reading-facts.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { collect } from '../../support/collect.js';
import { retain } from '../../support/job-rounds.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { RUN_SEED, seededPrng, seededRandom } from '../../support/seeds.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { times } from '../../support/thorough.js';
import { waitUntil } from '../../support/wait-until.js';

const SEEDS = Number(process.env.RINGFOLD_TEST_HISTORIES ?? times(8, 400));
const STEPS = 30;
const IDS = ['ana', 'ben', 'cem'];
const TYPES = ['customer', 'activity', 'trail', 'recent'];

/** Any other order, data or treatment of times gives another state. */
const hashing = (type: string, options: { merge?: true; retain?: { maxCount: number } }) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: { hash: 0 },
    events: {
      page: {
        schema: z.strictObject({ name: z.string(), amount: z.number(), dueAtMs: z.number() }),
        fold: ({ hash }, { data, isTimeGiven }) => ({
          hash: (hash * 31 + data.amount * 10 + data.name.length * 2 + (isTimeGiven ? 1 : 0)) % 1_000_003,
        }),
      },
    },
    ...options,
  });
const common = [customer, activity, hashing('trail', { merge: true })];
const ownerModel = createModel([...common, hashing('recent', { retain: { maxCount: 90 } })]);
/** It does not know of the retention, so its conditions may reach the truncated events. */
const model = withReservedAggregates(createModel([...common, hashing('recent', {})]));

const conditionsOn = (aggregate: string) =>
  aggregate === 'customer'
    ? [
        { did: 'name-changed', where: { name: 'a' }, eq: 30 },
        { did: 'order-placed', within: '20s', lt: 3 },
        { netSales: 'EUR', gt: 300 },
      ]
    : [
        { did: 'page', aggregate, where: { name: 'a' }, gte: 60 },
        { did: 'page', aggregate, where: { name: 'a' }, lt: 60 },
        { did: 'page', aggregate, within: '20s', sum: 'amount', gt: 400 },
        {
          did: 'page',
          aggregate,
          within: '40s',
          where: { dueAtMs: { gt: 'now-5s', lt: 'now+5s' } },
          lte: 20,
        },
      ];

/** An owner, and a second node that keeps its caches whatever happens to the owner. */
class Trial {
  node!: RingfoldNode;
  nowMs = Date.UTC(2026, 0, 1);
  backup: CustomerHistory[] = [];
  readonly clock = { ...systemClock, nowMs: () => this.nowMs };
  readonly people = peopleOf(() => this.node.store);
  readonly definitions = { latest: { leaves: [], additiveTypes: new Set<string>() } };
  readonly services = identityServices(
    {
      calls: featureCalls(() => this.node.ownCalls),
      readCustomer: (wanted, context) => this.node.readCustomer(wanted, context),
      model,
      clock: this.clock,
      random: seededRandom,
    },
    () => Promise.reject(new Error('a reader ends no link')),
  );
  readonly histories = new PersonHistories(this.services);
  readonly random: Prng;
  readonly aggregate: Aggregate;

  constructor(random: Prng, type: string) {
    this.random = random;
    this.aggregate = model.aggregate(type);
  }

  async open() {
    this.node = await openTestNode({ model: ownerModel, clock: this.clock, settings: { partitions: 1 } });
  }

  async append(customerId: string, count: number) {
    const { random, aggregate } = this;
    const events = Array.from({ length: count }, () => ({
      ...(aggregate.type === 'customer' ? this.#customerEvent(count > 3) : this.#pageView()),
      ...(random.between(0, 3) === 0 && { occurredAtMs: this.nowMs + random.between(-6, 2) * 1000 }),
    }));
    const more = { aggregateType: aggregate.type, isImported: random.between(0, 1) === 0 };
    await this.node.store.append(anAppend(customerId, events, more), anyCall);
  }

  #pageView() {
    const { random } = this;
    const isOther = this.aggregate.type === 'activity' && random.between(0, 7) === 0;
    return anEvent(isOther ? `other-${random.between(0, 60)}` : 'page', {
      name: random.pick(['a', 'bb']),
      amount: random.between(1, 99) / 10,
      dueAtMs: this.nowMs + random.between(-5, 30) * 1000,
    });
  }

  #customerEvent(isPlain: boolean) {
    const { random } = this;
    const named = anEvent('name-changed', { name: random.pick(['a', 'bb']) });
    if (isPlain) return named;
    const order = {
      orderId: `${random.between(1, 4)}`,
      itemCount: 1,
      total: { amountMinor: random.pick([100, 200]), currency: 'EUR' },
    };
    return random.pick([
      named,
      anEvent('order-placed', order),
      anEvent(random.pick(['order-cancelled', 'order-voided']), order),
      anEvent('consent-given', { purpose: 'mail' }),
      anEvent('consent-withdrawn', { purpose: 'mail' }),
      random.pick([anEvent('closed', {}), anEvent('merged-into', { customerId: random.pick(IDS) })]),
    ]);
  }
}

type Step = (trial: Trial, customerId: string) => Promise<unknown>;

const next = (customerId: string) => IDS[(IDS.indexOf(customerId) + 1) % IDS.length]!;

const redact: Step = async ({ node: { store }, aggregate, random }, customerId) => {
  const stream = { customerId, aggregateType: aggregate.type };
  const read = { direction: 'forwards', limit: 20, consistency: 'linearizable', sessionToken: '' } as const;
  const named = (await collect(store.read({ ...stream, ...read }, anyCall)))
    .flatMap(({ events }) => events)
    .filter(({ data }) => Object(parseJsonBytes(data)).name === 'a');
  if (named.length === 0) return;
  const { revision } = random.pick(named);
  await store.redact({ ...stream, revision, path: ['name'], replacement: utf8Bytes('"gone"') }, anyCall);
};

const beginAnew: Step = async (trial, customerId) => {
  await trial.node.store.remove({ customerId, aggregateType: trial.aggregate.type }, anyCall);
  await trial.append(customerId, trial.random.pick([1, 80]));
};

const split: Step = async ({ node }) => {
  if ([...node.partitions].length === 1) await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await node.admin.splitPartition({ partition: 0, atHash: undefined });
  await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
};

const backUp: Step = async (trial) => {
  trial.backup = [];
  for (const customerId of IDS)
    for await (const { customers } of trial.node.store.export({ customerId, after: NO_BYTES }, anyCall))
      trial.backup.push(...customers);
};

const importBackup: Step = async ({ node, backup }) => {
  for (const history of backup) await node.store.restore(history, anyCall);
};

/** Other events then take the revisions that were lost. */
const restore: Step = async (trial, customerId) => {
  await trial.node.close();
  await trial.open();
  await importBackup(trial, customerId);
  for (const id of IDS) await trial.append(id, 10);
};

const WEIGHTED: [Step, number][] = [
  [(trial, id) => trial.append(id, trial.random.between(1, 3)), 52],
  [(trial, id) => trial.append(id, trial.random.between(40, 90)), 8],
  [({ people }, id) => people.link(id, next(id)).catch(unlessAbsent), 8],
  [({ people }, id) => people.unlink(id, next(id)).catch(unlessAbsent), 3],
  [({ node }, customerId) => node.store.remove({ customerId }, anyCall), 2],
  [({ node }) => Promise.all([...node.partitions].map(retain)), 6],
  [redact, 7],
  [beginAnew, 4],
  [backUp, 6],
  [importBackup, 1],
  [restore, 2],
  [split, 1],
];
const ALL_STEPS = WEIGHTED.flatMap(([step, weight]) => Array<Step>(weight).fill(step));

function unlessAbsent(thrown: unknown): void {
  if (!['CUSTOMER_REMOVED', 'INVALID_ARGUMENT'].includes(RingfoldError.from(thrown).code)) throw thrown;
}

const parsed = (state: Uint8Array) => (state.length === 0 ? undefined : parseJsonBytes(state));

/** Customers without a key for the cache are folded from the start. */
async function stateFromScratch(
  { histories, aggregate }: Trial,
  { customers }: LinkedCustomers,
  reading: Reading,
) {
  if (aggregate.type !== 'activity')
    return parsed((await histories.state(new LinkedCustomers(customers), aggregate, reading)).state);
  const comparable = comparableTimes();
  let state: unknown;
  await (await histories.events(customers, { aggregateType: 'activity' }, reading)).visit((event) => {
    state = aggregate.fold(state ?? aggregate.initial, comparable(foldedEvent(event)));
  });
  return state;
}

async function verdictsOf(
  trial: Trial,
  person: LinkedCustomers,
  predicates: Set<Predicate>,
  lagMs: number,
  reading: Reading,
) {
  trial.nowMs -= lagMs;
  const remembering = new ReadingFacts(trial, person, reading);
  const facts = new ReadingFacts(trial, new LinkedCustomers(person.customers), reading);
  const explained = new ReadingFacts(trial, person, reading).explained();
  trial.nowMs += lagMs;
  const verdicts = [];
  for (const predicate of predicates)
    verdicts.push({
      predicate,
      uncached: await withFacts(() => evaluate(predicate, explained)),
      cached: await withFacts(() => evaluate(predicate, facts)),
      remembered: await withFacts(() => evaluate(predicate, remembering)),
    });
  return verdicts;
}

it.each(Array.from({ length: SEEDS }, (_, at) => RUN_SEED + at))(
  'cached and continued answers equal those from scratch, seed %i',
  async (seed) => {
    const trial = new Trial(seededPrng(seed - RUN_SEED), TYPES[seed % TYPES.length]!);
    const { random, aggregate, histories, services } = trial;
    const predicates = conditionsOn(aggregate.type).map((one) => parsePredicate(JSON.stringify(one), model));
    await trial.open();
    onTestFinished(() => trial.node.close());
    for (const id of IDS) await trial.append(id, random.pick([1, 1, 100]));
    await trial.people.link('ana', 'ben');
    await backUp(trial, 'ana');
    for (let step = 0; step < STEPS; step++) {
      trial.nowMs += random.pick([0, 0, 1000, 3000]);
      await random.pick(ALL_STEPS)(trial, random.pick(IDS));
      if (random.between(0, 3) === 0) continue;
      // An evaluation that began earlier may come to the cache later.
      const lagMs = random.pick([0, 0, 0, 4000]);
      const picked = new Set([random.pick(predicates), random.pick(predicates)]);
      const { state, fromScratch, verdicts } = await services.readings.run(anyCall, async (reading) => {
        const { person } = await storedPerson(services, 'ana', reading);
        return {
          state: parsed((await histories.state(person, aggregate, reading)).state),
          fromScratch: await stateFromScratch(trial, person, reading),
          verdicts: await verdictsOf(trial, person, picked, lagMs, reading),
        };
      });
      expect(state, `step ${step}`).toEqual(fromScratch);
      for (const { predicate, cached, uncached, remembered } of verdicts) {
        const { holds, value, untilMs } = uncached;
        const stopsEarly = holds && predicate.kind === 'did' && predicate.comparison.gte !== undefined;
        const expected = stopsEarly ? { holds, untilMs } : { holds, untilMs, value };
        expect(cached, `step ${step}: ${predicate.text}`).toMatchObject(expected);
        expect(remembered, `step ${step}: ${predicate.text}`).toMatchObject({ holds, untilMs });
      }
    }
  },
);

it('counts the events that replace those lost during an evaluation', async () => {
  const trial = new Trial(seededPrng(0), 'trail');
  const predicate = parsePredicate(JSON.stringify({ did: 'page', aggregate: 'trail', eq: 0 }), model);
  await trial.open();
  onTestFinished(() => trial.node.close());
  await trial.append('ana', 10);
  await backUp(trial, 'ana');
  await trial.append('ana', 100);
  const countAfter = (interrupt: () => Promise<unknown>) =>
    trial.services.readings.run(anyCall, async (reading) => {
      const facts = new ReadingFacts(
        trial,
        (await storedPerson(trial.services, 'ana', reading)).person,
        reading,
      );
      await reading.head('ana', 'trail');
      await interrupt();
      return (await withFacts(() => evaluate(predicate, facts))).value;
    });
  let restored: Promise<unknown> | undefined;
  expect(await countAfter(() => (restored ??= restore(trial, 'ana')))).toBe(20);

  await trial.append('ana', 100);
  expect(await countAfter(async () => {})).toBe(120);
});
