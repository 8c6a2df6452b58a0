/** The refusals of `PartitionLog` that are the same on every engine. */

import { CANCELLED, EXPIRED } from '../core/call-end.js';
import { RingfoldError } from '../core/errors.js';
import { NOT_DONE } from '../core/write-outcome.js';
import { isCancelled } from '../ports/call-checks.js';
import { type ProposeOptions, RETRY_WHEN_FULL_MS } from '../ports/partition-log.js';

const RETRY_NOT_REACHED_MS = 50;

export function hasGone(options: ProposeOptions, nowMs: number): boolean {
  return isCancelled(options) || options.deadlineMs <= nowMs;
}

export function whyReaderLeft(caller: ProposeOptions | undefined, nowMs: number): RingfoldError | undefined {
  if (caller === undefined || !hasGone(caller, nowMs)) return undefined;
  return isCancelled(caller) ? CANCELLED : EXPIRED;
}

export function whyNotToExecute(options: ProposeOptions, nowMs: number): RingfoldError | undefined {
  if (isCancelled(options))
    return new RingfoldError('CANCELLED', 'the caller cancelled before the request was started');
  if (options.deadlineMs > nowMs) return undefined;
  return new RingfoldError(
    'DEADLINE_EXCEEDED',
    'the deadline passed before the request was started; nothing was done',
    { details: NOT_DONE },
  );
}

export function mailboxFull(waitingMax: number): RingfoldError {
  return new RingfoldError(
    'RESOURCE_EXHAUSTED',
    `the partition has ${waitingMax} requests waiting; try again in ${RETRY_WHEN_FULL_MS} ms`,
    { retryAfterMs: RETRY_WHEN_FULL_MS },
  );
}

export function notReached(index: number): RingfoldError {
  const message = `commit ${index} of this partition has not reached this node; try again, or another one`;
  return new RingfoldError('UNAVAILABLE', message, { retryAfterMs: RETRY_NOT_REACHED_MS });
}
