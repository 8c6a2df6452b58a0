/** Runs rounds of changes on one node with many cases, and compares its segments with the reference evaluator after each. */
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import type { SegmentMember } from '../../../../src/api/segment-calls.js';
import type { Model } from '../../../../src/core/model/model.js';
import type { ActivityState } from '../../../../src/core/shop/activity.js';
import type { Condition } from '../../../../src/core/shop/segments.js';
import { unconfirmedDeviceIds } from '../../../../src/features/identity/link-evidence.js';
import { storedPerson } from '../../../../src/features/person-reads/person-reading.js';
import { DEFINITIONS_ID, segmentDefinitions } from '../../../../src/features/segments/aggregates.js';
import { type Predicate, parsePredicate } from '../../../../src/features/segments/predicate.js';
import type { Prng } from '../../../../src/lib/numbers/prng.js';
import type { ShopNode } from '../../../../src/service/shop/shop.js';
import { anyCall, openTestNode } from '../../../support/open-node.js';
import { RUN_SEED, seededPrng } from '../../../support/seeds.js';
import { DAY_MS, movableClock, segmentsOf } from '../../../support/segments.js';
import { waitUntil } from '../../../support/wait-until.js';
import { randomConditions } from './random-conditions.js';
import { midnightBefore } from './random-events.js';
import { RandomPerson, type Surroundings } from './random-person.js';
import { hasOverflow, holds } from './reference-evaluator.js';
import { ReferenceFacts } from './reference-facts.js';

const START_MS = Date.UTC(2031, 2, 10, 1);
/** The shares of the segments that are exported after the first build, and after each other round. */
const FIRST_EXPORTED_SHARE = 0.3;
const EXPORTED_SHARE = 0.06;
const REDEFINED_COUNT = 3;

interface Segment {
  readonly name: string;
  readonly condition: Condition;
  readonly predicate: Predicate;
}

/** A person as the reference evaluator sees it. A case has several after an unlink. */
interface Person {
  readonly source: RandomPerson;
  readonly customerIds: readonly string[];
  readonly segmentNames: ReadonlySet<string>;
  /** The person's segments between the two appends of a round. */
  readonly namesBetween: ReadonlySet<string> | undefined;
}

/** `plain` stands for a plain append or the passing of time. */
type Cause = 'plain' | 'import' | 'definition';

/** What has happened to a case in a round. */
interface Step {
  readonly causes: readonly [Cause] | readonly [Cause, Cause];
  /** With two causes: the time after the first. */
  readonly betweenMs?: number;
}

export class Trial {
  readonly #node: ShopNode;
  readonly #surroundings: Surroundings;
  readonly #seed: number;
  readonly #random: Prng;
  readonly #counts: Record<string, number>;
  readonly #calls = segmentsOf(() => this.#node.store);
  readonly #cases: RandomPerson[] = [];
  readonly #segments = new Map<string, Segment>();
  /** By customer: its changes of membership and its person's segments at the last check. */
  readonly #earlier = new Map<string, { changeCount: number; segmentNames: ReadonlySet<string> }>();
  #round = '';

  private constructor(
    node: ShopNode,
    surroundings: Surroundings,
    seed: number,
    counts: Record<string, number>,
  ) {
    this.#node = node;
    this.#surroundings = surroundings;
    this.#seed = seed;
    this.#random = seededPrng(seed);
    this.#counts = counts;
  }

  /** @param counts receives how often each situation has occurred */
  static async open(seed: number, model: Model, counts: Record<string, number>): Promise<Trial> {
    // Only the test moves the time of day, so the node and the reference evaluator answer for the same moment.
    const clock = movableClock();
    clock.hold();
    clock.jump(START_MS - clock.nowMs());
    const node = await openTestNode({ model, clock });
    await node.start({ client: 'node:1', control: 'node:2' });
    return new Trial(node, { store: node.store, model, clock }, seed, counts);
  }

  close(): Promise<void> {
    return this.#node.close();
  }

  async createPersons(count: number): Promise<void> {
    for (let at = 0; at < count; at++) {
      const place = (this.#seed - 1) * count + at;
      this.#cases.push(new RandomPerson(place, seededPrng(this.#seed, place), this.#surroundings));
      await this.#cases[at]!.create();
    }
  }

  /** Stores all definitions in one append. A call for each would start dozens of builds, and take most of the time. */
  async build(countMax: number): Promise<void> {
    const segments = this.#random.shuffled(await this.#randomSegments()).slice(0, countMax);
    for (const segment of segments) this.#segments.set(segment.name, segment);
    const events = segments.map(({ name, condition }) => ({
      type: 'defined' as const,
      data: { name, condition: JSON.stringify(condition), initialPaths: [] },
    }));
    const { streams } = this.#node.features.people.services;
    await streams.append(DEFINITIONS_ID, segmentDefinitions, { events, expected: { kind: 'any' } }, anyCall);
    await this.#check('the first build', () => ({ causes: ['definition'] }), FIRST_EXPORTED_SHARE);
  }

  async redefine(): Promise<void> {
    const names = this.#random.shuffled([...this.#segments.keys()]).slice(0, REDEFINED_COUNT);
    const others = this.#random.shuffled(await this.#randomSegments());
    const segments = names.map((name, at) => ({ ...others[at]!, name }));
    for (const segment of segments) this.#segments.set(segment.name, segment);
    await Promise.all(segments.map(({ name, condition }) => this.#calls.define(name, condition)));
    await this.#check('a later build', () => ({ causes: ['definition'] }));
  }

  async #randomSegments(): Promise<Segment[]> {
    const { model, clock } = this.#surroundings;
    clock.jump(1);
    const conditions = await this.#read((all) =>
      randomConditions(
        this.#random,
        model,
        all.map(({ facts }) => facts),
      ),
    );
    return conditions.map((condition, at) => ({
      name: `segment-${at}`,
      condition,
      predicate: parsePredicate(JSON.stringify(condition), model),
    }));
  }

  /** Gives each case a plain append, an imported one, or both without a pause. */
  async append(): Promise<void> {
    const steps = new Map<RandomPerson, Step>();
    for (const source of this.#cases) {
      const causes = this.#random.pick<Step['causes']>([
        ['plain'],
        ['import'],
        ['plain', 'import'],
        ['import', 'plain'],
      ]);
      const betweenMs = await source.append(...causes.map((cause) => cause === 'import'));
      steps.set(source, causes.length === 1 ? { causes } : { causes, betweenMs });
    }
    await this.#check('appends', (source) => steps.get(source));
  }

  async restructure(): Promise<void> {
    for (const source of this.#cases) await source.restructure();
    await this.#check('links and erasures', () => undefined);
  }

  /** Stops exactly at a midnight, where many windows end. Others end a millisecond later, during the next round. */
  async passDays(daysMax: number): Promise<void> {
    const { clock } = this.#surroundings;
    const nowMs = clock.nowMs();
    clock.jump(midnightBefore(nowMs) + this.#random.between(1, daysMax) * DAY_MS - nowMs);
    await this.#check('a jump to midnight', () => ({ causes: ['plain'] }));
  }

  /** @param stepOf returns undefined if the causes of a case's changes depend on timing */
  async #check(
    round: string,
    stepOf: (source: RandomPerson) => Step | undefined,
    exportedShare = EXPORTED_SHARE,
  ) {
    const { clock } = this.#surroundings;
    // The lists prove that they are fresh by a time after the last call. A midnight is such a time already.
    if (clock.nowMs() % DAY_MS !== 0) clock.jump(1);
    this.#round = `${round}, at ${clock.nowMs()}`;
    const listed = await this.#settled();
    const persons = await this.#expectedPersons(stepOf);
    for (const person of persons) {
      await this.#checkStored(person, stepOf(person.source));
      await this.#checkOnDemand(person);
    }
    for (const { name, count, problem } of listed) {
      const members = persons.filter(({ segmentNames }) => segmentNames.has(name));
      expect({ count, problem }, this.#describe(name)).toEqual({ count: members.length, problem: '' });
      if (this.#random.chance(exportedShare)) await this.#checkExport(name, persons);
    }
  }

  async #settled() {
    const { store, clock } = this.#surroundings;
    let listed: Awaited<ReturnType<typeof store.listSegments>> = [];
    await waitUntil(async () => {
      listed = await store.listSegments({ name: '' }, anyCall);
      return listed.every(({ status, asOfMs }) => status !== 'building' && asOfMs >= clock.nowMs());
    }, `fresh lists after ${this.#round}`);
    return listed;
  }

  /** Gives `work` the facts of all persons. */
  #read<Result>(
    work: (all: { source: RandomPerson; facts: ReferenceFacts }[]) => Promise<Result>,
  ): Promise<Result> {
    const { services, histories } = this.#node.features.people;
    return services.readings.glance(anyCall, async (reading) => {
      const all = new Map<string, { source: RandomPerson; facts: ReferenceFacts }>();
      for (const source of this.#cases)
        for (const customerId of source.customerIds) {
          const { customers, personId } = (await storedPerson(services, customerId, reading)).person;
          const facts = new ReferenceFacts({ histories, reading, customers }, services.clock.nowMs());
          all.set(personId, { source, facts });
        }
      return await work([...all.values()]);
    });
  }

  #expectedPersons(stepOf: (source: RandomPerson) => Step | undefined): Promise<Person[]> {
    return this.#read(async (all) => {
      const persons: Person[] = [];
      for (const { source, facts } of all) {
        const betweenMs = stepOf(source)?.betweenMs;
        persons.push({
          source,
          customerIds: facts.customers.map(({ customerId }) => customerId),
          segmentNames: await this.#segmentsOf(facts),
          namesBetween: betweenMs === undefined ? undefined : await this.#segmentsOf(facts.at(betweenMs)),
        });
        if (this.#earlier.size === 0) await this.#countSituations(facts);
      }
      return persons;
    });
  }

  async #segmentsOf(facts: ReferenceFacts): Promise<Set<string>> {
    const names = new Set<string>();
    // A person without events is in no segment.
    if ((await this.#streamLengths(facts)).length === 0) return names;
    for (const { name, predicate } of this.#segments.values())
      if (await holds(predicate, facts)) names.add(name);
    this.#count('true verdicts', names.size);
    this.#count('false verdicts', this.#segments.size - names.size);
    return names;
  }

  async #streamLengths(facts: ReferenceFacts): Promise<number[]> {
    const lengths: number[] = [];
    for (const aggregate of this.#surroundings.model.aggregates)
      for (const stream of Map.groupBy(
        await facts.storedEvents(aggregate),
        (event) => event.customerId,
      ).values())
        lengths.push(stream.length);
    return lengths;
  }

  async #countSituations(facts: ReferenceFacts): Promise<void> {
    const sales = await facts.sales();
    const longest = Math.max(...(await this.#streamLengths(facts)));
    const [activity] = await facts.states(this.#surroundings.model.aggregate('activity'));
    const situations = {
      'shared sales': sales.some(({ surplus }) => surplus.length > 0),
      'adjusted sales': sales.some(({ adjustments }) => adjustments.length > 0),
      'voided orders': sales.some(({ voided }) => voided.length > 0),
      'unconfirmed devices': unconfirmedDeviceIds(facts.customers).length > 0,
      'full activity states': hasOverflow(activity as ActivityState),
      'streams of 60 to 63 events': longest >= 60 && longest < 64,
      'streams of 64 to 255 events': longest >= 64 && longest < 256,
      'streams of 256 events or more': longest >= 256,
    };
    for (const [situation, hasOccurred] of Object.entries(situations))
      this.#count(situation, Number(hasOccurred));
  }

  async #checkStored(person: Person, step: Step | undefined): Promise<void> {
    const { customerIds, segmentNames, namesBetween } = person;
    const bySegment = (changes: readonly string[]) =>
      Map.groupBy(changes, (change) => change.split(/[ :]/)[1]!);
    const namesBefore = this.#earlier.get(customerIds[0]!)?.segmentNames;
    const streams: Map<string, string[]>[] = [];
    const added: string[] = [];
    for (const customerId of customerIds) {
      const changes = await this.#calls.changes(customerId);
      streams.push(bySegment(changes));
      added.push(...changes.slice(this.#earlier.get(customerId)?.changeCount ?? 0));
      this.#earlier.set(customerId, { changeCount: changes.length, segmentNames });
    }
    const addedBySegment = bySegment(added);
    for (const name of this.#segments.keys()) {
      const isIn = segmentNames.has(name);
      const histories = streams.map((stream) => stream.get(name) ?? []);
      const outOfTurn = histories.filter((all) =>
        all.some((one, at) => one.includes('entered') === (at % 2 === 1)),
      );
      this.#compare('the streams that enter or leave twice', person, name, outOfTurn, []);
      const entryCount = histories.filter(({ length }) => length % 2 === 1).length;
      this.#compare('the number of stored memberships', person, name, entryCount, Number(isIn));
      if (step === undefined) continue;
      const verdicts = [
        namesBefore?.has(name) ?? false,
        ...(namesBetween ? [namesBetween.has(name)] : []),
        isIn,
      ];
      const expected = step.causes.flatMap((cause, at) =>
        verdicts[at] === verdicts[at + 1] ? [] : changeText(name, verdicts[at + 1]!, cause),
      );
      // Two changes that cancel each other are stored only if an evaluation comes between them.
      if (expected.length === 2) continue;
      this.#compare('the changes', person, name, addedBySegment.get(name) ?? [], expected);
      for (const change of expected) this.#count(change.replace(` ${name}`, ''));
    }
  }

  async #checkOnDemand(person: Person): Promise<void> {
    const customerId = this.#random.pick(person.customerIds);
    const { names, staleSegments } = await this.#node.store.getPersonSegments({ customerId }, anyCall);
    for (const name of this.#segments.keys()) {
      const answer = staleSegments.includes(name) ? 'stale' : names.includes(name);
      this.#compare('getPersonSegments', person, name, answer, person.segmentNames.has(name));
    }
    const name = this.#random.pick([...this.#segments.keys()]);
    const { reason } = await this.#calls.why(name, customerId);
    this.#compare('explainSegment', person, name, reason?.holds ?? false, person.segmentNames.has(name));
  }

  async #checkExport(name: string, persons: readonly Person[]): Promise<void> {
    const { store } = this.#surroundings;
    const exported: SegmentMember[] = [];
    let pageToken = '';
    do {
      const page = await store.listSegmentMembers({ name, limit: 10, pageToken }, anyCall);
      exported.push(...page.members);
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
    for (const person of persons) {
      const { customerIds, segmentNames } = person;
      const rows = exported.filter((row) => row.customerIds.some((id) => customerIds.includes(id)));
      const listedIds = rows.map((row) => row.customerIds);
      this.#compare(
        'the exported customers',
        person,
        name,
        listedIds,
        segmentNames.has(name) ? [customerIds] : [],
      );
      if (rows.length === 0) continue;
      const request = { name, customerId: this.#random.pick(customerIds), limit: 1, pageToken: '' };
      const { members } = await store.listSegmentMembers(request, anyCall);
      this.#compare('the exported row', person, name, rows.map(contactOf), members.map(contactOf));
      this.#count('linked members', Number(customerIds.length > 1));
    }
  }

  #compare(what: string, person: Person, name: string, actual: unknown, expected: unknown): void {
    // The message is long, so it is built only for a difference.
    if (isDeepStrictEqual(actual, expected)) return;
    const lines = [
      what,
      this.#describe(name),
      `person: ${person.customerIds.join(' + ')}`,
      ...person.source.calls,
    ];
    expect(actual, `${lines.join('\n')}\n`).toEqual(expected);
  }

  #describe(name: string): string {
    const condition = JSON.stringify(this.#segments.get(name)!.condition);
    return `seed ${this.#seed} with RINGFOLD_SEED=${RUN_SEED}, after ${this.#round}\n${name}: ${condition}`;
  }

  #count(situation: string, count = 1): void {
    this.#counts[situation] = (this.#counts[situation] ?? 0) + count;
  }
}

/** Returns a change in the form of `segmentsOf().changes`. */
function changeText(name: string, isIn: boolean, cause: Cause): string {
  const change = `${isIn ? 'entered' : 'left'} ${name}`;
  return cause === 'plain' ? change : `backfill-${change}: ${cause}`;
}

function contactOf({ personId, customerIds, name, email, traits }: SegmentMember) {
  return { personId, customerIds, name, email, traits };
}
