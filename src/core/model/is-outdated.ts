import type { FoldedEvent } from './aggregate.js';

/**
 * Whether an event is older than the fact in the state, as imported history can be. A fold should then leave the state
 * unchanged:
 *
 *     if (isOutdated(event, state.emailAtMs)) return state;
 *     return { ...state, email: event.data.email, emailAtMs: event.occurredAtMs };
 *
 * An event that was appended without a time has just happened, so it is never outdated.
 * @param knownAtMs when the fact in the state occurred; undefined or null if there is none yet
 */
export function isOutdated(event: FoldedEvent, knownAtMs: number | null | undefined): boolean {
  return event.isTimeGiven === true && typeof knownAtMs === 'number' && event.occurredAtMs < knownAtMs;
}
