import { asOfMoments } from '../../core/as-of.js';
import { checkCustomerId } from '../../core/check-names.js';
import type { Consistency, GetRequest, ReadRequest } from '../../core/customer-store.js';
import { parseLastMoment } from '../../lib/time/moment.js';
import {
  checkFieldNames,
  checkLimit,
  checkOneOf,
  checkText,
  invalid,
  revisionNumber,
  shown,
  timeMs,
} from '../check-arguments.js';
import type { GetOptions, ReadOptions } from '../types.js';
import { aggregateType } from './append-request.js';

/** @throws INVALID_ARGUMENT */
export function getRequest(customerId: string, options: GetOptions): GetRequest {
  checkText(customerId, 'the customer id');
  checkCustomerId(customerId);
  // Copy these fields by name, because a spread is slow and this runs for every lookup.
  const { consistency, sessionToken } = freshness(options);
  return {
    customerId,
    aggregateType: aggregateType(options.aggregate),
    asOf: asOf(options),
    notModifiedSince: notModifiedSince(options.notModifiedSince),
    consistency,
    sessionToken,
  };
}

/** @throws INVALID_ARGUMENT */
export function readRequest(customerId: string, options: ReadOptions): ReadRequest {
  checkText(customerId, 'the customer id');
  checkCustomerId(customerId);
  const { direction = 'forwards', fromRevision, toRevision, asStored = false } = options;
  const { limit = Number.POSITIVE_INFINITY } = options;
  checkOneOf(asStored, [true, false], 'asStored');
  checkOneOf(direction, ['forwards', 'backwards'], 'direction');
  checkLimit(limit);
  return {
    customerId,
    aggregateType: aggregateType(options.aggregate),
    direction,
    fromRevision: fromRevision === undefined ? undefined : revisionNumber(fromRevision, 'fromRevision'),
    toRevision: toRevision === undefined ? undefined : revisionNumber(toRevision, 'toRevision'),
    limit,
    asStored,
    ...freshness(options),
  };
}

function asOf({ atRevision, atTime, occurredBy }: GetOptions): GetRequest['asOf'] {
  return asOfMoments({
    atRevision: atRevision === undefined ? undefined : revisionNumber(atRevision, 'atRevision'),
    atTimeMs: atTime === undefined ? undefined : timeMs(atTime, 'atTime'),
    occurredByMs: occurredBy === undefined ? undefined : timeMs(occurredBy, 'occurredBy', parseLastMoment),
  });
}

/** The fields that `notModifiedSince` accepts, so that the result of an earlier `get` can be passed unchanged. */
const LOOKUP_FIELDS = ['revision', 'stateVersion', 'sessionToken', 'status', 'state', 'recordedAt'];

/**
 * Marks the results of lookups with `occurredBy`, whose revisions do not identify their states. The symbol is shared,
 * because a result may be passed to a client of another copy of the package.
 */
const PARTIAL = Symbol.for('ringfold.partialState');

export function markedAsPartial<Result extends object>(result: Result): Result {
  return Object.defineProperty(result, PARTIAL, { value: true });
}

function notModifiedSince(since: GetOptions['notModifiedSince']): GetRequest['notModifiedSince'] {
  if (since === undefined || PARTIAL in Object(since)) return undefined;
  if (typeof since !== 'object' || since === null) {
    throw invalid(`notModifiedSince must be { revision, stateVersion }, not ${shown(since)}`);
  }
  checkFieldNames(since, LOOKUP_FIELDS, 'notModifiedSince');
  const { revision, stateVersion, sessionToken = '' } = since;
  checkText(sessionToken, 'notModifiedSince.sessionToken');
  return {
    revision: revisionNumber(revision, 'notModifiedSince.revision'),
    stateVersion: revisionNumber(stateVersion, 'notModifiedSince.stateVersion'),
    sessionToken,
  };
}

const CONSISTENCIES: readonly Consistency[] = ['linearizable', 'session', 'eventual'];

/** The default consistency is `session` with a token, and `linearizable` without. */
export function freshness(options: {
  consistency?: Consistency | undefined;
  sessionToken?: string | undefined;
}): {
  consistency: Consistency;
  sessionToken: string;
} {
  const { sessionToken = '' } = options;
  checkText(sessionToken, 'sessionToken');
  const consistency = options.consistency ?? (sessionToken === '' ? 'linearizable' : 'session');
  checkOneOf(consistency, CONSISTENCIES, 'consistency');
  return { consistency, sessionToken };
}

export function isLinearizable({ consistency, sessionToken = '' }: GetOptions): boolean {
  return consistency === 'linearizable' || (consistency === undefined && sessionToken === '');
}

export function checkHedging(options: GetOptions): void {
  const { hedgeAfterMs } = options;
  if (hedgeAfterMs === undefined) return;
  if (!(typeof hedgeAfterMs === 'number' && hedgeAfterMs >= 0))
    throw invalid(`hedgeAfterMs must be 0 or more, not ${shown(hedgeAfterMs)}`);
  if (isLinearizable(options))
    throw invalid(
      "hedgeAfterMs is for consistency session and eventual: linearizable lookups are the owner's",
    );
}
