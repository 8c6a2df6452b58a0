import { getHeapStatistics } from 'node:v8';

/** @limit people Percentage of the node's heap limit for one explanation of a person's value, or one list of persons. `REQUEST_TOO_LARGE`. */
const HEAP_PERCENT_MAX = 25;

/** The memory for a task that needs all its input at once. */
export const HEAP_SHARE_BYTES = Math.floor((getHeapStatistics().heap_size_limit * HEAP_PERCENT_MAX) / 100);
