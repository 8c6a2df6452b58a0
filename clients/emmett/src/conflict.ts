import { RingfoldError } from '../../../src/client/index.js';

export function isConflict(thrown: unknown): thrown is RingfoldError {
  return thrown instanceof RingfoldError && thrown.code === 'REVISION_CONFLICT';
}
