/**
 * Compares segments with a naive evaluation after each step, on three simulated nodes: `segmentsOf`, the members, the
 * counts, and each entering and leaving with its cause. Steps append, import, link, unlink, remove, redefine, and move
 * the clock by days. A quarter of them crash a node. Each run also has a split, and a restore into a new cluster.
 */

import { expect, it } from 'vitest';
import type { Calls } from '../../../src/api/calls.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { anyCall } from '../../support/open-node.js';
import { seededPrng } from '../../support/seeds.js';
import { DAY_MS, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, appendIdOf } from '../../support/store-requests.js';
import { times } from '../../support/thorough.js';
import {
  CONDITIONS,
  type Fact,
  IDLE,
  type NaiveSegment,
  Oracle,
  VIEW_CONDITIONS,
} from './property/oracle.js';
import { World } from './property/world.js';

const CUSTOMERS = ['ana', 'ben', 'cem', 'dia', 'eva', 'fay', 'gus', 'han'];
const NAMES = ['first', 'second', 'third', 'fourth'];

/** What a step's changes must be: ordinary events, backfills of one cause, or after a burst any sequence. */
type Expectation = 'ordinary' | 'unlink' | 'burst' | 'definition' | 'import' | 'removal' | 'restore';

class Workload {
  readonly counts: Record<string, number> = {};
  readonly world: World;
  private readonly random: Prng;
  private oracle = new Oracle();
  /** By customer: the changes that the last check has seen. */
  private seen = new Map<string, string[]>();
  /** By segment: the customers whose persons were members at the last check. */
  private wereIn = new Map<string, string[]>();
  private appends = 0;

  constructor(seed: number) {
    this.random = seededPrng(seed);
    this.world = new World(seededPrng(seed, 1));
  }

  async step(): Promise<void> {
    const { random, world } = this;
    const restart = random.chance(0.25) ? world.crashSoon() : undefined;
    let expectation = await this.act();
    if (random.chance(0.15)) {
      for (let count = 0; count < 4; count++)
        await world.cluster.pass(1 + random.below(60)).then(() => this.act());
      expectation = 'burst';
    }
    await this.checkSegmentsOf();
    await restart?.();
    this.count(restart ? 'kills' : 'calm steps');
    await this.check(expectation);
  }

  /** One customer views some pages. Nothing else happens, so the job continues from what it knows of the person. */
  async visit(): Promise<void> {
    const { random } = this;
    const customerId = random.pick(CUSTOMERS);
    for (let count = 2 + random.below(4); count > 0; count--) {
      await this.store(customerId, this.aView(), false);
      await this.checkSegmentsOf();
      await this.check('ordinary');
    }
    if (random.chance(0.5)) await this.check(await this.redact(customerId));
    await this.checkSegmentsOf();
  }

  /** What happens between the backup and the restore is lost, and days pass before the restore. */
  async backUpAndRestore(): Promise<void> {
    await this.check(await this.define(NAMES[0]!, IDLE));
    while (this.oracle.members(NAMES[0]!, this.world.nowMs).length === this.oracle.persons().length)
      await this.check(await this.append(false));
    const directory = await this.world.backUp();
    const [seen, wereIn] = [this.seen, new Map(this.wereIn)];
    const oracle = this.oracle.copy();
    // A restore would apply a later removal.
    for (let count = 0; count < 3; count++) await this.append(false).then(() => this.check('ordinary'));
    await this.world.jump(5 * DAY_MS);
    await this.world.restore(directory);
    Object.assign(this, { oracle, seen, wereIn });
    await this.checkSegmentsOf();
    await this.check('restore');
  }

  async define(name: string, given?: NaiveSegment): Promise<Expectation> {
    const segment = given ?? this.random.pick(NAMES.indexOf(name) % 2 === 0 ? CONDITIONS : VIEW_CONDITIONS);
    await this.world.call((store) => segmentsOf(() => store).define(name, segment.condition));
    this.oracle.segments.set(name, segment);
    return 'definition';
  }

  private async act(): Promise<Expectation> {
    const { random, world, oracle } = this;
    const ids = [...oracle.facts.keys()];
    const choice = random.below(100);
    if (choice < 45 || ids.length < 2) return await this.append(choice < 7);
    if (choice < 65) {
      await world.jump((1 + random.below(4)) * DAY_MS);
      return 'ordinary';
    }
    if (choice < 70) return await this.define(random.pick(NAMES));
    const customerId = random.pick(ids);
    if (choice < 73) return await this.redact(customerId);
    if (choice < 79) {
      await world.call((store) => store.remove({ customerId }, anyCall));
      oracle.remove(customerId);
      this.seen.delete(customerId);
      for (const [name, were] of this.wereIn)
        this.wereIn.set(
          name,
          were.filter((id) => id !== customerId),
        );
      this.count('removals');
      return 'removal';
    }
    if (choice < 89 && oracle.links.length > 0) {
      const pair = random.pick(oracle.links);
      await world.call((store) =>
        store.unlink({ customerId: pair[0], otherId: pair[1], evidence: '' }, anyCall),
      );
      oracle.links = oracle.links.filter((other) => !other.every((id) => pair.includes(id)));
      this.count('unlinks');
      return 'unlink';
    }
    const otherId = random.pick(ids.filter((id) => id !== customerId));
    await world.call((store) => store.link({ customerId, otherId, evidence: '' }, anyCall));
    oracle.links = [...oracle.links, [customerId, otherId]];
    this.count('links');
    return 'ordinary';
  }

  private async append(isImported: boolean): Promise<Expectation> {
    const { random, world } = this;
    const customerId = random.pick(CUSTOMERS);
    const fact = random.pick<Fact>([
      {
        kind: 'order',
        atMs: this.aTimeMs(),
        amountMinor: 20 + random.below(70),
        sku: random.pick(['rare', 'usual']),
      },
      // A time that equals the time of recording counts as none, and an import's undated consent has a rule of its own.
      { kind: 'consent', atMs: world.nowMs - 1, isGiven: random.chance(0.7) },
      this.aView(),
    ]);
    await this.store(customerId, fact, isImported);
    return isImported ? 'import' : 'ordinary';
  }

  private aView(): Fact {
    const path = this.random.pick(['/', '/pricing', '/pricing']);
    return { kind: 'view', atMs: this.aTimeMs(), path, seconds: this.random.below(60) };
  }

  /** Some events come late: soon before they leave a window, or after that. */
  private aTimeMs(): number {
    const lateDays = this.random.pick([0, 0, 0, 0, 0, 3, 5, 7, 8, 12]);
    if (lateDays > 0) this.count('late events');
    return this.world.nowMs - lateDays * DAY_MS;
  }

  private async store(customerId: string, fact: Fact, isImported: boolean): Promise<void> {
    const event = { ...eventOf(fact, ++this.appends), occurredAtMs: fact.atMs };
    const aggregateType = fact.kind === 'view' ? 'activity' : 'customer';
    const request = anAppend(customerId, [event], {
      aggregateType,
      isImported,
      appendId: appendIdOf(this.appends),
    });
    const { lastRevision } = await this.world.call((store) => store.append(request, anyCall));
    this.oracle.add(customerId, fact.kind === 'view' ? { ...fact, revision: lastRevision } : fact);
  }

  /** Erases the path of the customer's latest view of the pricing page. */
  private async redact(customerId: string): Promise<Expectation> {
    const view = this.oracle.facts
      .get(customerId)
      ?.findLast((fact) => 'path' in fact && fact.path === '/pricing');
    if (view?.kind !== 'view') return 'ordinary';
    const field = { path: ['path'], replacement: utf8Bytes('"/erased"') };
    const request = { customerId, aggregateType: 'activity', revision: view.revision!, ...field };
    await this.world.call((store) => store.redact(request, anyCall));
    this.oracle.replace(customerId, view, { ...view, path: '/erased' });
    this.count('redactions');
    return 'removal';
  }

  /** It comes directly after a write, so it must not depend on the lists. */
  private async checkSegmentsOf(): Promise<void> {
    const { oracle, world } = this;
    for (const id of CUSTOMERS) {
      const expected = [...oracle.segments.keys()].filter((name) =>
        oracle.members(name, world.nowMs).flat().includes(id),
      );
      expect(await this.segmentsOf(id), `the segments of ${id}`).toEqual(expected.sort());
    }
  }

  /** While the partition of the definitions has no leader, an answer may use earlier ones, and says so. */
  private async segmentsOf(customerId: string): Promise<readonly string[]> {
    for (let attempt = 0; ; attempt++) {
      expect(attempt, 'answers with stale definitions').toBeLessThan(200);
      const answer = await this.world.call((store) => store.getPersonSegments({ customerId }, anyCall));
      if (!answer.hasStaleDefinitions) return answer.names;
    }
  }

  async check(expectation: Expectation): Promise<void> {
    const { oracle, world } = this;
    await world.cluster.pass(1);
    const { nowMs } = world;
    const list = () => world.call((store) => store.listSegments({ name: '' }, anyCall));
    for (
      let polls = 0;
      !(await list()).every(({ status, asOfMs }) => status === 'live' && asOfMs >= nowMs);
      polls++
    )
      expect(polls, 'polls until the lists are fresh').toBeLessThan(50);
    const changes = new Map<string, string[]>();
    for (const id of CUSTOMERS) changes.set(id, await this.ask((segments) => segments.changes(id)));
    for (const id of CUSTOMERS)
      if (!oracle.facts.has(id)) expect(changes.get(id), `${id} is removed`).toEqual([]);
    for (const { name, count } of await list()) {
      const members = oracle.members(name, nowMs);
      expect(await this.ask((segments) => segments.members(name, 3)), name).toEqual(
        members.map((ids) => ids.join('+')).sort(),
      );
      expect(count, `the count of ${name}`).toBe(members.length);
      for (const ids of oracle.persons())
        this.checkChanges(
          name,
          ids,
          members.some(([first]) => first === ids[0]),
          changes,
          expectation,
        );
      this.wereIn.set(name, members.flat());
    }
    this.seen = changes;
  }

  private checkChanges(
    name: string,
    ids: string[],
    isIn: boolean,
    changes: Map<string, string[]>,
    expectation: Expectation,
  ): void {
    const about = (all: readonly string[] = []) =>
      all.filter((one) => one.includes(name)).map((one) => one.replace(` ${name}`, ''));
    const what = `${ids.join('+')} in ${name} after a step of the kind ${expectation}`;
    const histories = ids.map((id) => about(changes.get(id)));
    for (const history of histories)
      expect(
        history.map((one) => one.includes('entered')),
        `${what}: turns`,
      ).toEqual(history.map((_, at) => at % 2 === 0));
    expect(histories.filter(({ length }) => length % 2 === 1).length, `${what}: open entries`).toBe(
      Number(isIn),
    );
    if (expectation === 'burst') return;

    const added = ids.flatMap((id, at) => histories[at]!.slice(about(this.seen.get(id)).length));
    const real = added.filter((one) => !one.endsWith(': link'));
    const wasIn = ids.some((id) => this.wereIn.get(name)?.includes(id));
    // If a part of a person leaves by losing the rest, it has no entry to close unless the entry was in its own stream.
    const hadEntry = ids.some((id) => about(this.seen.get(id)).length % 2 === 1);
    const type = isIn ? 'entered' : 'left';
    const isOrdinary = expectation === 'ordinary' || expectation === 'unlink';
    const isSilent =
      isIn === wasIn || (!isIn && !hadEntry && (expectation === 'unlink' || expectation === 'removal'));
    expect(real, what).toEqual(isSilent ? [] : [isOrdinary ? type : `backfill-${type}: ${expectation}`]);
    for (const change of added) this.count(change);
  }

  private ask<Result>(
    question: (segments: ReturnType<typeof segmentsOf>) => Promise<Result>,
  ): Promise<Result> {
    return this.world.call((store: Calls) => question(segmentsOf(() => store)));
  }

  private count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1;
  }
}

function eventOf(fact: Fact, number: number) {
  if (fact.kind === 'view') return anEvent('page-viewed', { path: fact.path, seconds: fact.seconds });
  if (fact.kind === 'consent')
    return anEvent(fact.isGiven ? 'consent-given' : 'consent-withdrawn', { purpose: 'mail' });
  const total = { amountMinor: fact.amountMinor, currency: 'EUR' };
  return anEvent('order-placed', {
    orderId: `order-${number}`,
    itemCount: 1,
    total,
    items: [{ sku: fact.sku, quantity: 1 }],
  });
}

it.each(Array.from({ length: times(1, 30) }, (_, at) => at + 1))(
  'segments agree with a naive evaluation: seed %i',
  async (seed) => {
    const workload = new Workload(seed);
    const { world, counts } = workload;
    await world.found('node', 4);
    for (const name of NAMES) await workload.define(name);
    await workload.check('definition');
    for (let step = 0; step < 120; step++) {
      if (step === 40) await world.call((store) => store.splitPartition({ partition: 1 }, anyCall));
      if (step === 80) await workload.backUpAndRestore();
      await workload.step();
      if (step % 6 === 0) await workload.visit();
    }
    console.log(`segments, seed ${seed}: ${JSON.stringify(counts)}`);
    expect(counts['backfill-entered: restore']).toBeGreaterThan(0);
    for (const what of [
      'entered',
      'left',
      'kills',
      'links',
      'unlinks',
      'removals',
      'redactions',
      'late events',
    ])
      expect(counts[what], what).toBeGreaterThan(3);
  },
);
