import { setImmediate } from 'node:timers/promises';
import { AppendGrouper } from './append-grouper.js';
import type { FileNotes } from './file-notes.js';
import type { ImportTally } from './import-tally.js';
import type { NumberedAppend } from './imported-append.js';
import { type FileOptions, readFile } from './read-file.js';
import { LeftOut, RefusedLine } from './read-lines.js';
import type { LeftOutOrders } from './sales/left-out-orders.js';
import type { TimeOrder } from './time-order.js';

/** Receives the appends of a file. */
export interface ImportTarget {
  /** Waits while too much is in flight. @throws if the import cannot continue */
  add(append: NumberedAppend): Promise<void>;
  /** Resolves when everything in flight is done. */
  settle(): Promise<void>;
  /** Resolves when the whole file is done. */
  end(): Promise<void>;
}

export interface ImportParts {
  target: ImportTarget;
  leftOutOrders: LeftOutOrders;
  tally: ImportTally;
  notes: FileNotes;
  times: TimeOrder;
}

/**
 * Imports a file as a stream, with bounded memory. If it stops at a bad line, everything before that line has been
 * acknowledged.
 * @returns the failure that ended it early, if any; a bad line is in `tally.stoppedAt` instead
 */
export async function runImport(options: FileOptions, parts: ImportParts): Promise<{ failure?: unknown }> {
  const { target } = parts;
  try {
    for await (const append of appendsOf(options, parts)) await target.add(append);
    await target.end();
    await parts.leftOutOrders.flush();
    return {};
  } catch (failure) {
    // Appends in flight may still be acknowledged, and must be counted.
    await target.settle().catch(() => undefined);
    return { failure };
  }
}

/** Yields the appends in file order. Stops at the first bad line, unless the import keeps going. */
async function* appendsOf(options: FileOptions, parts: ImportParts): AsyncGenerator<NumberedAppend> {
  const { tally, notes, times } = parts;
  const grouper = new AppendGrouper();
  for await (const { items, lineCount } of readFile(options, notes)) {
    for (const item of items) {
      tally.lines = item.lineNumber;
      if (item instanceof LeftOut) {
        tally.account.leaveOut(item);
        await parts.leftOutOrders.add(item);
        continue;
      }
      if (item instanceof RefusedLine) {
        tally.account.addUnreadable(item);
        tally.fail(item);
      } else {
        tally.account.use(item);
        if (item.exportedRevision === undefined) times.add(item, notes.mapping !== undefined);
        yield* grouper.add(item);
      }
      if (tally.stoppedAt !== undefined) break;
    }
    if (tally.stoppedAt !== undefined) break;
    tally.lines = lineCount;
    // Yield to the event loop, or rows that are already in memory would delay signals and progress.
    await setImmediate(undefined, { signal: options.stopped });
  }
  const stoppedAt = tally.stoppedAt?.lineNumber ?? Number.POSITIVE_INFINITY;
  for (const append of grouper.end()) if (append.lineNumber < stoppedAt) yield append;
}
