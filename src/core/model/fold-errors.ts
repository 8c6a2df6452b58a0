import { shorten } from '../../lib/text/shorten.js';
import { RingfoldError } from '../errors.js';
import type { FoldedEvent } from './aggregate.js';

const REASON_LENGTH_MAX = 300;

export function foldFailed(
  aggregate: string,
  event: FoldedEvent,
  why: string,
  cause?: unknown,
): RingfoldError {
  const reason = shorten(why, REASON_LENGTH_MAX);
  return new RingfoldError(
    'FOLD_FAILED',
    `the model's fold of '${aggregate}' failed at revision ${event.revision}, event '${event.type}'` +
      ` version ${event.version}: ${reason}`,
    { details: { aggregate, revision: event.revision, eventType: event.type, reason }, cause },
  );
}

export function upgradeFailed(
  aggregate: string,
  fromVersion: number,
  why: string,
  cause: unknown,
): RingfoldError {
  return new RingfoldError(
    'FOLD_FAILED',
    `upgradeState of '${aggregate}' failed for a state of stateVersion ${fromVersion}: ${shorten(why, REASON_LENGTH_MAX)}`,
    { details: { aggregate, stateVersion: fromVersion }, cause },
  );
}
