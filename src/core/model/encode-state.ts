import { utf8Bytes } from '../../lib/binary/bytes.js';
import { RingfoldError } from '../errors.js';
import { LIMITS } from '../limits.js';

/** @throws FOLD_FAILED if the state is too large */
export function encodeState(state: unknown, aggregateType: string, customerId: string): Uint8Array {
  let text: string;
  try {
    text = JSON.stringify(state);
  } catch (thrown) {
    // The state is known to be valid JSON, so only its depth or length can make encoding fail.
    throw tooLarge(aggregateType, customerId, `is too large (${(thrown as Error).message})`, thrown);
  }
  const bytes = utf8Bytes(text);
  if (bytes.length <= LIMITS.stateBytesMax) return bytes;
  throw tooLarge(aggregateType, customerId, `has ${bytes.length} bytes, more than ${LIMITS.stateBytesMax}`);
}

function tooLarge(aggregateType: string, customerId: string, what: string, cause?: unknown): RingfoldError {
  const message = `the ${aggregateType} state of customer ${JSON.stringify(customerId)} ${what}; make the model keep less`;
  return new RingfoldError('FOLD_FAILED', message, { cause });
}
