import { afterEach, describe, expect, it, vi } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import { NO_BYTES, utf8Bytes } from '../../src/lib/bytes.js';
import type { ScopeOperation } from '../../src/partition/scope.js';
import { ConsumedNode, done, failure, HOUR_MS, MAIL, nameOf } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { stayAtFeatureLevel } from '../support/opened-nodes.js';
import { aRemove, aWrite, valuesOf } from '../support/store-requests.js';
import { storageOn } from '../support/test-storage.js';

const PARK = failure({ isParked: true });
const WRITE = done({ writes: [aWrite('friend', [{ name: 'points', value: 1 }])] });
const STATE = done({ state: utf8Bytes('1') });

const timers = (names: string[], afterMs = HOUR_MS, data: Uint8Array = NO_BYTES) =>
  done({ later: names.map((name) => ({ name, afterMs, data })) });
const refuseWrites = ({ node }: ConsumedNode, code: RingfoldError['code'] = 'REQUEST_TOO_LARGE') =>
  vi.spyOn(node.store, 'write').mockRejectedValue(new RingfoldError(code, 'no'));

/** The operations of the consumer's job from now on. */
function watchOperations(mail: ConsumedNode): ScopeOperation[] {
  const operations: ScopeOperation[] = [];
  mail.onOperation = (operation) => void operations.push(operation);
  return operations;
}

afterEach(() => void vi.restoreAllMocks());

describe('handing out', () => {
  it('hands a timer out again that could not be finished on the side', async () => {
    const mail = await ConsumedNode.open();
    await mail.handle('ana', timers(['remind'], 0));
    const doneIds = (await mail.take(1)).map(({ id }) => id);
    const read = vi.spyOn(storageOn(mail.store), 'getSync').mockImplementationOnce(() => {
      throw new Error('a read failed');
    });
    expect((await mail.ask({ doneIds, waitMs: 2000 })).map(nameOf)).toEqual(['ana remind']);
    expect(read.mock.results[0]!.type).toBe('throw');
  });

  it('forgets the state of a customer who is removed and returns while its row is being saved', async () => {
    const mail = await ConsumedNode.open();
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
    const mail = await ConsumedNode.open();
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
  it('completes writes without any process', async () => {
    const mail = await ConsumedNode.open();
    refuseWrites(mail, 'UNAVAILABLE');
    await mail.handle('ana', WRITE);
    await mail.restart();
    mail.consumers.poll();
    await expect.poll(() => valuesOf(mail.node.store, 'friend')).toHaveProperty('points');
  });

  it('refuses another filter before the upgrade, even if it calls first, and serves the others', async () => {
    stayAtFeatureLevel(6);
    const mail = await ConsumedNode.open();
    await mail.handle('ana', STATE);
    const leadsNothing = vi.spyOn(mail.node.local, 'owned').mockReturnValue([]);
    await mail.ask({ isLeaving: true });
    mail.consumers.poll();
    const wrong = { sessionId: 'wrong', consumer: { ...MAIL, eventTypes: ['tagged'] } };
    await mail.ask(wrong);
    await expect(mail.ask()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    leadsNothing.mockRestore();
    mail.consumers.poll();
    await expect(mail.ask(wrong)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    expect(await mail.handle('ana', STATE)).toBeUndefined();
  });

  it.each(['STORAGE_FAILED', 'STORAGE_DAMAGED'] as const)(
    'outlives %s in the row that lists its consumers',
    async (code) => {
      const mail = await ConsumedNode.open();
      vi.spyOn(mail.node.partitions[0]!.copy.checkpoints, 'published').mockImplementationOnce(() => {
        throw new RingfoldError(code, 'unreadable');
      });
      // A timer calls it, so whatever it throws ends the process.
      expect(() => mail.consumers.poll()).not.toThrow();
    },
  );
});

describe('a write that is refused after its event is done', () => {
  it('is parked under that event, and retried without the handler', async () => {
    const mail = await ConsumedNode.open();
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
    const mail = await ConsumedNode.open();
    await mail.handle('ana', timers(['remind'], 0));
    refuseWrites(mail);
    await mail.finish(await mail.take(1), WRITE);
    await expect.poll(mail.view).toMatchObject({ events: [{ timer: 'remind', isParked: true }] });
  });

  it('waits in sight when the stream has no room to park it', async () => {
    const mail = await ConsumedNode.open();
    refuseWrites(mail);
    const large = done({ writes: [aWrite('friend', [{ name: 'large', value: 'x'.repeat(200_000) }])] });
    for (let count = 0; count < 3; count++) await mail.handle('ana', large);
    await expect.poll(mail.view).toMatchObject({ parkedCount: 2, waitingCount: 1 });
    expect(await mail.change('skip')).toBe(3);
    expect(await mail.handle('ana', done())).toBeUndefined();
  });
});

describe('an operator', () => {
  it('forgets a consumer for good, though the node looks for consumers meanwhile', async () => {
    const mail = await ConsumedNode.open();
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
