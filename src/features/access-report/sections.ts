/** The sections of an access report. Their reader is the person, who knows nothing about Ringfold. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { inWords, rawText, valueAt } from '../../core/display-fields.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { IDENTITY_AGGREGATE, isReserved, SEGMENTS_AGGREGATE } from '../../core/reserved-names.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import type { Person } from '../../core/shop/people.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { utf8Text } from '../../lib/binary/bytes.js';
import { moneyText } from '../../lib/numbers/money.js';
import { counted } from '../../lib/text/printable.js';
import { fields, parsed, storedFields, time } from './fields.js';
import { type Content, html, type Markup, NONE, table, UNREADABLE } from './markup.js';
import type { PersonRecords } from './person-records.js';

/** The function that renders each section, by heading, in the order of the document. */
export const SECTIONS: Record<string, (records: PersonRecords) => Iterable<Markup>> = {
  Profile: profile,
  Consents: consents,
  Orders: orders,
  Identifiers: identifiers,
  Segments: segments,
  'Saved values': values,
  'Automated processes': consumers,
  'History and activity': history,
  Summaries: summaries,
  'Not in this report': omissions,
};

const CUSTOMER_KINDS = { account: 'Account', guest: 'Guest', anonymous: 'Device or browser' };
const CONSENT_CHANGES = new Map([
  ['consent-given', 'Given'],
  ['consent-withdrawn', 'Withdrawn'],
]);
const IDENTIFIER_CHANGES = new Map([
  ['identifier-added', 'Added'],
  ['refused', 'Received, but not assigned to you'],
]);
const SEGMENT_CHANGES = new Map([
  ['entered', 'Added'],
  ['backfill-entered', 'Added'],
  ['left', 'Taken out'],
  ['backfill-left', 'Taken out'],
]);

function* profile(records: PersonRecords) {
  const state = builtInState(records);
  if (state === undefined) {
    yield* records.states.has(CUSTOMER) ? statesOf(records.states.get(CUSTOMER)) : [NONE];
    return;
  }
  const { registeredAtMs, points: loyaltyPoints, tags, closed } = state;
  yield html`${fields({ ...state.profile, registeredAtMs, loyaltyPoints, tags, ...(closed && { closed }) })}`;
}

function* consents(records: PersonRecords) {
  const state = builtInState(records);
  if (state === undefined && records.states.has(CUSTOMER))
    yield html`<p>See the profile and the history for your consents.</p>`;
  else
    yield* table(
      ['Purpose', 'Status', 'Since'],
      Object.entries(state?.consents ?? {}),
      ([purpose, { givenAtMs, withdrawnAtMs }]) => [
        purpose,
        withdrawnAtMs === undefined ? 'Given' : 'Withdrawn',
        time(withdrawnAtMs ?? givenAtMs),
      ],
    );
  yield* changes(eventsOf(records, CUSTOMER, CONSENT_CHANGES), CONSENT_CHANGES, ['purpose', 'source']);
}

function* orders({ orders, events }: PersonRecords) {
  if (events.some(({ aggregateType, stateBefore }) => stateBefore && aggregateType === CUSTOMER))
    yield html`<p class="warning">Older entries have been deleted, so orders or parts of their sums may be missing.</p>`;
  if (orders?.length) yield html`<p>The history below has the details of each order.</p>`;
  yield* table(['Order', 'Placed', 'Total', 'Cancelled', 'Paid', 'Refunded'], orders, (order) => [
    order.shop ? `${order.id} (${order.shop})` : order.id,
    time(order.placedAtMs ?? UNDATED_AT_MS),
    ...[order.totalMinor, order.cancelledMinor, order.paidMinor, order.refundedMinor].map((amountMinor) =>
      amountMinor === 0 ? '–' : moneyText(amountMinor, order.currency),
    ),
  ]);
}

function* identifiers(records: PersonRecords) {
  const { customers, links } = records.person;
  yield html`<p>Your data is kept in these records.</p>`;
  yield* table(['Record', 'Kind', 'Recognized by'], customers, ({ customerId, kind, identifiers }) => [
    customerId,
    CUSTOMER_KINDS[kind],
    identifiers.map(({ kind, value }) => `${kindInWords(kind)}: ${value}`).join('\n'),
  ]);
  if (links.length > 0)
    yield* table(
      ['Linked records', 'Since', 'Reason'],
      links,
      ({ customerId, otherId, atMs, by, evidence }) => [
        `${customerId}\n${otherId}`,
        time(atMs),
        [by && `same ${kindInWords(by)}`, evidence].filter(Boolean).join(': '),
      ],
    );
  yield* changes(eventsOf(records, IDENTITY_AGGREGATE, IDENTIFIER_CHANGES), IDENTIFIER_CHANGES, [
    'kind',
    'value',
  ]);
}

function* segments(records: PersonRecords) {
  yield html`<p>Segments are groups of customers. Rules assign you to them, based on the data in this report.</p>`;
  const { names, staleSegments = [] } = records.segments ?? {};
  yield* table(['You are now in'], names, (name) => [name]);
  if (staleSegments.length > 0) yield* table(['Could not be checked now'], staleSegments, (name) => [name]);
  yield* changes(eventsOf(records, SEGMENTS_AGGREGATE, SEGMENT_CHANGES), SEGMENT_CHANGES, ['segment']);
}

function values(records: PersonRecords) {
  return table(
    ['Name', 'Content', 'Kept until'],
    records.values,
    ({ name, customerId, value, expiresAtMs }) => [
      [name, recordNote(records, customerId)],
      storedFields(value),
      expiresAtMs === 0 ? 'no end date' : time(expiresAtMs),
    ],
  );
}

function* consumers(records: PersonRecords) {
  yield html`<p>Programs that react to your history can keep data about you, and plan later steps.</p>`;
  yield* table(
    ['Process', 'Data', 'Planned steps'],
    records.consumers,
    ({ consumer, aggregateType, customerId, state, timers }) => [
      [`${consumer} (${aggregateType})`, recordNote(records, customerId)],
      storedFields(state),
      timers.map(
        ({ name, dueAtMs, data }) => html`<div>${name}, ${time(dueAtMs)}</div>${storedFields(data)}`,
      ),
    ],
  );
}

function* history(records: PersonRecords) {
  if (records.states.size === 0) yield NONE;
  for (const type of records.states.keys()) {
    yield html`<h3>${inWords(type)}</h3>`;
    const events = records.events.filter(({ aggregateType }) => aggregateType === type);
    for (const { customerId, stateBefore } of events)
      if (stateBefore !== undefined)
        yield html`<p>Older entries of ${customerId} have been deleted. This summary of them remains:</p>${storedFields(stateBefore.state)}`;
    yield* table(['When', 'What', 'Details'], events, (event) => [
      time(event.occurredAtMs),
      [inWords(event.type), recordNote(records, event.customerId)],
      [storedFields(event.data), technicalDetails(event)],
    ]);
  }
}

function technicalDetails({ metadata }: RecordedEvent): Content {
  if (['', '{}'].includes(utf8Text(metadata))) return '';
  return html`<details><summary>Technical details</summary>${storedFields(metadata)}</details>`;
}

function* summaries({ states }: PersonRecords) {
  yield states.size === 0 ? NONE : html`<p>These are computed from the history.</p>`;
  for (const [type, found] of states) {
    yield html`<details><summary>${inWords(type)}</summary>`;
    yield* statesOf(found);
    yield html`</details>`;
  }
}

function* omissions(records: PersonRecords) {
  const internalCount =
    records.events.filter(({ aggregateType }) => isReserved(aggregateType)).length -
    eventsOf(records, IDENTITY_AGGREGATE, IDENTIFIER_CHANGES).length -
    eventsOf(records, SEGMENTS_AGGREGATE, SEGMENT_CHANGES).length;
  const items = [
    ...(internalCount === 0
      ? []
      : [
          `${counted(internalCount, 'internal note')} on when records were created, confirmed, linked or separated.`,
        ]),
    'The serial number of each entry, the time at which it was saved, and the staff member or program that saved it.',
    'Search keys and statistics that are computed from the history.',
    'Error messages and unfinished work of automated processes.',
    'Records that are not linked to yours, logs, backups, and data in other systems.',
  ];
  yield html`${fields(items)}`;
}

/**
 * Returns the built-in state of `customer`. Undefined if there is no state, or a model file has replaced the aggregate.
 */
function builtInState({ states }: PersonRecords): CustomerState | undefined {
  const found = states.get(CUSTOMER);
  return found && found.state.length > 0 && hasBuiltInFields(found)
    ? (parsed(found.state) as CustomerState)
    : undefined;
}

function* statesOf(found: Person | undefined) {
  if (found === undefined) yield UNREADABLE;
  else if (found.state.length > 0) yield html`${storedFields(found.state)}`;
  else {
    const customers = found.customers.filter(({ state }) => state.length > 0);
    yield* table(['Record', 'Data'], customers, ({ customerId, state }) => [customerId, storedFields(state)]);
  }
}

function eventsOf({ events }: PersonRecords, aggregate: string, wordsByType: ReadonlyMap<string, string>) {
  return events.filter(({ aggregateType, type }) => aggregateType === aggregate && wordsByType.has(type));
}

function* changes(
  events: readonly RecordedEvent[],
  wordsByType: ReadonlyMap<string, string>,
  fieldNames: readonly string[],
) {
  if (events.length === 0) return;
  yield html`<h3>Changes</h3>`;
  yield* table(
    ['When', 'Change', ...fieldNames.map(inWords)],
    events,
    ({ occurredAtMs, type, data, metadata }) => [
      time(occurredAtMs),
      wordsByType.get(type)!,
      // Imports and reports name their source in the metadata.
      ...fieldNames.map((name) =>
        rawText(
          valueAt(parsed(data), name) ?? valueAt(metadata.length > 0 ? parsed(metadata) : {}, name) ?? '–',
        ),
      ),
    ],
  );
}

function recordNote({ person }: PersonRecords, customerId: string): Content {
  return person.customers.length === 1 ? '' : html`<small>${customerId}</small>`;
}

function kindInWords(kind: string): string {
  return kind === 'anonymous' ? 'device' : kind;
}
