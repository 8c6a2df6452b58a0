import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Delivery } from '../../src/core/consumers.js';
import { RingfoldError } from '../../src/core/errors.js';
import { customerHash } from '../../src/core/hash.js';
import { LIMITS } from '../../src/core/limits.js';
import { activity, createModel, customerModel, enrich } from '../../src/core/model/index.js';
import { NO_BYTES, utf8Bytes } from '../../src/lib/binary/bytes.js';
import type { ScopeOperation } from '../../src/partition/partition-scope.js';
import { type ConsumedNode, done, failure, HOUR_MS, MAIL, nameOf } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { RecordingLogger } from '../support/recording-logger.js';
import { anAppend, anEvent, appendIdOf, aRemove, aWrite, valuesOf } from '../support/store-requests.js';
import { storageOn } from '../support/test-storage.js';
import { newDatabase, onEmbeddedEngine, openConsumedNode } from './engine.js';
import { diskOf } from './engines/raft.js';

const PARK = failure({ isParked: true });
const WRITE = done({ writes: [aWrite('friend', [{ name: 'points', value: 1 }])] });
const STATE = done({ state: utf8Bytes('1') });

const numbered = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${prefix}-${at}`);
const timers = (names: string[], afterMs = HOUR_MS, data: Uint8Array = NO_BYTES) =>
  done({ later: names.map((name) => ({ name, afterMs, data })) });
const refuseWrites = ({ node }: ConsumedNode, code: RingfoldError['code'] = 'REQUEST_TOO_LARGE') =>
  vi.spyOn(node.store, 'write').mockRejectedValue(new RingfoldError(code, 'no'));

afterEach(() => void vi.restoreAllMocks());

describe('handing out', () => {
  it('gives events of two customers with one append id different keys', async () => {
    const mail = await openConsumedNode();
    for (const customerId of ['ana', 'bob']) await mail.append(customerId, { appendId: appendIdOf(1) });
    const keys = (await mail.take(2)).map(({ key }) => key);
    expect(new Set(keys).size).toBe(2);
    await mail.restart();
    expect((await mail.take(2)).map(({ key }) => key).sort()).toEqual(keys.sort());
  });

  it('goes on when a process has used up the 32 bits of delivery ids', async () => {
    const mail = await openConsumedNode();
    const lastId = 2 ** 32 - 1;
    const idsOf = (taken: readonly Delivery[]) => taken.map(({ id }) => id);
    await mail.ask({ receivedId: lastId - 1 });
    for (const customerId of ['ana', 'bob', 'cyd']) await mail.append(customerId);
    mail.request = { capacity: 1, receivedId: lastId - 1 };
    const taken = await mail.take(1);
    mail.request = {};
    taken.push(...(await mail.take(2)));
    expect(idsOf(taken)).toEqual([lastId, 1, 2]);

    // Only the deliveries of a lost answer come again.
    expect(idsOf(await mail.ask({ receivedId: lastId }))).toEqual([1, 2]);
    expect(await mail.ask()).toEqual([]);
    expect(await mail.finish(taken.slice(0, 2), STATE)).toBeUndefined();
    await mail.ask({ doneIds: [2] });
    await expect.poll(mail.view).toMatchObject({ appendsBehind: 0 });
  });

  it('serves partitions in turn', async () => {
    const mail = await openConsumedNode({ settings: { partitions: 2 } });
    await Promise.all(numbered('customer', 40).map((id) => mail.append(id)));
    await mail.take(40);
    await mail.ask({ isLeaving: true });
    const partitions: number[] = [];
    for (let capacity = 1; capacity <= 4; capacity++) {
      const [customerId] = nameOf((await mail.ask({ capacity }))[0]!).split(' ');
      partitions.push(mail.node.map.numberOf(customerHash('', customerId!)));
    }
    expect(partitions.sort()).toEqual([0, 0, 1, 1]);
  });

  it('serves waiting processes in turn', async () => {
    const mail = await openConsumedNode();
    const other = { sessionId: 'other', receivedId: 0 };
    await mail.ask();
    await mail.ask(other);
    await mail.handle('ana', done());
    void mail.ask({ waitMs: 2000 });
    const taken = mail.ask({ ...other, waitMs: 2000 });
    await mail.append('bob');
    expect((await taken).map(nameOf)).toEqual(['bob 0']);
  });

  it('puts the events of a lost process before a backlog', async () => {
    const mail = await openConsumedNode();
    for (const customerId of ['ana', 'bob']) await mail.append(customerId);
    mail.request = { capacity: 1 };
    const lost = (await mail.take(1)).map(nameOf);
    mail.loseProcess();
    expect((await mail.take(1)).map(nameOf)).toEqual(lost);
  });

  it('singles out the event that ends its processes', async () => {
    const mail = await openConsumedNode();
    for (const customerId of ['ana', 'bob']) await mail.append(customerId);
    for (let losses = 0; losses < 2; losses++) {
      await mail.take(2);
      mail.loseProcess();
    }
    const suspects = (await mail.take(1)).map(nameOf);
    expect(suspects).toHaveLength(1);
    mail.loseProcess();
    const failing = (await mail.take(2)).filter(({ losses }) => losses >= LIMITS.consumerLossesMax);
    expect(failing.map(nameOf)).toEqual(suspects);
  });

  it('takes nothing from a process that has slept', async () => {
    const mail = await openConsumedNode();
    await mail.append('ana');
    const taken = await mail.take(1);
    mail.loseProcess();
    expect(await mail.finish(taken, STATE)).toMatchObject({ code: 'CANCELLED' });
  });

  it('uses no id again when a late call brings a lost process back', async () => {
    const mail = await openConsumedNode();
    await mail.append('ana');
    const taken = await mail.take(1);
    mail.loseProcess();
    expect(await mail.ask({ receivedId: 0, waitMs: 2000 })).toHaveLength(1);
    expect(await mail.finish(taken, STATE)).toMatchObject({ code: 'CANCELLED' });
  });

  it('gives nothing to the waiting call of a process that has left', async () => {
    const mail = await openConsumedNode();
    await mail.append('ana');
    await mail.take(1);
    const waiting = mail.ask({ waitMs: 2000 });
    await mail.ask({ isLeaving: true });
    expect(await waiting).toEqual([]);
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 0']);
  });

  it('drops the events and failures of a customer that is removed', async () => {
    const mail = await openConsumedNode();
    await mail.handle('ana', PARK);
    await mail.append('ana');
    await mail.take(1);
    await mail.ask({ isLeaving: true });
    await mail.node.store.remove(aRemove('ana'), anyCall);
    expect(await mail.ask()).toEqual([]);
    expect(await mail.view()).toMatchObject({ parkedCount: 0, events: [] });
  });
});

describe('a new leader', () => {
  it('knows what was finished beyond the position', async () => {
    const mail = await openConsumedNode();
    const keptNothing = done({ cancelled: ['none'] });
    await mail.append('first');
    const first = await mail.take(1);
    await mail.handle('ana', keptNothing);
    await mail.append('unfinished');
    await mail.take(1);
    await mail.handle('ana', keptNothing);
    // The position passes only the first of the two events.
    await mail.finish(first, done());
    await mail.handle('saved', STATE);
    await mail.restart();
    await mail.append('ana');
    expect((await mail.take(2)).map(nameOf).sort()).toEqual(['ana 2', 'unfinished 0']);
  });

  it('completes writes without any process', async () => {
    const mail = await openConsumedNode();
    refuseWrites(mail, 'UNAVAILABLE');
    await mail.handle('ana', WRITE);
    await mail.restart();
    mail.consumers.poll();
    await expect.poll(() => valuesOf(mail.node.store, 'friend')).toHaveProperty('points');
  });

  it('warns once and ends no process if its model lacks the aggregate', async () => {
    const mail = await openConsumedNode();
    await mail.handle('ana', STATE);
    const logger = new RecordingLogger();
    await mail.restart({ model: createModel([activity]), logger });
    for (let call = 0; call < 3; call++) {
      mail.consumers.poll();
      expect(await mail.ask()).toEqual([]);
    }
    expect(logger.lines.filter((line) => line.includes('not handed out'))).toHaveLength(1);
    const misspelt = { ...MAIL, name: 'new', aggregateTypes: ['activty'] };
    await expect(mail.ask({ consumer: misspelt, waitMs: 2000 })).rejects.toMatchObject({
      code: 'UNKNOWN_AGGREGATE',
    });
  });
});

it('tells the age of its oldest event while no process runs', async () => {
  const mail = await openConsumedNode();
  await mail.handle('ana', STATE);
  await mail.ask({ isLeaving: true });
  await mail.append('bob');
  mail.wallAheadMs = HOUR_MS;
  await expect.poll(async () => (await mail.view())?.behindMs).toBeGreaterThanOrEqual(HOUR_MS);
  expect(await mail.view()).toMatchObject({ sessions: 0, appendsBehind: 1 });
  expect((await mail.take(1)).map(nameOf)).toEqual(['bob 0']);
});

it.each([
  ['cancelled', done({ cancelled: ['remind'] })],
  ['replaced', timers(['remind'])],
])('does not bring back a parked timer that was %s', async (_what, outcome) => {
  const mail = await openConsumedNode();
  await mail.handle('ana', timers(['remind', 'review'], 0));
  for (let count = 0; count < 2; count++) await mail.finish(await mail.take(1), PARK);
  await mail.handle('ana', outcome);
  expect(await mail.change('retry')).toBe(1);
  expect((await mail.take(1)).map(nameOf)).toEqual(['ana review']);
});

it('refuses the 1,001st process of a consumer', async () => {
  const mail = await openConsumedNode();
  const answers = await Promise.allSettled(
    Array.from({ length: 1001 }, (_, at) => mail.ask({ sessionId: `${at}` })),
  );
  expect(answers.filter(({ status }) => status === 'rejected')).toMatchObject([
    { reason: { code: 'RESOURCE_EXHAUSTED' } },
  ]);
});

describe('a consumer that begins now', () => {
  it.each([
    ['agrees', 0, ['after 0', 'in-transit 0']],
    ['is an hour behind', -HOUR_MS, ['after 0']],
    ['is an hour ahead', HOUR_MS, ['after 0']],
  ])('gets what follows its call when its clock %s', async (_what, aheadMs, expected) => {
    const mail = await openConsumedNode();
    await mail.append('before');
    mail.wallAheadMs = 60_000;
    mail.request = {
      start: { kind: 'now', beganAgoMs: 0, beganAtMs: Date.now() + mail.wallAheadMs + aheadMs },
    };
    await mail.append('in-transit');
    mail.wallAheadMs += 100;
    const early = await mail.ask({ waitMs: 100 });
    await mail.append('after');
    const taken = [...early, ...(await mail.take(expected.length - early.length))];
    expect(taken.map(nameOf).sort()).toEqual(expected);
  });
});

describe('clocks an hour apart', () => {
  it.each([false, true])(
    'skip no event of a consumer that began now (past is scanned: %s)',
    async (isScanned) => {
      const mail = await openConsumedNode();
      await mail.append('before');
      mail.wallAheadMs = HOUR_MS;
      if (isScanned) await mail.restart();
      mail.request = { start: { kind: 'now', beganAgoMs: 60_000 } };
      await mail.append('first');
      const first = await mail.take(1);
      expect(first.map(nameOf)).toEqual(['first 0']);
      await mail.finish(first, STATE);
      mail.wallAheadMs = 0;
      await mail.append('after');
      expect((await mail.take(1)).map(nameOf)).toEqual(['after 0']);
    },
  );

  it('lose no timer, whichever way the clock jumps', async () => {
    const mail = await openConsumedNode();
    await mail.handle('ana', timers(['remind'], 0));
    mail.wallAheadMs = -HOUR_MS;
    await mail.handle('bob', STATE);
    mail.wallAheadMs = 0;
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana remind']);
  });
});

describe('a write whose stage is down', () => {
  const waitsForStage = {
    waitingCount: 1,
    events: [{ customerId: 'ana', revision: 0, message: expect.stringContaining("stage 'lookup'") }],
  };
  async function blocked(add: () => Promise<undefined>): Promise<ConsumedNode> {
    const stage = enrich({ name: 'lookup', of: activity, timeoutMs: 60_000, add });
    const mail = await openConsumedNode({ model: customerModel.withAggregates([activity], [], [stage]) });
    const { appendId, customerId, ...stream } = anAppend('friend', [anEvent('thanked', {})], {
      aggregateType: 'activity',
    });
    await mail.handle('ana', done({ writes: [{ appendId, customerId, streams: [stream], values: [] }] }));
    return mail;
  }

  it('waits in sight until an operator skips it', async () => {
    const mail = await blocked(() => Promise.reject(new TypeError('no such member')));
    await expect.poll(mail.view).toMatchObject(waitsForStage);
    expect(await mail.change('skip', 'ana')).toBe(1);
    expect(await mail.handle('ana', done())).toBeUndefined();
  });

  it('stays in sight, and can be skipped, while the stage is asked again', async () => {
    const calls: ((error: Error) => void)[] = [];
    const mail = await blocked(() => new Promise((_, reject) => calls.push(reject)));
    await expect.poll(() => calls.length).toBe(1);
    calls[0]!(new Error('down'));
    await expect.poll(() => calls.length).toBe(2);
    expect(await mail.view()).toMatchObject(waitsForStage);
    expect(await mail.change('skip', 'ana')).toBe(1);
    calls[1]!(new Error('down'));
    expect(await mail.handle('ana', done())).toBeUndefined();
  });
});

describe('a write that is refused after its event is done', () => {
  it('is parked under that event, and retried without the handler', async () => {
    const mail = await openConsumedNode();
    await mail.handle('ana', PARK);
    await mail.handle('ana', STATE);
    await mail.change('retry');
    refuseWrites(mail);
    await mail.finish(
      await mail.take(1),
      done({ writes: [...WRITE.writes, aWrite('friend', [{ name: 'more', value: 2 }])] }),
    );
    await mail.handle('ana', STATE);
    await mail.restart();
    await mail.ask();
    await expect.poll(mail.view).toMatchObject({ events: [{ revision: 0, isParked: true }] });
    expect(await mail.change('retry')).toBe(1);
    await mail.append('ana');
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 3']);
    expect(Object.keys(await valuesOf(mail.node.store, 'friend')).sort()).toEqual(['more', 'points']);
    expect(await mail.view()).toMatchObject({ parkedCount: 0 });
  });

  it('is parked under its timer', async () => {
    const mail = await openConsumedNode();
    await mail.handle('ana', timers(['remind'], 0));
    refuseWrites(mail);
    await mail.finish(await mail.take(1), WRITE);
    await expect.poll(mail.view).toMatchObject({ events: [{ timer: 'remind', isParked: true }] });
  });

  it('waits in sight when the stream has no room to park it', async () => {
    const mail = await openConsumedNode();
    refuseWrites(mail);
    const large = done({ writes: [aWrite('friend', [{ name: 'large', value: 'x'.repeat(200_000) }])] });
    for (let count = 0; count < 3; count++) await mail.handle('ana', large);
    await expect.poll(mail.view).toMatchObject({ parkedCount: 2, waitingCount: 1 });
    expect(await mail.change('skip')).toBe(3);
    expect(await mail.handle('ana', done())).toBeUndefined();
  });
});

describe('bounds', () => {
  it('refuse a write that expects a version', async () => {
    const mail = await openConsumedNode();
    const writes = [aWrite('friend', [{ name: 'points', value: 1, expectedVersion: 7 }])];
    expect(await mail.handle('ana', done({ writes }))).toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it('refuse the 257th timer of a stream, and let it replace one', async () => {
    const mail = await openConsumedNode();
    for (const prefix of numbered('t', 8))
      expect(await mail.handle('ana', timers(numbered(prefix, 32)))).toBeUndefined();
    expect(await mail.handle('ana', timers(['t-0-0', 't-0-0']))).toBeUndefined();
    expect(await mail.handle('ana', timers(['more']))).toMatchObject({ code: 'REQUEST_TOO_LARGE' });
  });

  it('refuse more than 512 KiB in the timers of a stream', async () => {
    const mail = await openConsumedNode();
    expect(
      await mail.handle('ana', timers(numbered('t', 8), HOUR_MS, new Uint8Array(65_536))),
    ).toBeUndefined();
    const more = timers(['more'], HOUR_MS, utf8Bytes('1'));
    expect(await mail.handle('ana', more)).toMatchObject({ code: 'REQUEST_TOO_LARGE' });
  });

  it('let the 101st failed event of a stream wait, and cut its message', async () => {
    const mail = await openConsumedNode();
    for (let count = 0; count < 100; count++) await mail.handle('ana', PARK);
    await mail.handle('ana', { ...PARK, message: 'x'.repeat(5000) });
    const view = await mail.view();
    expect(view).toMatchObject({ parkedCount: 100, waitingCount: 1 });
    expect(view!.events[0]).toMatchObject({ revision: 100, message: 'x'.repeat(1000) });
  });
});

describe('an operator', () => {
  it('skips an event for good, though an attempt is under way', async () => {
    const mail = await openConsumedNode();
    await mail.handle('ana', failure({ retryAfterMs: 0 }));
    const again = await mail.take(1);
    expect(await mail.change('skip')).toBe(1);
    await mail.finish(again, failure());
    expect(await mail.view()).toMatchObject({ waitingCount: 0 });
  });
});

onEmbeddedEngine(() => {
  /** Records the operations of the consumer's job from now on. */
  function watchOperations(mail: ConsumedNode): ScopeOperation[] {
    const operations: ScopeOperation[] = [];
    mail.onOperation = (operation) => void operations.push(operation);
    return operations;
  }

  describe('handing out', () => {
    it('hands a timer out again that could not be finished on the side', async () => {
      const database = newDatabase();
      const mail = await openConsumedNode({ database });
      await mail.handle('ana', timers(['remind'], 0));
      const doneIds = (await mail.take(1)).map(({ id }) => id);
      const read = vi.spyOn(storageOn(diskOf(database)), 'getSync').mockImplementationOnce(() => {
        throw new Error('a read failed');
      });
      expect((await mail.ask({ doneIds, waitMs: 2000 })).map(nameOf)).toEqual(['ana remind']);
      expect(read.mock.results[0]!.type).toBe('throw');
    });

    it('forgets the state of a customer who is removed and returns while its row is being saved', async () => {
      const mail = await openConsumedNode();
      await mail.handle('ana', STATE);
      const answers: (() => void)[] = [];
      vi.spyOn(mail.node.store, 'write').mockImplementation(
        () => new Promise((resolve) => answers.push(resolve as () => void)),
      );
      await mail.handle('ana', done({ writes: [...WRITE.writes, ...WRITE.writes] }));
      mail.onOperation = (operation) => (operation === 'propose' ? removeAndReturn() : undefined);
      const removeAndReturn = async () => {
        mail.onOperation = undefined;
        await mail.node.store.remove(aRemove('ana'), anyCall);
        await mail.append('ana');
        answers[1]!();
      };
      answers[0]!();
      const [returned] = await mail.take(1);
      expect(nameOf(returned!)).toBe('ana 2');
      expect(returned!.state).toHaveLength(0);
    });

    it('rests while an event stays unfinished for minutes', async () => {
      const mail = await openConsumedNode();
      await mail.append('ana');
      await mail.take(1);
      mail.jump(120_000);
      await mail.ask();
      await mail.append('ana');
      const operations = watchOperations(mail);
      for (let call = 0; call < 30; call++) await mail.ask({ waitMs: 2 });
      expect(operations.filter((operation) => operation === 'sleep').length).toBeLessThan(5);
    });
  });

  describe('a new leader', () => {
    it.each(['STORAGE_FAILED', 'STORAGE_DAMAGED'] as const)(
      'outlives %s in the row that lists its consumers',
      async (code) => {
        const mail = await openConsumedNode();
        vi.spyOn(mail.node.partitions[0]!.copy.checkpoints, 'published').mockImplementationOnce(() => {
          throw new RingfoldError(code, 'unreadable');
        });
        // A timer calls it, so whatever it throws ends the process.
        expect(() => mail.consumers.poll()).not.toThrow();
      },
    );
  });

  describe('an operator', () => {
    it('forgets a consumer for good, though the node looks for consumers meanwhile', async () => {
      const mail = await openConsumedNode();
      await mail.handle('ana', STATE);
      await mail.ask({ isLeaving: true });
      const forgotten = mail.change('forget');
      await Promise.resolve();
      mail.consumers.poll();
      await forgotten;
      const operations = watchOperations(mail);
      for (const customerId of ['bob', 'cem']) await mail.append(customerId);
      mail.consumers.poll();
      expect(await mail.view()).toBeUndefined();
      expect(operations).toEqual([]);
    });
  });
});
