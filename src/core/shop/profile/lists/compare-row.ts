/**
 * Compares a row of an imported customer list with the customer's stored events. Without `--as-of`, nothing says
 * whether the row is newer than the store. So it is compared with what the same list said at its last import, and only
 * a difference from that counts as a change. The row of a dated list becomes a statement instead (`dated-row.ts`).
 *
 * Invariants for undated lists (docs/reference/import-customers.md has the rules for users):
 * - An unchanged cell does not undo a change that another source has made to the profile.
 * - A changed cell replaces a value from a program or a dated list only with `--on-change correct`.
 * - A consent without a date never overrides a withdrawal.
 *
 * Each event names its list in the metadata field `list`, so the import needs no state of its own. A change gets the
 * time of the import, and is appended with an expected revision.
 */
import { compareConsents, consentEvents } from './consent-difference.js';
import { consentIn } from './dated-row.js';
import {
  fieldOf,
  GIVEN,
  isAboutConsent,
  isAboutTraits,
  type ListHistory,
  latestEventOf,
  listDateOf,
  WITHDRAWN,
} from './list-history.js';
import type { RowEvent } from './list-row.js';
import { compareNotes, compareProfile, compareTags } from './profile-difference.js';
import { type ComparedRow, noDifference, type RowDifference } from './row-difference.js';
import { compareTraits } from './trait-difference.js';

export function compareRow(compared: ComparedRow): RowDifference {
  const difference = noDifference();
  const steps = [compareProfile, compareTraits, compareConsents, compareTags, compareNotes];
  for (const step of steps) step(compared, difference);
  return difference;
}

/**
 * Whether an event in the row of a once removed customer could bring erased data back. Traits and the consents of dated
 * lists have no append id by which the node could recognise them.
 */
export function mayBeErased(event: RowEvent, { events }: ListHistory): boolean {
  return (
    isAboutTraits(event) || (event.type === GIVEN && (event.occurredAtMs ?? 0) < events[0]!.recordedAtMs)
  );
}

/**
 * Returns the row's dated consent events that would override a stored withdrawal. The node must decide on them, because
 * only it knows whether the withdrawal was repeated later.
 */
export function renewedConsents(
  { history }: ComparedRow,
  { added }: RowDifference,
  nowMs: number,
): RowEvent[] {
  const consents = added.filter(isAboutConsent);
  return consents.filter((event) => {
    const purpose = fieldOf(event, 'purpose');
    const stored = latestEventOf(consentEvents(history.events, purpose));
    if (stored?.type !== WITHDRAWN || event.occurredAtMs === undefined || event.occurredAtMs > nowMs)
      return false;
    const isAlone = consents.every((other) => other === event || fieldOf(other, 'purpose') !== purpose);
    return event.type === GIVEN || (isAlone && listDateOf(stored) !== undefined);
  });
}

/** Moves these consent events into a statement, so that the node decides on them. */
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
