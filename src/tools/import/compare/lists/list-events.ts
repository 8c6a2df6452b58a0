/** Converts between the client's events and those of the rules for lists. */

import type { NewEvent, RecordedEvent } from '../../../../client/types.js';
import type { RowEvent, StoredEvent } from '../../../../core/shop/profile/lists/list-row.js';
import { dateOf } from '../../../../lib/time/temporal.js';
import type { ImportedAppend } from '../../imported-append.js';

export function storedEventOf({ revision, occurredAt, recordedAt, ...event }: RecordedEvent): StoredEvent {
  return {
    ...event,
    revision: Number(revision),
    occurredAtMs: occurredAt.getTime(),
    recordedAtMs: recordedAt.getTime(),
  };
}

export function rowEventsOf({ events, row }: ImportedAppend): RowEvent[] {
  return events.map(({ occurredAt, ...event }, at) => ({
    ...event,
    appendId: row?.appendIds[at],
    occurredAtMs: occurredAt === undefined ? undefined : dateOf(occurredAt).getTime(),
  }));
}

export function newEventOf({ appendId: _, occurredAtMs, ...event }: RowEvent): NewEvent {
  return occurredAtMs === undefined ? event : { ...event, occurredAt: new Date(occurredAtMs) };
}
