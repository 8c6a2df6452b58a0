import { readCustomerCodec } from '../codec/customer-reading.js';
import type { StreamContent } from '../core/customer-reading.js';
import { call, table } from './call.js';

/** Roughly the size of an event besides its data. */
const EVENT_BYTES = 100;

/** Calls that only nodes make, for a caller whose rights they have checked. No port serves them. */
export const PEER_CALLS = table('ringfold.internal', {
  readCustomer: call({
    kind: 'lookup',
    codec: readCustomerCodec,
    route: {
      customer: ({ customerId }) => customerId,
      skipsCopies: () => true,
      effect: () => 'none',
      followsSplit: true,
    },
    right: 'any_caller',
    answerBytes: ({ contents }) => contents.reduce((sum, content) => sum + sizeOf(content), 0),
  }),
});

function sizeOf({ state, events = [] }: StreamContent): number {
  const sizeBytes = state?.length ?? 0;
  return events.reduce(
    (sum, { data, metadata }) => sum + EVENT_BYTES + data.length + metadata.length,
    sizeBytes,
  );
}
