import type { Aggregate } from '../core/model/aggregate.js';
import type { StateOf } from '../core/model/aggregate-definition.js';
import type { Model } from '../core/model/model.js';
import type { AggregateClient } from './aggregate-types.js';
import { withVersions } from './calls/typed-events.js';
import { invalid, shown } from './check-arguments.js';
import { ResultRouter } from './consume/result-router.js';
import type { ConsumeOptions, EventHandler } from './consume-types.js';
import type { Client, EventReading } from './types.js';
import type { CustomerChanges } from './value-types.js';

/** @throws INVALID_ARGUMENT when there is no such aggregate, or several and none is named */
export function aggregateOf<Defined extends Aggregate>(model: Model<Defined>, type?: string): Defined {
  const { aggregates } = model;
  const found =
    type === undefined && aggregates.length === 1
      ? aggregates[0]
      : aggregates.find((one) => one.type === type);
  if (found !== undefined) return found;
  const known = aggregates.map((one) => one.type).join(', ');
  throw invalid(`the model has the aggregates ${known}: name one of them, not ${shown(type)}`);
}

export function aggregateClient<Defined extends Aggregate>(
  client: Client,
  defined: Defined,
): AggregateClient<Defined> {
  const aggregate = defined.type;
  return {
    append: (customerId, events, options) =>
      client.append(customerId, withVersions(defined, events), { ...options, aggregate }),
    get: (customerId, options) => client.get(customerId, { ...options, aggregate }),
    getMany: (customerIds, options) => client.getMany(customerIds, { ...options, aggregate }),
    person: (who, options) => client.person(who, { ...options, aggregate }),
    write: (customerId, changes, options) =>
      client.write(customerId, withAggregates(defined, changes), options),
    update: (customerId, decide, options) =>
      client.update<StateOf<Defined>>(
        customerId,
        async (state, found) => withVersions(defined, await decide(state, found)),
        { ...options, aggregate },
      ),
    read: (customerId, options) => client.read(customerId, { ...options, aggregate }) as EventReading<never>,
    consume: (name: string, first: object, second?: object) => {
      const [options, handler] = typeof first === 'function' ? [{}, first] : [first, second];
      const router = new ResultRouter(client, defined, name);
      const own: ConsumeOptions = { ...options, aggregates: [aggregate] };
      own.onTimer &&= router.wrap(own.onTimer);
      own.onRefused &&= router.wrap(own.onRefused);
      return client.consume(name, own, router.wrap(handler as EventHandler));
    },
  };
}

/** Gives each append the name of its aggregate. Malformed changes are passed on unchanged, for the call to check. */
function withAggregates(defined: Aggregate, changes: { appends?: unknown }): CustomerChanges {
  if (!Array.isArray(changes?.appends)) return changes as CustomerChanges;
  const appends = changes.appends.map((append) => {
    if (typeof append !== 'object' || append === null) return append;
    const { aggregate = defined.type, events } = append;
    const target = aggregate === defined.type ? defined : aggregate;
    if (target?.eventVersions === undefined) return append;
    return { ...append, aggregate: target.type, events: withVersions(target, events) };
  });
  return { ...changes, appends };
}
