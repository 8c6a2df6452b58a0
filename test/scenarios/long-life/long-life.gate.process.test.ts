/**
 * Only what the manual lists grows with age (docs/reference/sizing.md#what-grows-with-age). A cluster is measured at
 * two ages with the same live data: all rows, all that its nodes keep in memory, their timers and their metrics.
 *
 * The file has a process of its own, because a snapshot of the heap takes longer after other tests.
 */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { PAGE_INDEXES } from '../../../src/codec/journal-page.js';
import { CACHED_MS_MAX } from '../../../src/features/base/reading/result-cache.js';
import { shrinkBufferPool } from '../../../src/lib/binary/buffer-pool.js';
import { JOURNAL_ENTRIES_MAX } from '../../../src/partition/feed/change-journal.js';
import { parseCustomerKey, parseStreamKey } from '../../../src/partition/rows/keys.js';
import { ROW_KINDS } from '../../../src/partition/rows/row-kinds.js';
import { sleep } from '../../../src/ports/clock.js';
import type { Storage } from '../../../src/ports/storage.js';
import { parseExposition } from '../../support/exposition.js';
import { raftOf } from '../../support/raft-node.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { type HeapShare, heapByField } from './heap-census.js';
import {
  CUSTOMERS_PER_ROUND,
  Life,
  PARTITIONS,
  RESIDENTS,
  ROUNDS_PER_NODE,
  ROUNDS_PER_PERSON,
  VISITORS_PER_ROUND,
} from './life.js';

const YOUNG_ROUNDS = 2;
/** The rounds between the two ages. */
const ROUNDS = 8;

/** The manual's rates, in bytes of keys and values. */
const BYTES_PER = {
  removedStream: 95,
  appendId: 70,
  removedPerson: 3000,
  membership: 400,
  definition: 400,
  election: 20,
  node: 100,
};

const NOT_MEASURED = [
  // The test's stores and helpers. A cancelled timer stays in the simulator's queue for a while.
  'MemoryLevel',
  'MemoryLogFiles',
  'RecordingLogger',
  'MemoryGossip',
  'EventQueue',
  'WeakMap',
  // A small cache of the codecs, which is emptied whenever it is full.
  '#recentNames',
];
/** The classes of caches and buffers that have a bound of their own. They fill slowly, or their content varies. */
const BOUNDED = [
  'BloomFilter',
  'Chunk',
  'ChunkPool',
  'Command',
  'JournalPage',
  'KeyRates',
  'LoggedStorage',
  'MessageWriter',
  'PackedCache',
  'PackedEntries',
  'PackedRows',
  'RaftLog',
  'ResultCache',
  'RowFilter',
  'RowTable',
  'Scratch',
  'SenderCache',
  'TermMarks',
];
/** A waiting function keeps its last values, such as a page of rows. */
const LOCAL_VARIABLES = 'parameters_and_registers';

const KIND_NAMES = new Map<number, string>(Object.entries(ROW_KINDS).map(([name, code]) => [code, name]));

/** Names a row by its kind. A commit also has its aggregate, and Ringfold's hidden customers count apart. */
function groupOf(key: Uint8Array): string {
  const kind = KIND_NAMES.get(key[1]!)!;
  if (kind === 'commit') return `commit ${parseStreamKey(key)!.aggregateType}`;
  return kind === 'customer' && parseCustomerKey(key)!.customerId.startsWith('$') ? 'hidden customer' : kind;
}

async function rowsOf(storage: Storage): Promise<Map<string, { count: number; bytes: number }>> {
  const groups = new Map<string, { count: number; bytes: number }>();
  const scan = storage.scan({ start: Buffer.of(0), end: Buffer.of(0xff) });
  for (let page = await scan.next(1000); page.length > 0; page = await scan.next(1000)) {
    for (const { key, value } of page) {
      const { count = 0, bytes = 0 } = groups.get(groupOf(key)) ?? {};
      groups.set(groupOf(key), { count: count + 1, bytes: bytes + key.length + value.length });
    }
  }
  await scan.close();
  return groups;
}

/** Lets the cluster rest until its caches have expired, and measures it. */
async function measure({ cluster, metrics }: Life) {
  const { node, storage } = cluster.nodes[0]!;
  const logs = [...raftOf(node).groups.replicas.all()].map(({ log }) => log!.raft);
  const entryCount = () => sum(logs.map(({ lastIndex }) => lastIndex));
  await sleep(cluster.clock, CACHED_MS_MAX / 2);
  const restingCount = entryCount();
  await sleep(cluster.clock, CACHED_MS_MAX / 2);
  return {
    idleEntries: entryCount() - restingCount,
    elections: sum(logs.map(({ term }) => term)),
    timers: cluster.timerCount,
    series: sum([...parseExposition(await metrics.text()).values()].map(({ samples }) => samples.length)),
    rows: await rowsOf(storage),
    heap: heapByField([Life.name], NOT_MEASURED),
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

describe('a cluster that has aged', () => {
  let young: Awaited<ReturnType<typeof measure>>;
  let old: typeof young;

  beforeAll(async () => {
    shrinkBufferPool();
    await using life = await Life.begin();
    await life.liveUntil(YOUNG_ROUNDS);
    young = await measure(life);
    await life.liveUntil(YOUNG_ROUNDS + ROUNDS);
    old = await measure(life);
  });

  it('has more rows only at the rates of the manual', () => {
    const persons = ROUNDS / ROUNDS_PER_PERSON;
    // A visitor has one stream and one append. Segments add a stream to a customer, and appends to every member.
    const removedStreams = ROUNDS * (VISITORS_PER_ROUND + 2 * CUSTOMERS_PER_ROUND) + 10 * persons;
    const appends = ROUNDS * (VISITORS_PER_ROUND + 4 * CUSTOMERS_PER_ROUND + 2 * RESIDENTS) + 40 * persons;
    const rates: [groups: string[], bytesMax: number][] = [
      [['tombstone'], removedStreams * BYTES_PER.removedStream],
      [['appendId'], appends * BYTES_PER.appendId],
      [['hidden customer', 'commit $rule'], persons * BYTES_PER.removedPerson],
      [['commit $segments'], ROUNDS * RESIDENTS * BYTES_PER.membership],
      [['commit $segment-definitions', 'commit $write-keys'], (ROUNDS + persons) * BYTES_PER.definition],
      [['mark'], (old.elections - young.elections) * BYTES_PER.election],
      [['record'], (ROUNDS / ROUNDS_PER_NODE) * BYTES_PER.node],
    ];
    const grownBytes = (group: string) => old.rows.get(group)!.bytes - (young.rows.get(group)?.bytes ?? 0);
    for (const [groups, bytesMax] of rates)
      expect.soft(sum(groups.map(grownBytes)), groups.join(', ')).toBeLessThanOrEqual(bytesMax);

    // These rows come and go within a bound of their own. All others stay as they are.
    const countsMax: Record<string, number> = {
      journal: (PARTITIONS * JOURNAL_ENTRIES_MAX) / PAGE_INDEXES,
      batchSequence: 200,
      foldedState: 3 * RESIDENTS,
      posting: 4 * RESIDENTS,
      customerKeys: 2 * RESIDENTS,
      endedValues: PARTITIONS,
    };
    for (const [group, { count, bytes }] of old.rows) {
      if (rates.some(([groups]) => groups.includes(group))) continue;
      expect.soft(count, group).toBeLessThanOrEqual(countsMax[group] ?? young.rows.get(group)?.count ?? 0);
      // Numbers in a row get more digits.
      if (!(group in countsMax)) expect.soft(grownBytes(group), group).toBeLessThanOrEqual(16 + 0.04 * bytes);
    }
  });

  it('keeps no more in memory', () => {
    const grown = [...old.heap].map(([field, { objects, bytes }]) => {
      const before: HeapShare = young.heap.get(field) ?? { objects: 0, bytes: 0 };
      return { field, objects: objects - before.objects, bytes: bytes - before.bytes };
    });
    const isBounded = ({ field }: { field: string }) =>
      BOUNDED.includes(field.split('.')[0]!) || field.endsWith(LOCAL_VARIABLES);
    const [bounded, others] = [grown.filter(isBounded), grown.filter((one) => !isBounded(one))];
    const expectGrowth = (fields: typeof grown, unit: keyof HeapShare, max: number) => {
      const largest = fields.toSorted((one, other) => other[unit] - one[unit]).slice(0, 8);
      const message = `${unit}, most in ${largest.map((one) => `${one.field} ${one[unit]}`).join(', ')}`;
      expect.soft(sum(fields.map((one) => one[unit])), message).toBeLessThanOrEqual(max);
    };
    // The sums count, because an object that several fields lead to may count for another one at each age.
    // The margins allow for a call that is under way, and for pools of buffers.
    expectGrowth(others, 'objects', 400);
    expectGrowth(others, 'bytes', 96_000);
    expectGrowth(bounded, 'bytes', 1_400_000);
  });

  it('has no more timers and series of metrics, and writes nothing while it is idle', () => {
    expect(old.timers).toBeLessThanOrEqual(young.timers + 6);
    expect(old.series).toBe(young.series);
    expect(old.idleEntries).toBe(0);
  });
});

it('a data directory has no more files after many erasures', async () => {
  const dataDir = await temporaryDirectory();
  await using node = await startRealNode({ ephemeral: false, dataDir, partitions: 1 });
  await using client = connect({ address: node.address });

  /** The sizes of the files. LevelDB's MANIFEST has a bound and a test of its own. */
  async function filesAfter(erasures: number, name: string): Promise<number[]> {
    for (let count = 0; count < erasures; count++) {
      const id = `${name}-${count}`;
      await client.append(id, { type: 'registered', data: { name: id, email: `${id}@example.com` } });
      await client.remove(id);
      expect(await client.awaitErasure([id])).toMatchObject({ complete: true });
    }
    const names = (await readdir(dataDir, { recursive: true })).filter((one) => !one.includes('MANIFEST'));
    // A compaction may delete a file meanwhile.
    const files = await Promise.all(names.map((one) => stat(join(dataDir, one)).catch(() => undefined)));
    return files.flatMap((file) => (file?.isFile() ? file.size : []));
  }

  const young = await filesAfter(2, 'early');
  const old = await filesAfter(10, 'late');
  // A file that each erasure left behind would exceed these margins.
  expect(old.length).toBeLessThan(young.length + 8);
  expect(sum(old)).toBeLessThan(sum(young) + 64 * 1024);
});
