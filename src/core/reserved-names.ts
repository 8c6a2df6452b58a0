import type { AppendRequest, WriteRequest } from './customer-store.js';
import { RingfoldError } from './errors.js';

/** Ringfold's own aggregates begin with `$`. Lists and feeds omit them unless asked, and only Ringfold appends to them. */
export function isReserved(aggregateType: string): boolean {
  return aggregateType.charCodeAt(0) === 0x24;
}

/** The reserved aggregate that holds a customer's identifiers and links. */
export const IDENTITY_AGGREGATE = '$identity';

/** The events of `$identity` that change which customers are one person. */
export const LINK_EVENTS: readonly string[] = ['linked', 'unlinked', 'link-dropped'];

/**
 * This aggregate holds the times at which the fields of a profile were last stated, and is removed with the stream
 * `customer`.
 */
export const PROFILE_AGGREGATE = '$profile';

/** The aggregate that lists a customer's unfinished sales and consents. It is removed with the stream `customer`. */
export const MARKS_AGGREGATE = '$marks';

/** The aggregate whose events record that a person has entered or left a segment. */
export const SEGMENTS_AGGREGATE = '$segments';

/** The aggregate that says whether an identifier is suppressed or blocked. The identifier's hidden customer has it. */
export const RESTRICTION_AGGREGATE = '$rule';

/** The aggregate that holds the keys for the digests from which hidden customers get their ids. */
export const DIGEST_KEYS_AGGREGATE = '$digest-keys';

/** The aggregates that keep removed persons out. */
export const SUPPRESSION_AGGREGATES: readonly string[] = [RESTRICTION_AGGREGATE, DIGEST_KEYS_AGGREGATE];

/** The aggregate that holds all write keys of a cluster. */
export const WRITE_KEYS_AGGREGATE = '$write-keys';

/** The event of the stream `customer` that a restore never undoes. */
export const WITHDRAWAL_EVENT = 'consent-withdrawn';

/** The prefix of the ids of hidden customers, in which Ringfold keeps data of its own. */
export const HIDDEN_ID_PREFIX = '$ringfold/';

/**
 * Checks the target of a caller's write. Values of the wrong type pass, and later checks name them.
 * @throws INVALID_ARGUMENT
 */
export function checkOrdinary(customerId: string, aggregateType?: string): void {
  if (typeof aggregateType === 'string' && isReserved(aggregateType)) {
    const message = `the aggregate '${aggregateType}' begins with $, so only Ringfold can change it`;
    throw new RingfoldError('INVALID_ARGUMENT', message, { details: { aggregate: aggregateType } });
  }
  if (typeof customerId === 'string' && customerId.startsWith(HIDDEN_ID_PREFIX)) {
    const message = `customer ids that begin with ${HIDDEN_ID_PREFIX} are reserved for Ringfold: choose another id`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
}

export function checkOrdinaryAppend({ customerId, aggregateType, guards }: AppendRequest): void {
  checkOrdinary(customerId, aggregateType);
  if (guards !== undefined)
    throw new RingfoldError('INVALID_ARGUMENT', 'only Ringfold can append with guards: leave them out');
}

/**
 * Refuses a search of a reserved index, whatever the caller's rights.
 * @throws INVALID_ARGUMENT
 */
export function checkOrdinaryIndex(name: string | undefined): void {
  if (typeof name === 'string' && isReserved(name))
    throw new RingfoldError('INVALID_ARGUMENT', 'an index whose name begins with $ is reserved for Ringfold');
}

export function checkOrdinaryWrite({ customerId, streams }: WriteRequest): void {
  checkOrdinary(customerId);
  for (const { aggregateType } of streams) checkOrdinary(customerId, aggregateType);
}
