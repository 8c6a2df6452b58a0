/** The rows of the table for access requests. */
import { getAccessReportCodec, getConsumerStatesCodec } from '../codec/wire/access-report.js';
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
    codec: getAccessReportCodec,
    route: 'any_node',
    right: needToSeeAll,
    logAs: ({ customerId }) => ['accessReport', { customerId }],
  }),

  getConsumerStates: call({
    kind: 'report',
    codec: getConsumerStatesCodec,
    // It never skips this node, whose handler checks the feature level before an older owner could be asked.
    route: { customer: ({ customerId }) => customerId, effect: () => 'none' },
    right: needToSeeAll,
    logAs: ({ customerId }) => ['consumerStates', { customerId }],
  }),
};
