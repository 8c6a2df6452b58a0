/** The rows of the table for access requests. */

import { callCodec, onlyField, plain, v1 } from '../codec/plain.js';
import { checkedCustomerId } from '../codec/wire/checks.js';
import { ALL } from '../core/access/account.js';
import type { Caller } from '../core/access/caller.js';
import { call } from './call.js';

/** A masked report would be incomplete, and a consumer's state may hold data of any aggregate. */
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
    // It never skips this node, whose handler checks the feature level before an older owner could be asked.
    route: { customer: ({ customerId }) => customerId, effect: () => 'none' },
    right: needToSeeAll,
    logAs: ({ customerId }) => ['consumerStates', { customerId }],
  }),
};
