/** A removal log is a file of JSON lines: a header, one line for each removed customer, and an end mark with a checksum. */
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { RingfoldError } from '../../../core/errors.js';
import { LineReader } from '../../input/line-reader.js';
import { createFile, join, kindOf, openFile } from '../files/files.js';
import { LINE_BYTES_MAX, REMOVED_CUSTOMER, type RemovedCustomer } from './removal.js';
import type { Kept, SpillStore } from './spill-store.js';

const REMOVAL_LOG_FORMAT = 1;
const PAGE_BYTES = 256 * 1024;

const HEADER = z.object({
  /** The clusters that this one was restored from, the newest first. */
  origins: z.array(z.object({ clusterId: z.string(), restoredAtMs: z.int() })),
  /** The moment of the cluster's newest backup, also after that was deleted. */
  backedUpAtMs: z.int(),
  /** The backups in the repository whose removals the removal log has. */
  backupIds: z.array(z.string()),
  /** Fingerprints of the backups that a scrub has finished, with the removals that were due for them. */
  scrubbed: z.array(z.string()),
  /** An earlier release drops this field and the opt-outs when it writes the removal log, and some drop the suppressions. */
  hasOptOuts: z.boolean().optional(),
});

export type RemovalLogHeader = z.infer<typeof HEADER>;

export interface RemovalLog extends RemovalLogHeader {
  readonly clusterId: string;
  readonly customers: Kept<RemovedCustomer>;
}

/**
 * Returns the location of a cluster's removal log. It is a hidden file, so that `ls | tail -1` still names the newest
 * backup.
 */
export function removalLogFile(repository: string, clusterId: string): string {
  return join(repository, `.removals-${encodeURIComponent(clusterId)}.ledger`);
}

/** Returns the cluster id in a removal log's file name, or undefined for any other file. */
export function clusterOfRemovalLog(name: string): string | undefined {
  return /^\.removals-([\w.-]+)\.ledger$/.exec(name)?.[1];
}

/** Returns undefined if there is none. @throws STORAGE_DAMAGED */
export async function readRemovalLog(
  repository: string,
  clusterId: string,
  spill: SpillStore,
): Promise<RemovalLog | undefined> {
  const file = removalLogFile(repository, clusterId);
  if ((await kindOf(file)) === undefined) return undefined;
  let header: RemovalLogHeader | undefined;
  const checked = async function* (): AsyncGenerator<RemovedCustomer> {
    const checksum = createHash('sha256');
    let [count, hasEnded] = [0, false];
    for await (const text of linesOf(file)) {
      if (hasEnded) throw damagedLog(file, 'has lines after its end mark');
      if (header === undefined) header = parseHeader(file, text, clusterId);
      else if (text.startsWith('{"end":')) {
        if (text !== endMark(count, checksum.copy().digest('hex'))) throw damagedLog(file);
        hasEnded = true;
      } else {
        yield parseLine(file, text, REMOVED_CUSTOMER);
        count++;
      }
      checksum.update(`${text}\n`);
    }
    if (!hasEnded) throw damagedLog(file, 'was cut short');
  };
  const customers = await spill.keep(checked());
  return { ...header!, clusterId, customers };
}

/** Reads the first line alone, without checking the checksum. @throws STORAGE_DAMAGED */
export async function readRemovalLogHeader(repository: string, clusterId: string): Promise<RemovalLogHeader> {
  const file = removalLogFile(repository, clusterId);
  for await (const text of linesOf(file)) return parseHeader(file, text, clusterId);
  throw damagedLog(file, 'was cut short');
}

/** Replaces the removal log in one step. @param beforeCommit may throw, which keeps the earlier removal log */
export async function writeRemovalLog(
  repository: string,
  { customers, clusterId, ...header }: RemovalLog,
  beforeCommit: () => Promise<void>,
): Promise<void> {
  const writer = await createFile(removalLogFile(repository, clusterId));
  try {
    const checksum = createHash('sha256');
    let text = `${JSON.stringify({ format: REMOVAL_LOG_FORMAT, clusterId, ...header })}\n`;
    let count = 0;
    for await (const customer of customers) {
      text += `${JSON.stringify(customer)}\n`;
      count++;
      if (text.length < PAGE_BYTES) continue;
      checksum.update(text);
      await writer.write(Buffer.from(text));
      text = '';
    }
    await writer.write(Buffer.from(`${text}${endMark(count, checksum.update(text).digest('hex'))}\n`));
    await beforeCommit();
    await writer.commit();
  } finally {
    await writer.discard();
  }
}

function endMark(count: number, checksum: string): string {
  return JSON.stringify({ end: { count, checksum } });
}

async function* linesOf(file: string): AsyncGenerator<string> {
  const source = await openFile(file);
  const pages = async function* () {
    for (let page = await source.read(PAGE_BYTES); page.length > 0; page = await source.read(PAGE_BYTES))
      yield page;
  };
  try {
    for await (const lines of new LineReader(pages(), LINE_BYTES_MAX))
      for (const { text } of lines) yield text;
  } finally {
    await source.close();
  }
}

function parseHeader(file: string, text: string, clusterId: string): RemovalLogHeader {
  const found = parseLine(file, text, z.object({ format: z.int(), clusterId: z.string() }));
  if (found.format > REMOVAL_LOG_FORMAT)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${file} was written by a later version of Ringfold: use that version`,
    );
  if (found.clusterId !== clusterId) throw damagedLog(file, 'belongs to another cluster than its name says');
  return parseLine(file, text, HEADER);
}

function parseLine<Value>(file: string, text: string, schema: z.ZodType<Value>): Value {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    throw damagedLog(file);
  }
}

function damagedLog(file: string, what = 'is damaged'): RingfoldError {
  return new RingfoldError(
    'STORAGE_DAMAGED',
    `the ledger ${file} ${what}. Replace it with a copy, or delete it: then the removals that the backups beside it ` +
      'know still count, and the next backup or scrub writes it again',
    { details: { backup: file } },
  );
}
