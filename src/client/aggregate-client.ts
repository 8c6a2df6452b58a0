import type { Aggregate } from '../core/model/aggregate.js';
import type { StateOf } from '../core/model/aggregate-definition.js';
import type { Model } from '../core/model/model.js';
import type { AggregateClient } from './aggregate-types.js';
import { invalid, shown } from './check-arguments.js';
import type { EventHandler } from './consume-types.js';
import type { Client, EventReading, NewEvent } from './types.js';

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
    update: (customerId, decide, options) =>
      client.update<StateOf<Defined>>(
        customerId,
        async (state, found) => withVersions(defined, await decide(state, found)),
        { ...options, aggregate },
      ),
    read: (customerId, options) => client.read(customerId, { ...options, aggregate }) as EventReading<never>,
    consume: (name: string, first: object, second?: object) => {
      const [options, handler] = typeof first === 'function' ? [{}, first] : [first, second];
      return client.consume(name, { ...options, aggregates: [aggregate] }, handler as EventHandler);
    },
  };
}

/**
 * Sets the newest version on events for which the node would assume an older one, because typed data has the newest
 * shape. Other input is passed on unchanged, for the call to check.
 */
function withVersions({ defaultVersions, eventVersions }: Aggregate, events: unknown): NewEvent | NewEvent[] {
  const versioned = (event: NewEvent) =>
    defaultVersions?.has(event?.type) && event.version === undefined
      ? { ...event, version: eventVersions.get(event.type) }
      : event;
  return Array.isArray(events) ? events.map(versioned) : versioned(events as NewEvent);
}
