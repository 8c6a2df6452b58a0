/**
 * Turns a row of a list with `--as-of` into a statement, on which the node decides. Only its registration and notes are
 * compared here.
 */

import { fieldEntriesOf } from '../../../../lib/json/unchecked-fields.js';
import { customerEvents } from '../../customer-events.js';
import { CONTACT_FIELDS } from '../../customer-profile.js';
import type { CustomerState } from '../../customer-state.js';
import { eventsOf, valuesOf } from '../change.js';
import { comparedTraits, type ProfileStatement, type StatedConsent } from '../decide.js';
import { type Fact, isRedacted, isSameValue, storedFact } from '../facts.js';
import { readEmail } from '../fields.js';
import { STATED_TAGS_MAX, type StatedTags } from '../tags.js';
import type { TraitChanges } from '../traits.js';
import { consentEvents } from './consent-difference.js';
import {
  fieldOf,
  GIVEN,
  isAboutConsent,
  isAboutProfile,
  isAboutTraits,
  latestEventOf,
  profileStateOf,
} from './list-history.js';
import { LIST_FIELD, type ListRow, type RowEvent } from './list-row.js';
import { compareNotes, compareTags, contactOf } from './profile-difference.js';
import { type ComparedRow, noDifference, type RowDifference } from './row-difference.js';
import { rereadTraits, traitsIn } from './trait-difference.js';

/** @param statesTags whether the node decides on tags. Otherwise they follow the rules for undated lists. */
export function compareDatedRow(compared: ComparedRow, asOfMs: number, statesTags: boolean): RowDifference {
  const { events, row, history, onChange } = compared;
  const difference = noDifference();
  const registration = events.find(({ type }) => type === 'registered');
  if (registration !== undefined && !history.own.some(isAboutProfile))
    difference.added.push(withoutContact(registration));
  const stated = statesTags ? statedTags(compared, registration, difference) : undefined;
  compareUnlessOlder(stated ? [compareNotes] : [compareTags, compareNotes], compared, asOfMs, difference);
  if (onChange !== 'skip') difference.changes.push(...rereadTraits(compared));

  const consents = consentsOf(events, row);
  for (const purpose of row.refusals.keys()) {
    if (consents.some((consent) => consent.purpose === purpose)) continue;
    const stored = latestEventOf(consentEvents(history.events, purpose));
    if (stored?.type === GIVEN && history.isOwn(stored)) difference.remarks.push('blank-consent');
  }
  const profile = {
    ...(registration && contactOf(registration, row)),
    traits: statedTraits(compared, difference),
  };
  const emptyEmail = statesNoEmail(compared) ? 'none' : undefined;
  const statement: ProfileStatement = {
    profile,
    emptyEmail,
    consents,
    asOfMs,
    isDated: true,
    tags: stated?.tags,
  };
  return {
    ...difference,
    tagChanges: stated?.changes ?? [],
    statement:
      onChange === 'skip' ? withoutChanges(statement, profileStateOf(history.events), difference) : statement,
  };
}

/** Leaves out the traits that the node would not compare, because a very wide row exceeds the limits of a report. */
function statedTraits({ events, history }: ComparedRow, { remarks }: RowDifference): TraitChanges {
  const stated = events.find(isAboutTraits);
  if (stated === undefined) return {};
  const state = profileStateOf(history.events, isAboutTraits);
  const { traits, skipped } = comparedTraits({ state }, traitsIn(stated));
  for (const _ of skipped) remarks.push('surplus-trait');
  return traits;
}

/** Only a vendor's account can lose its address. A row may match by phone, so it never deletes what only others have stated. */
function statesNoEmail({ row, history, onChange }: ComparedRow): boolean {
  const { source, customerNumber } = row.metadata;
  if (!row.lacksEmail || customerNumber === undefined || onChange === 'skip') return false;
  const stored = history.events.filter(
    (event) => isAboutProfile(event) && fieldOf(event, 'email') !== undefined,
  );
  return stored.length === 0 || stored.some(({ metadata }) => metadata.source === source);
}

/** Removes the contact data from a registration. The statement carries that data instead, with the list's date. */
function withoutContact(registration: RowEvent): RowEvent {
  // Keep an invalid email address, so that the node refuses the row, as it does for an undated list.
  const email = fieldOf(registration, 'email');
  if (email !== undefined && readEmail(email) === undefined) return registration;
  const fields = fieldEntriesOf(registration.data).filter(
    ([name]) => !CONTACT_FIELDS.some((field) => field === name),
  );
  return { ...registration, data: Object.fromEntries(fields) };
}

/**
 * Returns the row's tags for its statement. Undefined if it says nothing about tags, or they are dated, invalid or too
 * many.
 */
function statedTags(
  compared: ComparedRow,
  registration: RowEvent | undefined,
  difference: RowDifference,
): { tags: StatedTags; changes: RowEvent[] } | undefined {
  const { events, row, onChange } = compared;
  const listed = events.filter(({ type }) => type === 'tagged');
  const fits = ({ data, occurredAtMs }: RowEvent) =>
    occurredAtMs === undefined && customerEvents.tagged.safeParse(data).success;
  const isSilent = listed.length === 0 && !row.hasAllTags;
  if (isSilent || listed.length > STATED_TAGS_MAX || !listed.every(fits)) return undefined;
  // This comparison only predicts the changes. The node decides, because it knows when each tag was last stated.
  const found: RowDifference = { ...difference, added: [], changes: [] };
  compareTags(compared, found);
  const kept = difference.kept.map((event) => fieldOf(event, 'tag'));
  const tags: StatedTags = {
    kind: row.hasAllTags && onChange !== 'skip' ? 'all' : 'some',
    names: listed.map((event) => String(fieldOf(event, 'tag'))).filter((tag) => !kept.includes(tag)),
    metadata: { ...row.metadata, [LIST_FIELD]: row.list },
    sinceMs: registration?.occurredAtMs,
  };
  const changes = [...found.added, ...found.changes];
  return { tags, changes: changes.filter(({ data }) => !isRedacted({ value: data })) };
}

function compareUnlessOlder(
  steps: readonly (typeof compareNotes)[],
  compared: ComparedRow,
  asOfMs: number,
  difference: RowDifference,
): void {
  const isOlder = asOfMs < (compared.history.latestDateMs ?? asOfMs);
  const found = isOlder ? { ...difference, added: [], changes: [] } : difference;
  for (const step of steps) step(compared, found);
  if (isOlder)
    for (const event of [...found.added, ...found.changes]) difference.skipped.push(['older-export', event]);
}

/** Returns the consents that a row states, ignoring empty cells. */
export function consentsOf(
  events: readonly RowEvent[],
  row: Pick<ListRow, 'refusals' | 'refusedAtMs'>,
): StatedConsent[] {
  const byPurpose = new Map<string, StatedConsent>();
  for (const event of events.filter(isAboutConsent)) {
    const consent = { ...consentIn(event), atMs: event.occurredAtMs };
    const other = byPurpose.get(consent.purpose);
    if (other === undefined || outranks(consent, other)) byPurpose.set(consent.purpose, consent);
  }
  for (const [purpose, answer] of row.refusals) {
    if (answer === 'blank' || byPurpose.has(purpose)) continue;
    const atMs = row.refusedAtMs.get(purpose);
    byPurpose.set(purpose, { purpose, isGiven: false, atMs, ...(answer === 'unasked' && { basis: answer }) });
  }
  return [...byPurpose.values()].map((one) => ({
    basis: one.atMs === undefined ? 'undated' : 'dated',
    ...one,
  }));
}

/** Chooses between two answers of one row. The later wins if both have dates, and otherwise the no. */
function outranks(one: StatedConsent, other: StatedConsent): boolean {
  const areOrdered = one.atMs !== undefined && other.atMs !== undefined && one.atMs !== other.atMs;
  return areOrdered ? one.atMs! > other.atMs! : !one.isGiven;
}

export function consentIn(event: RowEvent): StatedConsent {
  return {
    purpose: String(fieldOf(event, 'purpose') ?? ''),
    isGiven: event.type === GIVEN,
    atMs: event.occurredAtMs,
    evidence: fieldOf(event, 'source') as string | undefined,
  };
}

/** Applies `--on-change skip`: leaves out the fields and traits that have another stored value. */
function withoutChanges(
  statement: ProfileStatement,
  state: CustomerState,
  { kept }: RowDifference,
): ProfileStatement {
  const isChange = (fact: Fact) => {
    const { value } = storedFact({ state, times: {} }, fact);
    return fact.kind !== 'consents' && value !== null && !isSameValue(value, fact.value);
  };
  const facts = factsOf(statement);
  const rest = (kind: Fact['kind']) =>
    valuesOf(facts.filter((fact) => fact.kind === kind && !isChange(fact)));
  kept.push(...eventsOf(facts.filter(isChange).map((fact) => ({ ...fact, eventAtMs: fact.statedAtMs }))));
  return { ...statement, profile: { ...rest('contact'), traits: rest('traits') as TraitChanges } };
}

export function factsOf({
  profile: { traits = {}, ...contact },
  consents,
  asOfMs,
}: ProfileStatement): Fact[] {
  const factOf = (kind: Fact['kind'], name: string, value: unknown, statedAtMs = asOfMs) => ({
    kind,
    name,
    value,
    statedAtMs,
  });
  return [
    ...Object.entries(contact).map(([name, value]) => factOf('contact', name, value)),
    ...Object.entries(traits).map(([name, value]) => factOf('traits', name, value)),
    ...consents.map(({ purpose, isGiven, atMs }) => factOf('consents', purpose, isGiven, atMs)),
  ];
}
