/** The precedence of lists without a date. docs/reference/import-customers.md states the rules. */
import { compareConsents, consentEvents } from './consent-difference.js';
import { consentIn } from './dated-row.js';
import {
  deciding,
  fieldOf,
  GIVEN,
  isAboutConsent,
  isAboutTraits,
  type ListHistory,
  listDateOf,
  WITHDRAWN,
} from './list-history.js';
import type { RowEvent } from './list-row.js';
import { compareNotes, compareProfile, compareTags } from './profile-difference.js';
import { type ComparedRow, noDifference, type RowDifference } from './row-difference.js';
import { compareTraits } from './trait-difference.js';

export function compareRow(compared: ComparedRow): RowDifference {
  const difference = noDifference();
  const steps = compared.history.isMasked
    ? [compareKeys, compareConsents]
    : [compareProfile, compareTraits, compareConsents, compareTags, compareNotes];
  for (const step of steps) step(compared, difference);
  return difference;
}

/** A masked account sees only which keys are taken. */
function compareKeys({ events, history }: ComparedRow, difference: RowDifference): void {
  for (const event of events) {
    if (isAboutConsent(event)) continue;
    const isStored = history.events.some(({ appendId }) => appendId === event.appendId);
    if (isAboutTraits(event)) difference.skipped.push(['traits-masked', event]);
    else (isStored ? difference.repeated : difference.added).push(event);
  }
  difference.remarks.push('not-compared');
}

/** Whether an event of a removed row could bring erased data back. Traits, and the consents of dated lists, leave no key. */
export function mayBeErased(event: RowEvent, { events }: ListHistory): boolean {
  return (
    isAboutTraits(event) || (event.type === GIVEN && (event.occurredAtMs ?? 0) < events[0]!.recordedAtMs)
  );
}

/**
 * Returns each answer with a date of its own that would end a withdrawal, or replace that of a dated list. Only a node
 * knows if the withdrawal was repeated later.
 */
export function renewedConsents(
  { history }: ComparedRow,
  { added }: RowDifference,
  nowMs: number,
): RowEvent[] {
  const consents = added.filter(isAboutConsent);
  return consents.filter((event) => {
    const purpose = fieldOf(event, 'purpose');
    const stored = deciding(consentEvents(history.events, purpose));
    if (stored?.type !== WITHDRAWN || event.occurredAtMs === undefined || event.occurredAtMs > nowMs)
      return false;
    const isAlone = consents.every((other) => other === event || fieldOf(other, 'purpose') !== purpose);
    return event.type === GIVEN || (isAlone && listDateOf(stored) !== undefined);
  });
}

/** Leaves these dated consents to the node. */
export function withConsentsStated(difference: RowDifference, consents: readonly RowEvent[]): RowDifference {
  return {
    ...difference,
    added: difference.added.filter((event) => !consents.includes(event)),
    statement: {
      profile: {},
      consents: consents.map(consentIn),
      asOfMs: consents[0]!.occurredAtMs!,
      isDated: true,
    },
  };
}
