import type { RecordedEvent } from './customer-store.js';
import type { Aggregate } from './model/aggregate.js';
import type { StateOf } from './model/aggregate-definition.js';
import type { StreamHead } from './stream/records.js';

/** A customer as a scan of its partition has found it. What the scan cannot give must be read with ordinary calls. */
export interface ScannedCustomer {
  readonly customerId: string;
  /** The heads of the customer's streams, all read at one moment. Later events are left out. */
  readonly streams: readonly StreamHead[];
  /** A stream's events as stored, oldest first. Undefined if it is long, or has lost its first events. */
  events(aggregateType: string): readonly RecordedEvent[] | undefined;
  /**
   * Folds a stream. Undefined if `events` cannot return it, or the fold fails. A missing stream has the initial state
   * and no revision.
   */
  folded<Defined extends Aggregate>(aggregate: Defined): ScannedState<StateOf<Defined>> | undefined;
}

export interface ScannedState<State> {
  /** It is shared: never change it. */
  readonly state: State;
  readonly revision: number | undefined;
}
