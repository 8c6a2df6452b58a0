/**
 * Old data is history, unless its sender says otherwise, and a report or a write key can declare any data as history.
 * Every write of such data is marked as an import's is, so segments record backfills, and nobody is mailed
 * (docs/reference/segments.md#loading-history).
 */
import type { CallContext } from '../customer-store.js';
import type { ProfileEvent } from './profile/change.js';
import type { ProfileStatement } from './profile/decide.js';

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

/**
 * A sync repeats old consents beside new values, so only a consent that is stored now makes its write history. The
 * write stays news if it also stores a recent registration or consent, which the statement itself has dated.
 */
export function bringsOldConsent(
  events: readonly ProfileEvent[],
  { registeredAtMs, consents }: ProfileStatement,
  nowMs: number,
  context: CallContext,
): boolean {
  const isOld = ({ occurredAtMs }: ProfileEvent) => isOldFact(occurredAtMs, nowMs, context);
  const isDated = ({ type, occurredAtMs }: ProfileEvent) =>
    type === 'registered'
      ? occurredAtMs === registeredAtMs
      : type === 'consent-given' &&
        consents.some(({ isGiven, atMs, basis }) => isGiven && basis !== 'undated' && atMs === occurredAtMs);
  return (
    events.some((event) => event.type === 'consent-given' && isOld(event)) &&
    !events.some((event) => isDated(event) && !isOld(event))
  );
}
