/**
 * A report or a write key can say that its data is history. Every write of such a call is marked as an import's is, so
 * segments record backfills, and nobody is mailed (docs/reference/segments.md#loading-history).
 */
import type { CallContext } from '../customer-store.js';

/** Vendors retry a webhook for up to three days, so younger facts may only be late. */
const NEWS_AGE_MS_MAX = 7 * 86_400_000;

export const OLD_FACT = {
  code: 'old-fact',
  message:
    'This happened over a week ago, but segments treat it as new, which may send mail. Load old data with `ringfold import`, with "history": true in a report, or with a write key that has --history.',
} as const;

/** Returns the request, marked as imported if its call brings history. */
export function markedIfHistory<Request extends { isImported?: boolean }>(
  request: Request,
  { isHistory }: CallContext,
): Request {
  return isHistory ? { ...request, isImported: true } : request;
}

export interface SegmentUse {
  /** Whether any segment is defined, as far as this node knows. It makes no call. */
  readonly hasSegments?: (() => boolean) | undefined;
}

/** Whether a newly stored fact needs the warning `OLD_FACT`. Its sender avoids that by saying what the fact is. */
export function isUndeclaredHistory(ageMs: number, use: SegmentUse, { isHistory }: CallContext): boolean {
  return isHistory === undefined && ageMs > NEWS_AGE_MS_MAX && use.hasSegments?.() === true;
}
