import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import type { CustomerHistory, CustomerStore } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import { utf8Bytes } from '../../src/lib/bytes.js';
import { customerAddress } from '../../src/partition/rows/keys.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { aHistory } from '../support/histories.js';
import { HurtStore, keysOf } from '../support/hurt-store.js';
import * as jobs from '../support/job-rounds.js';
import { anyCall, openTestNode, type TestNodeOptions } from '../support/open-node.js';
import { stayAtFeatureLevel } from '../support/opened-nodes.js';
import { appendIdOf, aWrite, valuesOf } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';

const FAR = 5_000_000_000;

async function open(options: TestNodeOptions = {}): Promise<RingfoldNode> {
  const node = await openTestNode({ ...options, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  return node;
}

function aCart(version: number, more: Partial<CustomerHistory> = {}, expiresAtMs = 0): CustomerHistory {
  return aHistory('ida', {
    values: [{ name: 'cart', value: utf8Bytes('"tea"'), version, expiresAtMs }],
    ...more,
  });
}

async function put(store: CustomerStore, customerId = 'ida', name = 'cart'): Promise<number> {
  return (await store.write(aWrite(customerId, [{ name, value: 'soap' }]), anyCall)).valueVersion;
}

describe('a restored value', () => {
  it('raises the versions in both parts of a split', async () => {
    const node = await open();
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    await node.store.restore(aCart(FAR), anyCall);
    const [low, high] = ['ida', 'jon'].map((id) => customerHash('', id)).sort((one, other) => one - other);
    await node.admin.splitPartition({ partition: 0, atHash: Math.ceil((low! + high!) / 2) });
    await waitUntil(() => node.record!.splits.length === 0);
    for (const customerId of ['ida', 'jon']) expect(await put(node.store, customerId)).toBeGreaterThan(FAR);
  });

  it('expires', async () => {
    let nowMs = Date.now();
    const node = await open({ clock: { ...systemClock, nowMs: () => nowMs } });
    await node.store.restore(aCart(FAR, {}, nowMs + 60_000), anyCall);
    nowMs += 60_001;
    await jobs.expire(node.partitions[0]!);
    expect(await valuesOf(node.store, 'ida')).toEqual({});
  });

  it('gets a new version below feature level 7', async () => {
    stayAtFeatureLevel(6);
    const { store } = await open();
    await store.restore(aCart(FAR), anyCall);
    expect((await valuesOf(store, 'ida')).cart!.version).toBeLessThan(10);
  });
});

describe('versions stay ahead', () => {
  const { slot } = keysOf('ida');

  it('after a restart', async () => {
    const hurt = new HurtStore();
    await hurt.use(({ store }) => store.restore(aCart(FAR), anyCall));
    expect(await hurt.use(({ store }) => put(store))).toBeGreaterThan(FAR);
    expect((await hurt.look()).healthy).toBe(true);
  });

  it('after a recovery that has lost their offset', async () => {
    const hurt = new HurtStore();
    await hurt.use(({ store }) => store.restore(aCart(FAR), anyCall));
    await hurt.damage(slot.valueVersions());
    await hurt.accept();
    expect(await hurt.use(({ store }) => put(store))).toBeGreaterThan(FAR);
  });

  it('and a retry stores a value again that a recovery has lost', async () => {
    const hurt = new HurtStore();
    const request = aWrite('ida', [{ name: 'note', value: 'call' }], { appendId: appendIdOf(1) });
    await hurt.use(async ({ store }) => {
      await store.restore(aCart(FAR), anyCall);
      await store.write(request, anyCall);
    });
    await hurt.damage(slot.value(customerAddress('', 'ida', customerHash('', 'ida')), 'note'));
    await hurt.accept();
    expect(await hurt.use(({ store }) => store.write(request, anyCall))).toMatchObject({ repeated: false });
  });
});
