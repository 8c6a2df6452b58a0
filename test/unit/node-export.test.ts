import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ExportChunk, ExportRequest } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { NO_BYTES } from '../../src/lib/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { anAppend, anOrder } from '../support/store-requests.js';

let node: RingfoldNode;
beforeEach(async () => {
  node = await openTestNode();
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
  it('fails when its copy is replaced, rather than end early', async () => {
    await appendMuch();
    const pieces = node.store.export({ customerId: 'ada', after: NO_BYTES }, anyCall)[Symbol.asyncIterator]();
    expect((await pieces.next()).done).toBe(false);
    for (const partition of node.partitions) partition.retire(new RingfoldError('UNAVAILABLE', 'moved'));
    await expect(pieces.next()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  it('of a node that belongs to no cluster yet is refused, not empty', async () => {
    const joining = await openTestNode({ settings: { join: ['127.0.0.1:1'] } });
    try {
      await expect(chunksOf({}, joining)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    } finally {
      await joining.close();
    }
  });
});
