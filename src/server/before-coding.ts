import type { Clock } from '../ports/clock.js';
import { TimeSlice } from '../ports/time-slice.js';

/** A message of this size takes about a millisecond to decode or encode. */
const LARGE_MESSAGE_BYTES = 64 * 1024;

/**
 * Returns what to wait for before a message is decoded or encoded, if anything. That work cannot yield, so a large
 * message gets a step of its own. Otherwise several could share one turn.
 */
export function beforeCoding(clock: Clock, sizeBytes: number): Promise<void> | undefined {
  return sizeBytes < LARGE_MESSAGE_BYTES ? undefined : new TimeSlice(clock, 'largeMessage').next();
}
