import type { RecordedEvent } from '../../core/customer-store.js';
import type { ListedOrder } from '../../core/shop/reports.js';
import { utf8Text } from '../../lib/binary/bytes.js';
import { printable } from '../../lib/text/printable.js';
import { momentText } from '../../lib/time/moment.js';
import { uuidText } from '../../lib/uuid/uuid.js';

/** JSON from the store. It is passed on without parsing, which is faster and rounds no number. */
export class StoredJson {
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get text(): string {
    // In JSON these characters can only be white space.
    return utf8Text(this.bytes).replace(/[\t\n\r]/g, ' ');
  }
}

export function storedJson(bytes: Uint8Array): StoredJson | undefined {
  return bytes.length === 0 ? undefined : new StoredJson(bytes);
}

/** JSON on one line, with terminal control characters escaped. */
export function jsonText(value: unknown): string {
  return printable(serialize(value));
}

function serialize(value: unknown): string {
  if (typeof value === 'string') return quoted(value);
  if (Number.isFinite(value)) return `${value}`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (value instanceof StoredJson) return value.text;
  if (Array.isArray(value)) return `[${value.map(serialize).join(',')}]`;
  let fields = '';
  for (const name of Object.keys(value)) {
    const field = (value as Record<string, unknown>)[name];
    if (field !== undefined) fields += `${fields === '' ? '' : ','}${quoted(name)}:${serialize(field)}`;
  }
  return `{${fields}}`;
}

/** Printable ASCII without the quote and the backslash. */
const NEEDS_NO_ESCAPE = /^[ !#-[\]-~]*$/;

/** Quotes a string for JSON. Plain text bypasses `JSON.stringify`, which costs several times as much as the test. */
function quoted(text: string): string {
  return NEEDS_NO_ESCAPE.test(text) ? `"${text}"` : JSON.stringify(text);
}

/** Returns an event's JSON, with the same fields as the command line prints. */
export function eventJson(event: RecordedEvent) {
  return {
    customerId: event.customerId,
    aggregate: event.aggregateType,
    revision: event.revision,
    type: event.type,
    version: event.version,
    data: new StoredJson(event.data),
    metadata: event.metadata.length === 0 ? {} : new StoredJson(event.metadata),
    occurredAt: momentText(event.occurredAtMs),
    recordedAt: momentText(event.recordedAtMs),
    appendId: uuidText(event.appendId),
    actor: event.actor,
    imported: event.isImported || undefined,
  };
}

export function orderJson({ placedAtMs, cancelledAtMs, ...order }: ListedOrder) {
  const timeOf = (atMs: number | undefined) => (atMs === undefined ? undefined : momentText(atMs));
  return { ...order, placedAt: timeOf(placedAtMs), cancelledAt: timeOf(cancelledAtMs) };
}
