/** The client retries until the deadline, so this is long enough for a node to restart. */
export const BATCH_DEADLINE_MS = 120_000;
