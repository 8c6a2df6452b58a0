import type { AwaitErasureRequest, ErasureReport } from '../../core/erasure.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { callCodec, checked, internal, plain, v1 } from '../plain.js';

/** @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
export function checkErasedCount(count: number): void {
  if (count <= LIMITS.erasedCustomersMax) return;
  const message = `a receipt covers at most ${LIMITS.erasedCustomersMax} customers, not ${count}; ask for several`;
  throw new RingfoldError('REQUEST_TOO_LARGE', message);
}

export const awaitErasureCodec = callCodec<AwaitErasureRequest, ErasureReport>(
  plain(v1.AwaitErasureRequest, {
    customerHashes: checked((hashes: readonly number[]) => checkErasedCount(hashes.length)),
  }),
  plain(v1.AwaitErasureResponse),
);

// ---- between nodes

export type ErasureQuestion = internal.ErasureQuestion;
export type ErasureAnswer = internal.ErasureAnswer;

export const erasureQuestionCoding = plain(internal.ErasureQuestion);
export const erasureAnswerCoding = plain(internal.ErasureAnswer);
