import { RingfoldError } from '../errors.js';
import type { Aggregate } from '../model/aggregate.js';
import { isExtension } from '../model/built-in-versions.js';
import { customer } from './customer.js';

/**
 * Folds only the built-in fields of an extended customer. An extension cannot change those, so indexes, consents and
 * identities work even if its folds fail. Never cache the result, because a lookup would take it for the full state.
 */
export const builtInPart: Aggregate = {
  ...customer,
  fold: (state, event) => (customer.eventVersions.has(event.type) ? customer.fold(state, event) : state),
};

/** Whether `builtInPart` may succeed where the aggregate has failed. */
export function isExtensionFailure(thrown: unknown, aggregate: Aggregate): boolean {
  return isExtension(aggregate) && RingfoldError.from(thrown).code === 'FOLD_FAILED';
}
