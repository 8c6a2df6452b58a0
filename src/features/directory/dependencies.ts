import type { Calls } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import type { Model } from '../../core/model/model.js';
import type { ListedPerson } from '../../core/shop/person-directory.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { Readings } from '../base/reading/readings.js';
import type { DirectoryLimits } from './limits.js';
import type { Figures } from './sort-order.js';

/** Returns a page of the ids to count. An empty `nextPageToken` ends them. */
export type IdSource = (pageToken: string, context: CallContext) => Promise<IdPage>;

interface IdPage {
  readonly ids: readonly string[];
  /** The figures of further persons. Each has only one customer, so its row need not be read. */
  readonly figures?: readonly Figures[];
  /** The share of all customers that the pages so far have covered, from 0 to 1. */
  readonly coveredShare?: number;
  readonly nextPageToken: string;
}

export interface DirectoryParts {
  /** Returns calls without rights, masks and the read log, for the counts and figures that all callers share. */
  readonly uncheckedCalls: () => Calls;
  readonly readings: Readings;
  /** The model without its reserved indexes, because the search asks every index. */
  readonly model: Model;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limits: DirectoryLimits;
  /** Lets the owners scan their partitions. Without a source, all customers are listed and read one by one. */
  readonly scan?: {
    readonly source: IdSource | undefined;
    /** A person's ids and figures, if its streams are short. Otherwise its row must be read. */
    rowAtHand(customerId: string, context: CallContext): Promise<ListedPerson | undefined>;
  };
}

/** The directory's dependencies, together with the calls of one request's caller. */
export interface CallerParts extends DirectoryParts {
  /** These calls check the caller's rights, apply masks and write the read log. */
  readonly calls: Calls;
}
