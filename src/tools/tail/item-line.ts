import type { Colors } from 'picocolors/types.js';
import type { RecordedEvent, RedactionItem, StreamRemoval } from '../../client/types.js';
import { printable } from '../../lib/text/printable.js';
import { shorten } from '../../lib/text/shorten.js';
import { eventJson } from '../terminal/event-json.js';
import type { TailItem } from './delivery.js';

/** @param columnsMax the terminal's width; undefined if nothing is to be truncated */
export function textLineOf(colours: Colors, columnsMax: number | undefined): (item: TailItem) => string {
  return (item) => {
    if (item.kind === 'event') return eventLine(item.event, colours, columnsMax);
    return item.kind === 'removed'
      ? removalLine(item.removal, colours)
      : redactionLine(item.redaction, colours);
  };
}

export function jsonLineOf(item: TailItem): string {
  if (item.kind === 'event') return JSON.stringify(eventJson(item.event));
  if (item.kind === 'redacted')
    return JSON.stringify({ redacted: true, ...item.redaction, revision: Number(item.redaction.revision) });
  const { removal } = item;
  // The first field is one that no event has, so that a removal is recognised at a glance.
  return JSON.stringify({ removed: true, ...removal, lastRevision: Number(removal.lastRevision) });
}

/** Names an item in messages. */
export function nameOf(item: TailItem): string {
  if (item.kind === 'removed') {
    const { customerId = item.removal.customerDigest, aggregate } = item.removal;
    return `the removal of ${customerId}/${aggregate}`;
  }
  if (item.kind === 'event') return eventName(item.event);
  const { customerId, aggregate, revision } = item.redaction;
  return `the redaction of ${customerId}/${aggregate}@${revision}`;
}

export function eventName({ customerId, aggregate, revision, type }: RecordedEvent): string {
  return `${customerId}/${aggregate}@${revision} (${type})`;
}

/** A removed stream on one line. */
function removalLine(removal: StreamRemoval, colours: Colors): string {
  const { customerId, customerDigest, aggregate, lastRevision, audit } = removal;
  const by = audit === undefined ? '' : `, by ${printable(audit.actor)} at ${audit.at.toISOString()}`;
  const customer = customerId === undefined ? `digest:${customerDigest}` : printable(customerId);
  const stream = aggregate === 'customer' ? customer : `${customer}/${printable(aggregate)}`;
  return `${colours.bold(stream)}  ${colours.red('removed')}  up to revision ${lastRevision}${by}`;
}

function redactionLine(redaction: RedactionItem['redaction'], colours: Colors): string {
  const { customerId, aggregate, revision, redactedAt, actor } = redaction;
  const stream = aggregate === 'customer' ? customerId : `${customerId}/${aggregate}`;
  const by = actor === undefined ? '' : ` by ${printable(actor)}`;
  return `${colours.bold(`${printable(stream)}@${revision}`)}  ${colours.red('redacted')}${by} at ${redactedAt.toISOString()}`;
}

/** An event on one line. @param columnsMax as for `textLineOf` */
function eventLine(event: RecordedEvent, colours: Colors, columnsMax?: number): string {
  const time = event.recordedAt.toISOString();
  const stream = event.aggregate === 'customer' ? event.customerId : `${event.customerId}/${event.aggregate}`;
  const place = `${printable(stream)}@${event.revision}`;
  const type = printable(event.type);
  const data = printable(JSON.stringify(event.data));
  const taken = time.length + place.length + type.length + 3 * 2;
  const shown =
    columnsMax === undefined ? data : shorten(data, Math.max(DATA_COLUMNS_MIN, columnsMax - taken));
  return `${colours.dim(time)}  ${colours.bold(place)}  ${colours.cyan(type)}  ${shown}`;
}

const DATA_COLUMNS_MIN = 20;
