import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { encodeCursor } from '../../src/codec/checkpoint.js';
import { RingfoldError } from '../../src/core/errors.js';
import { isBuiltInViewVersion } from '../../src/core/model/built-in-versions.js';
import {
  createModel,
  customer,
  defineAggregate,
  defineIndex,
  defineProjection,
  z,
} from '../../src/core/model/index.js';
import { selectKeys } from '../../src/core/model/ordered-key.js';
import { groupOf } from '../../src/engines/raft/group-ids.js';
import { ROW_KINDS } from '../../src/partition/rows/row-kinds.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { raftOf } from '../support/raft-node.js';
import { drain } from '../support/rows.js';
import { anAppend, anEvent, aRemove } from '../support/store-requests.js';
import { storageOn } from '../support/test-storage.js';
import { WAIT_MS_MAX } from '../support/wait-until.js';
import { newDatabase, onEmbeddedEngine, openNode } from './engine.js';
import { diskOf } from './engines/raft.js';
import { all, byEmail, byTag, model, rowsOf } from './view-model.js';

let node: RingfoldNode;
let database = newDatabase();
const open = async () => {
  node = await openNode({ database, model });
};
afterEach(async () => {
  await node.close();
  database = newDatabase();
});

const register = (customerId: string, email: string) =>
  node.store.append(anAppend(customerId, [anEvent('registered', { email })]), anyCall);
const find = async (index: string, request = {}) => {
  const { customers } = await onceBuilt(() => node.queries.find({ ...all, index, ...request }, anyCall));
  return customers.map(({ customerId }) => customerId);
};

/** These nodes run no jobs, so the built-in indexes are still to be built. */
async function ownStatus() {
  const { derived } = await node.admin.describeNode(anyCall);
  return derived.filter(({ version }) => !isBuiltInViewVersion(version));
}

describe('an index', () => {
  it('finds a customer right after the append, by the newest state only', async () => {
    await open();
    for (let number = 0; number < 20; number++) {
      await register(`c${number}`, `c${number}@example.com`);
      expect(await find('by-email', { keys: { equals: `c${number}@example.com` } })).toEqual([`c${number}`]);
    }
    await node.store.append(
      anAppend('c7', [anEvent('email-changed', { email: 'new@example.com' })]),
      anyCall,
    );
    expect(await find('by-email', { keys: { equals: 'c7@example.com' } })).toEqual([]);
    expect(await find('by-email', { keys: { prefix: 'ne' } })).toEqual(['c7']);
  });

  it('finds a customer right after the append, while it is being counted', async () => {
    await open();
    await find('by-email');
    await register('ada', 'ada@example.com');
    const found: Promise<string[]>[] = [];
    for (let turn = 0; turn < 20; turn++) {
      found.push(find('by-email', { keys: { equals: 'ada@example.com' } }));
      await setImmediate();
    }
    expect(await Promise.all(found)).toEqual(found.map(() => ['ada']));
  });

  it('finds nobody who was removed', async () => {
    await open();
    await register('ada', 'ada@example.com');
    await register('bob', 'ada@example.com');
    expect((await find('by-email')).sort()).toEqual(['ada', 'bob']);
    await node.store.remove(aRemove('ada'), anyCall);
    expect(await find('by-email')).toEqual(['bob']);
    await register('ada', 'later@example.com');
    expect((await find('by-email')).sort()).toEqual(['ada', 'bob']);
  });

  it('is named in the status when it is slow', async () => {
    await open();
    await register('ada', 'ada@example.com');
    await find('by-email');
    await node.close();
    let nowMs = 0;
    const slow = defineIndex({
      name: 'by-email',
      version: 2,
      of: customer,
      keys: ({ profile }) => {
        nowMs += 70;
        return [profile.email];
      },
    });
    const clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + nowMs, cpuMs: () => 0 };
    node = await openNode({ database, clock, model: createModel([customer], [slow]) });
    await register('bob', 'bob@example.com');
    expect(await find('by-email')).toEqual(['ada', 'bob']);
    // It is the machine that is busy.
    expect(await ownStatus()).toEqual([]);
    clock.cpuMs = () => nowMs;
    await register('eve', 'eve@example.com');
    expect(await find('by-email')).toHaveLength(3);
    expect(await ownStatus()).toMatchObject([{ name: 'by-email', failures: 0, slowestMs: 70 }]);
  });

  it('is named in the status with the keys that several customers have, if it is unique', async () => {
    const openWith = async (unique: boolean) => {
      const byLogin = defineIndex({
        name: 'login',
        version: 1,
        of: customer,
        unique,
        keys: ({ profile, tags }) => [profile.email, ...tags],
      });
      node = await openNode({ database, model: createModel([customer], [byLogin, byEmail]) });
    };
    await openWith(false);
    const clashes = async () =>
      (await ownStatus()).map(({ name, clashes, clashingKey }) => ({ name, clashes, clashingKey }));
    for (const id of ['ada', 'bob', 'eve', 'dan', 'joe'])
      await register(id, id < 'd' ? `${id}@example.com` : 'shared@example.com');
    for (const id of ['ada', 'bob', 'eve', 'dan'])
      await node.store.append(anAppend(id, [anEvent('tagged', { tag: id < 'c' ? 'a' : 'z' })]), anyCall);
    await node.close();
    await openWith(true);
    await find('login', { limit: 1 });
    await expect.poll(async () => (await clashes())[0]).toMatchObject({ name: 'login', clashes: 3 });
    for (const id of ['ada', 'dan']) await node.store.remove(aRemove(id), anyCall);
    // The pause between two counts grows with their duration.
    await expect.poll(clashes).toEqual([{ name: 'login', clashes: 1, clashingKey: '"shared@example.com"' }]);
  });

  it('gets the state that a lookup returns, without fields that a fold set to undefined', async () => {
    const cart = defineAggregate({
      type: 'cart',
      stateVersion: 1,
      initial: {} as Record<string, number | undefined>,
      events: {
        counted: {
          schema: z.object({ sku: z.string(), count: z.int().optional() }),
          fold: (state, { data }) => ({ ...state, [data.sku]: data.count }),
        },
      },
    });
    const bySku = defineIndex({ name: 'by-sku', version: 1, of: cart, keys: (state) => Object.keys(state) });
    node = await openNode({ database, model: createModel([cart], [bySku]) });
    const count = (data: object) =>
      node.store.append({ ...anAppend('ada', [anEvent('counted', data)]), aggregateType: 'cart' }, anyCall);
    await count({ sku: 'tea', count: 2 });
    expect(await find('by-sku')).toEqual(['ada']);
    await count({ sku: 'tea' });
    expect(await find('by-sku')).toEqual([]);
  });

  it('goes on where it was after a restart', async () => {
    await open();
    await register('ada', 'ada@example.com');
    expect(await find('by-email')).toEqual(['ada']);
    await register('bob', 'bob@example.com');
    await node.close();
    await open();
    expect(await find('by-email')).toEqual(['ada', 'bob']);
  });

  it('goes on with the version that a page is of, while the next one is built', async () => {
    await open();
    await register('ada', 'ada@example.com');
    await register('bob', 'bob@example.com');
    const [first, next] = [1, 2].map((version) =>
      defineIndex({ name: 'by-email', version, of: customer, keys: ({ profile }) => [profile.email] }),
    );
    const page = await onceBuilt(() =>
      node.queries.find({ ...all, index: 'by-email', keys: {}, limit: 1 }, anyCall),
    );
    await node.close();
    node = await openNode({ database, model: createModel([customer], [first!, next!]) });
    expect(await find('by-email')).toEqual(['ada', 'bob']);
    expect(await find('by-email', { pageToken: page.nextPageToken })).toEqual(['bob']);
    await expect(find('by-email', { pageToken: 'x' })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it('gives many customers of one key page by page, from either end', async () => {
    await open();
    const ids = Array.from({ length: 50 }, (_, number) => `c${number}`);
    await Promise.all(
      ids.map((id) => node.store.append(anAppend(id, [anEvent('tagged', { tag: 'vip' })]), anyCall)),
    );
    for (const isDescending of [false, true]) {
      const found: string[] = [];
      for (let pageToken = ''; ;) {
        const page = await node.queries.find(
          { ...all, index: 'by-tag', keys: { equals: 'vip' }, limit: 7, pageToken, isDescending },
          anyCall,
        );
        expect(page.customers.length).toBeLessThanOrEqual(7);
        found.push(...page.customers.map(({ customerId }) => customerId));
        pageToken = page.nextPageToken;
        if (pageToken === '') break;
      }
      expect(found).toHaveLength(50);
      expect(found.toSorted()).toEqual(ids.toSorted());
    }
  });
});

describe('a page', () => {
  const tag = (id: string, name: string) =>
    node.store.append(anAppend(id, [anEvent('tagged', { tag: name })]), anyCall);

  it('is of the question that its token came from', async () => {
    await open();
    for (const id of ['a', 'b', 'c']) await tag(id, id < 'c' ? 'gold' : 'vip');
    const { nextPageToken: pageToken } = await onceBuilt(() =>
      node.queries.find({ ...all, index: 'by-tag', keys: { equals: 'gold' }, limit: 1 }, anyCall),
    );
    const refusal = { code: 'INVALID_ARGUMENT', message: expect.stringContaining('of another question') };
    for (const request of [{ keys: { equals: 'vip' } }, { index: 'by-email' }, { index: undefined }])
      await expect(
        node.queries.find({ ...all, index: 'by-tag', pageToken, ...request }, anyCall),
      ).rejects.toMatchObject(refusal);
  });

  it('of all customers is refused keys and their order', async () => {
    await open();
    for (const request of [{ keys: { equals: 'ana' } }, { isDescending: true }])
      await expect(
        node.queries.find({ ...all, index: undefined, ...request }, anyCall),
      ).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it('is followed by others of its version while a newer one is being built', async () => {
    await open();
    for (const id of ['a', 'b', 'c']) await tag(id, 'vip');
    expect(await find('by-tag')).toHaveLength(3);
    await node.close();
    const newer = defineIndex({ name: 'by-tag', version: 2, of: customer, keys: ({ tags }) => tags });
    node = await openNode({ database, model: createModel([customer], [byTag, newer]) });
    const first = await onceBuilt(() => node.queries.find({ ...all, index: 'by-tag', limit: 2 }, anyCall));
    const pageToken = first.nextPageToken;
    const second = await node.queries.find({ ...all, index: 'by-tag', pageToken }, anyCall);
    expect([...first.customers, ...second.customers]).toHaveLength(3);
  });
});

const broken = defineAggregate({
  type: 'broken',
  stateVersion: 1,
  initial: { value: 0 },
  events: {
    set: {
      schema: z.strictObject({ value: z.number() }),
      fold: (_, { data }) => {
        if (data.value < 0) throw new Error('cannot be folded');
        return { value: data.value };
      },
    },
  },
});
const byValue = defineIndex({
  name: 'by-value',
  version: 1,
  of: broken,
  keys: ({ value }) => {
    if (value === 13) throw new Error('bad luck');
    return [value];
  },
});
const seenAfter = defineProjection({
  name: 'seen-after',
  version: 1,
  initial: 0,
  from: { aggregate: broken },
  key: ({ state }) => state.value % 2,
  add: (total) => total + 1,
  merge: (a, b) => a + b,
});

it('a customer for whom a fold or a definition fails is left out of an index, and stops a projection', async () => {
  node = await openNode({ database, model: createModel([customer, broken], [byValue, seenAfter]) });
  const set = (customerId: string, value: number) =>
    node.store.append(
      { ...anAppend(customerId, [anEvent('set', { value })]), aggregateType: 'broken' },
      anyCall,
    );
  await set('ada', 1);
  await set('bob', 2);
  expect(await find('by-value')).toEqual(['ada', 'bob']);
  await set('bob', -1);
  await expect(find('by-value')).rejects.toMatchObject({
    code: 'FOLD_FAILED',
    details: { customerId: 'bob' },
  });
  await set('ada', 13);
  await set('cid', 3);
  await expect(find('by-value')).rejects.toMatchObject({ code: 'FOLD_FAILED' });
  await expect(
    onceBuilt(() => node.queries.readProjection({ ...all, projection: 'seen-after' }, anyCall)),
  ).rejects.toMatchObject({ code: 'FOLD_FAILED', details: { customerId: 'bob', revision: 1 } });
  // A search fails with its first partition, before the others have caught up.
  await expect.poll(ownStatus).toMatchObject([
    { name: 'by-value', failures: 2, countedPercent: 100, isChanged: false },
    { name: 'seen-after', failures: 0, stoppedBy: expect.stringContaining("'bob'"), isChanged: false },
  ]);
});

it('an event that the model has no more hurts no index of another aggregate', async () => {
  const set = { schema: z.strictObject({}), fold: () => ({}) };
  const boxOf = (events: Record<string, typeof set>) =>
    defineAggregate({ type: 'box', stateVersion: 1, initial: {}, events });
  node = await openNode({ database, model: createModel([customer, boxOf({ set, old: set })], [byTag]) });
  await node.store.append({ ...anAppend('ada', [anEvent('old', {})]), aggregateType: 'box' }, anyCall);
  await node.store.append(anAppend('ada', [anEvent('tagged', { tag: 'vip' })]), anyCall);
  await node.close();
  const box = boxOf({ set });
  const byBox = defineIndex({ name: 'by-box', version: 1, of: box, keys: () => ['box'] });
  const newer = defineIndex({ name: 'by-tag', version: 2, of: customer, keys: ({ tags }) => tags });
  node = await openNode({ database, model: createModel([customer, box], [byBox, newer]) });
  await expect(find('by-box')).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
  expect(await find('by-tag')).toEqual(['ada']);
});

it('all customers are listed page by page', async () => {
  await open();
  const ids = Array.from({ length: 30 }, (_, number) => `c${number}`);
  await Promise.all(ids.map((id) => register(id, `${id}@example.com`)));
  const found: string[] = [];
  let pageToken = '';
  do {
    const page = await node.queries.find({ ...all, index: undefined, limit: 4, pageToken }, anyCall);
    found.push(...page.customers.map(({ customerId }) => customerId));
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  expect(found).toHaveLength(30);
  expect(found.toSorted()).toEqual(ids.toSorted());
});

it('a question for what there is not is refused with a hint', async () => {
  await open();
  await expect(find('by-emial')).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: "the node's model has no index 'by-emial'. Did you mean 'by-email'?",
  });
});

onEmbeddedEngine(() => {
  const start = () => node.start({ client: 'localhost:1', control: 'localhost:2' });

  /** Returns a function that counts the scans of events from now on. */
  function watchEventScans(): () => number {
    const scan = vi.spyOn(storageOn(diskOf(database)), 'scan');
    return () => scan.mock.calls.filter(([{ start }]) => start[1] === ROW_KINDS.commit).length;
  }

  describe('an index', () => {
    it('does not read the store when more was appended than the tail usually holds', async () => {
      const settings = { partitions: 1, tailBytesPerPartition: 16 * 1024 };
      node = await openNode({ database, model, settings });
      await find('by-email');
      const eventScans = watchEventScans();
      await Promise.all(Array.from({ length: 200 }, (_, at) => register(`c${at}`, `c${at}@example.com`)));
      expect(await find('by-email', { keys: { equals: 'c0@example.com' } })).toEqual(['c0']);
      expect(eventScans()).toBe(0);
    });

    it('leaves the cache to callers while it is built', async () => {
      await open();
      await register('ada', 'ada@example.com');
      await node.close();
      await open();
      expect(await find('by-email')).toEqual(['ada']);
      expect(node.foldCache.sizeBytes).toBe(0);
    });

    it('is counted before the interval is over when enough events wait to fill a step', async () => {
      node = await openNode({ database, model, settings: { partitions: 1, deriveIntervalMs: 3_600_000 } });
      await start();
      await register('ada', 'ada@example.com');
      await find('by-email');
      await Promise.all(Array.from({ length: 300 }, (_, at) => register(`c${at}`, `c${at}@example.com`)));
      await expect.poll(async () => (await rowsOf(database, 'posting')).length).toBeGreaterThan(250);
    });

    it('reads no event twice after a stop', async () => {
      node = await openNode({ database, model, settings: { deriveIntervalMs: 3_600_000 } });
      await start();
      await register('ada', 'ada@example.com');
      await find('by-email');
      await register('bob', 'bob@example.com');
      await node.close();
      await open();
      const eventScans = watchEventScans();
      expect(await find('by-email')).toEqual(['ada', 'bob']);
      expect(eventScans()).toBe(0);
    });

    it('is counted anew for a new version, and then the one before leaves the store', async () => {
      await open();
      await register('ada', 'ada@example.com');
      expect(await find('by-email')).toEqual(['ada']);
      await node.close();
      const upperCase = defineIndex({
        name: 'by-email',
        version: 2,
        of: customer,
        keys: ({ profile }) => [profile.email?.toUpperCase()],
      });
      node = await openNode({ database, model: createModel([customer], [upperCase]) });
      expect(await find('by-email', { keys: { equals: 'ADA@EXAMPLE.COM' } })).toEqual(['ada']);
      await start();
      await vi.waitFor(async () => {
        for (const partition of node.partitions) {
          await jobs.erase(partition);
        }
        const all = await drain(
          storageOn(diskOf(database)).scan({ start: Buffer.of(0), end: Buffer.of(0xff) }),
        );
        const rows = all.map(({ key }) => Buffer.from(key).toString('latin1'));
        expect(rows.some((key) => key.includes('ADA@EXAMPLE.COM'))).toBe(true);
        expect(rows.some((key) => key.includes('ada@example.com'))).toBe(false);
      }, WAIT_MS_MAX);
    });
  });

  it('an index that another leader has dropped meanwhile is counted again', async () => {
    node = await openNode({ database, model, settings: { partitions: 1, deriveIntervalMs: 3_600_000 } });
    await register('ada', 'ada@example.com');
    expect(await find('by-email')).toEqual(['ada']);
    const partition = node.partitions[0]!;
    const { appliedIndex: derivedAtIndex } = partition;
    const log = raftOf(node).groups.replicas.get(groupOf(0))!.log!;
    const newer = { id: 'index/by-email/2', counter: 0, aggregateType: 'customer', isByCustomer: false };
    const outcome = await log.propose(
      {
        kind: 'set',
        space: '',
        customerId: '',
        actor: '',
        stampedAtMs: 0,
        derivedAtIndex,
        keepers: [{ ...newer, fingerprint: '', customers: [], totals: [] }],
        dropped: ['index/by-email/1'],
        cursor: encodeCursor({ fromIndex: derivedAtIndex, sentEvents: 0 }),
      },
      anyCall,
    );
    expect(outcome).toMatchObject({ isApplied: true });
    await jobs.erase(partition);
    expect(await find('by-email')).toEqual(['ada']);
  });

  it.each([byTag, undefined])('a copy that is replaced meanwhile answers nothing', async (definition) => {
    await open();
    await register('ada', 'ada@example.com');
    const query = { definition, range: selectKeys({}), equals: undefined, after: undefined, limit: 1 };
    const pages = node.partitions.map(({ views }) =>
      views.read({ ...query, isDescending: false, patienceMs: 1000 }, anyCall),
    );
    for (const partition of node.partitions) partition.retire(new RingfoldError('UNAVAILABLE', 'moved'));
    for (const page of await Promise.allSettled(pages))
      expect(page).toMatchObject({ status: 'rejected', reason: { message: 'moved' } });
  });
});
