import { describe, expect, it, onTestFinished } from 'vitest';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import type { SnapshotRequest } from '../../src/core/cluster-admin.js';
import type { CustomerHistory, CustomerStore } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import { LIMITS } from '../../src/core/limits.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { customerAddress } from '../../src/partition/rows/keys.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { aHistory } from '../support/histories.js';
import { HurtStore, keysOf } from '../support/hurt-store.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder, appendIdOf, aRemove, aWrite, valuesOf } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { type NodeOptions, onEmbeddedEngine, openNode } from './engine.js';
import { SteppedClock } from './stepped-clock.js';

const FAR = 5_000_000_000;

async function open(options: NodeOptions = {}): Promise<RingfoldNode> {
  const node = await openNode({ ...options, settings: { partitions: 1 } });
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

async function snapshotOf(node: RingfoldNode, since?: SnapshotRequest['since']) {
  const histories: CustomerHistory[] = [];
  let position: SnapshotRequest['since'];
  for await (const piece of node.admin.snapshot({ partition: 0, since }, anyCall)) {
    position ??= piece.moment;
    histories.push(
      ...CUSTOMER_STORE_SERVICE.export.responseDeserialize(Buffer.from(piece.histories)).customers,
    );
  }
  const values = histories.flatMap((history) => history.values ?? []);
  return {
    position,
    histories,
    values: Object.fromEntries(values.map(({ name, value }) => [name, utf8Text(value)])),
  };
}

describe('a restored value', () => {
  it('keeps its version, and no later write repeats it, also after a delete', async () => {
    const { store } = await open();
    await store.restore(aCart(FAR), anyCall);
    expect(await valuesOf(store, 'ida')).toEqual({ cart: { value: 'tea', version: FAR } });
    await store.write(aWrite('ida', [{ name: 'cart', expectedVersion: FAR }]), anyCall);
    const request = aWrite('ida', [{ name: 'cart', value: 'soap' }], { appendId: appendIdOf(1) });
    const { valueVersion, sessionToken } = await store.write(request, anyCall);
    expect(valueVersion).toBeGreaterThan(FAR);
    expect(await store.write(request, anyCall)).toMatchObject({ repeated: true, valueVersion, sessionToken });
    expect(await valuesOf(store, 'ida', { consistency: 'session', sessionToken })).toEqual({
      cart: { value: 'soap', version: valueVersion },
    });
  });

  it('stays out after a removal, though its version is ahead of the log', async () => {
    const { store } = await open();
    await store.restore(aCart(FAR), anyCall);
    const version = await put(store);
    await store.remove(aRemove('ida'), anyCall);
    await store.append(anAppend('ida', [anOrder('back')]), anyCall);
    expect(await store.restore(aCart(version), anyCall)).toMatchObject({ values: 0, removedValues: 1 });
  });

  it('expires', async () => {
    const clock = new SteppedClock(Date.now());
    const node = await open({ clock });
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    await node.store.restore(aCart(FAR, {}, clock.nowMs() + 60_000), anyCall);
    expect(await valuesOf(node.store, 'ida')).toHaveProperty('cart');
    clock.jump(60_001);
    await clock.runUntil(
      'the value has expired',
      async () => !('cart' in (await valuesOf(node.store, 'ida'))),
    );
    expect(await valuesOf(node.store, 'ida')).toEqual({});
  });

  it.each([LIMITS.restoredVersionMax + 1, Number.MAX_SAFE_INTEGER, 2 ** 53])(
    'is refused at version %d',
    async (version) => {
      const { store } = await open();
      const known = { appendId: appendIdOf(1), requestDigest: sha256Digest(NO_BYTES), hasNoEvents: true };
      for (const history of [
        aCart(version),
        aHistory('ida', { knownAppends: [{ ...known, valueVersion: version }] }),
      ])
        await expect(store.restore(history, anyCall)).rejects.toThrow(`${version} is no version of a value`);
      expect(await put(store)).toBeLessThan(10);
    },
  );
});

describe('an incremental snapshot', () => {
  it('has the bytes of a value whose version is older, or newer, than its entry', async () => {
    const node = await open();
    for (const name of ['a', 'b', 'c']) await put(node.store, 'jon', name);
    const first = await snapshotOf(node);
    await node.store.restore(aCart(1), anyCall);
    const second = await snapshotOf(node, first.position);
    expect(second.values).toEqual({ a: '', b: '', c: '', cart: '"tea"' });
    const far = { name: 'far', value: utf8Bytes('1'), version: FAR, expiresAtMs: 0 };
    await node.store.restore(aHistory('ida', { values: [far] }), anyCall);
    const third = await snapshotOf(node, (await snapshotOf(node)).position);
    expect(third.values).toMatchObject({ cart: '', far: '1' });
  });

  it('does not list a value as removed that was brought back', async () => {
    const node = await open();
    await node.store.restore(aCart(FAR), anyCall);
    await node.store.remove(aRemove('ida'), anyCall);
    const removed = await snapshotOf(node);
    expect(removed.histories[0]!.removedValueVersion).toBeGreaterThan(FAR);
    await node.store.restore(aCart(FAR, { revivesValues: true }), anyCall);
    const { histories } = await snapshotOf(node, removed.position);
    expect(histories.slice(0, 2)).toMatchObject([
      { removedValueVersion: FAR - 1 },
      { values: [{ version: FAR }] },
    ]);
  });
});

onEmbeddedEngine(() => {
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
});
