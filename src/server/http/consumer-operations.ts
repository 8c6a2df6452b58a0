import { z } from 'zod';
import { checkConsumerName } from '../../core/check-names.js';
import type { ChangeConsumerRequest, ConsumerView } from '../../core/consumers.js';
import type { CallContext } from '../../core/customer-store.js';
import { momentText } from '../../lib/time/moment.js';
import type { HttpEnvironment } from './environment.js';
import { type Operation, operation } from './operation.js';
import * as schemas from './schemas.js';
import { PAGE } from './shared-parameters.js';

const RIGHTS_TO_CHANGE = '`--operate`, or `--consumer` for this consumer';
const name = z.string().describe("The consumer's name.");

/** What `ringfold consumers` does. */
export function consumerOperations({ calls }: HttpEnvironment): Operation[] {
  const change = (
    action: ChangeConsumerRequest['action'],
    { name, customerId }: { name: string; customerId?: string },
    context: CallContext,
  ) => {
    checkConsumerName(name);
    return calls.changeConsumer({ nodeId: undefined, consumer: name, action, customerId }, context);
  };
  const resolving = (action: 'retry' | 'skip', summary: string) =>
    operation({
      id: `${action}FailedEvents`,
      call: 'changeConsumer',
      method: 'POST',
      path: `/v1/consumers/{name}/${action}`,
      summary,
      rights: RIGHTS_TO_CHANGE,
      parameters: {
        name,
        customerId: z
          .string()
          .min(1)
          .optional()
          .describe("Only this customer's events. Default: all failed events."),
      },
      answer: schemas.EventCount,
      run: async (parameters, { context }) => ({ events: await change(action, parameters, context) }),
    });
  return [
    operation({
      id: 'listConsumers',
      method: 'GET',
      path: '/v1/consumers',
      summary: 'List the consumers, with their lag and failed events',
      rights: '`--operate`, or `--consumer` for the consumers to list',
      parameters: { limit: PAGE.limit.describe('Maximum number of failed events per consumer.') },
      answer: schemas.ConsumerList,
      async run({ limit }, { context }) {
        const views = await calls.listConsumers({ nodeId: undefined, consumer: undefined, limit }, context);
        return { consumers: views.map(consumerJson) };
      },
    }),
    resolving('retry', 'Retry failed events now'),
    resolving('skip', 'Give up on failed events'),
    operation({
      id: 'narrowConsumer',
      call: 'changeConsumer',
      method: 'POST',
      path: '/v1/consumers/{name}/narrow',
      summary: 'Skip the events that no running process asks for',
      rights: RIGHTS_TO_CHANGE,
      parameters: { name },
      status: 204,
      async run(parameters, { context }) {
        await change('narrow', parameters, context);
      },
    }),
    operation({
      id: 'forgetConsumer',
      call: 'changeConsumer',
      method: 'DELETE',
      path: '/v1/consumers/{name}',
      summary: 'Delete a consumer that no process uses',
      rights: RIGHTS_TO_CHANGE,
      parameters: { name },
      status: 204,
      async run(parameters, { context }) {
        await change('forget', parameters, context);
      },
    }),
  ];
}

function consumerJson(view: ConsumerView): schemas.Consumer {
  return {
    name: view.name,
    aggregates: view.aggregateTypes,
    eventTypes: view.eventTypes,
    ...(view.skipsImported && { imported: false }),
    processes: view.sessions,
    appendsBehind: view.appendsBehind,
    behindMs: view.behindMs,
    waitingCount: view.waitingCount,
    parkedCount: view.parkedCount,
    unserved: view.unserved,
    failedEvents: view.events.map((event) => ({
      customerId: event.customerId,
      aggregate: event.aggregateType,
      revision: event.revision,
      timer: event.timer || undefined,
      parked: event.isParked,
      attempts: event.attempts,
      message: event.message,
      retryAt: event.retryAtMs === 0 ? undefined : momentText(event.retryAtMs),
    })),
  };
}
