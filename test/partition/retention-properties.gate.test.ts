import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import { createModel, defineAggregate, z } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { anAppend, anEvent, appendIdOf, aRemove, eventsOf, stateOf } from '../support/store-requests.js';
import { times } from '../support/thorough.js';

const MAX_COUNT = 20;
const MAX_AGE_MS = 10 * 3_600_000;
const MINUTE_MS = 60_000;
const aggregateType = 'path';

/** Depends on the order of the events, and on each of them. */
const fold = (state: { hash: number; count: number }, value: number) => ({
  hash: (state.hash * 31 + value) % 1_000_003,
  count: state.count + 1,
});
const modelWith = (stateVersion: number, retain: { maxCount: number } | { maxAgeMs: number }) =>
  createModel([
    defineAggregate({
      type: aggregateType,
      stateVersion,
      initial: { hash: 7, count: 0 },
      retain,
      events: {
        walked: {
          schema: z.strictObject({ value: z.int() }),
          fold: (state, { data }) => fold(state, data.value),
        },
      },
      upgradeState: (state) => state,
    }),
  ]);

type Step =
  | { do: 'append'; customer: string; values: number[] }
  | { do: 'retain' | 'erase' | 'restart' | 'retry' }
  | { do: 'wait'; minutes: number }
  | { do: 'remove'; customer: string };

const customer = fc.constantFrom('ada', 'ben');
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record({
      do: fc.constant('append' as const),
      customer,
      values: fc.array(fc.nat(999), { minLength: 1, maxLength: 12 }),
    }),
  },
  { weight: 6, arbitrary: fc.constant({ do: 'retain' as const }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constantFrom('erase', 'restart', 'retry') }) },
  {
    weight: 3,
    arbitrary: fc.record({ do: fc.constant('wait' as const), minutes: fc.integer({ min: 1, max: 600 }) }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('remove' as const), customer }) },
);

/** What a store that keeps everything knows of a stream. */
interface Known {
  /** Where it began anew after its last removal. */
  firstRevision: number;
  values: number[];
  appends: { id: number; firstRevision: number; values: number[] }[];
}

describe('a store that retains the latest events', () => {
  it.each([{ maxCount: MAX_COUNT }, { maxAgeMs: MAX_AGE_MS }])(
    'answers as one that keeps all, with %j',
    async (retain) => {
      let cuts = 0;
      await fc.assert(
        fc.property(fc.array(step, { minLength: 20, maxLength: 80, size: 'max' }), async (steps) => {
          const run = new Run(retain);
          await run.open();
          try {
            for (const one of steps) await run.take(one);
            cuts += await run.check();
          } finally {
            await run.node.close();
          }
        }),
        { numRuns: times(40, 2000) },
      );
      expect(cuts).toBeGreaterThan(20);
    },
  );
});

class Run {
  node!: RingfoldNode;
  private readonly store = new MemoryStore();
  private readonly known = new Map<string, Known>();
  private readonly retain: { maxCount: number } | { maxAgeMs: number };
  private nowMs = 1_000_000;
  private appends = 0;
  private stateVersion = 0;

  constructor(retain: { maxCount: number } | { maxAgeMs: number }) {
    this.retain = retain;
  }

  /** Each time with a newer model, so that stored states are folded again. */
  async open(): Promise<void> {
    const monotonicMs = () => systemClock.monotonicMs() + this.nowMs;
    const clock = { ...systemClock, nowMs: () => this.nowMs, monotonicMs };
    const model = modelWith(++this.stateVersion, this.retain);
    this.node = await openTestNode({ store: this.store, clock, model, settings: { partitions: 2 } });
  }

  async take(step: Step): Promise<void> {
    const { node } = this;
    if (step.do === 'append') await this.append(step.customer, step.values);
    else if (step.do === 'wait') this.nowMs += step.minutes * MINUTE_MS;
    else if (step.do === 'retain') {
      this.nowMs += 60 * MINUTE_MS;
      for (const partition of node.partitions) await jobs.retain(partition);
    } else if (step.do === 'erase') for (const partition of node.partitions) await jobs.erase(partition);
    else if (step.do === 'remove') await this.remove(step.customer);
    else if (step.do === 'retry') await this.retry();
    else {
      await node.close();
      await this.open();
    }
  }

  private of(customer: string): Known {
    const known = this.known.get(customer) ?? { firstRevision: 0, values: [], appends: [] };
    this.known.set(customer, known);
    return known;
  }

  private async append(customer: string, values: number[]): Promise<void> {
    const known = this.of(customer);
    const firstRevision = known.firstRevision + known.values.length;
    const id = ++this.appends;
    expect(await this.send(customer, id, values)).toMatchObject({ firstRevision, repeated: false });
    known.values.push(...values);
    known.appends.push({ id, firstRevision, values });
  }

  private send(customer: string, id: number, values: number[]) {
    const events = values.map((value) => anEvent('walked', { value }));
    return this.node.store.append(
      anAppend(customer, events, { aggregateType, appendId: appendIdOf(id) }),
      anyCall,
    );
  }

  private async remove(customer: string): Promise<void> {
    const known = this.of(customer);
    await this.node.store.remove(aRemove(customer), anyCall);
    known.firstRevision += known.values.length;
    known.values = [];
  }

  private async retry(): Promise<void> {
    for (const [customer, { appends }] of this.known)
      for (const { id, firstRevision, values } of [appends[0], appends.at(-1)].flatMap((one) => one ?? []))
        expect(await this.send(customer, id, values)).toMatchObject({ firstRevision, repeated: true });
  }

  /** Returns how many streams are cut. */
  async check(): Promise<number> {
    let cuts = 0;
    for (const [customer, { firstRevision, values }] of this.known) {
      const { result, state } = await stateOf(this.node.store, customer, { aggregateType });
      if (values.length === 0) {
        expect(result.status).toBe(firstRevision === 0 ? 'not_found' : 'removed');
        continue;
      }
      expect(state).toEqual(values.reduce(fold, { hash: 7, count: 0 }));
      const events = await eventsOf(this.node.store, customer, { aggregateType });
      const kept = events.map(({ data }) => JSON.parse(Buffer.from(data).toString()).value);
      expect(kept).toEqual(values.slice(-kept.length));
      const gone = values.length - kept.length;
      if ('maxCount' in this.retain && gone > 0) expect(kept.length).toBeGreaterThanOrEqual(MAX_COUNT);
      if (gone > 0) cuts++;
      for (let count = 1; count <= values.length; count += 7) {
        const asOf = { kind: 'revision', revision: firstRevision + count - 1 } as const;
        const then = stateOf(this.node.store, customer, { aggregateType, asOf });
        if (count < gone) await expect(then).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
        else expect((await then).state).toEqual(values.slice(0, count).reduce(fold, { hash: 7, count: 0 }));
      }
    }
    return cuts;
  }
}
