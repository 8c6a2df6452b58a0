import { CUSTOMER } from '../access/caller.js';
import { RingfoldError } from '../errors.js';
import { IDENTITY_AGGREGATE } from '../reserved-names.js';

/**
 * Looks up a person before its removal. If the model cannot fold `customer`, it asks for `$identity` instead, because a
 * removal needs no state.
 */
export async function personToRemove<Person>(
  lookUp: (aggregateType: string) => Person | Promise<Person>,
): Promise<Person> {
  try {
    return await lookUp(CUSTOMER);
  } catch (thrown) {
    const { code } = RingfoldError.from(thrown);
    if (code !== 'FOLD_FAILED' && code !== 'MODEL_OUTDATED') throw thrown;
    return await lookUp(IDENTITY_AGGREGATE);
  }
}
