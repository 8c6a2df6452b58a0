import { describe, expect, it, onTestFinished } from 'vitest';
import type { Calls } from '../../src/api/calls.js';
import { decodeSessionToken } from '../../src/codec/session-token.js';
import type { AppendRequest, ProposedEvent, WriteResult } from '../../src/core/customer-store.js';
import type { RingfoldError } from '../../src/core/errors.js';
import { customer, customerModel, defineAggregate, z } from '../../src/core/model/index.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import { invoices, subscription } from '../support/billing-model.js';
import { done, MAIL } from '../support/consumed-node.js';
import { aHistory, aStoredEvent } from '../support/histories.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { seededPrng } from '../support/seeds.js';
import {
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
import { type NodeOptions, newDatabase, onEmbeddedEngine, openConsumedNode, openNode } from './engine.js';

const model = customerModel.withAggregates([subscription, invoices]);
const SUBSCRIPTION = { aggregateType: 'subscription' };
const INVOICES = { aggregateType: 'invoices' };
const ISSUED = anEvent('issued', {});
const withId = { appendId: appendIdOf(1) };
const changed = (status: string) => anEvent('changed', { status });
const stream = (aggregateType: string, ...events: ProposedEvent[]) =>
  ({ aggregateType, expected: { kind: 'any' }, events }) as const;
const issuing = stream('invoices', ISSUED);
const changing = (status: string) => stream('subscription', changed(status));

/** Returns `stored`, `repeated`, a refusal's reason, or the code of another error. */
async function fateOf(write: () => { repeated: boolean } | PromiseLike<{ repeated: boolean }>) {
  try {
    return (await write()).repeated ? 'repeated' : 'stored';
  } catch (thrown) {
    const { code, details } = thrown as RingfoldError;
    return code === 'RULE_REFUSED' ? details.reason : code;
  }
}

function callsOf(store: Calls, customerId = 'ana') {
  const append = (events: ProposedEvent[], more: Partial<AppendRequest>) =>
    fateOf(() => store.append(anAppend(customerId, events, more), anyCall));
  return {
    store,
    append,
    change: (status: string) => append([changed(status)], SUBSCRIPTION),
    issue: (more: Partial<AppendRequest> = {}) => append([ISSUED], { ...INVOICES, ...more }),
    write: (...streams: ReturnType<typeof stream>[]) =>
      fateOf(() => store.write(aWrite(customerId, [], { streams }), anyCall)),
  };
}

async function open(options: NodeOptions = {}) {
  const node = await openNode({ model, ...options });
  onTestFinished(() => node.close());
  return { node, ...callsOf(node.store) };
}

/** A restored history does not wait for its customer's turn, so only an entry's guards can stop what it overtakes. */
function restoredEnd(customerId: string, appendId: number) {
  const event = aStoredEvent(customerId, 1, appendId, { ...SUBSCRIPTION, ...changed('ended'), version: 1 });
  return aHistory(customerId, { events: [event] });
}

/**
 * Returns the position of a write in its partition's log, which its answer names, also for a retry. A subscription
 * cannot give that order, because it catches up stream by stream.
 */
const logIndexOf = ({ sessionToken }: { sessionToken: string }) => decodeSessionToken(sessionToken).index;

/** Returns the log index of an invoice, or undefined if the subscription has ended. */
async function invoiceIndexOf(send: () => WriteResult | PromiseLike<WriteResult>) {
  try {
    return logIndexOf(await send());
  } catch (thrown) {
    expect(thrown).toMatchObject({ code: 'RULE_REFUSED', details: { reason: 'it is ended' } });
    return undefined;
  }
}

/** The log has one form for an append to a single stream, and another for a write to several. */
const INVOICE_FORMS = [[issuing], [issuing, stream('customer', anOrder('1'))]];

describe('a rule that reads another aggregate', () => {
  it('decides concurrent appends to both in the order of their arrival', async () => {
    const { issue, change } = await open();
    const fates = [issue(), change('active'), issue(), change('ended'), issue()];
    expect(await Promise.all(fates)).toEqual(['it is none', 'stored', 'stored', 'stored', 'it is ended']);
  });

  it("reads only its own customer's stream, and names it in a refusal", async () => {
    const { store, change } = await open();
    await change('active');
    await expect(store.append(anAppend('bob', [ISSUED], INVOICES), anyCall)).rejects.toMatchObject({
      code: 'RULE_REFUSED',
      details: { aggregate: 'invoices', reads: 'subscription', reason: 'it is none' },
    });
  });

  it('is not starved by a flood of appends to what it reads', async () => {
    const { issue, change } = await open();
    await change('active');
    let isFlooding = true;
    const flood = Array.from({ length: 8 }, async () => {
      while (isFlooding) await change('active');
    });
    const fates = [];
    for (let revision = -1; revision < 19; revision++)
      fates.push(
        await issue({ expected: revision < 0 ? { kind: 'no_stream' } : { kind: 'exact', revision } }),
      );
    isFlooding = false;
    await Promise.all(flood);
    expect(fates).toEqual(Array(20).fill('stored'));
  });

  it('sees the streams that a write lists before its own, and refuses all of the write', async () => {
    const { store, write, issue } = await open();
    expect(await write(issuing, changing('active'))).toBe('it is none');
    expect(await write(changing('active'), issuing)).toBe('stored');
    const ending = aWrite('ana', [{ name: 'note', value: 1 }], { streams: [changing('ended'), issuing] });
    expect(await fateOf(() => store.write(ending, anyCall))).toBe('it is ended');
    expect(await valuesOf(store, 'ana')).toEqual({});
    expect(await write(issuing, changing('ended'))).toBe('stored');
    expect(await issue()).toBe('it is ended');
  });

  it('gives a retry its first answer', async () => {
    const { issue, change } = await open();
    await change('active');
    expect(await issue(withId)).toBe('stored');
    await change('ended');
    expect([await issue(withId), await issue()]).toEqual(['repeated', 'it is ended']);
  });

  it('sees a redaction, and the initial state after a removal', async () => {
    const { store, issue, change } = await open();
    await change('active');
    expect(await issue()).toBe('stored');
    const redaction = { customerId: 'ana', ...SUBSCRIPTION, revision: 0, path: ['status'] };
    await store.redact({ ...redaction, replacement: utf8Bytes('"hidden"') }, anyCall);
    expect(await issue()).toBe('it is hidden');
    await change('active');
    const [, after] = await Promise.all([store.remove(aRemove('ana', SUBSCRIPTION), anyCall), issue()]);
    expect([after, await change('active'), await issue()]).toEqual(['it is none', 'stored', 'stored']);
  });

  it('sees the state that truncated events have left', async () => {
    const retained = defineAggregate({
      type: 'subscription',
      stateVersion: 1,
      initial: { status: '' },
      retain: { maxCount: 2 },
      events: { '*': { schema: z.unknown(), fold: ({ status }, { type }) => ({ status: status || type }) } },
    });
    const options = { database: newDatabase(), model: model.withAggregates([retained]) };
    const { node, store, append } = await open(options);
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    for (const type of ['active', ...Array(31).fill('seen')]) await append([anEvent(type, {})], SUBSCRIPTION);
    await waitUntil(async () => (await eventsOf(store, 'ana', SUBSCRIPTION))[0]!.revision > 0, 'truncation');
    await node.close();
    expect(await (await open(options)).issue()).toBe('stored');
  });

  it('fails if that state cannot be folded, except for a retry and an event without a rule', async () => {
    const { append, issue, change, write } = await open();
    await change('active');
    await issue(withId);
    expect(await write(stream('subscription', anEvent('broken', {})), issuing)).toBe('RULE_FAILED');
    await append([anEvent('broken', {})], SUBSCRIPTION);
    const fates = [await issue(), await issue(withId), await append([anEvent('noted', {})], INVOICES)];
    expect(fates).toEqual(['RULE_FAILED', 'repeated', 'stored']);
  });

  it.each([0, 1])('decides again if a restored history overtakes it (form %i)', async (form) => {
    const { store } = await open();
    // Try every lead that the restore can have, from none to many steps of the write.
    for (let lead = 0; lead < 40; lead++) {
      const customerId = `customer-${lead}`;
      await callsOf(store, customerId).change('active');
      const restored = store.restore(restoredEnd(customerId, 7), anyCall);
      for (let step = 0; step < lead; step++) await undefined;
      const request = aWrite(customerId, [], { streams: INVOICE_FORMS[form]! });
      const index = await invoiceIndexOf(() => store.write(request, anyCall));
      expect(index ?? 0).toBeLessThan(logIndexOf(await restored));
    }
  });

  it('can be part of an extension, and read the extended customer as the built-in one', async () => {
    const extended = customer.extend({
      stateVersion: 1,
      reads: { subscription },
      events: {
        'order-placed': { allow: (_, __, others) => others.subscription.status === 'active' || 'no' },
      },
    });
    const reviews = defineAggregate({
      type: 'reviews',
      stateVersion: 1,
      initial: {},
      reads: { buyer: customer },
      events: {
        '*': { allow: (_, __, { buyer }) => buyer.orders.placed > 0 || 'no order', fold: () => ({}) },
      },
    });
    const { write } = await open({ model: model.withAggregates([extended, reviews]) });
    const [ordering, reviewing] = [stream('customer', anOrder('1')), stream('reviews', anEvent('liked', {}))];
    expect([await write(ordering), await write(reviewing)]).toEqual(['no', 'no order']);
    expect(await write(changing('active'), ordering, reviewing)).toBe('stored');
    expect(await write(reviewing)).toBe('stored');
  });

  it("gets the new model's state in a rollout, and stores nothing on a node that is behind", async () => {
    const next = defineAggregate({
      type: 'subscription',
      stateVersion: 2,
      initial: { isActive: false },
      events: {
        changed: {
          version: 2,
          upcast: { 1: ({ status }: { status: string }) => ({ isActive: status === 'active' }) },
          schema: z.strictObject({ isActive: z.boolean() }),
          fold: (_, { data }) => data,
        },
        broken: { schema: z.unknown(), fold: (state) => state },
      },
    });
    const same = { schema: z.strictObject({}), fold: (state: { count: number }) => state };
    const nextInvoices = defineAggregate({
      type: 'invoices',
      stateVersion: 1,
      initial: { count: 0 },
      reads: { next },
      events: { issued: { ...same, allow: (_, __, { next }) => next.isActive || 'inactive' }, noted: same },
    });
    const nextModel = model.withAggregates([next, nextInvoices]);
    const database = newDatabase();
    const first = await open({ database, model: withPreviousModel(nextModel, model) });
    expect(await first.write(changing('active'), issuing)).toBe('stored');
    expect([await first.issue(), await first.write(changing('ended'), issuing)]).toEqual([
      'stored',
      'inactive',
    ]);
    await first.node.close();
    const second = await open({ database, model: nextModel });
    await second.append([anEvent('changed', { isActive: false })], SUBSCRIPTION);
    await second.node.close();
    expect(await (await open({ database })).issue()).toBe('MODEL_OUTDATED');
  });

  it('runs in checkAppends, on the stored state', async () => {
    const { store, change } = await open();
    const appends = [anAppend('ana', [ISSUED], INVOICES), anAppend('ana', [anEvent('noted', {})], INVOICES)];
    const check = () => store.checkAppends({ customerId: 'ana', ...INVOICES, appends }, anyCall);
    expect(await check()).toMatchObject({
      ruleReads: ['subscription'],
      checks: [{ ruleError: { details: { reason: 'it is none' } } }, { hasRules: false }],
    });
    await change('active');
    expect((await check()).checks[0]).toEqual({ status: 'new', hasRules: true, ruleError: undefined });
    expect(await eventsOf(store, 'ana', INVOICES)).toEqual([]);
  });

  it.each([
    ['it is ended', [issuing]],
    ['it is paused', [changing('paused'), issuing]],
  ])(
    "gives a consumer the reason '%s' of that time, until the stream is removed",
    async (reason, streams) => {
      const mail = await openConsumedNode({ model });
      mail.request = { consumer: { ...MAIL, refusalMode: 'report' } };
      await callsOf(mail.node.store, 'bob').change('ended');
      await mail.handle('ana', done({ writes: [aWrite('bob', [], { streams })] }));
      await mail.take(1);
      await callsOf(mail.node.store, 'bob').change('active');
      await mail.restart({ model });
      const notice = await mail.take(1);
      expect(notice).toMatchObject([{ subject: { refusal: { error: { details: { reason } } } } }]);
      await mail.finish(notice, done());
      const message = async () => (await mail.view())!.events[0]?.message;
      await expect.poll(message).toContain(reason);
      await mail.node.store.remove(aRemove('bob', SUBSCRIPTION), anyCall);
      expect(await message()).toContain('reason is not available');
    },
  );
});

onEmbeddedEngine(() => {
  it('64 callers race cancellations against invoices while owners are killed, and no invoice follows an end', async () => {
    const [teamCount, teamSize, subscriptionCount] = [8, 8, 240];
    await using cluster = await MemoryCluster.start({ nodes: 3, model, settings: { partitions: 2 } });
    const prng = seededPrng(1);
    const tally = { invoices: 0, late: 0, refusals: 0, retries: 0, kills: 0, ended: 0 };
    let lastId = 0;
    const send = async <Result>(call: (store: Calls) => Result | Promise<Result>) => {
      tally.retries--;
      return await cluster.patiently(async () => {
        tally.retries++;
        const { running } = cluster;
        return await call(running[prng.below(running.length)]!.node.store);
      });
    };
    const write = (customerId: string, streams: ReturnType<typeof stream>[]) => {
      const request = aWrite(customerId, [], { streams, appendId: appendIdOf(++lastId) });
      return send((store) => store.write(request, anyCall));
    };
    const cancel = async (customerId: string) => {
      // Let the cancellation arrive at any step of the invoice that is under way.
      for (let turns = prng.below(30); turns > 0; turns--)
        await new Promise<void>((resolve) => cluster.clock.defer(resolve));
      if (prng.chance(0.5)) return await write(customerId, [changing('ended')]);
      const history = restoredEnd(customerId, ++lastId);
      return await send((store) => store.restore(history, anyCall));
    };
    const race = async (customerId: string) => {
      await write(customerId, [changing('active')]);
      const indexes: number[] = [];
      let untilCancel = prng.between(1, 12);
      let endIndex = 0;
      const call = async () => {
        for (;;) {
          if (--untilCancel === 0) endIndex = logIndexOf(await cancel(customerId));
          const index = await invoiceIndexOf(() => write(customerId, INVOICE_FORMS[prng.below(2)]!));
          if (index === undefined) return void tally.refusals++;
          indexes.push(index);
          // Without the rule, no refusal would end this loop.
          if (endIndex > 0 && index > endIndex) return;
        }
      };
      await Promise.all(Array.from({ length: teamSize }, call));
      const stored = await send((store) => eventsOf(store, customerId, INVOICES));
      expect(stored, 'each stored invoice was acknowledged once').toHaveLength(indexes.length);
      tally.invoices += indexes.length;
      tally.late += indexes.filter((index) => index > endIndex).length;
      tally.ended++;
    };
    let begunCount = 0;
    const teams = Array.from({ length: teamCount }, async () => {
      while (begunCount < subscriptionCount) await race(`customer-${begunCount++}`);
    });
    const kill = async () => {
      for (let next = 20; next < subscriptionCount; next = tally.ended + 20) {
        await cluster.until(() => tally.ended >= next, 'the callers go on');
        const owner = cluster.leaderOf(prng.below(2)) ?? cluster.running[0]!;
        // Nothing leaves the node any more, so it hands nothing over.
        cluster.isolate(owner);
        await cluster.crash(owner);
        tally.kills++;
        await cluster.until(() => [0, 1].every((one) => cluster.leaderOf(one)), 'new owners');
        cluster.network.heal();
        await cluster.restart(owner);
      }
    };
    await Promise.all([...teams, kill()]);
    expect(tally).toMatchObject({ late: 0, refusals: subscriptionCount * teamSize });
    expect(tally.kills).toBeGreaterThanOrEqual(3);
    expect(tally.invoices).toBeGreaterThan(subscriptionCount);
    expect(tally.retries).toBeGreaterThan(0);
  });
});
