import type { RingfoldError } from '../../../src/client/index.js';

/** Looks at the code, not the class: a client of the package `ringfold` has a class of its own. */
export function isConflict(thrown: unknown): thrown is RingfoldError {
  return thrown instanceof Error && 'code' in thrown && thrown.code === 'REVISION_CONFLICT';
}
