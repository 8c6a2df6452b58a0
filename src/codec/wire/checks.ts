import { checkAggregateType, checkCustomerId } from '../../core/check-names.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';

export const DEFAULT_AGGREGATE_TYPE = 'customer';

/** @throws INVALID_ARGUMENT */
export function checkedCustomerId(customerId: string): string {
  checkCustomerId(customerId);
  return customerId;
}

/** As `checkAggregateType`; empty means `customer`. */
export function aggregateTypeOrDefault(aggregateType: string): string {
  if (aggregateType === '') return DEFAULT_AGGREGATE_TYPE;
  checkAggregateType(aggregateType);
  return aggregateType;
}

/** The default is left out, so the node need not decode it. */
export function aggregateTypeToWire(aggregateType: string): string | undefined {
  return aggregateType === DEFAULT_AGGREGATE_TYPE ? undefined : aggregateType;
}

/** The protocol reserves `space` for tenants, which the product does not have yet. */
export function checkSpace(space: string): undefined {
  if (space !== '') {
    throw new RingfoldError('INVALID_ARGUMENT', 'spaces are not supported yet: leave `space` empty');
  }
}

/** The rules of `plain` for a request that names a stream. `space` is checked and then left out. */
export const STREAM_RULES = {
  space: checkSpace,
  customerId: checkedCustomerId,
  aggregateType: aggregateTypeOrDefault,
};

export function checkItemCount(count: number, what: string): void {
  if (count > LIMITS.batchItemsMax) {
    throw new RingfoldError(
      'REQUEST_TOO_LARGE',
      `a batch has at most ${LIMITS.batchItemsMax} ${what}, this one has ${count}; send several`,
    );
  }
}

/** @throws REQUEST_TOO_LARGE */
export function checkRequestSize(bytes: Uint8Array, requestBytesMax: number = LIMITS.requestBytesMax): void {
  if (bytes.length > requestBytesMax) {
    throw new RingfoldError(
      'REQUEST_TOO_LARGE',
      `a request has at most ${requestBytesMax} bytes, this one has ${bytes.length}; send less at once`,
      { details: { requestBytes: bytes.length, requestBytesMax } },
    );
  }
}
