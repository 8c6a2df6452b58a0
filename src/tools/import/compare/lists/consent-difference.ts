import type { NewEvent, RecordedEvent } from '../../../../client/types.js';
import { isOutdated } from '../../../../core/model/is-outdated.js';
import { asFolded, fieldOf, isFromTable, type ListHistory } from './list-history.js';
import {
  CONSENT_STANDS,
  CONSENT_WITHDRAWN,
  GIVEN_AFTER_NO,
  REFUSAL_STANDS,
  WITHDRAWAL_RESTORED,
  WITHDRAWAL_STANDS,
} from './list-remarks.js';
import { type ListRow, REFUSED_FIELD } from './list-row.js';
import type { RowDifference } from './row-difference.js';

export const GIVEN = 'consent-given';
export const WITHDRAWN = 'consent-withdrawn';

/** Returns the consent events for one purpose. */
export function consentEvents(events: readonly RecordedEvent[], purpose: unknown): RecordedEvent[] {
  return events.filter(
    (event) => (event.type === GIVEN || event.type === WITHDRAWN) && fieldOf(event, 'purpose') === purpose,
  );
}

/** Returns the event that decides a fact: the newest by time, as in the built-in folds. */
export function deciding(events: readonly RecordedEvent[]): RecordedEvent | undefined {
  let newest: RecordedEvent | undefined;
  for (const event of events) if (!isOutdated(asFolded(event), newest?.occurredAt.getTime())) newest = event;
  return newest;
}

/** Compares the consents of a row with the stored ones. If their order in time is unknown, a refusal wins. */
export function compareConsents(
  events: readonly NewEvent[],
  { refusals }: ListRow,
  history: ListHistory,
  difference: RowDifference,
): void {
  const stated = events.filter(({ type }) => type === GIVEN || type === WITHDRAWN);
  for (const event of stated) {
    const purpose = fieldOf(event, 'purpose');
    const consent = new StoredConsent(purpose, history, difference);
    const isContradicted = stated.some(
      (other) => other.type === WITHDRAWN && fieldOf(other, 'purpose') === purpose,
    );
    if (event.type === WITHDRAWN) consent.withdraw(event);
    else if (isContradicted && event.occurredAt === undefined)
      difference.skipped.push([WITHDRAWAL_STANDS, event]);
    else consent.give(event);
  }
  for (const [purpose, answer] of refusals) {
    if (stated.some((event) => fieldOf(event, 'purpose') === purpose)) continue;
    new StoredConsent(purpose, history, difference).refuse(answer);
  }
}

class StoredConsent {
  readonly #history: ListHistory;
  readonly #difference: RowDifference;
  readonly #events: readonly RecordedEvent[];
  readonly #own: readonly RecordedEvent[];
  readonly #deciding: RecordedEvent | undefined;
  readonly #withdrawal: NewEvent;

  constructor(purpose: unknown, history: ListHistory, difference: RowDifference) {
    this.#history = history;
    this.#difference = difference;
    this.#events = consentEvents(history.events, purpose);
    this.#own = this.#events.filter((event) => history.isOwn(event));
    this.#deciding = deciding(this.#events);
    this.#withdrawal = { type: WITHDRAWN, data: { purpose } };
  }

  give(event: NewEvent): void {
    const { added, changes, repeated, skipped, remarks } = this.#difference;
    const last = this.#deciding;
    const wasOverridden = last !== undefined && isUndatedYes(last);
    const withdrawal = deciding(this.#events.filter((other) => !isUndatedYes(other)));
    if (withdrawal?.type === WITHDRAWN && !isAfter(event, withdrawal)) {
      skipped.push([WITHDRAWAL_STANDS, event]);
      if (!wasOverridden) return;
      changes.push(this.#withdrawal);
      remarks.push(WITHDRAWAL_RESTORED);
    } else if (event.occurredAt === undefined ? this.#own.at(-1)?.type === GIVEN : this.#has(event))
      repeated.push(event);
    else if (event.occurredAt === undefined && last === undefined) this.#giveFirst(event);
    else added.push(event);
  }

  /** Exports of the same list are ordered by their imports. Different lists have no order, so a refusal wins. */
  #giveFirst(event: NewEvent): void {
    const { added, skipped, remarks } = this.#difference;
    const refusals = this.#history.events.filter(({ metadata }) =>
      [metadata[REFUSED_FIELD]].flat().includes(fieldOf(event, 'purpose')),
    );
    const hasChanged = refusals.some((refusal) => this.#history.isOwn(refusal));
    if (hasChanged) remarks.push(GIVEN_AFTER_NO);
    if (hasChanged || refusals.length === 0) added.push(event);
    else skipped.push([REFUSAL_STANDS, event]);
  }

  /**
   * The row says that the customer opted out. This is stored even without a consent, so it holds against other lists.
   */
  withdraw(event: NewEvent): void {
    const { added, changes, repeated, remarks } = this.#difference;
    const last = this.#deciding;
    if (event.occurredAt === undefined) {
      if (last?.type === GIVEN) this.refuse('no');
      else (last === undefined ? added : repeated).push(event);
      return;
    }
    const isNew = !this.#has(event);
    (isNew ? added : repeated).push(event);
    if (last?.type !== GIVEN) return;
    const isOlder = new Date(event.occurredAt) < last.occurredAt;
    if (isOlder && isUndatedYes(last)) changes.push(this.#withdrawal);
    if (isOlder ? isUndatedYes(last) : isNew) remarks.push(CONSENT_WITHDRAWN);
  }

  /** The row does not say yes. This ends a consent, but the customer can give a new one later. */
  refuse(answer: 'no' | 'blank'): void {
    const last = this.#deciding;
    if (last?.type !== GIVEN) return;
    const lastOwn = this.#own.at(-1);
    if (lastOwn?.type !== GIVEN) {
      if (answer === 'blank') return;
      const saidNo = lastOwn ?? this.#history.own[0];
      if (saidNo !== undefined && saidNo.revision < last.revision && !this.#history.isMasked) {
        this.#difference.skipped.push([CONSENT_STANDS, this.#withdrawal]);
        return;
      }
    }
    this.#difference.changes.push(this.#withdrawal);
    this.#difference.remarks.push(CONSENT_WITHDRAWN);
  }

  #has({ type, occurredAt }: NewEvent): boolean {
    const atMs = new Date(occurredAt!).getTime();
    return this.#events.some((event) => event.type === type && event.occurredAt.getTime() === atMs);
  }
}

/** Older versions stored an undated consent with the time of the import. */
function isUndatedYes(event: RecordedEvent): boolean {
  return event.type === GIVEN && !event.isTimeGiven && isFromTable(event);
}

function isAfter({ occurredAt }: NewEvent, stored: RecordedEvent): boolean {
  return occurredAt !== undefined && new Date(occurredAt) > stored.occurredAt;
}
