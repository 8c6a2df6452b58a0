/** A replica's entries across restarts, as rows and in the write-ahead log. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { LoggedStorage } from '../../../../src/adapters/logged-storage.js';
import { Command, type CommandCodec } from '../../../../src/engines/raft/replica/command.js';
import { ReplicaRows } from '../../../../src/engines/raft/replica/replica-rows.js';
import { utf8Bytes, utf8Text } from '../../../../src/lib/binary/bytes.js';
import { SlotKeys } from '../../../../src/partition/rows/keys.js';
import type { RowBatch } from '../../../../src/ports/storage.js';
import { LoggedDisk, textsOf } from '../../../support/logged-disk.js';
import { GROUP, ReplicasAlone } from '../replicas-alone.js';

const CODEC: CommandCodec<string> = {
  encode: utf8Bytes,
  decode: utf8Text,
  sizeBytes: ({ length }) => length,
};
const keys = new SlotKeys(1);

let disk: LoggedDisk;
let storage: LoggedStorage;
let rows: ReplicaRows;

beforeEach(async () => {
  disk = new LoggedDisk(1, 4096);
  await open();
});
afterEach(() => storage.close());

/** Returns where the log starts, and its entries as `index@term`. */
async function open(): Promise<{ start: number; entries: string[] }> {
  ({ storage } = await disk.tryToOpen());
  rows = new ReplicaRows(storage, keys);
  const { logStart, entries } = await rows.read(CODEC);
  return { start: logStart.index, entries: entries.map(({ index, term }) => `${index}@${term}`) };
}

async function crash(): ReturnType<typeof open> {
  await disk.powerLoss();
  return await open();
}

async function write(fill: (batch: RowBatch) => void): Promise<void> {
  const batch = storage.batch();
  fill(batch);
  await storage.commit(batch);
}

function append(indexes: number[], term = 1): Promise<void> {
  const payload = Command.of('word', CODEC);
  const entries = indexes.map((index) => ({ kind: 'command' as const, index, term, payload }));
  return write((batch) => {
    rows.entries.truncate(batch, indexes[0]!);
    rows.entries.append(batch, entries);
  });
}

function apply(index: number): Promise<void> {
  return write((batch) => {
    rows.putApplied(batch, { index, term: 1 }, undefined);
    rows.entries.release(batch, index, 0);
  });
}

const rowCount = async () => (await textsOf(storage.scan(keys.all('entry')))).length;
const dropReleased = () => storage.compact(keys.all('entry'));

describe('entries from before the write-ahead log', () => {
  beforeEach(async () => {
    await append([1, 2, 3]);
    await apply(1);
    expect(rows.entries.hasObsoleteRows(1)).toBe(false);
    await storage.begin();
  });

  it('precede the logged ones, and lose their rows as they are applied', async () => {
    await append([4]);
    expect(await crash()).toEqual({ start: 0, entries: ['1@1', '2@1', '3@1', '4@1'] });
    expect(rows.entries.hasObsoleteRows(1)).toBe(true);
    await apply(2);
    expect(await crash()).toEqual({ start: 2, entries: ['3@1', '4@1'] });
    await apply(4);
    expect(await rowCount()).toBe(0);
  });

  it('are replaced together with the logged ones', async () => {
    await append([4, 5]);
    await append([3], 2);
    expect(await crash()).toEqual({ start: 0, entries: ['1@1', '2@1', '3@2'] });
  });
});

describe('entries in the write-ahead log', () => {
  beforeEach(async () => {
    await storage.begin();
    await append([1, 2, 3]);
  });

  it('never become rows, and outlive their segment until they are applied', async () => {
    await apply(2);
    await dropReleased();
    expect(await crash()).toEqual({ start: 2, entries: ['3@1'] });
    expect(await rowCount()).toBe(0);
  });

  it('serve lagging followers after a restart, as far as they are still on disk', async () => {
    await apply(1);
    await dropReleased();
    await apply(3);
    expect(await crash()).toEqual({ start: 2, entries: ['3@1'] });
  });

  it('may end before the applied index, because a lone voter logs none', async () => {
    await apply(9);
    expect(await crash()).toEqual({ start: 9, entries: [] });
  });

  it('stay truncated when nothing replaces them', async () => {
    await write((batch) => rows.entries.truncate(batch, 2));
    expect(await crash()).toEqual({ start: 0, entries: ['1@1'] });
  });

  it('count as damaged when one that is not applied is missing', async () => {
    await write((batch) => storage.release(batch, keys.slot, 1));
    await dropReleased();
    await expect(crash()).rejects.toThrow('entry 1 of the log is missing');
  });
});

describe('a replica on a node that starts its write-ahead log', () => {
  const LEARNER = 2;

  it('deletes its entry rows although it is idle, and keeps the entries in memory', async () => {
    const node = await ReplicasAlone.open();
    const { slot, log } = await node.make(LEARNER);
    await node.append(LEARNER, 5);
    const rowsBefore = await node.rowsIn(slot);
    node.hasEntryLog = true;
    await node.writes.write(() => undefined);
    node.replicas.tick();
    await node.writes.write(() => undefined);
    expect([await node.rowsIn(slot), log!.raft.logStart.index]).toEqual([rowsBefore - 5, 0]);
  });

  it('leaves no entry in the log when it is removed', async () => {
    const node = await ReplicasAlone.open();
    node.hasEntryLog = true;
    const { slot } = await node.make(LEARNER);
    const entries = [{ kind: 'empty' as const, index: 1, term: 1 }];
    node.hear(LEARNER, { kind: 'append_request', previous: { index: 0, term: 0 }, entries, commit: 0 });
    await node.writes.write(() => undefined);
    expect(node.loggedEntriesIn(slot)).toBe(1);
    await node.replicas.remove(GROUP, LEARNER);
    expect(node.loggedEntriesIn(slot)).toBe(0);
  });
});
