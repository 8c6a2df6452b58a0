/**
 * Old data is history, unless its sender says otherwise, and a report or a write key can declare any data as history.
 * Every write of such data is marked as an import's is, so segments record backfills, and nobody is mailed
 * (docs/reference/segments.md#loading-history).
 */
import type { CallContext } from '../customer-store.js';

/**
 * Vendors retry a webhook for up to three days, so younger facts may only be late.
 * @limit shop Age of a reported or tracked fact. An older one is history, and causes backfills.
 */
const NEWS_AGE_MS_MAX = 7 * 86_400_000;

/** Returns the request, marked as imported if its call brings history. */
export function markedIfHistory<Request extends { isImported?: boolean }>(
  request: Request,
  { isHistory }: CallContext,
): Request {
  return isHistory ? { ...request, isImported: true } : request;
}

/** @param atMs undefined for a fact of the present */
export function isOldFact(atMs: number | undefined, nowMs: number, { isHistory }: CallContext): boolean {
  return isHistory === undefined && atMs !== undefined && nowMs - atMs > NEWS_AGE_MS_MAX;
}
