import type { CallOptions, Client } from '../../../client/types.js';
import { CUSTOMER } from '../../../core/access/caller.js';
import { RingfoldError } from '../../../core/errors.js';
import { isCustomerId } from './candidate-customers.js';

/** Returns a function that says whether a customer is stored, or was removed. */
export function customerCheck(client: Pick<Client, 'getMany'>, callOptions: CallOptions) {
  return async (customerId: string, ownAggregate: string): Promise<boolean> => {
    if (!isCustomerId(customerId)) return false;
    try {
      for (const aggregate of new Set([ownAggregate, CUSTOMER])) {
        const [lookup] = await client.getMany([customerId], { ...callOptions, aggregate });
        if (lookup!.status === 'failed') throw lookup!.error;
        if (lookup!.status !== 'not_found') return true;
      }
      return false;
    } catch (thrown) {
      const { code } = RingfoldError.from(thrown);
      // Without the right to read, another id could bring back a removed customer, or store a sale twice.
      if (code === 'PERMISSION_DENIED' || code === 'FOLD_FAILED') return true;
      // The node refuses such a line later, with its number.
      if (code === 'INVALID_ARGUMENT' || code === 'UNKNOWN_AGGREGATE') return false;
      throw thrown;
    }
  };
}
