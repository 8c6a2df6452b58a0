/** The entries in the table of calls for access requests. */

import { callCodec, onlyField, plain, v1 } from '../codec/plain.js';
import { checkedCustomerId } from '../codec/wire/checks.js';
import { ALL } from '../core/access/account.js';
import type { Caller } from '../core/access/caller.js';
import { call } from './call.js';

/**
 * Requires unmasked read access to every aggregate. A masked report would be incomplete, and a consumer's state may
 * hold data of any aggregate.
 */
function needToSeeAll(caller: Caller): void {
  if (!caller.seesAllOf(ALL)) throw caller.lacks("--read '*' --unmasked");
}

export const ACCESS_REPORT_CALLS = {
  getAccessReport: call({
    kind: 'report',
    codec: callCodec(
      plain(v1.GetAccessReportRequest, { customerId: checkedCustomerId }),
      plain(v1.GetAccessReportResponse),
    ),
    route: 'any_node',
    right: needToSeeAll,
    logAs: ({ customerId }) => ['accessReport', { customerId }],
  }),

  getConsumerStates: call({
    kind: 'report',
    codec: callCodec(
      plain(v1.GetConsumerStatesRequest, { customerId: checkedCustomerId }),
      onlyField('states', plain(v1.GetConsumerStatesResponse)),
    ),
    route: { customer: ({ customerId }) => customerId, effect: () => 'none' },
    right: needToSeeAll,
    logAs: ({ customerId }) => ['consumerStates', { customerId }],
  }),
};
