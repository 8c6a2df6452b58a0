/**
 * The one rule for times in the future: a fact that is dated well past its recording counts as of its recording.
 * The latest fact wins, so such a time would otherwise block every change until it has come. An event keeps the time
 * that was given, and whatever folds or compares events applies the rule.
 */

/** @limit shop Time by which a fact may be dated ahead of the node's clock. It then counts as of its arrival. */
export const CLOCK_SKEW_MS_MAX = 300_000;

interface Times {
  readonly occurredAtMs: number;
  readonly recordedAtMs: number;
}

export function isAhead(atMs: number, recordedAtMs: number): boolean {
  return atMs > recordedAtMs + CLOCK_SKEW_MS_MAX;
}

export function countedMs(atMs: number, recordedAtMs: number): number {
  return isAhead(atMs, recordedAtMs) ? recordedAtMs : atMs;
}

export function countedAtMs({ occurredAtMs, recordedAtMs }: Times): number {
  return countedMs(occurredAtMs, recordedAtMs);
}

/** Returns the event as folds see it. */
export function asCounted<Event extends Times>(event: Event): Event {
  const { occurredAtMs, recordedAtMs } = event;
  return isAhead(occurredAtMs, recordedAtMs)
    ? { ...event, occurredAtMs: recordedAtMs, statedAtMs: occurredAtMs }
    : event;
}

/**
 * Whether a fact that has just happened may follow one with a later date. That date has not come yet, so it is from a
 * clock that is fast, but within the limit.
 */
export function mayFollow(atMs: number, laterAtMs: number, recordedAtMs: number): boolean {
  return atMs <= recordedAtMs && recordedAtMs < laterAtMs && !isAhead(laterAtMs, atMs);
}
