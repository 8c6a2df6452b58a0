import { expect, it } from 'vitest';
import { customerHash } from '../../../../src/core/hash.js';
import { customerModel, defineAggregate, z } from '../../../../src/core/model/index.js';
import { utf8Text } from '../../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../../src/lib/numbers/prng.js';
import { kindAndSlotOf, ROW_KINDS } from '../../../../src/partition/rows/keys.js';
import type { Row } from '../../../../src/ports/key-value-store.js';
import { HurtStore } from '../../../support/hurt-store.js';
import * as jobs from '../../../support/job-rounds.js';
import { anyCall } from '../../../support/open-node.js';
import { seededPrng } from '../../../support/seeds.js';
import { anAppend, anEvent, aRemove, eventsOf } from '../../../support/store-requests.js';
import { times } from '../../../support/thorough.js';
import { waitUntil } from '../../../support/wait-until.js';
import { moveReplica } from './moved-replica.js';

/** Each on a store of its own: some appends and removals, in part of them splits, then two rows hurt. */
const RUNS = times(50, 9000);
const TIMEOUT_MS = times(240_000, 600_000);
const CUSTOMERS = ['ada', 'bob', 'cleo', 'dora', 'eve'];
const AGGREGATES = ['cart', 'basket'];

const model = customerModel.withAggregates(
  AGGREGATES.map((type) =>
    defineAggregate({
      type,
      stateVersion: 1,
      initial: { last: 0 },
      events: {
        noted: {
          schema: z.strictObject({ number: z.int() }),
          fold: (_, { data }) => ({ last: data.number }),
        },
      },
    }),
  ),
);

/** What a stream should hold: the number of each event, by revision; undefined once it was removed. */
type Stream = (number | undefined)[];

class History {
  readonly hurt = new HurtStore(model);
  readonly streams = new Map<string, Stream>();
  readonly random: Prng;
  private lastNumber = 0;

  constructor(seed: number) {
    this.random = seededPrng(seed);
  }

  async goOn(steps: number): Promise<void> {
    await this.hurt.use(async (node) => {
      for (let step = 0; step < steps; step++) {
        const customerId = this.random.pick(CUSTOMERS);
        const chance = this.random.float();
        if (chance < 0.1) {
          const aggregateType = this.random.chance(0.5) ? this.random.pick(AGGREGATES) : undefined;
          await node.store.remove(aRemove(customerId, { aggregateType }), anyCall);
          for (const type of aggregateType === undefined ? AGGREGATES : [aggregateType]) {
            this.stream(customerId, type).fill(undefined);
          }
        } else if (chance < 0.15) {
          for (const partition of node.partitions) await jobs.erase(partition);
        } else {
          const aggregateType = this.random.pick(AGGREGATES);
          const numbers = Array.from({ length: this.random.between(1, 3) }, () => ++this.lastNumber);
          const events = numbers.map((number) => anEvent('noted', { number }));
          await node.store.append(anAppend(customerId, events, { aggregateType }), anyCall);
          this.stream(customerId, aggregateType).push(...numbers);
        }
      }
    });
  }

  /** Splits partitions with customers: once or twice. */
  async split(): Promise<void> {
    await this.hurt.use(async (node) => {
      await node.start({ client: 'localhost:1', control: 'localhost:2' });
      for (let count = this.random.between(1, 2); count > 0; count--) {
        const partition = node.map.numberOf(customerHash('', this.random.pick(CUSTOMERS)));
        await node.admin.splitPartition({ partition, atHash: undefined });
        await waitUntil(() => node.record!.splits.length === 0, 'the partition is split');
      }
    });
  }

  /** Checks what is served against what was written. Returns how many events are missing. */
  async missing(salvaged: ReadonlySet<number>): Promise<number> {
    return await this.hurt.use(async ({ store }) => {
      let missing = 0;
      for (const [key, written] of this.streams) {
        const [customerId, aggregateType] = key.split(' ') as [string, string];
        const served = await eventsOf(store, customerId, { aggregateType });
        for (const event of served) {
          expect(JSON.parse(utf8Text(event.data)).number).toBe(written[event.revision]);
        }
        const isServed = new Set(served.map(({ revision }) => revision));
        const first = served[0]?.revision ?? 0;
        expect([...isServed]).toEqual(served.map((_, at) => first + at));
        expect(written.slice(0, first).every((number) => number === undefined)).toBe(true);
        missing += written.filter((number, revision) => {
          return number !== undefined && !isServed.has(revision) && !salvaged.has(number);
        }).length;
      }
      return missing;
    });
  }

  private stream(customerId: string, aggregateType: string): Stream {
    const key = `${customerId} ${aggregateType}`;
    const stream = this.streams.get(key) ?? [];
    this.streams.set(key, stream);
    return stream;
  }
}

/** Hurts a row in one of three ways. Returns its kind. */
async function hurtSomething({ hurt, random }: History, earlier: readonly Row[]): Promise<number> {
  // `HurtStore` recovers without the write-ahead log. test/adapters/storage/logged.test.ts covers the log's mark.
  const spared: readonly number[] = [ROW_KINDS.batchSequence, ROW_KINDS.flushMark];
  const row = random.pick((await hurt.rows()).filter(({ key }) => !spared.includes(key[1]!)));
  const chance = random.float();
  const before = earlier.find(({ key }) => Buffer.compare(key, row.key) === 0);
  if (chance < 0.3) await hurt.damage(row.key);
  else if (chance < 0.6 || before === undefined) await hurt.lose(row.key);
  else await hurt.restore(row.key, before.value);
  return kindAndSlotOf(row.key).kind;
}

it(
  'whatever happens to two rows, the losses are told and the rest is served',
  async () => {
    for (let seed = 0; seed < RUNS; seed++) {
      const history = new History(seed);
      const { hurt } = history;
      await history.goOn(20);
      if (history.random.chance(0.3)) await history.split();
      // As after a snapshot was installed.
      if (history.random.chance(0.5)) await moveReplica(hurt, history.random.below(5), 17, 'rows');
      const earlier = await hurt.rows();
      await history.goOn(20);
      const kinds = [await hurtSomething(history, earlier), await hurtSomething(history, earlier)];
      const looked = await hurt.look();
      const { report, lines } = await hurt.accept();
      expect({ ...report, partitions: [] }).toEqual({ ...looked, healthy: true, partitions: [] });

      const salvaged = new Set(lines.map((line) => JSON.parse(line).data.number as number));
      const missing = await history.missing(salvaged);
      const lostEvents = report.lost.events ?? 0;
      // Without what is remembered of removed streams, an append id of one passes for that of a lost event.
      const mayOvercount = kinds.some((kind) => kind === ROW_KINDS.tombstone || kind === ROW_KINDS.erasure);
      if (mayOvercount) expect(lostEvents, `seed ${seed}`).toBeGreaterThanOrEqual(missing);
      else expect(lostEvents, `seed ${seed}`).toBe(missing);
      expect(await hurt.look(), `seed ${seed}`).toMatchObject({ healthy: true, findings: [], lost: {} });
      await history.goOn(10);
      expect(await hurt.look(), `seed ${seed}`).toMatchObject({ healthy: true, findings: [], lost: {} });
    }
  },
  TIMEOUT_MS,
);
