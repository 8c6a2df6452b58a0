import type { RecordedEvent } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { EMPTY_STATEMENT } from '../../../core/shop/profile/address-opt-outs.js';
import { eventTypeOf } from '../../../core/shop/profile/change.js';
import { withdrawalsOf } from '../../../core/shop/profile/decide.js';
import { pathOf } from '../../../core/shop/profile/facts.js';
import { WITHDRAWN } from '../../../core/shop/profile/lists/list-history.js';
import {
  type FactOutcome,
  outcomesOf,
  storesFact,
} from '../../../core/shop/profile/lists/statement-outcome.js';
import type { ReportResult } from '../../../core/shop/reports.js';
import { removalPositionOf } from '../../../core/stream/removal-guard.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { isSame } from '../../../lib/json/json-equality.js';
import { counted } from '../../../lib/text/printable.js';
import type { Fates } from '../append-fate.js';
import type { CompareResult } from '../compare/compare-result.js';
import { datedWithdrawals, hasStatedYesAfter, isLaterThanStored } from '../compare/late-withdrawals.js';
import { storedEventOf } from '../compare/lists/list-events.js';
import { listRemark } from '../compare/lists/list-remarks.js';
import type { RowStatement } from '../compare/lists/row-statement.js';
import { mayOverrideStatement } from '../compare/restated-contacts.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import { StreamOverlay } from '../compare/stream-overlay.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Identities } from '../resolve/identity-calls.js';
import type { GuardedWrites } from './guarded-writes.js';

const CUSTOMERS_AT_ONCE_MAX = 32;
/** The node's warnings that an import counts field by field. */
const COUNTED_WARNINGS = ['outdated', 'too-many-traits'];
/** The node's warnings about rows that are stored in full. */
const DOUBT_WARNINGS = [
  'after-redaction',
  'email-deleted',
  'withdrawal-overridden',
  'consent-stands',
  'consent-overridden',
];

/** Sends the statements of list rows to the node, and counts what became of them. */
export class StatementWriter {
  readonly #writes: GuardedWrites;
  readonly #streams: StoredStreams;
  readonly #result: CompareResult;

  constructor(writes: GuardedWrites, streams: StoredStreams, result: CompareResult) {
    this.#writes = writes;
    this.#streams = streams;
    this.#result = result;
  }

  /** @param fates holds the fates of the rows' appends; the fates of the statements are added to it */
  async write(statements: readonly RowStatement[], fates: Fates): Promise<void> {
    if (statements.length === 0) return;
    const streams = await this.#streams.read(statements.map(({ append }) => append));
    const byCustomer = [...Map.groupBy(statements, ({ append }) => append.customerId).values()];
    let hasFailed = false;
    await mapInBatches(byCustomer, CUSTOMERS_AT_ONCE_MAX, async (rows) => {
      const stream = streams.get(rows[0]!.append)!;
      const overlay = new StreamOverlay(stream);
      for (const whole of rows) {
        const row = usablePart(whole, fates, stream.status === 'removed');
        // Send nothing more after a retryable failure. It ends the import, and each call would wait for its deadline.
        if (row === undefined || hasFailed) continue;
        const answer = await this.#writes.report(row);
        if (answer instanceof RingfoldError) {
          fates.set(row.append, answer);
          hasFailed ||= answer.retryable;
          continue;
        }
        const written = this.#account(row, answer, overlay.events);
        if (written.events.length > 0) fates.set(written, 'written');
        overlay.plan(written);
      }
    });
  }

  /**
   * An old order may have overwritten a newer name or email address. This sends an empty statement for such a customer,
   * which makes the node store the newer value again.
   */
  async restoreAfter(fates: Fates, identities: Identities | undefined): Promise<void> {
    const doubtful = [...fates].flatMap(([append, fate]) =>
      fate === 'written' &&
      mayOverrideStatement(
        append,
        this.#streams.seenIn(append),
        identities?.hasLinked(append.customerId) === true,
      )
        ? append
        : [],
    );
    const byCustomer = [...Map.groupBy(doubtful, ({ customerId }) => customerId).values()];
    // Ignore failures, because the orders are already stored. The customer's next statement also restores the value.
    await mapInBatches(byCustomer, CUSTOMERS_AT_ONCE_MAX, ([append]) =>
      this.#writes.report({ append: append!, statement: EMPTY_STATEMENT, metadata: {} }),
    );
  }

  /**
   * A fold ignores a withdrawal that is older than a yes, although that yes may only be a repeat. Only the node can tell,
   * so such withdrawals are also sent as statements. So is a later withdrawal that has the key of a stored one.
   */
  async stateWithdrawals(fates: Fates, identities: Identities | undefined): Promise<void> {
    const rows = [...fates].flatMap(([append, fate]) =>
      fate === 'written' || fate === 'repeated' ? datedWithdrawals(append) : [],
    );
    if (rows.length === 0) return;
    const streams = await this.#streams.readIfAllowed(rows.map(({ append }) => append));
    const doubtful = rows.filter(
      ({ append, statement }) =>
        // The yes may also be in the stream of a linked customer.
        (identities !== undefined && fates.get(append) === 'written') ||
        hasStatedYesAfter(streams?.get(append)?.events ?? [], statement.asOfMs) ||
        (fates.get(append) === 'repeated' &&
          isLaterThanStored(streams?.get(append)?.events ?? [], statement)),
    );
    await mapInBatches(doubtful, CUSTOMERS_AT_ONCE_MAX, async (row) => {
      const answer = await this.#writes.report(row);
      if (answer instanceof RingfoldError) {
        // Any other failure means that the cluster or the account cannot store statements.
        if (answer.retryable) fates.set(row.append, answer);
        return;
      }
      this.#remarkOn(row.append, answer.warnings);
      if (fates.get(row.append) === 'repeated' && answer.events.some(({ type }) => type === WITHDRAWN))
        this.#result.remarks.add(listRemark('consent-withdrawn'), row.append);
    });
  }

  /** Counts the parts of a row's statement that were not written, and returns an append with the written events. */
  #account(
    row: RowStatement,
    { events, warnings }: ReportResult,
    stored: readonly RecordedEvent[],
  ): NumberedAppend {
    const { append, statement, metadata } = row;
    const outcomes = outcomesOf(statement, stored.map(storedEventOf), events);
    // Report a value as outdated only if the node has warned of that. Otherwise its event is missing for another
    // reason, such as a concurrent import that has written it.
    const hasLost = warnings.some(({ code }) => code === 'outdated');
    const isHeld = warnings.some(({ code }) => code === 'withdrawal-stands');
    this.#count(
      row,
      outcomes.filter(
        ({ fate, kind }) => fate !== 'outdated' || (hasLost && !(isHeld && kind === 'consents')),
      ),
    );
    for (const { type, data } of statement.tags === undefined ? [] : row.tagChanges) {
      if (!events.some((event) => event.type === type && isSame(event.data, data)))
        this.#result.skip(listRemark(hasLost ? 'older-export' : 'tag-stands'), {
          ...append,
          events: [{ type, data }],
        });
    }
    this.#remarkOn(append, warnings);
    const dated = events.map((event) => {
      const atMs = outcomes.find((fact) => storesFact(event, fact))?.statedAtMs ?? statement.asOfMs;
      return { ...event, metadata, occurredAt: new Date(atMs) };
    });
    return { ...append, row: undefined, events: dated };
  }

  #remarkOn(append: NumberedAppend, warnings: ReportResult['warnings']): void {
    for (const { code, message } of warnings) {
      if (code === 'withdrawal-stands')
        this.#result.skip(listRemark(code), { ...append, events: [{ type: 'consent-given', data: {} }] });
      else if (DOUBT_WARNINGS.includes(code))
        this.#result.remarks.add(
          { code, text: (count) => `Check ${counted(count, 'row')}. ${message}` },
          append,
        );
      else if (!COUNTED_WARNINGS.includes(code))
        this.#result.remarks.add(
          {
            code,
            text: (count) =>
              `${counted(count, 'row')} ${code === 'address-reused' ? 'to check' : 'not fully stored'}. ${message}`,
          },
          append,
        );
    }
  }

  #count({ append, sent }: RowStatement, outcomes: readonly FactOutcome[]): void {
    const { remarks, unsent } = this.#result;
    for (const fact of outcomes) {
      const isConsent = fact.kind === 'consents';
      if (fact.fate === 'surplus') remarks.add(listRemark('surplus-trait'), append);
      if (fact.fate === 'givenAgain') remarks.add(listRemark('given-again'), append);
      if (fact.fate === 'takenBack')
        remarks.add(listRemark(isConsent ? 'consent-withdrawn' : 'value-deleted'), append);
      if (fact.fate !== 'outdated') continue;
      const events = [{ type: eventTypeOf(fact), data: {} }];
      this.#result.skip(listRemark(isConsent ? 'later-answer-stands' : 'later-value-stands'), {
        ...append,
        events,
      });
    }
    // As in an undated list, the contact data, the traits and each consent count as one event.
    const parts = Map.groupBy(outcomes, (fact) => (fact.kind === 'consents' ? pathOf(fact) : fact.kind));
    if (sent.some(isRegistration)) parts.delete('contact');
    const repeated = [...parts.values()].filter(
      (facts) => facts.every(({ fate }) => fate === 'repeated') && facts.some(({ value }) => value !== null),
    );
    if (repeated.length > 0) unsent.add('repeated', append, repeated.length);
  }
}

/** Returns what to send for a row. If the row is bad, or its registration was removed, only its withdrawals are sent. */
function usablePart(row: RowStatement, fates: Fates, isRemoved: boolean): RowStatement | undefined {
  const errors = row.sent.map((append) => fates.get(append)).filter((fate) => fate instanceof RingfoldError);
  const registration = row.sent.find(isRegistration);
  const fate = registration && fates.get(registration);
  if (
    fate === 'filtered' ||
    errors.some((error) => error.retryable || removalPositionOf(error) !== undefined)
  )
    return undefined;
  if (errors.length === 0 && fate !== 'removed') return row;
  const statement = withdrawalsOf(row.statement);
  return isRemoved || statement === undefined ? undefined : { ...row, statement };
}

function isRegistration({ events }: NumberedAppend): boolean {
  return events.some(({ type }) => type === 'registered');
}
