import { z } from 'zod';
import type { CallContext } from '../../core/customer-store.js';
import { receiptFrom, unconfirmed } from '../../core/erasure.js';
import { customerHash } from '../../core/hash.js';
import { momentText } from '../../lib/time/moment.js';
import type { HttpEnvironment } from './environment.js';
import { HTTP_LIMITS } from './limits.js';
import type * as schemas from './schemas.js';

export const RECEIPT = {
  receipt: z
    .boolean()
    .default(false)
    .describe(
      'Wait until every replica has cleared its files, at most for `deadlineMs`. Check `receipt.complete`.',
    ),
};

/**
 * Waits for the erasure as long as the request's deadline allows.
 * @param done what has happened already, for the message of a failure
 */
export async function receiptOf(
  calls: HttpEnvironment['calls'],
  customerIds: readonly string[],
  done: string,
  context: CallContext,
): Promise<z.infer<typeof schemas.Receipt>> {
  const customerHashes = customerIds.map((id) => customerHash('', id));
  try {
    const report = await calls.awaitErasure({ customerHashes, waitMs: HTTP_LIMITS.deadlineMsMax }, context);
    return receiptFrom(report, momentText);
  } catch (thrown) {
    throw unconfirmed(done, thrown);
  }
}
