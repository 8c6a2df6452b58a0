/** Where a forwarder keeps its state. The console reads it too, so this module has no imports. */

/**
 * The prefix of the customer ids under which `ringfold forward` keeps its values. Callers can use these ids, but lists
 * omit them.
 */
export const FORWARDER_ID_PREFIX = 'ringfold-forward/';

export const CHECKPOINT_VALUE = 'forward-removals';
export const PAUSE_VALUE = 'forward-pause';
/** The name of the forwarded segment. Only the console reads it, because the consumer's filter does not name it. */
export const SEGMENT_VALUE = 'forward-segment';

export function stateCustomerId(forwarder: string): string {
  return `${FORWARDER_ID_PREFIX}${forwarder}`;
}

/** Why a forwarder holds an event back. `ringfold status` finds the options in it with `neededOptionsIn`. */
export function undecidedReason(options: readonly ('--destination' | '--category')[]): string {
  return `a tracked message refuses some receivers, so the forwarder needs ${options.join(' and ')}`;
}

/** Returns only the options, because other failures may quote customers' data, which a status must not hold. */
export function neededOptionsIn(failure: string): string | undefined {
  return /the forwarder needs (--destination and --category|--destination|--category)$/.exec(failure)?.[1];
}
