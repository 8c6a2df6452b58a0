import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { AppendRequest, CustomerStore } from '../../src/core/customer-store.js';
import type { RingfoldError } from '../../src/core/errors.js';
import { customerHash } from '../../src/core/hash.js';
import { LIMITS } from '../../src/core/limits.js';
import {
  customerModel,
  defineAggregate,
  enrich,
  filter,
  type Stage,
  sanitize,
  z,
} from '../../src/core/model/index.js';
import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { ManualClock } from '../support/manual-clock.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { RecordingLogger } from '../support/recording-logger.js';
import {
  aGet,
  anAppend,
  anEvent,
  anOrder,
  appendIdOf,
  aRemove,
  aWrite,
  eventsOf,
  valuesOf,
} from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { type NodeOptions, newDatabase, onEmbeddedEngine, openNode } from './engine.js';

const CARD = '4929173650284417';
const of = defineAggregate({
  type: 'pay',
  stateVersion: 1,
  initial: 0,
  events: {
    paid: {
      version: 2,
      schema: z.strictObject({ cents: z.int(), card: z.string().optional(), risk: z.int().optional() }),
      upcast: { 1: ({ pan }: { pan: string }) => ({ cents: 1, card: pan }) },
      fold: (count) => count + 1,
    },
  },
});
const masking = sanitize({ name: 'mask', of, mask: { 'data.card': (card) => card.slice(-4) } });
const noProbes = filter({ name: 'no-probes', of, keep: ({ data }) => data.cents > 0 });
const paid = (cents: number, card?: string) => anEvent('paid', { cents, card });
const modelWith = (intake: Stage[]) => customerModel.withAggregates([of], [], intake);
const failureOf = (call: Promise<unknown>) =>
  call.then(
    () => undefined,
    (error: RingfoldError) => error,
  );
const withId = { appendId: appendIdOf(1) };

function callsOf(store: CustomerStore) {
  return {
    store,
    pay: (events: AppendRequest['events'], more: Partial<AppendRequest> = {}, context = anyCall) =>
      store.append(anAppend('ana', [...events], { aggregateType: 'pay', ...more }), context),
    stored: async () =>
      (await eventsOf(store, 'ana', { aggregateType: 'pay' })).map(({ data }) => JSON.parse(utf8Text(data))),
  };
}

async function open(intake: Stage[], options: NodeOptions = {}) {
  const node = await openNode({ model: modelWith(intake), ...options });
  onTestFinished(() => node.close());
  return { node, ...callsOf(node.store) };
}

/** A stage whose calls end when the test says so. */
function heldStage(options: { concurrency?: number; timeoutMs?: number } = {}) {
  const calls: { signal: AbortSignal; end: () => void; fail: (error: Error) => void }[] = [];
  const stage = enrich({
    name: 'held',
    of,
    timeoutMs: 60_000,
    ...options,
    add: (_, { signal }) =>
      new Promise<undefined>((resolve, fail) => calls.push({ signal, fail, end: () => resolve(undefined) })),
  });
  return {
    stage,
    calls,
    called: (count: number) => waitUntil(() => calls.length >= count, 'the stage is called'),
  };
}

describe('a retry', () => {
  it('gets the first answer without enrich, also while the first attempt is in it', async () => {
    const add = vi
      .fn()
      .mockResolvedValueOnce({ data: { risk: 7 } })
      .mockRejectedValue(new Error('down'));
    const { pay, stored } = await open([enrich({ name: 'risk', of, add }), masking]);
    const send = () => pay([paid(5, CARD)], withId);
    const [first, second] = await Promise.all([send(), send()]);
    expect([second, await send()]).toEqual(Array(2).fill({ ...first, repeated: true }));
    expect(await stored()).toEqual([{ cents: 5, card: '4417', risk: 7 }]);
    expect(add).toHaveBeenCalledTimes(1);
  });

  it('is told from other events by all but the hidden digits', async () => {
    const { pay } = await open([masking]);
    await pay([paid(5, CARD)], withId);
    for (const other of [paid(6, CARD), paid(5, '4929173650280000')])
      await expect(pay([other], withId)).rejects.toMatchObject({ code: 'APPEND_ID_REUSED' });
    expect(await pay([paid(5, '5000000000004417')], withId)).toMatchObject({ repeated: true });
  });

  it('is recognised when the first attempt came before the stages', async () => {
    const database = newDatabase();
    const before = await open([], { database });
    await before.pay([paid(0, CARD)], withId);
    await before.node.close();
    const { pay } = await open([noProbes, masking], { database });
    expect(await pay([paid(0, CARD)], withId)).toMatchObject({ repeated: true, firstRevision: 0 });
  });
});

describe('a filter', () => {
  it('leaves no gaps, and an empty range at the expected revision if it drops everything', async () => {
    const { pay, stored } = await open([noProbes]);
    expect(await pay([paid(1), paid(0), paid(2)])).toMatchObject({ lastRevision: 1, filteredEvents: 1 });
    const expected = { kind: 'exact', revision: 2 } as const;
    await expect(pay([paid(0)], { expected })).rejects.toMatchObject({ code: 'REVISION_CONFLICT' });
    const [, dropped] = await Promise.all([pay([paid(3)]), pay([paid(0)], { expected })]);
    expect(dropped).toMatchObject({ firstRevision: 3, lastRevision: 2, filteredEvents: 1 });
    expect(await stored()).toHaveLength(3);
  });

  it('is not asked again at a retry, and makes no customer', async () => {
    const keep = vi.fn().mockReturnValueOnce(false).mockReturnValue(true);
    const { pay, store } = await open([filter({ name: 'fickle', of, keep })]);
    const first = await pay([paid(1)], withId);
    expect(await pay([paid(1)], withId)).toEqual({ ...first, repeated: true });
    await expect(pay([paid(2)], withId)).rejects.toMatchObject({ code: 'APPEND_ID_REUSED' });
    expect(await store.get(aGet('ana', { aggregateType: 'pay' }), anyCall)).toMatchObject({
      status: 'not_found',
    });
  });

  it.each([0, 1])('may empty stream %i of a write', async (at) => {
    const { store } = await open([noProbes]);
    const emptied = anAppend('ana', [paid(0)], { aggregateType: 'pay' });
    const streams = [anAppend('ana', [anOrder('a'), anOrder('b')])].toSpliced(at, 0, emptied);
    const write = aWrite('ana', [{ name: 'cart', value: 1 }], { ...withId, streams });
    const first = await store.write(write, anyCall);
    expect(first.streams[at]).toMatchObject({ filteredEvents: 1 });
    expect(first.streams[1 - at]).toEqual({ firstRevision: 0, lastRevision: 1, beganStream: true });
    expect(await store.write(write, anyCall)).toEqual({ ...first, repeated: true });
  });
});

describe('a mask', () => {
  it('finds the field of an older version', async () => {
    const { pay, stored } = await open([masking]);
    await pay([{ ...anEvent('paid', { pan: CARD }), version: 1 }]);
    expect(await stored()).toEqual([{ cents: 1, card: '4417' }]);
    await expect(pay([{ ...paid(1), version: 3 }])).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
  });

  it('covers what the correction of an import quotes', async () => {
    const { pay, store } = await open([masking]);
    const quoting = (card: string) => JSON.stringify({ correctedTo: [{ type: 'paid', data: { card } }] });
    await pay([{ ...paid(1), metadata: utf8Bytes(quoting(CARD)) }]);
    const [event] = await eventsOf(store, 'ana', { aggregateType: 'pay' });
    expect(utf8Text(event!.metadata)).toBe(quoting('4417'));
  });
});

describe('the requests of a customer', () => {
  it('wait for a slow one before them, while other customers do not', async () => {
    const { stage, calls, called } = heldStage();
    const { pay, stored, store } = await open([stage]);
    const answers = [
      pay([paid(1)]),
      store.write(aWrite('ana', [{ name: 'cart', value: 1 }]), anyCall),
      store.remove(aRemove('ana'), anyCall),
      pay([paid(2)]),
    ];
    await called(2);
    calls[1]!.end();
    await store.append(anAppend('bo', [anOrder('a')]), anyCall);
    expect(await valuesOf(store, 'ana')).toEqual({});
    calls[0]!.end();
    expect((await Promise.all(answers))[2]).toMatchObject({ removedStreams: 1, removedValues: 1 });
    expect(await stored()).toEqual([{ cents: 2 }]);
  });

  it('fail with one that has to be sent again, unless they came after its failure', async () => {
    const { stage, calls, called } = heldStage();
    const { pay, stored } = await open([stage]);
    const [first, second] = [1, 2].map((cents) => failureOf(pay([paid(cents)])));
    await called(2);
    calls[0]!.fail(new Error('down'));
    await first;
    const again = pay([paid(1)]);
    await called(3);
    for (const { end } of calls) end();
    expect(await second).toMatchObject({ code: 'STAGE_UNAVAILABLE', details: { stage: 'held' } });
    await again;
    expect(await stored()).toEqual([{ cents: 1 }]);
  });

  it('do not overtake one for which the partition had no room', async () => {
    const { stage, calls, called } = heldStage();
    const { pay, stored } = await open([stage], { settings: { mailboxRequestsMax: 1 } });
    const answers = [1, 2, 3].map((cents) => failureOf(pay([paid(cents)])));
    await called(3);
    for (const { end } of calls.slice(0, 2)) end();
    expect(await answers[1]).toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    calls[2]!.end();
    expect(await answers[2]).toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    expect(await stored()).toEqual([{ cents: 1 }]);
  });
});

describe('a bad stage', () => {
  const name = 'bad';
  const leak = () => {
    throw Object.assign(new Error(CARD), { code: CARD });
  };
  const keeping = (keep: () => unknown) => filter({ name, of, keep: keep as never });
  const adding = (add: (event: { data: object }) => unknown) => enrich({ name, of, add: add as never });
  const masked = (mask: () => unknown) => sanitize({ name, of, mask: { 'data.card': mask } });

  it.each([
    ['keep throws', keeping(leak), 'STAGE_FAILED'],
    ['keep returns nothing', keeping(() => undefined), 'STAGE_FAILED'],
    ['keep rejects', keeping(async () => leak()), 'STAGE_FAILED'],
    ['a mask throws', masked(leak), 'STAGE_FAILED'],
    ['a mask returns nothing', masked(() => undefined), 'STAGE_FAILED'],
    ['add throws', adding(leak), 'STAGE_UNAVAILABLE'],
    ['add changes the event', adding(({ data }) => void Object.assign(data, { risk: 1 })), 'STAGE_FAILED'],
    ['add returns bare members', adding(() => ({ risk: 1 })), 'STAGE_FAILED'],
    [
      'add returns too much',
      adding(() => ({ metadata: { a: 'a'.repeat(LIMITS.enrichedBytesMax) } })),
      'STAGE_FAILED',
    ],
    ['add returns what the model refuses', adding(() => ({ data: { risk: 'low' } })), 'INVALID_EVENT'],
  ])('is named, and the secret is not, when %s', async (_, stage, code) => {
    const logger = new RecordingLogger();
    const { pay, stored } = await open([stage, masking], { logger });
    const error = await failureOf(pay([paid(1, CARD)]));
    expect(error).toMatchObject({ code, message: expect.stringContaining(name) });
    expect(JSON.stringify([error, String(error?.cause), logger.lines])).not.toContain(CARD);
    expect(await stored()).toEqual([]);
  });

  it('never gets broken JSON, and the error does not quote it', async () => {
    const { pay } = await open([masking]);
    const error = await failureOf(pay([{ ...paid(1), data: utf8Bytes(`{"card":${CARD}123}`) }]));
    expect(error).toMatchObject({ code: 'INVALID_EVENT' });
    expect(JSON.stringify(error)).not.toContain(CARD.slice(0, 8));
  });

  it('is given up at its deadline, and then gets one call at a time until it answers', async () => {
    const clock = new ManualClock();
    const { stage, calls, called } = heldStage({ concurrency: 2, timeoutMs: 50 });
    const { pay } = await open([stage], { clock });
    const send = (customerId: string) => failureOf(pay([paid(1)], { customerId }));
    const answers = ['a', 'b', 'c', 'd'].map(send);
    await called(2);
    await clock.advance(50);
    expect(calls.map(({ signal }) => signal.aborted)).toEqual([true, true, false]);
    calls[2]!.end();
    const codes = (await Promise.all(answers)).map((error) => error?.code);
    expect(codes).toEqual(['STAGE_UNAVAILABLE', 'STAGE_UNAVAILABLE', undefined, 'STAGE_UNAVAILABLE']);
    void ['e', 'f'].map(send);
    await called(5);
  });

  it('has a deadline although it is synchronous', async () => {
    const clock = new ManualClock();
    const keep = () => Boolean(vi.spyOn(clock, 'monotonicMs').mockReturnValueOnce(clock.nowMs() + 1001));
    const { pay } = await open([keeping(keep)], { clock });
    await expect(pay([paid(1)])).rejects.toMatchObject({ code: 'STAGE_UNAVAILABLE' });
  });

  it('holds a bounded number of events, and lets go of them when the node stops', async () => {
    const { stage, called } = heldStage();
    const { pay, store, node } = await open([stage]);
    const events = Array(LIMITS.eventsPerAppendMax).fill(paid(1));
    const held = Array.from({ length: LIMITS.intakeEventsMax / events.length }, () => failureOf(pay(events)));
    await called(1);
    await expect(pay([paid(1)], { customerId: 'bo' })).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    await store.append(anAppend('bo', [anOrder('a')]), anyCall);
    await node.close();
    for (const error of await Promise.all(held)) expect(error?.code).toBe('UNAVAILABLE');
  });
});

onEmbeddedEngine(() => {
  describe('the requests of a customer', () => {
    it('keep their order across a split', async () => {
      const { stage, calls, called } = heldStage();
      const { pay, stored, node } = await open([stage], { settings: { partitions: 1 } });
      const first = pay([paid(1)]);
      await called(1);
      await node.admin.splitPartition({ partition: 0, atHash: customerHash('', 'ana') });
      const second = pay([paid(2)]);
      await called(2);
      for (const { end } of calls.toReversed()) end();
      await Promise.all([first, second]);
      expect(await stored()).toEqual([{ cents: 1 }, { cents: 2 }]);
    });

    it('pass the stages once and in order when they are forwarded', async () => {
      const add = vi.fn(async () => undefined);
      const model = modelWith([noProbes, enrich({ name: 'count', of, add }), masking]);
      const settings = { partitions: 1, electionTimeoutMs: 1000 };
      await using cluster = await MemoryCluster.start({ nodes: 2, model, settings });
      const { pay, stored, store } = callsOf(
        cluster.nodes.find((one) => one !== cluster.leaderOf(0))!.node.store,
      );
      const answers = await Promise.all([
        pay([paid(1)]),
        store.remove(aRemove('ana'), anyCall),
        pay([paid(2, CARD)]),
        pay([paid(0)]),
      ]);
      expect(answers[3]).toMatchObject({ filteredEvents: 1 });
      expect(await stored()).toEqual([{ cents: 2, card: '4417' }]);
      expect(add).toHaveBeenCalledTimes(2);
      await cluster.replicasAgree();
    });
  });
});
