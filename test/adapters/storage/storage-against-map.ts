/**
 * Drives the real storage, from the write-ahead log down to LevelDB, and compares it with a map. It prints the number of
 * each step whose batch was acknowledged, and fails at the first difference.
 *
 * Arguments: directory, seed, the last step that an earlier process has printed (0 for none), the last step to run. A
 * step's batch depends only on the seed and its number, so the process after a kill can rebuild the map.
 */
import assert from 'node:assert/strict';
import { writeSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CheckedStorage } from '../../../src/adapters/checked-storage.js';
import { SegmentFiles } from '../../../src/adapters/data-directory/segment-files.js';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import { verifyFiles } from '../../../src/adapters/leveldb/verify-files.js';
import { LoggedStorage } from '../../../src/adapters/logged-storage.js';
import { FileClearing } from '../../../src/partition/erasure/file-clearing.js';
import type { ByteRange, Row, RowScan, Storage } from '../../../src/ports/storage.js';
import { bytes, drain } from '../../support/rows.js';
import { seededPrng } from '../../support/seeds.js';

const [directory, ...numbers] = process.argv.slice(2) as [string, ...string[]];
const [seed, printedStep, lastStep] = numbers.map(Number) as [number, number, number];

const KIB = 1024;
/** LevelDB's lowest settings. Values are large beside them, so that a table ends after a few dozen. */
const SIZES = {
  writeBufferSizeBytes: 64 * KIB,
  tableSizeBytesMax: 1024 * KIB,
  manifestGrowthBytesMax: 8 * KIB,
};
const SEGMENT_SIZE_BYTES = 512 * KIB;
const NOISE = seededPrng(seed).bytes(128 * KIB);
const CUSTOMERS = Array.from({ length: 30 }, (_, at) => `row-${String(at).padStart(2, '0')}`);
const keysOf = (customer: string) => [...'abcd'].map((name) => `${customer}/${name}`);
const KEYS = CUSTOMERS.flatMap(keysOf);
const rangeOf = (first: string, last = first): ByteRange => ({ start: bytes(first), end: bytes(`${last}~`) });

/** A value begins with its stamp, which no other value has. */
interface Value {
  readonly stamp: string;
  readonly sizeBytes: number;
}

interface Batch {
  /** Undefined deletes. */
  readonly changes: ReadonlyMap<string, Value | undefined>;
  readonly erasedCustomer?: string;
}

function batchOf(step: number): Batch {
  const random = seededPrng(seed, step);
  if (random.chance(0.04)) {
    const erasedCustomer = random.pick(CUSTOMERS);
    return { changes: new Map(keysOf(erasedCustomer).map((key) => [key, undefined])), erasedCustomer };
  }
  const changes = Array.from({ length: random.between(1, 10) }, () => {
    const key = random.pick(KEYS);
    const value = {
      stamp: `<${key} of step ${step}>`,
      sizeBytes: random.below(random.pick([100, NOISE.length])),
    };
    return [key, random.chance(0.15) ? undefined : value] as const;
  });
  return { changes: new Map(changes) };
}

function bytesOf({ stamp, sizeBytes }: Value): Buffer {
  return Buffer.concat([bytes(stamp), NOISE.subarray(0, sizeBytes)]);
}

/** Describes a stored value, so that a failure shows which version it is. */
function describe(value: Uint8Array | undefined): Value | undefined {
  if (value === undefined) return undefined;
  const stored = Buffer.from(value.buffer, value.byteOffset, value.length);
  const stamp = stored.toString('latin1', 0, stored.indexOf('>') + 1);
  return { stamp, sizeBytes: stored.length - stamp.length };
}

interface OpenScan {
  readonly scan: RowScan;
  /** The rows of its moment that it has not returned yet. */
  readonly left: [string, Value][];
}

class Driver {
  readonly #random = seededPrng(seed, printedStep, 1);
  readonly #map = new Map<string, Value>();
  /** The stamps of each customer's values since its last erasure. */
  readonly #stamps = new Map(CUSTOMERS.map((customer) => [customer, [] as string[]]));
  readonly #store = new LevelDbStore({ directory, ...SIZES });
  #storage!: Storage;
  #scans: OpenScan[] = [];
  #erasures: { readonly files: FileClearing; readonly stamps: readonly string[] }[] = [];
  /** Erasures and preloads run beside the steps. */
  #erasing: Promise<void> | undefined;
  #preloading: Promise<void> | undefined;

  async run(): Promise<void> {
    await this.#open();
    let step = 0;
    while (step < printedStep) this.#apply(batchOf(++step));
    // The batch that was under way at the kill may have been stored, but only as a whole.
    const isStored = ([key, value]: [string, Value | undefined]) => this.#read(key)?.stamp === value?.stamp;
    if ([...batchOf(step + 1).changes].every(isStored)) this.#apply(batchOf(++step));
    this.#erasures = [];
    this.#checkLookups();
    while (step < lastStep) {
      await this.#commit(batchOf(++step));
      writeSync(1, `${step}\n`);
      await this.#doOtherWork();
    }
    await this.#reopen();
    this.#beginScan(CUSTOMERS[0]!, CUSTOMERS.at(-1)!);
    await this.#close();
  }

  async #doOtherWork(): Promise<void> {
    const random = this.#random;
    if (random.chance(0.2)) this.#checkLookups();
    if (this.#scans.length < 3 && random.chance(0.1))
      this.#beginScan(...([random.pick(CUSTOMERS), random.pick(CUSTOMERS)].sort() as [string, string]));
    for (const open of this.#scans) if (random.chance(0.1)) this.#checkRows(open, await open.scan.next(1));
    if (random.chance(0.02)) await this.#endScans(1);
    if (random.chance(0.2)) {
      const keys = Array.from({ length: random.pick([1, 4, 500]) }, () => bytes(random.pick(KEYS)));
      this.#preloading ??= this.#store.preload(keys).then(() => {
        this.#preloading = undefined;
      });
    }
    this.#erasing ??= this.#erase().then(() => {
      this.#erasing = undefined;
    });
    if (random.chance(0.005)) await this.#reopen();
  }

  async #commit(batch: Batch): Promise<void> {
    const rows = this.#storage.batch();
    for (const [key, value] of batch.changes) {
      if (value === undefined) rows.delete(bytes(key));
      else rows.put(bytes(key), bytesOf(value));
    }
    await this.#storage.commit(rows);
    this.#apply(batch);
  }

  #apply({ changes, erasedCustomer }: Batch): void {
    for (const [key, value] of changes) {
      if (value === undefined) this.#map.delete(key);
      else this.#map.set(key, value);
      if (value !== undefined) this.#stamps.get(key.split('/')[0]!)!.push(value.stamp);
    }
    if (erasedCustomer === undefined) return;
    const stamps = this.#stamps.get(erasedCustomer)!.splice(0);
    this.#erasures.push({ files: new FileClearing([rangeOf(erasedCustomer)]), stamps });
  }

  #read(key: string): Value | undefined {
    return describe(this.#storage.getSync(bytes(key)));
  }

  #checkLookups(): void {
    for (const key of KEYS) assert.deepEqual([key, this.#read(key)], [key, this.#map.get(key)]);
  }

  #beginScan(first: string, last: string): void {
    const reverse = this.#random.chance(0.3);
    const keys = KEYS.filter((key) => key > first && key < `${last}~` && this.#map.has(key));
    const left = keys.map((key): [string, Value] => [key, this.#map.get(key)!]);
    const scan = this.#storage.scan(rangeOf(first, last), { reverse });
    this.#scans.push({ scan, left: reverse ? left.reverse() : left });
  }

  #checkRows({ left }: OpenScan, rows: readonly Row[], expectedCount = 1): void {
    const described = rows.map(({ key, value }) => [Buffer.from(key).toString(), describe(value)]);
    assert.deepEqual(described, left.splice(0, expectedCount));
  }

  async #endScans(count: number): Promise<void> {
    for (const open of this.#scans.splice(0, count)) this.#checkRows(open, await drain(open.scan), Infinity);
  }

  /** Continues each erasure. After one is complete, no file has its values. */
  async #erase(): Promise<void> {
    for (const erasure of [...this.#erasures]) {
      if (!(await erasure.files.goOn(this.#storage))) continue;
      this.#erasures = this.#erasures.filter((other) => other !== erasure);
      // Reading LOCK would drop the store's lock.
      for (const name of (await readdir(directory, { recursive: true })).filter(
        (file) => !/LOCK$/.test(file),
      )) {
        // A compaction may have deleted it by now.
        const content = await readFile(join(directory, name)).catch(() => Buffer.alloc(0));
        for (const stamp of erasure.stamps) assert(!content.includes(stamp), `${name} still has ${stamp}`);
      }
    }
  }

  async #open(): Promise<void> {
    assert.deepEqual(await verifyFiles(directory), []);
    const { unmergedSizeBytesMax } = this.#store;
    const checked = await CheckedStorage.open(this.#store, { unmergedSizeBytesMax });
    const options = { newLogId: () => seed, segmentSizeBytes: SEGMENT_SIZE_BYTES };
    const logged = await LoggedStorage.open(checked.storage, new SegmentFiles(directory), options);
    assert.equal(checked.suspicion ?? logged.suspicion, undefined);
    await logged.storage.begin();
    this.#storage = logged.storage;
  }

  async #reopen(): Promise<void> {
    await this.#close();
    await this.#open();
    this.#checkLookups();
  }

  async #close(): Promise<void> {
    await this.#endScans(Infinity);
    await Promise.all([this.#erasing, this.#preloading]);
    await this.#erase();
    assert.equal(this.#erasures.length, 0, 'without a scan, every erasure completes');
    await this.#storage.close();
  }
}

await new Driver().run();
