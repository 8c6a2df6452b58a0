import { RingfoldError } from '../../../core/errors.js';
import { NOT_DONE } from '../../../core/write-outcome.js';
import { READ_AGAIN_MS } from './reopen-after-failed-read.js';

/** Retry delay while a group is between leaders. */
const RETRY_ELECTION_MS = 50;

export function electionUnderWay(): RingfoldError {
  const message =
    'the partition is electing its leader; try again in a moment. If this lasts, see `ringfold status`';
  return new RingfoldError('UNAVAILABLE', message, { retryAfterMs: RETRY_ELECTION_MS, details: NOT_DONE });
}

export function fateUnknown(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'the partition has changed its leader before the request was answered; it may or may not be done: an append is ' +
      'safe to repeat with the same append id',
    { retryAfterMs: RETRY_ELECTION_MS },
  );
}

/**
 * Returns the error for callers of a stopped replica. A failed read is retryable, because the replica is reopened or
 * replaced.
 */
export function stoppedBy(error: RingfoldError, isOnlyReplica: boolean): RingfoldError {
  if (error.code !== 'STORAGE_FAILED') return error;
  return new RingfoldError(
    'UNAVAILABLE',
    `this node's copy of the partition could not be read (${error.message}), and is tried again; an append may have been ` +
      'done: it is safe to repeat with the same append id',
    // Other replicas elect a leader as soon as they miss this one.
    { retryAfterMs: isOnlyReplica ? READ_AGAIN_MS : RETRY_ELECTION_MS, cause: error },
  );
}

export function leftBehind(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    "this node's disk is too slow or full, and another node leads the partition; try again",
  );
}
