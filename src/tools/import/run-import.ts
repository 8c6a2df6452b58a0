import { setImmediate } from 'node:timers/promises';
import type { BadLineReport, BadLines } from './bad-lines.js';
import type { LeftOutOrders } from './compare/sales/left-out-orders.js';
import type { ImportTarget } from './import-target.js';
import { AppendGrouper } from './read/append-grouper.js';
import { type FileOptions, readFile } from './read/read-file.js';
import { LeftOut, RefusedLine } from './read/read-lines.js';
import type { ReadResult } from './read/read-result.js';
import { unplacedRowError } from './report/import-errors.js';

export interface ImportParts {
  target: ImportTarget;
  leftOutOrders: LeftOutOrders;
  read: ReadResult;
  badLines: BadLines;
}

/**
 * Imports a file as a stream, with bounded memory. If it stops at a bad line, everything before that line has been
 * acknowledged.
 * @returns the failure that ended it early, if any; a bad line is in `badLines.stoppedAt` instead
 */
export async function runImport(options: FileOptions, parts: ImportParts): Promise<{ failure?: unknown }> {
  const { target } = parts;
  try {
    await addAppends(options, parts);
    await target.end();
    await parts.leftOutOrders.flush();
    return {};
  } catch (failure) {
    // Appends in flight may still be acknowledged, and must be counted.
    await target.settle().catch(() => undefined);
    return { failure };
  } finally {
    parts.read.notes.dump?.close();
  }
}

/** Adds the appends to the target in the order of the read stage. Stops at the first bad line, unless the import keeps going. */
async function addAppends(options: FileOptions, parts: ImportParts): Promise<void> {
  const { target, read, badLines } = parts;
  const { tally, notes, times } = read;
  const grouper = new AppendGrouper();
  let unplaced: BadLineReport | undefined;
  for await (const { items, lineCount } of readFile(options, notes)) {
    // A dump is sorted once it is read. A row that was refused until then may belong anywhere in any stream.
    if (notes.sortedBy !== undefined && unplaced !== undefined)
      throw unplacedRowError(unplaced, options.fileName);
    for (const item of items) {
      // The lines of a sorted dump come in any order, and would move the progress back and forth.
      read.lines = notes.sortedBy === undefined ? item.lineNumber : lineCount;
      if (item instanceof LeftOut) {
        tally.leaveOut(item);
        await parts.leftOutOrders.add(item);
        continue;
      }
      if (item instanceof RefusedLine) {
        tally.addUnreadable(item);
        badLines.add(item);
      } else {
        tally.use(item);
        if (item.exportedRevision === undefined) times.add(item, notes.mapping !== undefined);
        for (const append of grouper.add(item)) {
          const room = target.add(append);
          if (room !== undefined) await room;
        }
      }
      if (badLines.stoppedAt !== undefined) break;
    }
    if (badLines.stoppedAt !== undefined) break;
    read.lines = lineCount;
    if (notes.sortedBy === undefined) unplaced = badLines.first;
    // Yield to the event loop, or rows that are already in memory would delay signals and progress.
    await setImmediate(undefined, { signal: options.stopped });
  }
  const stoppedAt = badLines.stoppedAt?.lineNumber ?? Number.POSITIVE_INFINITY;
  for (const append of grouper.end()) if (append.lineNumber < stoppedAt) await target.add(append);
}
