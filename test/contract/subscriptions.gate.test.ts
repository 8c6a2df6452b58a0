import { beforeEach, describe, expect, it } from 'vitest';
import { encodeCheckpoint } from '../../src/codec/checkpoint.js';
import type { SubscribeRequest, SubscriptionStep } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder, aRead, aRemove, aSubscription, orderIdOf } from '../support/store-requests.js';
import { type Database, newDatabase, openNode } from './engine.js';

/** Returns the steps of a subscription until it has caught up. */
async function catchUp({ store }: RingfoldNode, request: Partial<SubscribeRequest> = {}) {
  const steps: SubscriptionStep[] = [];
  for await (const step of store.subscribe(aSubscription(request), anyCall)) {
    steps.push(step);
    if (step.caughtUp) break;
  }
  return {
    events: steps.flatMap(({ events }) => events),
    removals: steps.flatMap(({ removals = [] }) => removals.map(({ removal }) => removal)),
    resume: { kind: 'checkpoint', checkpoint: steps.at(-1)!.checkpoint } as const,
  };
}

describe.each([
  ['at the same node', false],
  ['after a restart', true],
])('a subscriber that returns with its checkpoint %s', (_, restarts) => {
  let database: Database;
  let node: RingfoldNode;
  beforeEach(async () => {
    database = newDatabase();
    node = await openNode({ database });
    return () => node.close();
  });

  async function comeBack(request: Partial<SubscribeRequest>) {
    if (restarts) {
      await node.close();
      node = await openNode({ database });
    }
    return await catchUp(node, request);
  }

  it('gets each later event once, in the order of its stream', async () => {
    const customerIds = Array.from({ length: 12 }, (_, at) => `customer-${at}`);
    let start: SubscribeRequest['start'] = { kind: 'beginning' };
    for (const orderIds of [['1', '2'], [], ['3', '4', '5']]) {
      for (const orderId of orderIds)
        for (const id of customerIds) await node.store.append(anAppend(id, [anOrder(orderId)]), anyCall);
      const { events, resume } = await comeBack({ start });
      for (const id of customerIds)
        expect(events.filter(({ event }) => event.customerId === id).map(orderIdOf)).toEqual(orderIds);
      start = resume;
    }
  });

  it('learns once of a removal that it has missed, if it asks for removals', async () => {
    await node.store.append(anAppend('ada', [anOrder('1'), anOrder('2')]), anyCall);
    const { resume: start } = await catchUp(node, { removals: true });
    await node.store.remove(aRemove('ada'), anyCall);
    await node.store.append(anAppend('ada', [anOrder('3')]), anyCall);
    const { events, removals, resume } = await comeBack({ start, removals: true });
    expect(removals).toMatchObject([
      { customerHash: customerHash('', 'ada'), aggregateType: 'customer', lastRevision: 1 },
    ]);
    expect(events.map(orderIdOf)).toEqual(['3']);
    expect(await catchUp(node, { start: resume, removals: true })).toMatchObject({
      events: [],
      removals: [],
    });
    expect((await catchUp(node, { start })).removals).toEqual([]);
  });
});

describe('a subscription', () => {
  it('from now on sends what comes, as it comes, until it is cancelled', async () => {
    const node = await openNode();
    await node.store.append(anAppend('ada', [anOrder('old')]), anyCall);
    const abort = new AbortController();
    const context = { ...anyCall, signal: abort.signal };
    const steps = node.store
      .subscribe(aSubscription({ start: { kind: 'now' } }), context)
      [Symbol.asyncIterator]();
    expect((await steps.next()).value).toMatchObject({ caughtUp: true, events: [] });
    for (const id of ['1', '2', '3']) {
      const next = steps.next();
      await node.store.append(anAppend('ada', [anOrder(id)]), anyCall);
      expect((await next).value.events.map(orderIdOf)).toEqual([id]);
    }
    const last = steps.next();
    abort.abort();
    expect((await last).done).toBe(true);
    await node.close();
  });

  it('filters by aggregate and event type, and still moves its checkpoint', async () => {
    const node = await openNode({ settings: { partitions: 1 } });
    const note = { type: 'tagged', data: Buffer.from('{"tag":"vip"}'), metadata: new Uint8Array(0) };
    for (let i = 0; i < 50; i++) await node.store.append(anAppend('ada', [anOrder(`${i}`)]), anyCall);
    await node.store.append(anAppend('ada', [note]), anyCall);
    const request = aSubscription({ aggregateTypes: ['customer'], eventTypes: ['tagged'] });
    const types: string[] = [];
    let checkpoint = '';
    for await (const step of node.store.subscribe(request, anyCall)) {
      types.push(...step.events.map(({ event }) => event.type));
      checkpoint = step.checkpoint;
      if (step.caughtUp) break;
    }
    expect(types).toEqual(['tagged']);
    const start = { kind: 'checkpoint', checkpoint } as const;
    for await (const step of node.store.subscribe(aSubscription({ start }), anyCall)) {
      expect(step.events).toEqual([]);
      if (step.caughtUp) break;
    }
    await node.close();
  });

  it('tells its checkpoint while only events pass that it does not ask for', async () => {
    const node = await openNode({ settings: { partitions: 1 } });
    const request = aSubscription({ start: { kind: 'now' }, eventTypes: ['closed'] });
    const steps = node.store.subscribe(request, anyCall)[Symbol.asyncIterator]();
    const { checkpoint } = (await steps.next()).value;
    const next = steps.next();
    for (const id of ['1', '2', '3']) await node.store.append(anAppend('ada', [anOrder(id)]), anyCall);
    const { events, checkpoint: later } = (await next).value;
    expect(events).toEqual([]);
    expect(later).not.toBe(checkpoint);
    await steps.return?.();
    await node.close();
  });

  it('of one partition sends only its customers, of an unknown one is refused', async () => {
    const node = await openNode();
    for (let i = 0; i < 20; i++) await node.store.append(anAppend(`customer-${i}`, [anOrder('1')]), anyCall);
    let count = 0;
    for (const { partition: number } of (await node.admin.describeCluster()).partitions) {
      for await (const step of node.store.subscribe(aSubscription({ partitions: [number] }), anyCall)) {
        expect(step.events.every(({ partition }) => partition === number)).toBe(true);
        count += step.events.length;
        if (step.caughtUp) break;
      }
    }
    expect(count).toBe(20);
    const unknown = node.store
      .subscribe(aSubscription({ partitions: [99] }), anyCall)
      [Symbol.asyncIterator]();
    await expect(unknown.next()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    await node.close();
  });

  it('refuses garbage, and checkpoints of another store or of a later time of this one', async () => {
    const node = await openNode();
    const other = await openNode();
    const foreign = encodeCheckpoint({ clusterId: other.clusterId, cursors: new Map() });
    const late = encodeCheckpoint({
      clusterId: node.clusterId,
      cursors: new Map([[0, Buffer.from([8, 99])]]),
    });
    for (const checkpoint of ['garbage', foreign, late]) {
      const request = aSubscription({ start: { kind: 'checkpoint', checkpoint } });
      const steps = node.store.subscribe(request, anyCall)[Symbol.asyncIterator]();
      await expect(steps.next(), checkpoint).rejects.toMatchObject({ code: 'INVALID_CHECKPOINT' });
    }
    await node.close();
    await other.close();
  });

  it('ends when the node stops', async () => {
    const node = await openNode();
    const request = aSubscription({ start: { kind: 'now' } });
    const steps = node.store.subscribe(request, anyCall)[Symbol.asyncIterator]();
    await steps.next();
    const waiting = steps.next();
    await Promise.all([node.close(), expect(waiting).rejects.toMatchObject({ code: 'UNAVAILABLE' })]);
  });

  it('ends at its deadline', async () => {
    const node = await openNode();
    const context = { ...anyCall, deadlineMs: performance.now() + 20 };
    const steps = node.store
      .subscribe(aSubscription({ start: { kind: 'now' } }), context)
      [Symbol.asyncIterator]();
    await steps.next();
    await expect(steps.next()).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
    await node.close();
  });

  it('sends messages of bounded size, however small the events and long the names', async () => {
    const database = newDatabase();
    const customerId = 'x'.repeat(256);
    const closed = { type: 'closed', data: Buffer.from('{}'), metadata: new Uint8Array(0) };
    let node = await openNode({ database, settings: { tailBytesPerPartition: 16 * 2 ** 20 } });
    const append = anAppend(customerId, Array(1000).fill(closed));
    for (let i = 0; i < 5; i++) await node.store.append(append, anyCall);
    for (const source of ['tail', 'store']) {
      let events = 0;
      for await (const step of node.store.subscribe(aSubscription(), anyCall)) {
        const sizeBytes = step.events.reduce((sum, { cursor }) => sum + 256 + cursor.length + 60, 0);
        expect(sizeBytes, source).toBeLessThan(2 ** 20);
        events += step.events.length;
        if (step.caughtUp) break;
      }
      expect(events, source).toBe(5000);
      await node.close();
      node = await openNode({ database });
    }
    for await (const batch of node.store.read(aRead(customerId), anyCall)) {
      expect(batch.events.length * (256 + 60)).toBeLessThan(2 ** 20);
    }
    await node.close();
  });

  it('that reads the store does not send what was removed, cleared from disk or not', async () => {
    const database = newDatabase();
    let node = await openNode({ database, settings: { partitions: 1 } });
    for (const id of ['1', '2']) await node.store.append(anAppend('ada', [anOrder(id)]), anyCall);
    await node.store.remove(aRemove('ada'), anyCall);
    await node.store.append(anAppend('ada', [anOrder('3')]), anyCall);
    await node.close();
    node = await openNode({ database, settings: { partitions: 1 } });
    const seen: string[] = [];
    for await (const step of node.store.subscribe(aSubscription(), anyCall)) {
      seen.push(...step.events.map(orderIdOf));
      if (step.caughtUp) break;
    }
    expect(seen).toEqual(['3']);
    await node.close();
  });

  it('does not send what was removed before it was sent', async () => {
    const node = await openNode({ settings: { partitions: 1 } });
    for (const customer of ['ada', 'bob'])
      await node.store.append(anAppend(customer, [anOrder(customer)]), anyCall);
    await node.store.remove(aRemove('ada'), anyCall);
    const seen: string[] = [];
    for await (const step of node.store.subscribe(aSubscription(), anyCall)) {
      seen.push(...step.events.map(orderIdOf));
      if (step.caughtUp) break;
    }
    expect(seen).toEqual(['bob']);
    await node.close();
  });
});
