import { getHeapStatistics } from 'node:v8';

/** @limit people Percentage of the node's heap limit for one explanation of a person's value, or one list of persons. `REQUEST_TOO_LARGE`. */
const HEAP_PERCENT_MAX = 25;

/** The memory for a task that needs all its input at once. */
export const HEAP_SHARE_BYTES = Math.floor((getHeapStatistics().heap_size_limit * HEAP_PERCENT_MAX) / 100);

/**
 * @limit people Heap that must remain beside the orders and payments of one person, in a node or in `ringfold sql`. An
 * event takes about 2 KB. `REQUEST_TOO_LARGE`. Give the process more memory.
 */
const OTHER_HEAP_BYTES_MIN = 64 * 1024 * 1024;

/** The memory for the ledger of one person. */
export const LEDGER_BYTES_MAX = Math.max(
  HEAP_SHARE_BYTES,
  getHeapStatistics().heap_size_limit - OTHER_HEAP_BYTES_MIN,
);
