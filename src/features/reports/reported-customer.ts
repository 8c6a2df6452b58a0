/** How a report finds its customer, and stays out if that person is removed. */

import { untilDecided } from '../../core/attempts.js';
import type { CallContext } from '../../core/customer-store.js';
import type { IdentifyRequest, IdentifyResult } from '../../core/people.js';
import type { NodeReportResult } from '../../core/reports.js';
import type { SalesParts } from './parts.js';
import { CUSTOMER } from './sale-stream.js';

export const SUPPRESSED: NodeReportResult = {
  status: 'suppressed',
  customerId: '',
  events: [],
  warnings: [],
};

/** Identifies the customer and writes. If a removal comes between the two, it starts over. */
export async function withCustomer(
  { people }: SalesParts,
  customer: IdentifyRequest,
  context: CallContext,
  write: (identified: IdentifyResult, notRemovedAfter: number | undefined) => Promise<NodeReportResult>,
): Promise<NodeReportResult> {
  const guards = people.newGuards();
  return await untilDecided('the customer', context, async () => {
    const identified = await people.identify(customer, context);
    if (identified.status === 'suppressed') return SUPPRESSED;
    try {
      return await write(identified, guards.of(identified.customerId));
    } catch (thrown) {
      if (guards.record(identified.customerId, thrown)) return undefined;
      throw thrown;
    }
  });
}

/** For a cluster without guards: removes the new stream if the person was removed after `identify`, and returns true then. */
export async function takeBack(
  { people, calls }: SalesParts,
  customer: IdentifyRequest,
  customerId: string,
  context: CallContext,
): Promise<boolean> {
  const { status } = await people.identify({ ...customer, isDryRun: true }, context);
  if (status === 'suppressed') await calls.remove({ customerId, aggregateType: CUSTOMER }, context);
  return status === 'suppressed';
}
