/** RINGFOLD_SEED is the first seed, and RINGFOLD_JOURNAL_SEEDS says how many to run. */
import { deepStrictEqual } from 'node:assert';
import { expect, it } from 'vitest';
import { decodeCursor } from '../../../src/codec/checkpoint.js';
import type { Cursor } from '../../../src/core/stream/cursor.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import type { Partition } from '../../../src/partition/partition.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { CountingScope, catchUp, cursorAt, EVERYTHING, model } from '../../support/catch-up.js';
import { aHistory, aRemoval, aStoredEvent } from '../../support/histories.js';
import * as jobs from '../../support/job-rounds.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { backupRowsOf, RestoreSteps } from '../../support/restored-rows.js';
import { RUN_SEED } from '../../support/seeds.js';
import { anAppend, anEvent, aRemove, aWrite, eventsOf } from '../../support/store-requests.js';
import { times } from '../../support/thorough.js';

const SEED_COUNT = Number(process.env.RINGFOLD_JOURNAL_SEEDS ?? times(8, 500));
const CUSTOMERS = Array.from({ length: 60 }, (_, at) => `customer-${at}`);
const STEP_COUNT = 24;
const NOTE = anEvent('noted', { text: 'hello' });
const AGGREGATES = ['notes', 'visits'];

const startCluster = () => MemoryCluster.start({ nodes: 1, model, settings: { partitions: 1 } });

it.each(Array.from({ length: SEED_COUNT }, (_, at) => RUN_SEED + at))(
  'catching up by the journal equals the scan, with seed %i',
  async (seed) => {
    await using world = new World(Prng.seeded(seed), await startCluster());
    await world.run();
    expect(world.skippedRowCount).toBeGreaterThan(0);
  },
);

class World implements AsyncDisposable {
  skippedRowCount = 0;
  readonly #random: Prng;
  #cluster: MemoryCluster;
  #truncatedOn: RingfoldNode | undefined;
  /** Cursors from the middle of earlier scans, by partition. */
  readonly #interrupted = new Map<number, Cursor>();

  constructor(random: Prng, cluster: MemoryCluster) {
    this.#random = random;
    this.#cluster = cluster;
  }

  async run(): Promise<void> {
    await Promise.all(CUSTOMERS.map((id) => this.#append(id, 'notes', 1)));
    for (let step = 0; step < STEP_COUNT; step++) {
      const before = new Map(this.#node.partitions.map((one) => [one.number, one.appliedIndex]));
      await (this.#below(5) === 0 ? this.#disturb() : this.#change(step));
      for (const partition of this.#node.partitions) {
        const { number, appliedIndex } = partition;
        // A new partition is read from before the start of its journal.
        const index = before.get(number) ?? Math.max(0, appliedIndex - 8);
        if (index < appliedIndex) await this.#compare(partition, cursorAt(index));
      }
      if (step % 3 === 2) await this.#compareFromEarlier(this.#random.pick(this.#node.partitions));
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cluster[Symbol.asyncDispose]();
  }

  get #member() {
    return this.#cluster.nodes[0]!;
  }

  get #node() {
    return this.#member.node;
  }

  #below(count: number): number {
    return this.#random.below(count);
  }

  #append(id: string, aggregateType: string, count: number): Promise<unknown> {
    return this.#node.store.append(anAppend(id, Array(count).fill(NOTE), { aggregateType }), anyCall);
  }

  #change(step: number): Promise<unknown> {
    const random = this.#random;
    const { store } = this.#node;
    // A few customers get half of the changes, so that changes meet.
    const id = CUSTOMERS[this.#below(random.pick([3, CUSTOMERS.length]))]!;
    const aggregateType = random.pick(AGGREGATES);
    const streams = AGGREGATES.map((type) => anAppend(id, [NOTE], { aggregateType: type }));
    const newId = `restored-${step}`;
    const events = [aStoredEvent(newId, 0, step + 1, { aggregateType, type: NOTE.type, data: NOTE.data })];
    return random.pick<() => Promise<unknown>>([
      () => this.#append(id, aggregateType, 1 + this.#below(3)),
      () =>
        Promise.all(Array.from({ length: 8 }, () => this.#append(random.pick(CUSTOMERS), aggregateType, 1))),
      () => store.write(aWrite(id, [{ name: 'cart', value: step }], random.pick([{}, { streams }])), anyCall),
      () => store.remove(aRemove(id, random.pick([{}, { aggregateType }])), anyCall),
      () =>
        store.restore(
          aHistory(newId, random.pick([{ events }, { removals: [aRemoval(newId, 1, 'notes')] }])),
          anyCall,
        ),
      () => this.#redact(id),
      () => this.#truncate(id),
    ])();
  }

  #disturb(): Promise<unknown> {
    return this.#random.pick<() => Promise<unknown>>([
      () => this.#restart(),
      () => this.#split(),
      () => this.#restore(),
      () => this.#erase(),
    ])();
  }

  async #redact(customerId: string): Promise<void> {
    const { store } = this.#node;
    const events = await eventsOf(store, customerId, { aggregateType: 'notes' });
    if (events.length === 0) return;
    const { aggregateType, revision } = this.#random.pick(events);
    await store.redact(
      { customerId, aggregateType, revision, path: ['text'], replacement: NO_BYTES },
      anyCall,
    );
  }

  async #truncate(id: string): Promise<void> {
    // Retention pauses after a truncation, but not across a restart.
    if (this.#truncatedOn === this.#node) await this.#restart();
    this.#truncatedOn = this.#node;
    await Promise.all(Array.from({ length: 12 }, () => this.#append(id, 'visits', 3)));
    await this.#cluster.until(async () => {
      for (const partition of this.#node.partitions) await jobs.retain(partition);
      const [first] = await eventsOf(this.#node.store, id, { aggregateType: 'visits' });
      return first!.revision > 0;
    }, 'the truncation');
  }

  async #erase(): Promise<void> {
    for (const partition of this.#node.partitions) await jobs.erase(partition);
  }

  async #restart(): Promise<void> {
    await this.#cluster.stop(this.#member);
    await this.#cluster.restart(this.#member);
    await this.#cluster.settled();
  }

  async #split(): Promise<void> {
    const node = this.#node;
    const { number, range } = this.#random.pick(node.partitions);
    const count = node.partitions.length;
    await node.admin.splitPartition({ partition: number, atHash: Math.floor((range.start + range.end) / 2) });
    await this.#cluster.until(
      () => node.partitions.length > count && node.record!.splits.length === 0,
      'the split',
    );
    await this.#cluster.settled();
  }

  async #restore(): Promise<void> {
    await this.#erase();
    const rows = await backupRowsOf(this.#member);
    await this.#cluster[Symbol.asyncDispose]();
    this.#cluster = await startCluster();
    this.#interrupted.clear();
    await new RestoreSteps(this.#member).all(rows);
  }

  async #compareFromEarlier(partition: Partition): Promise<void> {
    const { number, appliedIndex } = partition;
    const interrupted = this.#interrupted.get(number);
    if (interrupted !== undefined) await this.#compare(partition, interrupted);
    const fromIndex = Math.max(0, appliedIndex - 1 - this.#below(this.#random.pick([20, appliedIndex])));
    const sent = await this.#compare(partition, { fromIndex, sentEvents: this.#below(2) });
    if (sent.length > 0) this.#interrupted.set(number, decodeCursor(this.#random.pick(sent).cursor));
  }

  async #compare(partition: Partition, cursor: Cursor) {
    const narrowed = this.#random.pick([{}, {}, { removals: false }, { aggregateTypes: new Set(['notes']) }]);
    const filter = { ...EVERYTHING, ...narrowed };
    for (;;) {
      const { appliedIndex } = partition;
      const [scan, journal] = [new CountingScope(partition, 'scan'), new CountingScope(partition, 'journal')];
      const expected = await catchUp(scan, cursor, filter);
      const sent = await catchUp(journal, cursor, filter, this.#below(2) === 0);
      // A job has written between the two.
      if (partition.appliedIndex !== appliedIndex) continue;
      deepStrictEqual(sent, expected);
      this.skippedRowCount += Math.max(0, scan.rowCount - journal.rowCount);
      return sent;
    }
  }
}
