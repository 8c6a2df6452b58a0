import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import { decodeHistories } from '../../src/client/calls/encoded-histories.js';
import type { SnapshotMoment, SnapshotRequest } from '../../src/core/cluster-admin.js';
import type { CustomerHistory } from '../../src/core/customer-store.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { collect } from '../support/collect.js';
import { ManualClock } from '../support/manual-clock.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { anAppend, anOrder, aWrite } from '../support/store-requests.js';
import { openNode, openShopNode } from './engine.js';

let node: RingfoldNode;
beforeEach(async () => {
  node = await openNode({ settings: { partitions: 1 } });
});
afterEach(() => node.close());

/** Calls `onPiece` before each piece is taken. */
async function snapshot(
  since?: SnapshotRequest['since'],
  onPiece: () => Promise<unknown> = async () => undefined,
): Promise<{ moment: SnapshotMoment; customers: CustomerHistory[] }> {
  let moment: SnapshotMoment | undefined;
  const customers: CustomerHistory[] = [];
  for await (const piece of node.admin.snapshot({ partition: 0, since }, anyCall)) {
    moment ??= piece.moment;
    customers.push(
      ...CUSTOMER_STORE_SERVICE.export.responseDeserialize(Buffer.from(piece.histories)).customers,
    );
    await onPiece();
  }
  return { moment: moment!, customers };
}

const put = (id: string, name: string, value: string) =>
  node.store.write(aWrite(id, [{ name, value }]), anyCall);
const ids = ['ada', 'bob', 'cid', 'dan', 'eve', 'fay'];
const eventsOf = (customers: readonly CustomerHistory[]) =>
  customers
    .flatMap(({ events }) => events.map(({ customerId, revision }) => `${customerId} ${revision}`))
    .toSorted();
const valuesOf = (customers: readonly CustomerHistory[]) =>
  customers
    .flatMap(({ customerId, values = [] }) =>
      values.map(({ name, value }) => `${customerId} ${name} ${utf8Text(value)[1]}`),
    )
    .toSorted();

describe('a snapshot of a partition', () => {
  it('shows one moment, whatever happens while it is read', async () => {
    // More than one piece of each kind.
    const metadata = Buffer.from(JSON.stringify({ note: 'x'.repeat(50_000) }));
    for (const id of ids) {
      await node.store.append(anAppend(id, [{ ...anOrder('1'), metadata }]), anyCall);
      await put(id, 'cart', 'a'.repeat(50_000));
    }
    const { moment, customers } = await snapshot(undefined, async () => {
      for (const id of ids) {
        await node.store.remove({ customerId: id }, anyCall);
        await node.store.append(anAppend(id, [anOrder('2'), anOrder('3')]), anyCall);
        await put(id, 'cart', 'b');
      }
    });
    expect(moment).toMatchObject({ start: 0, end: 2 ** 32 });
    expect(eventsOf(customers)).toEqual(ids.map((id) => `${id} 0`));
    expect(valuesOf(customers)).toEqual(ids.map((id) => `${id} cart a`));
  });

  it('since an earlier one has what is new, and the names of values that are not', async () => {
    for (const id of ['ada', 'bob', 'cid']) {
      await node.store.append(anAppend(id, [anOrder('1')]), anyCall);
      await put(id, 'cart', 'a');
    }
    const { moment } = await snapshot();
    await node.store.append(anAppend('bob', [anOrder('2')]), anyCall);
    await put('bob', 'cart', 'b');
    await node.store.remove({ customerId: 'cid' }, anyCall);
    const { customers } = await snapshot(moment);
    expect(eventsOf(customers)).toEqual(['bob 1']);
    expect(valuesOf(customers)).toEqual(['ada cart undefined', 'bob cart b']);
    expect(customers.flatMap(({ removals }) => removals)).toMatchObject([{ lastRevision: 0 }]);
    const nothing = await snapshot((await snapshot()).moment);
    expect(nothing.customers.flatMap(({ events, removals }) => [...events, ...removals])).toEqual([]);
  });

  it('refuses a position of another history, and one that is not reached', async () => {
    await node.store.append(anAppend('ada', [anOrder('1')]), anyCall);
    const { moment } = await snapshot();
    const refused = { code: 'INVALID_ARGUMENT', message: expect.stringContaining('Take a whole snapshot') };
    await expect(snapshot({ ...moment, mark: moment.mark + 1 })).rejects.toMatchObject(refused);
    await expect(snapshot({ ...moment, index: moment.index + 100 })).rejects.toMatchObject(refused);
    await expect(snapshot(moment)).resolves.toBeDefined();
  });

  it('ends when nobody takes it, since the store keeps for it what was deleted', async () => {
    await node.close();
    const clock = new ManualClock();
    node = await openNode({ settings: { partitions: 1 }, clock });
    await node.store.append(anAppend('ada', [anOrder('1')]), anyCall);
    const pieces = node.admin.snapshot({ partition: 0 }, anyCall)[Symbol.asyncIterator]();
    expect((await pieces.next()).done).toBe(false);
    await clock.advance(61_000);
    await expect(pieces.next()).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringContaining('was given up'),
    });
  });

  it('of removals has suppressions only if it is asked for them, in the order of hashes', async () => {
    await node.close();
    node = await openShopNode({ settings: { partitions: 1 } });
    const { identify, removePerson } = peopleOf(() => node.store);
    for (const customerId of ids) await identify({ customerId, email: `${customerId}@example.com` });
    for (const customerId of ids.slice(0, 3)) await removePerson(customerId);
    const removals = async (withSuppressions: boolean) => {
      const request = { partition: 0, removalsOnly: true, withSuppressions };
      const pieces = await collect(node.admin.snapshot(request, anyCall));
      expect(pieces[0]!.hasSuppressions ?? false).toBe(withSuppressions);
      expect(pieces[0]!.hasOptOuts ?? false).toBe(withSuppressions);
      return pieces.flatMap(({ histories }) => decodeHistories(histories));
    };
    const all = await removals(true);
    // Each person has an id and an address.
    expect(all.flatMap(({ events }) => events.map(({ type }) => type)).toSorted()).toEqual([
      'key-added',
      ...Array(3).fill('scope-recorded'),
      ...Array(6).fill('suppressed'),
    ]);
    expect(all).toEqual(all.toSorted((one, other) => one.customerHash - other.customerHash));
    expect(await removals(false)).toEqual(all.filter(({ events }) => events.length === 0));
  });

  it('is one of four at a time', async () => {
    const open = async () => {
      const pieces = node.admin.snapshot({ partition: 0 }, anyCall)[Symbol.asyncIterator]();
      await pieces.next();
      return pieces;
    };
    const [first, ...others] = await Promise.all([open(), open(), open(), open()]);
    await expect(open()).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    await first?.return?.();
    for (const pieces of [await open(), ...others]) await pieces.return?.();
  });
});
