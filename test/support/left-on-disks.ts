import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { SegmentFiles } from '../../src/adapters/data-directory/segment-files.js';
import { LevelDbStore } from '../../src/adapters/leveldb/leveldb-store.js';
import { readSegments } from '../../src/adapters/logged-storage/replay.js';
import { kindAndSlotOf, ROW_KINDS } from '../../src/partition/rows/keys.js';
import { findRemovedOnDisk } from '../sim/checkers/removed-from-disk.js';
import { type DiskImage, durableRows } from './disk-image.js';
import { copyOfDirectory } from './leveldb-files.js';
import type { LocalCluster, LocalNode } from './local-cluster.js';
import { ALL_KEYS, drain } from './rows.js';
import type { StoreImage } from './sorted-store.js';
import { waitUntil } from './wait-until.js';

const PAGE_ROWS = 1000;
/** Each poll stops the nodes, and they need time to erase in between. */
const POLL_INTERVAL_MS = 500;

/**
 * Waits until no row or segment of any node has anything of these appends, and nothing is left to be cleared.
 * @returns what is left, when that takes too long
 */
export async function leftOnDisks(cluster: LocalCluster, removed: ReadonlySet<string>): Promise<string[]> {
  let left: string[] = [];
  const isNothingLeft = async () => {
    if (left.length > 0) await pause(POLL_INTERVAL_MS);
    const found = await Promise.all(cluster.running.map((node) => leftOn(node, removed)));
    left = found.flatMap((one) => one ?? []);
    return left.length === 0;
  };
  await waitUntil(isNothingLeft, 'what was removed leaves the disks').catch((error: Error) => {
    left.unshift(error.message);
  });
  return left;
}

async function leftOn(node: LocalNode, removed: ReadonlySet<string>): Promise<string | undefined> {
  const image = await imageOf(node);
  const found = findRemovedOnDisk(image, removed) ?? waitingIn(durableRows(image));
  return found === undefined ? undefined : `${node.directory} has ${found}`;
}

function waitingIn(image: StoreImage): string | undefined {
  const isErasure = ([key]: StoreImage[number]) =>
    kindAndSlotOf(Buffer.from(key, 'latin1')).kind === ROW_KINDS.erasure;
  const { length } = image.filter(isErasure);
  return length === 0 ? undefined : `${length} removed streams to be cleared`;
}

/** A node's rows and log as they are on its disk at one moment: its process stands still while they are copied. */
export async function imageOf(node: Pick<LocalNode, 'process' | 'directory'>): Promise<DiskImage> {
  return imageOfCopy(
    await whileStopped(node.process.pid, () => copyOfDirectory(join(node.directory, 'store'))),
  );
}

/** The same for a data directory that no process has open. */
export async function imageOfDirectory(dataDirectory: string): Promise<DiskImage> {
  return imageOfCopy(await copyOfDirectory(join(dataDirectory, 'store')));
}

async function imageOfCopy(directory: string): Promise<DiskImage> {
  const store = new LevelDbStore({ directory });
  await store.open();
  try {
    const rows = await drain(store.scan(ALL_KEYS), PAGE_ROWS);
    const log = await readSegments(new SegmentFiles(directory));
    return { rows: rows.map(({ key, value }) => [Buffer.from(key).toString('latin1'), value]), log };
  } finally {
    await store.close();
    await rm(directory, { recursive: true });
  }
}

/**
 * A signal takes effect some time after it is sent, and a thread first finishes its system call. Until every thread has
 * stopped, a compaction can still delete a table.
 */
async function whileStopped<Result>(pid: number, work: () => Promise<Result>): Promise<Result> {
  process.kill(pid, 'SIGSTOP');
  try {
    await waitUntil(() => haveAllThreadsStopped(pid), `all threads of process ${pid} stop`);
    return await work();
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}

async function haveAllThreadsStopped(pid: number): Promise<boolean> {
  const threads = `/proc/${pid}/task`;
  // A thread that has just ended is gone from the next listing.
  const statusOf = (id: string) => readFile(join(threads, id, 'status'), 'utf8').catch(() => '');
  const statuses = await Promise.all((await readdir(threads)).map(statusOf));
  return statuses.every((status) => /^State:\s+T/m.test(status));
}

/**
 * Looks once, and returns where the nodes have the text: in the bytes of a file, or in a row, whose table may be
 * compressed.
 */
export async function placesWithText(nodes: readonly LocalNode[], text: string): Promise<string[]> {
  const places: string[] = [];
  for (const node of nodes) {
    const search = async () => {
      for (const entry of await readdir(node.directory, { recursive: true, withFileTypes: true })) {
        const path = join(entry.parentPath, entry.name);
        if (entry.isFile() && (await readFile(path)).includes(text)) places.push(path);
      }
    };
    await whileStopped(node.process.pid, search);
    const { rows } = await imageOf(node);
    if (rows.some(([key, value]) => key.includes(text) || Buffer.from(value).includes(text)))
      places.push(`a row in ${node.directory}`);
  }
  return places;
}
