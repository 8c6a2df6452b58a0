import { TAG_EVENTS } from '../tags.js';
import {
  fieldOf,
  GIVEN,
  isAboutConsent,
  isFromTable,
  type ListHistory,
  latestEventOf,
  listDateOf,
  WITHDRAWN,
} from './list-history.js';
import { REFUSED_FIELD, type RowEvent, type StoredEvent } from './list-row.js';
import type { ComparedRow, RowDifference } from './row-difference.js';

/** Returns the consent events for one purpose. */
export function consentEvents(events: readonly StoredEvent[], purpose: unknown): StoredEvent[] {
  return events.filter((event) => isAboutConsent(event) && fieldOf(event, 'purpose') === purpose);
}

/** Compares the consents of a row with the stored ones. If their order in time is unknown, a refusal wins. */
export function compareConsents(
  { events, row, history, isTruncated = false }: ComparedRow,
  difference: RowDifference,
): void {
  const stated = events.filter(isAboutConsent);
  for (const event of stated) {
    const purpose = fieldOf(event, 'purpose');
    const consent = new StoredConsent(purpose, history, isTruncated, difference);
    const isContradicted = stated.some(
      (other) => other.type === WITHDRAWN && fieldOf(other, 'purpose') === purpose,
    );
    if (event.type === WITHDRAWN) consent.withdraw(event);
    else if (isContradicted && event.occurredAtMs === undefined)
      difference.skipped.push(['withdrawal-stands', event]);
    else consent.give(event);
  }
  for (const [purpose, answer] of row.refusals) {
    if (stated.some((event) => fieldOf(event, 'purpose') === purpose)) continue;
    new StoredConsent(purpose, history, isTruncated, difference).refuse(answer === 'blank' ? answer : 'no');
  }
}

class StoredConsent {
  readonly #history: ListHistory;
  readonly #difference: RowDifference;
  readonly #events: readonly StoredEvent[];
  readonly #own: readonly StoredEvent[];
  readonly #deciding: StoredEvent | undefined;
  readonly #withdrawal: RowEvent;
  /** Whether retention may have dropped a consent that still counts. An opt-out is then stored as a change. */
  readonly #isUnknown: boolean;

  constructor(purpose: unknown, history: ListHistory, isTruncated: boolean, difference: RowDifference) {
    this.#history = history;
    this.#difference = difference;
    this.#events = consentEvents(history.events, purpose);
    this.#own = this.#events.filter((event) => history.isOwn(event));
    this.#deciding = latestEventOf(this.#events);
    this.#withdrawal = { type: WITHDRAWN, data: { purpose } };
    this.#isUnknown = isTruncated && this.#deciding === undefined;
  }

  give(event: RowEvent): void {
    const { added, changes, repeated, skipped, remarks } = this.#difference;
    const last = this.#deciding;
    const wasOverridden = last !== undefined && isUndatedYes(last);
    const withdrawal = latestEventOf(this.#events.filter((other) => !isUndatedYes(other)));
    if (withdrawal?.type === WITHDRAWN && !isAfter(event, withdrawal)) {
      skipped.push(['withdrawal-stands', event]);
      if (!wasOverridden) return;
      changes.push(this.#withdrawal);
      remarks.push('withdrawal-restored');
    } else if (event.occurredAtMs === undefined ? this.#own.at(-1)?.type === GIVEN : this.#has(event))
      repeated.push(event);
    else if (event.occurredAtMs === undefined && last === undefined) this.#giveFirst(event);
    else added.push(event);
  }

  /**
   * Handles an undated yes for a purpose without consent events. It overrides an earlier no from the same list. A no
   * from another list wins, because nothing says which is newer.
   */
  #giveFirst(event: RowEvent): void {
    const { added, skipped, remarks } = this.#difference;
    const refusals = this.#history.events.filter(({ metadata }) =>
      [metadata[REFUSED_FIELD]].flat().includes(fieldOf(event, 'purpose')),
    );
    const hasChanged = refusals.some((refusal) => this.#history.isOwn(refusal));
    if (hasChanged) remarks.push('given-after-no');
    if (hasChanged || refusals.length === 0) added.push(event);
    else skipped.push(['refusal-stands', event]);
  }

  /**
   * Handles an explicit opt-out. It is stored even if there is no consent, so that another list's yes cannot override
   * it.
   */
  withdraw(event: RowEvent): void {
    const { added, changes, repeated, remarks } = this.#difference;
    const last = this.#deciding;
    if (this.#isUnknown) {
      changes.push(event);
      return;
    }
    if (event.occurredAtMs === undefined) {
      if (last?.type === GIVEN) this.refuse('no');
      else (last === undefined ? added : repeated).push(event);
      return;
    }
    const isNew = !this.#has(event);
    (isNew ? added : repeated).push(event);
    if (last?.type !== GIVEN) return;
    const isOlder = event.occurredAtMs < last.occurredAtMs;
    if (isOlder && isUndatedYes(last)) changes.push(this.#withdrawal);
    if (isOlder ? isUndatedYes(last) : isNew) remarks.push('consent-withdrawn');
  }

  /**
   * Handles a no or an empty cell. It can end a consent, but not one that the customer gave after this list first said
   * no.
   */
  refuse(answer: 'no' | 'blank'): void {
    const last = this.#deciding;
    if (this.#isUnknown && answer === 'no') this.#difference.changes.push(this.#withdrawal);
    if (last?.type !== GIVEN) return;
    const lastOwn = this.#own.at(-1);
    if (lastOwn?.type !== GIVEN) {
      if (answer === 'blank') return;
      // Find when this list first said no. An undated import that stored no consent must have said no. That does not
      // hold for a dated one, whose repeated yes leaves no event. Tag events prove no import, because webhooks write
      // them too.
      const firstImport = this.#history.own.find(({ type }) => !TAG_EVENTS.includes(type));
      const saidNo = lastOwn ?? (this.#history.latestDateMs === undefined ? firstImport : undefined);
      const isOldNo =
        saidNo !== undefined && listDateOf(saidNo) === undefined && saidNo.revision < last.revision;
      if (isOldNo) {
        this.#difference.skipped.push(['consent-stands', this.#withdrawal]);
        return;
      }
    }
    this.#difference.changes.push(this.#withdrawal);
    this.#difference.remarks.push('consent-withdrawn');
  }

  #has({ type, occurredAtMs }: RowEvent): boolean {
    return this.#events.some((event) => event.type === type && event.occurredAtMs === occurredAtMs);
  }
}

/** Whether an event is an undated consent that an earlier release has imported, and dated at the time of the import. */
function isUndatedYes(event: StoredEvent): boolean {
  return event.type === GIVEN && !event.isTimeGiven && isFromTable(event);
}

function isAfter({ occurredAtMs }: RowEvent, stored: StoredEvent): boolean {
  return occurredAtMs !== undefined && occurredAtMs > stored.occurredAtMs;
}
