import type { BackfillCause } from '../model/segment-events.js';

/** Marks a change of membership as a backfill with this cause, if the new result already held at `untilMs`. */
export interface Backfill {
  readonly cause: BackfillCause;
  readonly untilMs: number;
}

/** A `backfill-left` that another evaluation was about to write at `atMs`. */
export interface Leaving {
  readonly segment: string;
  readonly cause: BackfillCause;
  readonly atMs: number;
}

/** Why a person is evaluated. */
export interface Trigger {
  /** The events from this time on may not have been evaluated yet. */
  readonly sinceMs: number;
  /** When the first event that has triggered the evaluation was recorded. */
  readonly eventAtMs?: number | undefined;
  readonly backfill: Backfill | undefined;
  readonly leavings?: readonly Leaving[];
}

/** Merges two triggers, so that one evaluation serves both. */
export function joinTriggers(earlier: Trigger, later: Trigger): Trigger {
  const sinceMs = Math.min(earlier.sinceMs, later.sinceMs);
  const leavings = [...(earlier.leavings ?? []), ...(later.leavings ?? [])];
  const eventAtMs = earlier.eventAtMs ?? later.eventAtMs;
  return { sinceMs, eventAtMs, backfill: later.backfill ?? earlier.backfill, leavings };
}
