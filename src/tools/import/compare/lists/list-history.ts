import type { RecordedEvent } from '../../../../client/types.js';
import type { FoldedEvent } from '../../../../core/model/aggregate.js';
import { CORRECTED_TO_FIELD } from '../../../../core/names.js';
import { isDerivedId } from '../../../../core/shop/sales/derived-ids.js';
import { LIST_FIELD, type ListName, type ListRow } from './list-row.js';

const PROFILE_TYPES = ['registered', 'name-changed', 'email-changed', 'phone-changed', 'address-changed'];

/** A customer's stored events, and which of them came from the list that is being imported. */
export class ListHistory {
  readonly events: readonly RecordedEvent[];
  /** The events that earlier imports of this list wrote for this row, oldest first. */
  readonly own: readonly RecordedEvent[];
  /** Masked accounts see neither profiles nor metadata, so they cannot tell who wrote an event. */
  readonly isMasked: boolean;

  constructor(events: readonly RecordedEvent[], row: ListRow) {
    this.events = events;
    const profile = events.filter(isAboutProfile);
    this.isMasked =
      profile.length > 0 &&
      profile.every(({ data }) => isEmpty(data)) &&
      events.every(({ metadata }) => isEmpty(metadata));
    const isKeyed = (event: RecordedEvent) => isFirstRelease(event, row) && row.hasKeyOf(event);
    const hasKeyed = events.some(isKeyed);
    this.own = events.filter((event) => {
      if (this.isMasked) return row.hasKeyOf(event);
      if (CORRECTED_TO_FIELD in event.metadata) return hasKeyed && isAboutRow(event);
      return isOfList(event, row) || isKeyed(event);
    });
  }

  isOwn(event: RecordedEvent): boolean {
    return this.own.includes(event);
  }
}

export function isAboutProfile({ type }: { type: string }): boolean {
  return PROFILE_TYPES.includes(type);
}

/** Whether an event came from a row of a file rather than from a program. */
export function isFromTable({ metadata, appendId }: RecordedEvent): boolean {
  return isDerivedId(appendId) && (LIST_FIELD in metadata || 'source' in metadata);
}

export function fieldOf({ data }: { data: unknown }, field: string): unknown {
  return Object(data)[field];
}

export function asFolded<Data>(event: RecordedEvent): FoldedEvent & { data: Data } {
  const { revision, occurredAt, recordedAt, data } = event;
  const times = { occurredAtMs: occurredAt.getTime(), recordedAtMs: recordedAt.getTime() };
  return { ...event, ...times, revision: Number(revision), data: Object(data) };
}

function isOfList(event: RecordedEvent, row: ListRow): boolean {
  const { name, source, repeat }: Partial<ListName> = Object(event.metadata[LIST_FIELD]);
  const { list } = row;
  return name === list.name && source === list.source && repeat === list.repeat && hasNumberOf(event, row);
}

/** Older versions did not name the list in the metadata. */
function isFirstRelease(event: RecordedEvent, row: ListRow): boolean {
  const { metadata } = event;
  return (
    !(LIST_FIELD in metadata) &&
    row.list.repeat === undefined &&
    metadata.source === row.metadata.source &&
    hasNumberOf(event, row)
  );
}

/** Corrections by older versions lack the list's metadata, but record what they corrected. */
function isAboutRow({ metadata }: RecordedEvent): boolean {
  const [corrected] = [metadata[CORRECTED_TO_FIELD]].flat();
  return ['registered', 'note-added'].includes(Object(corrected).type);
}

/** Some exports of a list have customer numbers and some do not. */
function hasNumberOf({ metadata }: RecordedEvent, row: ListRow): boolean {
  const [stored, number] = [metadata.customerNumber, row.metadata.customerNumber];
  return stored === undefined || number === undefined || stored === number;
}

function isEmpty(value: unknown): boolean {
  return Object.keys(Object(value)).length === 0;
}
