import { beforeEach, describe, expect, it } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import type { Partition } from '../../src/partition/partition.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { openTestNode } from '../support/open-node.js';
import { RecordingLogger } from '../support/recording-logger.js';

const damage = new RingfoldError('STORAGE_DAMAGED', 'a row is damaged');

const NO_SPLITS = { splitOffAt: () => undefined, putReplica: () => false, open: async () => undefined };

let node: RingfoldNode;
let damaged: number[];
let logger: RecordingLogger;

beforeEach(async () => {
  damaged = [];
  logger = new RecordingLogger();
  node = await openTestNode({ logger, settings: { partitions: 1 } });
  logger.lines.length = 0;
  return () => node.close();
});

/** Makes a copy of the partition in this slot, and serves from it. */
function place(slot: number): Partition {
  const partition = node.local.create(0, slot, NO_SPLITS, { dropApplied: async () => true }, () =>
    damaged.push(0),
  );
  node.local.set(0, partition);
  return partition;
}

const isMarked = ({ keys }: Partition) => node.engine.storage.getSync(keys.quarantine()) !== undefined;
const nextBatch = () => node.engine.writes.write(() => undefined);

describe('damage', () => {
  it('of the copy in use is told, and remembered for the next time', async () => {
    const copy = place(5);
    copy.copy.report(damage);
    await nextBatch();
    expect([damaged, isMarked(copy)]).toEqual([[0], true]);
    expect(logger.lines).toEqual(['error: partition no longer served: a row is damaged']);
    expect(place(5).quarantine?.code).toBe('STORAGE_DAMAGED');
  });

  it('of a copy that was replaced harms neither the new one nor anybody who opens it again', async () => {
    const old = place(5);
    const copy = place(6);
    old.copy.report(damage);
    await nextBatch();
    expect([damaged, isMarked(old), isMarked(copy)]).toEqual([[], false, false]);
    expect([copy.quarantine, place(6).quarantine]).toEqual([undefined, undefined]);
    // Who still reads the old one is told.
    expect(() => old.copy.checkServing()).toThrow('is damaged and not served');
  });

  it('of a copy that has left the node is nobody’s concern', async () => {
    const old = place(5);
    node.local.set(0, undefined);
    old.copy.report(damage);
    await nextBatch();
    expect([damaged, isMarked(old)]).toEqual([[], false]);
  });
});
