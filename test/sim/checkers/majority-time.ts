import type { LogEntry } from '../../../src/core/stream/log-entry.js';
import { ageText } from '../../../src/lib/time/duration.js';
import { Violation } from './violation.js';

/** Values, events and timers get this lifetime where dates are wrong. No run reaches its end, but a wrong date does. */
export const DISTANT_MS = 14 * 86_400_000;
/** The name of a timer that is due after `DISTANT_MS`. */
export const DISTANT_TIMER = 'distant';

/** An entry may be applied long after it was dated, but no run takes this long. */
const TOLERANCE_MS = 3_600_000;

/**
 * Nothing expires, is truncated or is dated by a clock that the majority contradicts. An entry carries the time by which
 * its leader has decided it.
 */
export function checkDated(entry: LogEntry, majorityMs: number): void {
  const offsetMs = entry.stampedAtMs - majorityMs;
  if (Math.abs(offsetMs) <= TOLERANCE_MS) return;
  const offset = `${ageText(Math.abs(offsetMs))} ${offsetMs > 0 ? 'ahead of' : 'behind'} the majority`;
  throw new Violation('majority-time', `${actionOf(entry)} by a clock that is ${offset}`);
}

export function checkFired(timer: string, key: string): void {
  if (timer === DISTANT_TIMER) throw new Violation('majority-time', `a timer of ${key} has fired days early`);
}

function actionOf(entry: LogEntry): string {
  if (entry.kind === 'cut') return `the stream of ${entry.customerId} was truncated`;
  const isExpiry = entry.kind === 'append' && entry.actor === '' && entry.streams.length === 0;
  return isExpiry
    ? `a value of ${entry.customerId} has expired`
    : `an entry of the kind '${entry.kind}' was dated`;
}
