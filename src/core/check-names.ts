import { RingfoldError } from './errors.js';
import { LIMITS } from './limits.js';

/** No UTF-16 code unit needs more bytes than this in UTF-8, so short texts need not be measured. */
const BYTES_PER_CODE_UNIT_MAX = 3;
const encoder = new TextEncoder();

/** @throws INVALID_ARGUMENT unless it is 1 to 256 bytes of UTF-8 */
export function checkCustomerId(customerId: string): void {
  checkName(customerId, 'the customer id', LIMITS.customerIdBytesMax);
}

/** @throws INVALID_ARGUMENT unless it is 1 to 64 bytes of UTF-8 */
export function checkAggregateType(aggregateType: string): void {
  checkName(aggregateType, 'the aggregate type', LIMITS.aggregateTypeBytesMax);
}

/** @throws INVALID_ARGUMENT unless it is 1 to 128 bytes of UTF-8 */
export function checkEventType(eventType: string): void {
  checkName(eventType, 'the event type', LIMITS.eventTypeBytesMax);
}

/** @throws INVALID_ARGUMENT unless it is 1 to 128 bytes of UTF-8 */
export function checkValueName(name: string): void {
  checkName(name, "the value's name", LIMITS.valueNameBytesMax);
}

/** @throws INVALID_ARGUMENT unless it is 1 to 64 letters, digits, dots, dashes and underscores */
export function checkConsumerName(name: string): void {
  checkName(name, "the consumer's name", LIMITS.consumerNameBytesMax);
  if (/^[\w.-]+$/.test(name)) return;
  const message = `the consumer's name ${JSON.stringify(name)} has other characters than letters, digits, dots, dashes and underscores`;
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

function checkName(name: string, what: string, bytesMax: number): void {
  if (typeof name !== 'string') throw new RingfoldError('INVALID_ARGUMENT', `${what} must be text`);
  if (name === '') throw new RingfoldError('INVALID_ARGUMENT', `${what} is empty`);
  // UTF-8 replaces lone surrogates, so two such ids could be two customers in memory but one on disk.
  if (!name.isWellFormed()) {
    const message = `${what} has half a surrogate pair, which UTF-8 cannot express`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  if (name.length * BYTES_PER_CODE_UNIT_MAX <= bytesMax) return;
  const sizeBytes = encoder.encode(name).length;
  if (sizeBytes > bytesMax) {
    const message = `${what} has ${sizeBytes} bytes in UTF-8, at most ${bytesMax} are allowed`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
}

/**
 * In the metadata of a correction by `ringfold import`: the events that it led to, so that the next version of a line is
 * compared with this one.
 */
export const CORRECTED_TO_FIELD = 'correctedTo';
