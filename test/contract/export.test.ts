import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ExportChunk, ExportRequest } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { customerHash } from '../../src/core/hash.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder, aWrite } from '../support/store-requests.js';
import { onEmbeddedEngine, openNode } from './engine.js';

let node: RingfoldNode;
beforeEach(async () => {
  node = await openNode();
});
afterEach(() => node.close());

/** More than fits one piece, in one partition. */
async function appendMuch(): Promise<void> {
  const metadata = Buffer.from(JSON.stringify({ note: 'x'.repeat(100_000) }));
  for (let at = 0; at < 8; at++)
    await node.store.append(anAppend('ada', [{ ...anOrder(`${at}`), metadata }]), anyCall);
}

async function chunksOf(request: Partial<ExportRequest>, from = node): Promise<ExportChunk[]> {
  const pieces: ExportChunk[] = [];
  for await (const piece of from.store.export({ after: NO_BYTES, ...request }, anyCall)) pieces.push(piece);
  return pieces;
}

describe('an export', () => {
  it('has the values that change meanwhile', async () => {
    await node.close();
    node = await openNode({ settings: { partitions: 1 } });
    const ids = ['ada', 'bob', 'cid', 'dan', 'eve', 'fay'];
    const putAll = (value: string) =>
      Promise.all(
        ids.map((id) =>
          node.store.write(aWrite(id, [{ name: 'cart', value: value.repeat(100_000) }]), anyCall),
        ),
      );
    await putAll('a');
    const found: string[] = [];
    for await (const { customers } of node.store.export({ after: NO_BYTES }, anyCall)) {
      found.push(...customers.flatMap(({ customerId, values = [] }) => values.map(() => customerId)));
      await putAll('b');
    }
    expect(found.toSorted()).toEqual(ids);
  });

  it('goes on after any piece', async () => {
    await appendMuch();
    const all = await chunksOf({});
    expect(all.length).toBeGreaterThan(1);
    const rest = await chunksOf({ after: all[0]!.cursor });
    expect(rest.map(({ cursor }) => cursor)).toEqual(all.slice(1).map(({ cursor }) => cursor));
  });

  it('has each append id of values once, wherever it goes on', async () => {
    const putsEach = 1100;
    const customerIds = ['ada', 'bob', 'cid', 'dan', 'eve', 'fay'];
    await node.close();
    node = await openNode({ settings: { partitions: 1, mailboxRequestsMax: putsEach } });
    for (const id of customerIds) {
      const put = () => node.store.write(aWrite(id, [{ name: 'seen', value: 1 }]), anyCall);
      await Promise.all(Array.from({ length: putsEach }, put));
    }
    const idsIn = (pieces: ExportChunk[]) =>
      pieces.flatMap(({ customers }) =>
        customers.flatMap(({ customerId, knownAppends = [] }) =>
          knownAppends.map(({ valueVersion }) => `${customerId} ${valueVersion}`),
        ),
      );
    const [first, ...rest] = await chunksOf({});
    expect(new Set(idsIn([first!, ...rest])).size).toBe(putsEach * customerIds.length);
    expect(idsIn(rest).length).toBeGreaterThan(0);
    expect(idsIn(await chunksOf({ after: first!.cursor }))).toEqual(idsIn(rest));
    expect(idsIn(await chunksOf({ customerId: 'bob' }))).toHaveLength(putsEach);
  });

  it('goes on after a cursor of a store that is divided otherwise', async () => {
    const hashOf = (customerId: string) => customerHash('', customerId);
    const ids = Array.from({ length: 20 }, (_, at) => `c${at}`).sort((a, b) => hashOf(a) - hashOf(b));
    for (const id of ids) await node.store.append(anAppend(id, [anOrder('1')]), anyCall);
    const other = await openNode({ settings: { partitions: 1 } });
    try {
      await other.store.append(anAppend(ids[9]!, [anOrder('1')]), anyCall);
      const [piece] = await chunksOf({}, other);
      const rest = await chunksOf({ after: piece!.cursor });
      expect(rest.flatMap(({ customers }) => customers.map(({ customerId }) => customerId))).toEqual(
        ids.slice(10),
      );
    } finally {
      await other.close();
    }
  });

  it.each([
    ['of a partition that there is not', Buffer.of(0x08, 99)],
    ['that is none', Buffer.from('zzzz')],
    ['whose keys are cut off', Buffer.of(0x12, 2, 0xff, 0xff)],
  ])('refuses a cursor %s', async (_, after) => {
    await expect(chunksOf({ after })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});

onEmbeddedEngine(() => {
  describe('an export', () => {
    it('fails when its copy is replaced, rather than end early', async () => {
      await appendMuch();
      const pieces = node.store
        .export({ customerId: 'ada', after: NO_BYTES }, anyCall)
        [Symbol.asyncIterator]();
      expect((await pieces.next()).done).toBe(false);
      for (const partition of node.partitions) partition.retire(new RingfoldError('UNAVAILABLE', 'moved'));
      await expect(pieces.next()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    });

    it('of a node that belongs to no cluster yet is refused, not empty', async () => {
      const joining = await openNode({ settings: { join: ['127.0.0.1:1'] } });
      try {
        await expect(chunksOf({}, joining)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
      } finally {
        await joining.close();
      }
    });
  });
});
