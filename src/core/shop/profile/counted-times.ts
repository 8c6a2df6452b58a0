/**
 * Applies the rule for times in the future to a statement. It never turns a withdrawal into a consent:
 * - A withdrawal keeps its time, so that an earlier consent from the same fast clock loses, whenever it arrives.
 * - A consent counts as one without a date. Otherwise each repeat would be a new decision, and undo an opt-out.
 */
import { countedMs, isAhead } from '../../event-time.js';
import type { ProfileStatement, StatedConsent } from './decide.js';

/**
 * No time zone explains more. A withdrawal that is further ahead counts as of its arrival, because a wrong year must not
 * bind an address for ever. A consent that is further ahead overrides no withdrawal.
 */
export const WRONG_ZONE_MS_MAX = 86_400_000;

export function withCountedTimes(statement: ProfileStatement, nowMs: number): ProfileStatement {
  const { registeredAtMs } = statement;
  const asOfMs = countedMs(statement.asOfMs, nowMs);
  const counted = (consent: StatedConsent): StatedConsent => {
    const statedAtMs = consent.atMs ?? statement.asOfMs;
    if (!isAhead(statedAtMs, nowMs)) return consent;
    const isOrdered = statedAtMs <= nowMs + WRONG_ZONE_MS_MAX;
    if (!consent.isGiven) return { ...consent, atMs: isOrdered ? statedAtMs : nowMs };
    return { ...consent, atMs: asOfMs, basis: 'undated', aheadAtMs: isOrdered ? statedAtMs : null };
  };
  return {
    ...statement,
    asOfMs,
    receivedAtMs: nowMs,
    registeredAtMs: registeredAtMs && countedMs(registeredAtMs, nowMs),
    consents: statement.consents.map(counted),
  };
}

export function hasTimeAhead({ asOfMs, registeredAtMs, consents }: ProfileStatement, nowMs: number): boolean {
  return isAhead(Math.max(asOfMs, registeredAtMs ?? 0, ...consents.map(({ atMs }) => atMs ?? 0)), nowMs);
}
