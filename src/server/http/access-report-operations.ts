import { checkCustomerId } from '../../core/check-names.js';
import { IDENTITY_AGGREGATE } from '../../core/reserved-names.js';
import { doubtfulCustomers } from '../../core/shop/possibly-related-customers.js';
import { momentText } from '../../lib/time/moment.js';
import { customerSearch } from './customer-search.js';
import type { HttpEnvironment } from './environment.js';
import { storedJson } from './json-text.js';
import { type Operation, operation } from './operation.js';
import * as schemas from './people-schemas.js';
import { HttpRefusal } from './problem.js';
import { CUSTOMER } from './shared-parameters.js';

const RIGHTS = "`--read '*' --unmasked`";

/** The answers to a person's request for access. */
export function accessReportOperations(environment: HttpEnvironment): Operation[] {
  return [getAccessReport(environment), getConsumerStates(environment)];
}

function getAccessReport({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'getAccessReport',
    method: 'GET',
    path: '/v1/persons/{id}/access-report',
    summary: "Get a person's data as a document for that person to read",
    rights: RIGHTS,
    parameters: CUSTOMER,
    answer: schemas.AccessReport,
    async run({ id }, { context }) {
      checkCustomerId(id);
      const report = await calls.getAccessReport({ customerId: id }, context);
      if (report.html === '') throw new HttpRefusal(404, 'there is no such person');
      const { customers } = await calls.getPerson({ who: id, aggregateType: IDENTITY_AGGREGATE }, context);
      return { ...report, ...(await doubtfulCustomers(customerSearch(calls, context), customers)) };
    },
  });
}

function getConsumerStates({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'getConsumerStates',
    method: 'GET',
    path: '/v1/customers/{id}/consumer-states',
    summary: 'Get the states and timers that consumers keep for a customer',
    rights: RIGHTS,
    parameters: CUSTOMER,
    answer: schemas.ConsumerStates,
    async run({ id }, { context }) {
      checkCustomerId(id);
      const states = await calls.getConsumerStates({ customerId: id }, context);
      return {
        states: states.map(({ consumer, aggregateType, state, timers }) => ({
          consumer,
          aggregate: aggregateType,
          state: storedJson(state),
          timers: timers.map(({ name, data, dueAtMs }) => ({
            name,
            data: storedJson(data),
            dueAt: momentText(dueAtMs),
          })),
        })),
      };
    },
  });
}
