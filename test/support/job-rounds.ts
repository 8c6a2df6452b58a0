import type { Partition } from '../../src/partition/partition.js';

// One round of a job, at once, for tests that would otherwise wait for the runner's timers.

export const expire = (partition: Partition) => partition.expiry.round(partition.scope());

export const retain = (partition: Partition) => partition.retention.step(partition.scope());

/** Returns how many removed streams it has cleared. */
export const erase = (partition: Partition) => partition.erasure.round(partition.scope());
