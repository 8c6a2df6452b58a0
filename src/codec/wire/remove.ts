import { checkAggregateType } from '../../core/check-names.js';
import type { RemoveRequest, RemoveResult } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { ABSENT_IF_EMPTY, callCodec, checked, plain, reshaped, v1 } from '../plain.js';
import { checkedCustomerId, checkSpace } from './checks.js';

export const removeCodec = callCodec<RemoveRequest, RemoveResult>(
  reshaped(
    plain(v1.RemoveRequest, {
      space: checkSpace,
      customerId: checkedCustomerId,
      aggregateType: ABSENT_IF_EMPTY,
    }),
    (request: RemoveRequest) => request,
    checked<RemoveRequest>(checkStream),
  ),
  plain(v1.RemoveResponse),
);

/** @throws INVALID_ARGUMENT */
function checkStream({ aggregateType, expectedRevision }: RemoveRequest): void {
  if (aggregateType !== undefined) checkAggregateType(aggregateType);
  else if (expectedRevision !== undefined) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'an expected revision is that of one stream: name its aggregate type, or remove the whole customer without it',
    );
  }
}
