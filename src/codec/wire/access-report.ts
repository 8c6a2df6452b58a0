import type { AccessReport, ConsumerState, CustomerRequest } from '../../core/access-report.js';
import { checkCustomerId } from '../../core/names.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';

const { v1 } = ringfold;

function checked({ customerId }: CustomerRequest): CustomerRequest {
  checkCustomerId(customerId);
  return { customerId };
}

export const getAccessReportCodec = {
  request: coding(v1.GetAccessReportRequest, checked, checked),
  response: coding(
    v1.GetAccessReportResponse,
    ({ html, warnings }: AccessReport) => ({ html, warnings: [...warnings] }),
    ({ html, warnings }) => ({ html, warnings }),
  ),
};

export const getConsumerStatesCodec = {
  request: coding(v1.GetConsumerStatesRequest, checked, checked),
  response: coding(
    v1.GetConsumerStatesResponse,
    (states: readonly ConsumerState[]) => ({
      states: states.map((one) => ({ ...one, timers: [...one.timers] })),
    }),
    ({ states }) =>
      states.map(({ consumer, aggregateType, state, timers }) => ({
        consumer: consumer!,
        aggregateType: aggregateType!,
        state: state!,
        timers: timers!.map(({ name, data, dueAtMs }) => ({ name: name!, data: data!, dueAtMs: dueAtMs! })),
      })),
  ),
};
