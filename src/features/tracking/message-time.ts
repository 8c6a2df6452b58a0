import { MomentError, parseMoment } from '../../lib/time/moment.js';
import { Rejection } from '../write-keys/rejections.js';
import { CLOCK_CORRECTED, CLOCK_DOUBTED, type Warning } from './warnings.js';

/** Times before this year are not accepted, because a clock that was never set begins in 1970 or 1980. */
const EARLIEST_YEAR = 1990;
export const EARLIEST_MS = Date.UTC(EARLIEST_YEAR, 0);
/** A smaller difference between two clocks is mostly time in transit. Correcting it would only blur exact times. */
const SKEW_MS_MIN = 5000;
/** The longest time that a message is assumed to wait in a server library's queue, which is sent every few seconds. */
const QUEUED_MS_MAX = 60_000;
/** The longest time for which a server library is assumed to retry a request. Libraries give up within hours. */
const RETRIED_MS_MAX = 24 * 60 * 60_000;
const WITHOUT_ZONE = /[T ][\d:.]+$/;

export interface MessageTime {
  readonly occurredAtMs: number;
  /** The time by the sender's clock. Undefined if the message has none. */
  readonly statedAtMs: number | undefined;
  /** The time lay in the future, so `occurredAtMs` is the time of arrival. */
  readonly isAhead?: boolean;
}

interface Arrival {
  readonly receivedAtMs: number;
  readonly skewMs: number;
  readonly isBrowser: boolean;
}

/** The difference between this node's clock and the sender's. It is 0 if `sentAt` is missing or unreadable. */
export function skewOf(sentAt: unknown, receivedAtMs: number): number {
  if (typeof sentAt !== 'string') return 0;
  try {
    const skewMs = receivedAtMs - momentOf(sentAt);
    return Math.abs(skewMs) < SKEW_MS_MIN ? 0 : skewMs;
  } catch (thrown) {
    if (thrown instanceof MomentError) return 0;
    throw thrown;
  }
}

/** Corrects a message's time by the skew of its sender's clock. @throws Rejection */
export function timeOf(
  { timestamp, originalTimestamp }: Readonly<Record<string, unknown>>,
  arrival: Arrival,
): MessageTime & { readonly warning?: Warning } {
  const { receivedAtMs, skewMs, isBrowser } = arrival;
  const stated = timestamp ?? originalTimestamp;
  if (stated == null) return { occurredAtMs: receivedAtMs, statedAtMs: undefined };
  const statedAtMs = statedTimeOf(stated);
  // With both fields, `timestamp` was set by hand or is already corrected.
  const isFinal = skewMs === 0 || (timestamp != null && originalTimestamp != null);
  const isShifted = !isFinal && (isBrowser || !isPlausible(statedAtMs, arrival));
  const correctedMs = isShifted ? statedAtMs + skewMs : statedAtMs;
  if (correctedMs < EARLIEST_MS)
    throw new Rejection(
      'bad-time',
      `timestamp is before ${EARLIEST_YEAR}; set the sender's clock, or send sentAt from the same clock`,
    );
  // Cap the time at the arrival. The latest statement wins, so a future time would hide every change until then.
  const time = {
    occurredAtMs: Math.min(correctedMs, receivedAtMs),
    statedAtMs,
    ...(correctedMs > receivedAtMs && { isAhead: true }),
  };
  if (isFinal || isBrowser) return time;
  if (isShifted) return { ...time, warning: CLOCK_CORRECTED };
  return skewMs > RETRIED_MS_MAX ? { ...time, warning: CLOCK_DOUBTED } : time;
}

/**
 * Whether a server's stated time is kept without a correction for clock skew. Several libraries for servers retry with
 * their first `sentAt`. Taking that delay for a slow clock would put an old message after newer ones. A fast clock is
 * certain, and its whole queue is shifted, so that the queue keeps its order.
 */
function isPlausible(statedAtMs: number, { receivedAtMs, skewMs }: Arrival): boolean {
  return statedAtMs >= EARLIEST_MS && (skewMs > 0 || statedAtMs < receivedAtMs - QUEUED_MS_MAX);
}

function statedTimeOf(stated: unknown): number {
  try {
    if (typeof stated !== 'string') throw new MomentError();
    return momentOf(stated);
  } catch (thrown) {
    if (thrown instanceof MomentError) throw new Rejection('bad-time', `timestamp ${thrown.message}`);
    throw thrown;
  }
}

export function momentOf(text: string): number {
  return parseMoment(!text.endsWith('Z') && WITHOUT_ZONE.test(text) ? `${text}Z` : text).getTime();
}
