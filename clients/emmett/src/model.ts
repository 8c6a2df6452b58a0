/** `ringfold-emmett/model`. A node compiles all that a model file imports, so this loads neither Emmett nor the client. */
import type { Event } from '@event-driven-io/emmett';
import { type DefinedAggregate, defineAggregate } from '../../../src/core/model/index.js';

export interface DeciderAggregateOptions<Type extends string> {
  /** The aggregate's name, and the beginning of its streams' names: 1 to 64 of `A-Z a-z 0-9 _ -`. */
  type: Type;
  /** Raise it whenever `evolve` or `initialState` changes. */
  stateVersion: number;
}

/**
 * Makes an aggregate for a model file, so that nodes fold, cache and index the states of a decider. These must be JSON.
 * @throws INVALID_MODEL
 */
export function aggregateFromDecider<const Type extends string, State, EventType extends Event>(
  { evolve, initialState }: { evolve: (state: State, event: EventType) => State; initialState: () => State },
  { type, stateVersion }: DeciderAggregateOptions<Type>,
): DefinedAggregate<Type, State, EventType> {
  const aggregate = defineAggregate<Type, State, { '*': unknown }>({
    type,
    stateVersion,
    initial: initialState(),
    events: {
      '*': {
        fold: (state, { type, data, metadata, customerId, revision }) => {
          const position = { streamName: customerId, streamPosition: BigInt(revision + 1) };
          const event = { kind: 'Event', type, data, metadata: { ...metadata, ...position } };
          // Emmett lets `evolve` change its argument; Ringfold's states are frozen.
          return evolve(structuredClone(state), event as unknown as EventType);
        },
      },
    },
  });
  return aggregate as DefinedAggregate<Type, State, EventType>;
}
