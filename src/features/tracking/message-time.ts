import { MomentError, parseMoment } from '../../lib/moment.js';
import { TRACKING_LIMITS } from './limits.js';
import { Rejection } from './rejections.js';

/** A clock that was never set begins in 1970 or 1980. */
const EARLIEST_YEAR = 1990;
const EARLIEST_MS = Date.UTC(EARLIEST_YEAR, 0);
/** A smaller difference between two clocks is mostly time in transit. Correcting it would only blur exact times. */
const SKEW_MS_MIN = 5000;
const WITHOUT_ZONE = /[T ][\d:.]+$/;

export interface MessageTime {
  readonly occurredAtMs: number;
  /** The time by the sender's clock. Undefined if the message has none. */
  readonly statedAtMs: number | undefined;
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

/** Corrects a message's time by the skew of its sender's clock, as Segment does. @throws Rejection */
export function timeOf(
  { timestamp, originalTimestamp }: Readonly<Record<string, unknown>>,
  skewMs: number,
  receivedAtMs: number,
): MessageTime {
  const stated = timestamp ?? originalTimestamp;
  if (stated == null) return { occurredAtMs: receivedAtMs, statedAtMs: undefined };
  const statedAtMs = statedTimeOf(stated);
  // With both fields, `timestamp` was set by hand or is already corrected.
  const correctedMs = timestamp != null && originalTimestamp != null ? statedAtMs : statedAtMs + skewMs;
  if (correctedMs < EARLIEST_MS || correctedMs > receivedAtMs + TRACKING_LIMITS.aheadMsMax) {
    const when = correctedMs < EARLIEST_MS ? `before ${EARLIEST_YEAR}` : 'more than a day ahead';
    throw new Rejection(
      'bad-time',
      `timestamp is ${when}; set the sender's clock, or send sentAt from the same clock`,
    );
  }
  // The latest fact wins, so a time in the future would hide every change until then.
  return { occurredAtMs: Math.min(correctedMs, receivedAtMs), statedAtMs };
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

function momentOf(text: string): number {
  return parseMoment(!text.endsWith('Z') && WITHOUT_ZONE.test(text) ? `${text}Z` : text).getTime();
}
