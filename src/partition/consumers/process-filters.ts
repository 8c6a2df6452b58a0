/**
 * A consumer's filter is the union of its running processes' filters, and each delivery goes to a process that asks for
 * it. If the newest process set the filter, it would flap during a deployment, and old code would get events that it
 * does not know.
 *
 * The filter changes in place, so the consumer keeps its timers. Starting again from the saved position would repeat
 * the events under way.
 */
import { accepts, type ConsumerFilter, type FilteredEvent, joinFilters } from '../../core/consumer-filter.js';
import type { ConsumerSettings } from '../../core/consumers.js';

/** The events and refusals that a process asks for. */
export type Interest = Omit<ConsumerSettings, 'name'>;

/** The filter of one or more running processes. */
export interface ProcessFilter extends Interest {
  /** When the first of these processes started, by this node's wall clock. */
  readonly beganAtMs: number;
}

/** What the running processes of a consumer ask for. During a deployment, old and new processes may differ. */
export interface Demand {
  /** The filters of the running processes. Empty if no process runs. */
  readonly filters: readonly ProcessFilter[];
  /** The filters have not changed for a while, so no process with another filter is merely reconnecting. */
  readonly isSettled: boolean;
}

export const NO_DEMAND: Demand = { filters: [], isSettled: false };

/** A consumer's filter widens at once, and narrows only when the demand has settled. */
export function filterFor({ filters, isSettled }: Demand, current: ConsumerFilter): ConsumerFilter {
  return joinFilters(isSettled ? filters : [current, ...filters]);
}

/** Whether a process asks for the event, or may yet return for it. @param current the result of `filterFor` */
export function isDemanded(
  { filters, isSettled }: Demand,
  current: ConsumerFilter,
  event: FilteredEvent,
): boolean {
  return isSettled ? filters.some((filter) => accepts(filter, event)) : accepts(current, event);
}
