/** Calls whose callers go while they wait for a disk that has stalled. */
import { describe, expect, test } from 'vitest';
import type { CallContext } from '../../src/core/customer-store.js';
import type { RingfoldError } from '../../src/core/errors.js';
import { createModel, defineAggregate, enrich, z } from '../../src/core/model/index.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anEvent, anOrder, eventsOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { findByEmail, MODEL_WITH_EMAIL_INDEX, placeOrders, register } from './support/customers.js';
import { nodesByRole } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

describe.each(['CANCELLED', 'DEADLINE_EXCEEDED'])('with %s', (code) => {
  /** Starts a call, lets it wait, and expects it to end soon after its caller has gone. */
  async function expectToLeave(cluster: Cluster, at: StoryNode, call: (context: CallContext) => unknown) {
    const caller = new AbortController();
    const deadlineMs = code === 'CANCELLED' ? anyCall.deadlineMs : at.node.engine.clock.monotonicMs() + 50;
    let outcome = 'waiting';
    Promise.resolve(call({ ...anyCall, deadlineMs, signal: caller.signal })).then(
      () => (outcome = 'done'),
      (error: RingfoldError) => (outcome = error.code),
    );
    await cluster.pass(40);
    expect(outcome).toBe('waiting');
    if (code === 'CANCELLED') caller.abort();
    await cluster.until('the call leaves', () => outcome !== 'waiting', 120);
    expect(outcome).toBe(code);
  }

  /** Linearizable reads of ada wait at the leader until the stall ends. */
  async function stallLeader() {
    const cluster = new Cluster();
    await cluster.start('a', 'b', 'c');
    const [leader] = await nodesByRole(cluster);
    await cluster.run(placeOrders(leader, 'ada', 'tea'));
    return { cluster, leader, store: leader.node.store, stall: leader.disk.holdWrites() };
  }

  test('a write with stages leaves the read barrier', async () => {
    const notes = defineAggregate({
      type: 'notes',
      stateVersion: 1,
      initial: 0,
      events: { noted: { schema: z.strictObject({}), fold: (count) => count + 1 } },
    });
    const stage = enrich({ name: 'nothing', of: notes, add: async () => undefined });
    const cluster = new Cluster({ model: createModel([notes], [], [stage]) });
    await cluster.start('a', 'b', 'c');
    const [leader] = await nodesByRole(cluster);
    const note = (context: CallContext) =>
      leader.node.store.append(anAppend('ada', [anEvent('noted', {})], { aggregateType: 'notes' }), context);
    const stall = leader.disk.holdWrites();
    const first = note(anyCall);
    await cluster.pass(40);
    await expectToLeave(cluster, leader, note);
    stall.end();
    await cluster.run(first);
  });

  test('a write leaves the mailbox to a caller who is still there', async () => {
    const cluster = new Cluster({
      model: MODEL_WITH_EMAIL_INDEX,
      settings: { mailboxRequestsMax: 1, deriveIntervalMs: 60_000 },
    });
    const [a] = await cluster.start('a');
    // The views' own entries must be out of the way.
    await cluster.run(findByEmail(a, 'ada@example.com'));
    const stall = a.disk.holdWrites();
    const writes = [placeOrders(a, 'ada', 'first')];
    await cluster.until('the first write is on its way to the disk', () => stall.hasCaught);
    await expectToLeave(cluster, a, (context) =>
      a.node.store.append(anAppend('ada', [anOrder('gone')]), context),
    );
    writes.push(placeOrders(a, 'ada', 'last'));
    await cluster.pass(200);
    stall.end();
    await cluster.run(Promise.all(writes));
    expect(await cluster.run(eventsOf(a.node.store, 'ada'))).toHaveLength(2);
  });

  test('a lookup leaves the read barrier', async () => {
    const { cluster, leader, store, stall } = await stallLeader();
    await expectToLeave(cluster, leader, (context) => store.get(aGet('ada'), context));
    stall.end();
  });

  test('a write leaves the queue behind a removal, and the others keep their order', async () => {
    const { cluster, leader, store, stall } = await stallLeader();
    const writes = [store.remove({ customerId: 'ada' }, anyCall), placeOrders(leader, 'ada', 'before')];
    await expectToLeave(cluster, leader, (context) =>
      store.append(anAppend('ada', [anOrder('gone')]), context),
    );
    writes.push(placeOrders(leader, 'ada', 'after'));
    stall.end();
    await cluster.run(Promise.all(writes));
    const events = await cluster.run(eventsOf(store, 'ada'));
    expect(events.map(({ data }) => JSON.parse(utf8Text(data)).orderId)).toEqual(['before', 'after']);
  });

  test("a search no longer waits for its index's step", async () => {
    const cluster = new Cluster({ model: builtInModel });
    const [a] = await cluster.start('a');
    await cluster.run(findByEmail(a, 'ada@example.com'));
    const stall = a.disk.holdWrites(({ puts }) => puts.some(({ kind }) => kind === 'posting'));
    await cluster.run(register(a, 'ada', 'ada@example.com'));
    const keys = { equals: 'ada@example.com' };
    const request = { index: 'email', keys, limit: 10, pageToken: '', isDescending: false };
    await expectToLeave(cluster, a, (context) => a.node.queries.find(request, context));
    await cluster.pass(0);
    expect(a.node.engine.clock.scheduler.lane('views', true).callerCount).toBe(0);
    stall.end();
    expect(await cluster.run(findByEmail(a, 'ada@example.com'))).toEqual(['ada']);
  });
});
