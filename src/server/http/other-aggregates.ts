import { HINT_DEADLINE_MS, PAST_THE_END, withOtherAggregates } from '../../core/other-aggregates.js';
import { readableModel } from '../../core/readable-model.js';
import type { HttpEnvironment } from './environment.js';
import type { Operation } from './operation.js';
import { freshnessOf } from './shared-parameters.js';

/** Makes the read of one stream name the customer's other aggregates when it answers 404. */
export function withHint(make: (environment: HttpEnvironment) => Operation): typeof make {
  return (environment) => {
    const { calls, clock, deadlines, gate, model } = environment;
    const operation = make(environment);
    const run: Operation['run'] = (parameters: Record<string, string>, call) =>
      operation.run(parameters, call).catch(async (error) => {
        const context = { ...call.context, deadlineMs: clock.monotonicMs() + HINT_DEADLINE_MS };
        // The hint must end well before the request's deadline, which would turn the answer into 504.
        const hasTime = context.deadlineMs + HINT_DEADLINE_MS <= call.context.deadlineMs;
        if (!hasTime || !['NOT_FOUND', 'REVISION_NOT_REACHED'].includes(error.code)) throw error;
        const path = operation.path.replace('{id}', encodeURIComponent(parameters.id!));
        const read = { ...PAST_THE_END, ...freshnessOf(parameters), direction: 'forwards' } as const;
        const hinted = withOtherAggregates(error.message, [parameters.id!], parameters.aggregate!, {
          howToAsk: (aggregate) => `GET ${path}?aggregate=${aggregate}`,
          readableModel: async () => readableModel(model, gate.callerOf(context.principal)),
          async hasEvents(customerId, aggregateType) {
            const [batch] = await Array.fromAsync(
              calls.read({ customerId, aggregateType, ...read }, context),
            );
            return batch?.lastRevision !== undefined;
          },
        });
        error.message = await deadlines.race(context.deadlineMs, hinted, () => error);
        throw error;
      });
    return { ...operation, run };
  };
}
