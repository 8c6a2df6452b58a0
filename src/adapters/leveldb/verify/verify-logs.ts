import { join } from 'node:path';
import { WholeFileReader } from './file-reader.js';
import { type Finding, findingOnAnyRow, isReadFailure } from './finding.js';
import { type LogEnd, readLog } from './log-format.js';
import type { LiveFiles } from './manifest.js';

interface NamedLog extends WriteAheadLog {
  name: string;
}

/**
 * Checks the write-ahead files whose rows are in no table yet. They may hold any row, so findings name no keys. Only
 * the last file with content may end in a torn record, because LevelDB starts a new file only when all earlier writes
 * were acknowledged.
 */
export async function verifyLogs(
  directory: string,
  names: ReadonlyMap<number, string>,
  live: LiveFiles,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  if (live.logNumber !== 0 && !names.has(live.logNumber)) {
    findings.push(findingOnAnyRow(`${live.logNumber}.log`, 'MANIFEST names it, but it is missing'));
  }
  let previous: NamedLog | undefined;
  for (const name of liveLogNames(names, live)) {
    const log = await readLogFile(directory, name);
    if ('what' in log) return [...findings, log];
    findings.push(...problemsOf(log, previous, live.lastSequence));
    if (log.holdsBytes) previous = log;
  }
  return findings;
}

/** Returns the files with rows that are in no table yet, in order. */
export function liveLogNames(names: ReadonlyMap<number, string>, live: LiveFiles): string[] {
  return [...names]
    .filter(([number]) => number >= live.logNumber || number === live.previousLogNumber)
    .sort(([first], [second]) => first - second)
    .map(([, name]) => name);
}

async function readLogFile(
  directory: string,
  name: string,
): Promise<(NamedLog & { holdsBytes: boolean }) | Finding> {
  try {
    const bytes = await new WholeFileReader().read(join(directory, name));
    return { ...readWriteAheadLog(bytes), name, holdsBytes: bytes.length > 0 };
  } catch (thrown) {
    if (isReadFailure(thrown)) return findingOnAnyRow(name, `it cannot be read: ${thrown.message}`);
    throw thrown;
  }
}

function problemsOf(
  log: NamedLog & { holdsBytes: boolean },
  previous: NamedLog | undefined,
  lastSequence: number,
): Finding[] {
  const findings: Finding[] = [];
  if (log.end.kind === 'damaged') {
    findings.push(findingOnAnyRow(log.name, log.end.problem.what, log.end.problem.offset));
  }
  if (log.holdsBytes && previous?.end.kind === 'torn') {
    findings.push(
      findingOnAnyRow(previous.name, 'its end is missing, and it is not the last one', previous.end.offset),
    );
  }
  // MANIFEST's last sequence number covers all rows before the first file, and may cover some of that file's too.
  const isFirst = previous === undefined;
  const { firstSequence } = log;
  const expected = previous?.nextSequence ?? lastSequence + 1;
  if (firstSequence !== undefined && (isFirst ? firstSequence > expected : firstSequence !== expected)) {
    findings.push(findingOnAnyRow(log.name, 'rows before its first one are missing'));
  }
  return findings;
}

/**
 * A batch begins with its first row's sequence number (8 bytes) and its row count (4 bytes). See LevelDB's
 * db/write_batch.cc.
 */
export const BATCH_HEADER_SIZE_BYTES = 12;

/** What a write-ahead file holds, as far as it was read. */
interface WriteAheadLog {
  end: LogEnd;
  /** The sequence number of its first row; undefined if it has none. */
  firstSequence: number | undefined;
  /** The sequence number that follows its last row. */
  nextSequence: number | undefined;
}

/**
 * Reads a write-ahead file. Rows are numbered without a gap, so that a record which is missing as a whole
 * shows as well.
 */
export function readWriteAheadLog(log: Buffer): WriteAheadLog {
  const found: WriteAheadLog = { end: { kind: 'clean' }, firstSequence: undefined, nextSequence: undefined };
  let gapOffset: number | undefined;
  const end = readLog(log, (offset, chunks) => {
    const batch = readBatchHeader(chunks);
    found.firstSequence ??= batch?.sequence;
    if (batch === undefined || batch.sequence !== (found.nextSequence ?? batch.sequence))
      gapOffset ??= offset;
    if (batch !== undefined) found.nextSequence = batch.sequence + batch.rowCount;
  });
  if (gapOffset === undefined) return { ...found, end };
  return {
    ...found,
    end: { kind: 'damaged', problem: { offset: gapOffset, what: 'records are missing before this one' } },
  };
}

function readBatchHeader(chunks: readonly Buffer[]): { sequence: number; rowCount: number } | undefined {
  // At the end of a block, the first chunk may be empty.
  const [first] = chunks;
  const header =
    first !== undefined && first.length >= BATCH_HEADER_SIZE_BYTES ? first : Buffer.concat(chunks);
  if (header.length < BATCH_HEADER_SIZE_BYTES) return undefined;
  return { sequence: Number(header.readBigUInt64LE(0)), rowCount: header.readUInt32LE(8) };
}
