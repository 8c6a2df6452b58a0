import { describe, expect, it } from 'vitest';
import type { Delivery, TakeRequest } from '../../src/core/consumers.js';
import { activity, createModel, customer } from '../../src/core/model/index.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { type ConsumedNode, done, failure, HOUR_MS, MAIL, nameOf } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { anEvent } from '../support/store-requests.js';
import { patiently } from '../support/wait-until.js';
import { openConsumedNode } from './engine.js';

const MODEL = createModel([customer, activity]);
const TAGGED = { events: [anEvent('tagged', { tag: 'vip' })] };
const VISIT = { aggregateType: 'activity', events: [anEvent('page-viewed', {})] };
const KEEP = done({ state: utf8Bytes('7'), later: [{ name: 'remind', afterMs: HOUR_MS, data: NO_BYTES }] });

function processOf(sessionId: string, filter: Partial<TakeRequest['consumer']>): Partial<TakeRequest> {
  return { sessionId, consumer: { ...MAIL, ...filter } };
}

const ORDERS = processOf('orders', { eventTypes: ['order-placed'] });
const TAGS = processOf('tags', { eventTypes: ['tagged'] });
const BOTH = processOf('both', { eventTypes: ['order-placed', 'tagged'] });

async function runBy(process: Partial<TakeRequest>): Promise<ConsumedNode> {
  const mail = await openConsumedNode({ model: MODEL });
  mail.request = process;
  return mail;
}

/** Stops the process, and starts another in its place. */
async function replace(mail: ConsumedNode, process: Partial<TakeRequest>): Promise<void> {
  await mail.ask({ isLeaving: true });
  mail.request = process;
}

/** The processes keep calling for eight seconds, without room for a delivery. */
async function idle(mail: ConsumedNode, processes = [mail.request]): Promise<void> {
  for (let step = 0; step < 4; step++) {
    for (const process of processes) await mail.ask({ ...process, capacity: 0 });
    mail.jump(2000);
  }
}

async function narrow(mail: ConsumedNode): Promise<void> {
  await mail.ask({ capacity: 0 });
  await patiently(() => mail.change('narrow'));
}

describe('a filter that gains a type', () => {
  it('keeps states, timers, waiting and parked events, also for a new leader', async () => {
    const mail = await runBy(ORDERS);
    await mail.handle('ana', KEEP);
    await mail.handle('bob', failure());
    await mail.handle('cem', failure({ isParked: true }));
    await replace(mail, BOTH);
    await mail.append('ana', TAGGED);
    const taken = await mail.take(1);
    expect(taken.map((one) => `${nameOf(one)} ${utf8Text(one.state)}`)).toEqual(['ana 1 7']);
    await mail.finish(taken, done({ state: utf8Bytes('8') }));
    await mail.restart({ model: MODEL });
    mail.consumers.poll();
    await expect
      .poll(mail.view)
      .toMatchObject({ eventTypes: ['order-placed', 'tagged'], waitingCount: 1, parkedCount: 1 });
    mail.wallAheadMs = 2 * HOUR_MS;
    expect((await mail.take(2)).map(nameOf).sort()).toEqual(['ana remind', 'bob 0']);
  });

  it('gets its events since the last process stopped, in order, and none that it has passed', async () => {
    const mail = await runBy(ORDERS);
    await mail.append('early', TAGGED);
    await mail.handle('ana', KEEP);
    await replace(mail, BOTH);
    await mail.append('bob', TAGGED);
    await expect.poll(mail.view).toMatchObject({ appendsBehind: 0 });
    await mail.append('bob');
    mail.wallAheadMs = 1000;
    await expect.poll(async () => (await mail.view())?.behindMs).toBeGreaterThan(0);
    for (const name of ['bob 0', 'bob 1']) {
      const taken = await mail.take(1);
      expect(taken.map(nameOf)).toEqual([name]);
      await mail.finish(taken, done());
    }
  });

  it('gets an event that was appended while the first call of the new process was on its way', async () => {
    const mail = await runBy(ORDERS);
    await mail.append('early', TAGGED);
    await mail.ask({ waitMs: 20 });
    mail.wallAheadMs = 1000;
    const start = { kind: 'now', beganAgoMs: 0, beganAtMs: Date.now() + 1000 } as const;
    await mail.append('ana', TAGGED);
    await expect.poll(mail.view).toMatchObject({ appendsBehind: 0 });
    mail.request = { ...BOTH, start };
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 0']);
  });

  it('is refused for a misspelt type, and the running process goes on', async () => {
    const mail = await runBy(ORDERS);
    await mail.handle('ana', KEEP);
    await expect(mail.ask(processOf('typo', { eventTypes: ['taged'] }))).rejects.toThrow(
      "Did you mean 'tagged'?",
    );
    expect(await mail.handle('ana', KEEP)).toBeUndefined();
    expect(await mail.view()).toMatchObject({ eventTypes: ['order-placed'] });
  });
});

describe('processes with different filters', () => {
  it('each get only what they ask for, in the order of the stream, and no delivery is taken back', async () => {
    const mail = await runBy(ORDERS);
    await mail.append('ana');
    const underWay = await mail.take(1);
    await mail.ask(TAGS);
    await idle(mail, [ORDERS, TAGS]);
    await mail.append('ana', TAGGED);
    await mail.append('ana');
    expect(await mail.finish(underWay, KEEP)).toBeUndefined();
    expect(await mail.ask({ waitMs: 50 })).toEqual([]);
    mail.request = TAGS;
    const taken = await mail.take(1);
    expect(taken.map(nameOf)).toEqual(['ana 1']);
    await mail.finish(taken, done());
    expect(await mail.ask({ waitMs: 50 })).toEqual([]);
    mail.request = ORDERS;
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 2']);
  });

  it('lose no event of the new type to an old process that reaches a new leader first', async () => {
    const mail = await runBy(BOTH);
    await mail.handle('ana', KEEP);
    await mail.restart({ model: MODEL });
    await mail.append('ana', TAGGED);
    expect(await mail.ask({ ...ORDERS, waitMs: 100 })).toEqual([]);
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 1']);
  });
});

describe('a filter that loses', () => {
  it('a type parks its failed event, passes its other events, and can have the type back', async () => {
    const mail = await runBy(BOTH);
    await mail.append('ana', TAGGED);
    await mail.finish(await mail.take(1), failure());
    await mail.append('ana', TAGGED);
    await mail.append('ana');
    await replace(mail, ORDERS);
    await mail.append('bob', TAGGED);
    await mail.append('bob');
    await narrow(mail);
    mail.wallAheadMs = 2 * HOUR_MS;
    const taken = await mail.take(2);
    expect(taken.map(nameOf).sort()).toEqual(['ana 2', 'bob 1']);
    await mail.finish(taken, done());
    expect(await mail.view()).toMatchObject({
      eventTypes: ['order-placed'],
      waitingCount: 0,
      events: [
        {
          revision: 0,
          isParked: true,
          message: expect.stringContaining('no longer accepts this tagged event'),
        },
      ],
    });
    await replace(mail, BOTH);
    await mail.change('retry');
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 0']);
  });

  it('an aggregate still calls its timers', async () => {
    const mail = await runBy(ORDERS);
    await mail.handle('ana', KEEP);
    await replace(mail, processOf('visits', { aggregateTypes: ['activity'] }));
    await narrow(mail);
    await mail.append('ana');
    await mail.append('bob', VISIT);
    const visit = await mail.take(1);
    expect(visit.map(nameOf)).toEqual(['bob 0']);
    await mail.finish(visit, KEEP);
    await mail.restart({ model: MODEL });
    mail.wallAheadMs = 2 * HOUR_MS;
    expect((await mail.take(2)).map(nameOf).sort()).toEqual(['ana remind', 'bob remind']);
  });
});

describe('imported events', () => {
  it('are left out for a process that says so, also behind a waiting event', async () => {
    const mail = await runBy(processOf('live', { skipsImported: true }));
    await mail.append('old', { isImported: true });
    await mail.handle('ana', failure());
    await mail.append('ana', { isImported: true });
    await mail.append('ana');
    await mail.change('skip');
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 2']);
  });
});

describe('the events of a process that has stopped', () => {
  /** Two programs have run, and only the one for orders is left. */
  async function withoutTags(): Promise<ConsumedNode> {
    const mail = await runBy(ORDERS);
    await mail.ask(TAGS);
    await mail.handle('ana', KEEP);
    await mail.ask({ ...TAGS, isLeaving: true });
    return mail;
  }

  it('wait for it, also on a new leader, while other customers go on', async () => {
    const mail = await withoutTags();
    await mail.append('bob', TAGGED);
    await idle(mail);
    await mail.restart({ model: MODEL });
    await idle(mail);
    await mail.append('bob');
    await mail.append('cem');
    expect((await mail.take(1)).map(nameOf)).toEqual(['cem 0']);
    expect(await mail.view()).toMatchObject({ unserved: ['tagged events of customer'] });
    mail.request = TAGS;
    expect((await mail.take(1)).map(nameOf)).toEqual(['bob 0']);
    expect(await mail.view()).not.toHaveProperty('unserved');
  });

  it('arrive without a value that was redacted while they waited', async () => {
    const mail = await withoutTags();
    await mail.append('bob', TAGGED);
    await mail.append('bob');
    await expect.poll(async () => (await mail.view())?.behindMs).toBeGreaterThan(0);
    await idle(mail);
    const redaction = { revision: 0, path: ['tag'], replacement: utf8Bytes('"gone"') };
    await mail.node.store.redact({ customerId: 'bob', aggregateType: 'customer', ...redaction }, anyCall);
    mail.request = TAGS;
    const [{ subject }] = (await mail.take(1)) as [Delivery];
    expect(subject.kind === 'event' && utf8Text(subject.event.data)).toBe('{"tag":"gone"}');
  });

  it('are skipped after `narrow`, also on a new leader', async () => {
    const mail = await withoutTags();
    await narrow(mail);
    await mail.restart({ model: MODEL });
    await mail.append('bob', TAGGED);
    await mail.append('bob');
    expect((await mail.take(1)).map(nameOf)).toEqual(['bob 1']);
    expect(await mail.view()).not.toHaveProperty('unserved');
  });

  it('cannot be narrowed away while no process runs', async () => {
    const mail = await withoutTags();
    await mail.ask({ isLeaving: true });
    const change = mail.consumers.changeConsumer({ consumer: MAIL.name, action: 'narrow' }, anyCall);
    await expect(change).rejects.toThrow('has no running process');
  });

  it('do not include a mix of two filters that no process has asked for', async () => {
    const all = processOf('all', {});
    const mail = await runBy(
      processOf('views', { aggregateTypes: ['activity'], eventTypes: ['page-viewed'] }),
    );
    await mail.ask(all);
    await mail.append('ana', VISIT);
    await mail.finish(await mail.take(1), KEEP);
    await mail.restart({ model: MODEL });
    await mail.append('bob', { aggregateType: 'activity', events: [anEvent('clicked', {})] });
    await mail.append('bob', VISIT);
    expect((await mail.take(1)).map(nameOf)).toEqual(['bob 1']);
    expect(await mail.view()).toMatchObject({ unserved: ['events of customer'] });
  });
});
