/** A view's read is right or fails, and a view that fails or is slow harms only its own answers. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import type { CustomerHistory } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import {
  createModel,
  customer,
  defineAggregate,
  defineIndex,
  defineProjection,
  z,
} from '../../src/core/model/index.js';
import type { Index, Projection } from '../../src/core/model/view-types.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { Clock } from '../../src/ports/clock.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { collect } from '../support/collect.js';
import * as jobs from '../support/job-rounds.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, aRemove, eventsOf } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { type Database, newDatabase, openNode } from './engine.js';

const USAGE = { aggregateType: 'usage' };
const ALL = { keys: {}, limit: 100, pageToken: '', isDescending: false };

const charged = z.strictObject({ cents: z.int(), tax: z.string() });
const usageFields = { type: 'usage', stateVersion: 1, initial: { cents: 0, plan: '' } };
const usage = defineAggregate({
  ...usageFields,
  retain: { maxCount: 2 },
  events: {
    charged: { schema: charged, fold: (state, { data }) => ({ ...state, cents: state.cents + data.cents }) },
    chosen: {
      schema: z.strictObject({ plan: z.string() }),
      fold: (state, { data }) => ({ ...state, ...data }),
    },
  },
});

function taxOf({ tax }: { tax: string }): number {
  if (!/^\d+$/.test(tax)) throw new Error('no tax');
  return Number(tax);
}

interface SumOptions {
  version?: number;
  retainedOnly?: boolean;
  amountOf?: (data: z.infer<typeof charged>) => number;
}

function sum(
  name: string,
  { version = 1, retainedOnly, amountOf = ({ cents }) => cents }: SumOptions = {},
): Projection {
  return defineProjection({
    name,
    version,
    from: { aggregate: usage, events: ['charged'], retainedOnly },
    key: () => 'all',
    initial: 0,
    add: (total, { data }) => total + amountOf(data),
    merge: (a, b) => a + b,
  });
}

const net = sum('net');
const gross = sum('gross', { amountOf: (data) => data.cents + taxOf(data) });

let database: Database;
let node: RingfoldNode;
let isOpen = false;

async function start(views: readonly (Index | Projection)[], clock: Clock = systemClock): Promise<void> {
  if (isOpen) await node.close();
  const model = builtInModel.withAggregates([usage], views);
  node = await openNode({ database, model, clock, settings: { partitions: 2, truncationIntervalMs: 0 } });
  isOpen = true;
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
}

beforeEach(() => {
  database = newDatabase();
  isOpen = false;
});
afterEach(() => node.close());

const charge = (customerId: string, cents: number, tax = '0') =>
  node.store.append(anAppend(customerId, [anEvent('charged', { cents, tax })], USAGE), anyCall);

async function total(projection: string): Promise<number | undefined> {
  const { entries } = await onceBuilt(() => node.queries.readProjection({ ...ALL, projection }, anyCall));
  return entries[0] && JSON.parse(utf8Text(entries[0].value));
}

async function found(index: string, isDescending = false): Promise<string[]> {
  const { customers } = await onceBuilt(() => node.queries.find({ ...ALL, index, isDescending }, anyCall));
  return customers.map(({ key, customerId }) => `${customerId} ${key}`).sort();
}

const statusOf = async (name: string) =>
  (await node.admin.describeNode(anyCall)).derived.findLast((view) => view.name === name);

const redactTax = (customerId: string, revision: number) =>
  node.store.redact(
    { customerId, ...USAGE, revision, path: ['tax'], replacement: utf8Bytes('"7"') },
    anyCall,
  );

/** Appends 32 charges of 10 cents, because retention checks a stream after every 16 events. */
async function chargeOften(customerId: string): Promise<void> {
  for (let count = 0; count < 32; count++) await charge(customerId, 10);
}

async function exported(): Promise<CustomerHistory[]> {
  const chunks = await collect(node.store.export({ after: NO_BYTES }, anyCall));
  return chunks.flatMap(({ customers }) => customers);
}

async function firstRevision(customerId: string): Promise<number> {
  for (const partition of node.partitions) await jobs.retain(partition);
  return (await eventsOf(node.store, customerId, USAGE))[0]!.revision;
}

async function chargeAndTruncate(customerId: string): Promise<void> {
  await chargeOften(customerId);
  await waitUntil(async () => (await firstRevision(customerId)) > 0, 'the truncation');
}

describe('a projection that throws', () => {
  const stopped = {
    code: 'FOLD_FAILED',
    message: expect.stringMatching(/'gross'.*revision 0 of customer 'bob'.*no tax.*raise/),
    details: { projection: 'gross', customerId: 'bob', revision: 0, reason: 'no tax' },
  };

  beforeEach(async () => {
    await start([net, gross]);
    await charge('ada', 100, '20');
    await charge('bob', 400, 'none');
    await charge('bob', 1, '1');
    await expect(total('gross')).rejects.toMatchObject(stopped);
  });

  it('fails its reads, also after a restart, while other views go on', async () => {
    for (const expected of [502, 503]) {
      await charge('cy', 1);
      expect(await total('net')).toBe(expected);
      await expect(total('gross')).rejects.toMatchObject(stopped);
      expect(await statusOf('gross')).toMatchObject({ stoppedBy: stopped.message });
      await start([net, gross]);
    }
  });

  it('goes on once the event is redacted', async () => {
    await redactTax('bob', 0);
    expect(await total('gross')).toBe(120 + 407 + 2);
    expect(await statusOf('gross')).toBeUndefined();
  });

  it('goes on once the customer is removed', async () => {
    await node.store.remove(aRemove('bob'), anyCall);
    expect(await total('gross')).toBe(120);
    expect(await statusOf('gross')).toBeUndefined();
  });

  it('keeps its events from retention until a new version has counted them', async () => {
    await chargeOften('bob');
    await total('net');
    expect(await firstRevision('bob')).toBe(0);
    await start([net, sum('gross', { version: 2 })]);
    expect(await total('gross')).toBe(821);
    await waitUntil(
      async () => (await chargeOften('bob').then(() => firstRevision('bob'))) > 0,
      'the truncation',
    );
  });
});

it('a projection counts the appends before the one that stops it, so a removal keeps them in the total', async () => {
  // This node runs no jobs, so one step reads all appends.
  const model = builtInModel.withAggregates([usage], [gross]);
  node = await openNode({ database, model, settings: { partitions: 1 } });
  await total('gross');
  await charge('ada', 500);
  await charge('bob', 20);
  await charge('bob', 1, 'none');
  await expect(total('gross')).rejects.toMatchObject({ details: { customerId: 'bob', revision: 1 } });
  for (const customerId of ['ada', 'bob']) await node.store.remove(aRemove(customerId), anyCall);
  expect(await total('gross')).toBe(520);
});

it('a projection stops at an event whose upcaster fails, instead of counting the old shape', async () => {
  await start([]);
  await charge('ada', 100, 'none');
  await node.close();
  const next = defineAggregate({
    ...usageFields,
    stateVersion: 2,
    events: {
      charged: {
        version: 2,
        schema: z.strictObject({ gross: z.int() }),
        upcast: { 1: (old: z.infer<typeof charged>) => ({ gross: old.cents + taxOf(old) }) },
        fold: (state) => state,
      },
    },
  });
  const grossOfNext = defineProjection({
    name: 'gross',
    version: 1,
    from: { aggregate: next },
    initial: 0,
    add: (before, { data }) => before + (data.gross ?? 0),
  });
  node = await openNode({ database, model: createModel([customer, next], [grossOfNext]) });
  await expect(total('gross')).rejects.toMatchObject({ details: { customerId: 'ada', reason: 'no tax' } });
});

it('a new version that stops leaves the rows of the earlier one in every partition', async () => {
  await start([net]);
  const customers = ['a', 'b', 'c', 'd', 'e', 'f'];
  for (const customerId of customers) await charge(customerId, 10);
  for (const customerId of customers) await node.store.remove(aRemove(customerId), anyCall);
  await charge('bob', 1, 'none');
  const second = sum('net', { version: 2, amountOf: taxOf });
  await start([second]);
  await expect(total('net')).rejects.toMatchObject({ code: 'FOLD_FAILED' });
  const isBuilt = () => node.admin.describeThisNode().builds?.views.find(({ name }) => name === 'net');
  await waitUntil(() => isBuilt()!.countedHashes > 0 && !isBuilt()!.isBuilding, 'the other partition');
  await start([net, second]);
  expect(await total('net')).toBe(61);
});

describe('an index that throws', () => {
  const byCents = defineIndex({
    name: 'cents',
    version: 1,
    of: usage,
    keys: ({ cents }) => [taxOf({ tax: String(cents) })],
  });
  const byTax = defineIndex({
    name: 'tax',
    version: 1,
    of: usage,
    eventKeys: (event) => (event.type === 'charged' ? [taxOf(event.data)] : []),
  });

  it('is named in the status, also after a restart, until the customer has its keys', async () => {
    await start([byCents, byTax]);
    await charge('ada', 5, '1');
    await charge('bob', -5, 'none');
    for (const reason of ['no tax', 'rehearse']) {
      await expect(found('cents')).rejects.toThrow("left out customer 'bob'");
      await expect(found('tax', true)).rejects.toThrow("left out customer 'bob'");
      const lastFailure = expect.stringMatching(new RegExp(`'bob'.*${reason}`));
      for (const name of ['cents', 'tax'])
        expect(await statusOf(name)).toMatchObject({ failures: 1, lastFailure });
      await start([byCents, byTax]);
    }
    await redactTax('bob', 0);
    expect(await found('tax')).toEqual(['ada 1', 'bob 7']);
    expect([await statusOf('cents'), await statusOf('tax')]).toMatchObject([{ failures: 1 }, undefined]);
    await charge('bob', 6);
    expect(await found('cents')).toEqual(['ada 5', 'bob 1']);
    expect(await statusOf('cents')).toBeUndefined();
  });

  it('does not quote a redacted value in the status', async () => {
    const quoting = defineIndex({
      name: 'quoting',
      version: 1,
      of: usage,
      keys: ({ plan }) => {
        throw new Error(`unknown plan ${plan}`);
      },
    });
    await start([quoting]);
    await node.store.append(anAppend('ada', [anEvent('chosen', { plan: 'secret' })], USAGE), anyCall);
    await expect(found('quoting')).rejects.toThrow('secret');
    expect((await statusOf('quoting'))?.lastFailure).toContain('secret');
    const replacement = utf8Bytes('"x"');
    await node.store.redact(
      { customerId: 'ada', ...USAGE, revision: 0, path: ['plan'], replacement },
      anyCall,
    );
    expect(await statusOf('quoting')).toMatchObject({
      failures: 1,
      lastFailure: expect.not.stringContaining('secret'),
    });
    await expect(found('quoting')).rejects.toMatchObject({ message: expect.not.stringContaining('secret') });
  });

  it('is reported as slow if it takes long to fail', async () => {
    let busyMs = 0;
    const keys = () => {
      busyMs += 200;
      throw new Error('too late');
    };
    await start([defineIndex({ name: 'late', version: 1, of: usage, keys })], {
      ...systemClock,
      monotonicMs: () => systemClock.monotonicMs() + busyMs,
      cpuMs: () => busyMs,
    });
    await charge('ada', 5);
    await expect(found('late')).rejects.toThrow('too late');
    expect((await statusOf('late'))?.slowestMs).toBeGreaterThan(0);
  });
});

describe('a build over a truncated stream', () => {
  const refused = { code: 'FOLD_FAILED', message: expect.stringMatching(/customer 'ada'.*retainedOnly/) };
  const partial = {
    code: 'FOLD_FAILED',
    message: expect.stringMatching(
      /^projection .* lacks truncated events.*`retainedOnly: true` in its `from`/,
    ),
  };

  beforeEach(async () => {
    await start([net]);
    await node.store.append(anAppend('ada', [anEvent('chosen', { plan: 'pro' })], USAGE), anyCall);
    await chargeAndTruncate('ada');
    await charge('bob', 5);
  });

  it('is refused, and the earlier version keeps its total', async () => {
    const second = sum('net', { version: 2 });
    await start([second]);
    await expect(total('net')).rejects.toMatchObject(refused);
    expect(await statusOf('net')).toMatchObject({ stoppedBy: refused.message });
    await start([net, second]);
    expect(await total('net')).toBe(325);
  });

  it('is refused even if no remaining event concerns the view, until the stream is removed', async () => {
    const eventKeys = () => ['chosen'];
    await start([
      defineIndex({ name: 'chosen', version: 1, of: usage, events: ['chosen'], eventKeys }),
      gross,
    ]);
    await expect(found('chosen')).rejects.toMatchObject(refused);
    await node.store.remove(aRemove('ada'), anyCall);
    expect([await found('chosen'), await total('gross')]).toEqual([[], 5]);
  });

  it('counts the remaining events if the definition says so', async () => {
    await start([sum('net', { version: 2, retainedOnly: true })]);
    expect(await total('net')).toBe(10 * (await eventsOf(node.store, 'ada', USAGE)).length + 5);
    expect(await statusOf('net')).toBeUndefined();
  });

  it('finds a state whose listed events are all truncated', async () => {
    const keys = ({ plan }: { plan: string }) => [plan || undefined];
    await start([defineIndex({ name: 'plan', version: 1, of: usage, events: ['chosen'], keys })]);
    expect(await found('plan')).toEqual(['ada pro']);
  });

  it('leaves a projection partial after an import, whose reads fail until its definition accepts that', async () => {
    const histories = await exported();
    for (const history of histories) await node.store.restore(history, anyCall);
    expect(await statusOf('net')).toBeUndefined();
    database = newDatabase();
    await start([net]);
    await total('net');
    for (const history of histories) await node.store.restore(history, anyCall);
    await expect(total('net')).rejects.toMatchObject(partial);
    await start([net]);
    await expect(total('net')).rejects.toMatchObject(partial);
    expect(await statusOf('net')).toMatchObject({ isPartial: true, isChanged: false, stoppedBy: '' });
    expect(node.admin.describeThisNode().builds!.views).toContainEqual(
      expect.objectContaining({ name: 'net', hasStopped: true }),
    );
    await start([sum('net', { retainedOnly: true })]);
    expect(await total('net')).toBe(10 * (await eventsOf(node.store, 'ada', USAGE)).length + 5);
    expect(await statusOf('net')).toBeUndefined();
  });

  it('fails the reads of a partial view that none of the imported events concerns', async () => {
    const histories = await exported();
    const from = { aggregate: usage, events: ['chosen' as const] };
    database = newDatabase();
    await start([
      defineProjection({ name: 'choices', version: 1, from, initial: 0, add: (count) => count + 1 }),
      defineIndex({ name: 'chosen', version: 1, of: usage, events: ['chosen'], eventKeys: () => ['any'] }),
    ]);
    expect([await total('choices'), await found('chosen')]).toEqual([undefined, []]);
    for (const history of histories) await node.store.restore(history, anyCall);
    await expect(total('choices')).rejects.toMatchObject(partial);
    await expect(found('chosen')).rejects.toThrow('lacks truncated events');
  });

  it('gives no counts and no customers of a partial index, until its definition accepts that', async () => {
    const histories = await exported();
    const byCents = (retainedOnly: boolean) =>
      defineIndex({
        name: 'cents',
        version: 1,
        of: usage,
        events: ['charged'],
        eventKeys: () => ['all'],
        retainedOnly,
      });
    const search = () =>
      onceBuilt(() => node.queries.find({ ...ALL, index: 'cents', keys: { equals: 'all' } }, anyCall));
    const counts = () => onceBuilt(() => node.queries.readTotals({ ...ALL, index: 'cents' }, anyCall));
    database = newDatabase();
    await start([byCents(false)]);
    await counts();
    for (const history of histories) await node.store.restore(history, anyCall);
    for (const read of [counts, search, () => found('cents')])
      await expect(read()).rejects.toThrow('lacks truncated events');
    await start([byCents(true)]);
    expect((await search()).customers).toHaveLength(2);
  });

  it('is partial after an import during its first step', async () => {
    const history = (await exported()).find(({ events }) => events[0]?.stateBefore)!;
    const isInSamePartition = (id: string) => customerHash('', id) >>> 31 === history.customerHash >>> 31;
    database = newDatabase();
    await start([]);
    await charge(['bob', 'cy', 'dee', 'eve', 'flo'].find(isInSamePartition)!, 5);
    let imported: Promise<unknown> | undefined;
    const amountOf = () => {
      imported ??= node.store.restore(history, anyCall);
      return 1;
    };
    await start([sum('net', { amountOf })]);
    await waitUntil(() => imported !== undefined);
    await imported;
    await expect(total('net')).rejects.toMatchObject(partial);
    expect(await statusOf('net')).toMatchObject({ isPartial: true });
  });

  it('is refused while an import has stored the truncation, but no event yet', async () => {
    const history = (await exported()).find(({ events }) => events[0]?.stateBefore)!;
    database = newDatabase();
    await start([]);
    const events = history.events.map((event) => ({ ...event, data: utf8Bytes('{') }));
    await expect(node.store.restore({ ...history, events }, anyCall)).rejects.toThrow();
    await start([net]);
    await expect(total('net')).rejects.toMatchObject(refused);
    await node.store.remove(aRemove('ada'), anyCall);
    expect(await total('net')).toBeUndefined();
  });

  it('is refused with its way out, after a redaction has dropped an index that the model lacked', async () => {
    const eventKeys = () => ['any'];
    const index = { name: 'any', version: 1, of: usage, eventKeys };
    await start([defineIndex({ ...index, retainedOnly: true })]);
    await found('any');
    await start([]);
    await redactTax('ada', 32);
    await start([defineIndex(index)]);
    await expect(found('any')).rejects.toMatchObject(refused);
    await start([defineIndex({ ...index, retainedOnly: true })]);
    expect(await found('any')).toEqual(['ada any', 'bob any']);
  });
});

it('a slow projection holds up no other view, and the status says that it is behind', async () => {
  const CALL_MS = 30;
  const CHARGES = 1000;
  let calls = 0;
  const busyMs = () => calls * CALL_MS;
  const slow = sum('slow', {
    amountOf: ({ cents }) => {
      calls++;
      return cents;
    },
  });
  // Each call takes its time on the node's clock alone.
  await start([slow, net], {
    ...systemClock,
    monotonicMs: () => systemClock.monotonicMs() + busyMs(),
    cpuMs: busyMs,
  });
  await total('slow');
  const events = Array.from({ length: CHARGES }, () => anEvent('charged', { cents: 1, tax: '0' }));
  await node.store.append(anAppend('ada', events, USAGE), anyCall);
  await node.store.append(anAppend('ada', [anEvent('registered', { email: 'ada@example.com' })]), anyCall);
  expect(await found('email')).toEqual(['ada ada@example.com']);
  expect(await total('net')).toBe(CHARGES);
  expect(calls).toBeLessThan(CHARGES);
  const behind = () => node.admin.describeThisNode().builds?.views.filter(({ isCatchingUp }) => isCatchingUp);
  await waitUntil(() => behind()?.length === 1, 'the view is behind');
  expect(behind()).toMatchObject([{ name: 'slow' }]);
});
