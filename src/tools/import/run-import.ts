import { setImmediate } from 'node:timers/promises';
import type { LeftOutOrders } from './compare/sales/left-out-orders.js';
import type { NumberedAppend } from './imported-append.js';
import { AppendGrouper } from './read/append-grouper.js';
import type { FileNotes } from './read/file-notes.js';
import { type FileOptions, readFile } from './read/read-file.js';
import { LeftOut, RefusedLine } from './read/read-lines.js';
import type { TimeOrder } from './read/time-order.js';
import type { ImportTally } from './report/import-tally.js';

/** Receives the appends of a file. */
export interface ImportTarget {
  /**
   * @returns a promise only while too much is in flight; the caller must then wait for it
   * @throws through that promise, if the import cannot continue
   */
  add(append: NumberedAppend): Promise<void> | undefined;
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
    await addAppends(options, parts);
    await target.end();
    await parts.leftOutOrders.flush();
    return {};
  } catch (failure) {
    // Appends in flight may still be acknowledged, and must be counted.
    await target.settle().catch(() => undefined);
    return { failure };
  }
}

/** Adds the appends to the target in file order. Stops at the first bad line, unless the import keeps going. */
async function addAppends(options: FileOptions, parts: ImportParts): Promise<void> {
  const { target, tally, notes, times } = parts;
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
        for (const append of grouper.add(item)) {
          const room = target.add(append);
          if (room !== undefined) await room;
        }
      }
      if (tally.stoppedAt !== undefined) break;
    }
    if (tally.stoppedAt !== undefined) break;
    tally.lines = lineCount;
    // Yield to the event loop, or rows that are already in memory would delay signals and progress.
    await setImmediate(undefined, { signal: options.stopped });
  }
  const stoppedAt = tally.stoppedAt?.lineNumber ?? Number.POSITIVE_INFINITY;
  for (const append of grouper.end()) if (append.lineNumber < stoppedAt) await target.add(append);
}
