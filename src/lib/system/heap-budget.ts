import { getHeapStatistics } from 'node:v8';

/** @limit people Percentage of the node's heap limit for one explanation of a person's value, or one list of persons. `REQUEST_TOO_LARGE`. */
const HEAP_PERCENT_MAX = 25;

/** The memory for a task that needs all its input at once. */
export const HEAP_SHARE_BYTES = percentOfHeap(HEAP_PERCENT_MAX);

/** Returns that part of the heap limit, in bytes. */
export function percentOfHeap(percent: number): number {
  return Math.floor((getHeapStatistics().heap_size_limit * percent) / 100);
}

/** Roughly the heap of an idle node. */
const IDLE_HEAP_BYTES = 40 * 1024 * 1024;

/**
 * @limit people Percentage of the heap limit, less 40 MiB, for the orders and payments of one person, in a node or in
 * `ringfold sql`. An event takes 1 to 2 KB. `REQUEST_TOO_LARGE`. Give the process more memory.
 */
const LEDGER_PERCENT_MAX = 67;
const LEDGER_BYTES_MIN = 4 * 1024 * 1024;

/**
 * Returns the memory for the ledger of one person. V8 may end a process whose old generation stays over 80 % full.
 * @param heapLimitBytes includes the young generation, which can be most of it if a flag limits the old one
 * @param flags the options of Node.js
 */
export function ledgerBytesMax(heapLimitBytes: number, flags: string): number {
  const oldMib = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  const oldBytes = oldMib > 0 ? Math.min(heapLimitBytes, oldMib * 1024 * 1024) : heapLimitBytes;
  return Math.max(LEDGER_BYTES_MIN, Math.floor(((oldBytes - IDLE_HEAP_BYTES) * LEDGER_PERCENT_MAX) / 100));
}

export const LEDGER_BYTES_MAX = ledgerBytesMax(
  getHeapStatistics().heap_size_limit,
  [process.env.NODE_OPTIONS, ...process.execArgv].join(' '),
);
