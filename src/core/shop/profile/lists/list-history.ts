import { fieldsOf } from '../../../../lib/json/unchecked-fields.js';
import { CORRECTED_TO_FIELD } from '../../../check-names.js';
import { isOutdated } from '../../../model/is-outdated.js';
import { customer } from '../../customer.js';
import { type CustomerState, noCustomer } from '../../customer-state.js';
import { type EventField, eventFieldsOf } from '../../event-fields.js';
import { isDerivedId } from '../../sales/derived-ids.js';
import { isBillingName } from '../billing-names.js';
import { LIST_FIELD, type ListRow, type StoredEvent } from './list-row.js';
import { storedNumber } from './shopify-ids.js';
import { listNameIn } from './stored-list-name.js';

export const TRAITS_CHANGED = 'traits-changed';
export const GIVEN = 'consent-given';
export const WITHDRAWN = 'consent-withdrawn';
export const PROFILE_TYPES = [
  'registered',
  'name-changed',
  'email-changed',
  'phone-changed',
  'address-changed',
];

/** A customer's stored events, and which of them came from the list that is being imported. */
export class ListHistory {
  readonly events: readonly StoredEvent[];
  /** The events that earlier imports of this list wrote for this row, oldest first. */
  readonly own: readonly StoredEvent[];

  constructor(events: readonly StoredEvent[], row: ListRow) {
    // A list's name replaces any billing name, so the two are not compared.
    this.events = events.filter((event) => !isBillingName(event));
    const isKeyed = (event: StoredEvent) => isFirstRelease(event, row) && row.hasKeyOf(event);
    const hasKeyed = events.some(isKeyed);
    this.own = events.filter((event) => {
      if (CORRECTED_TO_FIELD in event.metadata) return hasKeyed && isAboutRow(event);
      return isOfList(event, row) || isKeyed(event);
    });
  }

  /** The date of this list's latest dated export that has left an event. */
  get latestDateMs(): number | undefined {
    const dates = this.own.flatMap((event) => listDateOf(event) ?? []);
    return dates.length === 0 ? undefined : dates.reduce((one, other) => Math.max(one, other));
  }

  isOwn(event: StoredEvent): boolean {
    return this.own.includes(event);
  }
}

export function isAboutProfile({ type }: { type: string }): boolean {
  return PROFILE_TYPES.includes(type);
}

export function isAboutTraits({ type }: { type: string }): boolean {
  return type === TRAITS_CHANGED;
}

export function isAboutConsent({ type }: { type: string }): boolean {
  return type === GIVEN || type === WITHDRAWN;
}

/** Whether an event is about contact data, traits or consents, which `decideProfile` handles. Notes and tags are not. */
export function isStated(event: { type: string }): boolean {
  return isAboutProfile(event) || isAboutTraits(event) || isAboutConsent(event);
}

/**
 * Folds the profile and the consents from events. Unlike the node's state, this can include events that are only
 * planned.
 */
export function profileStateOf(events: readonly StoredEvent[], isFolded = isStated): CustomerState {
  return events
    .filter(isFolded)
    .reduce((state, event) => customer.fold(state, { ...event, version: 1 }) as CustomerState, noCustomer);
}

/** Whether an event came from a row of a file rather than from a program. */
export function isFromTable(event: StoredEvent): boolean {
  const { metadata, appendId } = event;
  if (listDateOf(event) !== undefined) return true;
  return isDerivedId(appendId) && (LIST_FIELD in metadata || 'source' in metadata);
}

export function listDateOf({ metadata }: StoredEvent): number | undefined {
  return listNameIn(metadata).asOfMs;
}

export function fieldOf({ data }: { data: unknown }, field: EventField): unknown {
  return eventFieldsOf(data)[field];
}

/** Returns the event whose value the built-in folds would keep: the newest by time. */
export function latestEventOf(events: readonly StoredEvent[]): StoredEvent | undefined {
  let newest: StoredEvent | undefined;
  for (const event of events) if (!isOutdated(event, newest?.occurredAtMs)) newest = event;
  return newest;
}

function isOfList(event: StoredEvent, row: ListRow): boolean {
  const { name, source, repeat } = listNameIn(event.metadata);
  const { list } = row;
  return name === list.name && source === list.source && repeat === list.repeat && hasNumberOf(event, row);
}

/**
 * Whether an early release may have imported the event from this list. Those releases stored the source, but no list
 * name.
 */
function isFirstRelease(event: StoredEvent, row: ListRow): boolean {
  const { metadata } = event;
  return (
    !(LIST_FIELD in metadata) &&
    row.list.repeat === undefined &&
    metadata.source === row.metadata.source &&
    hasNumberOf(event, row)
  );
}

/**
 * Whether a correction by an earlier release is about a list's row. Such a correction names no list, so this goes by
 * the type of the corrected event.
 */
function isAboutRow({ metadata }: StoredEvent): boolean {
  const [corrected] = [metadata[CORRECTED_TO_FIELD]].flat();
  const { type } = fieldsOf<StoredEvent>(corrected);
  return type === 'registered' || type === 'note-added';
}

/**
 * Whether the event and the row have the same customer number. A missing one matches any, because some exports lack it.
 */
function hasNumberOf({ metadata }: StoredEvent, row: ListRow): boolean {
  const [stored, number] = [metadata, row.metadata].map(storedNumber);
  return stored === undefined || number === undefined || stored === number;
}
