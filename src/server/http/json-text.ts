import { isUtf8 } from 'node:buffer';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { ListedOrder } from '../../core/shop/reports.js';
import { utf8Text } from '../../lib/binary/bytes.js';
import { printable } from '../../lib/text/printable.js';
import { momentText } from '../../lib/time/moment.js';
import { uuidText } from '../../lib/uuid/uuid.js';

/** Text of this size is still cheap garbage. V8 frees much larger strings late. */
export const SMALL_TEXT_BYTES = 32 * 1024;
/** Marks the place of stored JSON that is sent as it is. `serialize` writes no other line end. */
const GAP = '\n';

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

/** As `jsonText`, as bytes between two texts. Large stored JSON becomes a part of its own, and is not copied. */
export function jsonParts(before: string, value: unknown, after: string): Uint8Array[] {
  const stored: Uint8Array[] = [];
  const texts = serialize(value, stored).split(GAP).map(printable);
  texts[0] = before + texts[0];
  texts[stored.length] += after;
  return texts.flatMap((text, at) => [Buffer.from(text), ...stored.slice(at, at + 1)]);
}

function isSentAsStored(bytes: Uint8Array): boolean {
  // A small part of a buffer would keep more memory alive than its answer is charged.
  if (bytes.length < SMALL_TEXT_BYTES || 2 * bytes.length < bytes.buffer.byteLength) return false;
  for (let at = 0; at < bytes.length; at += SMALL_TEXT_BYTES) {
    // The slices overlap, so that each character is whole in one of them.
    const text = utf8Text(bytes.subarray(at, at + SMALL_TEXT_BYTES + 3));
    if (printable(text) !== text) return false;
  }
  return isUtf8(bytes);
}

function serialize(value: unknown, stored?: Uint8Array[]): string {
  if (typeof value === 'string') return quoted(value);
  if (Number.isFinite(value)) return `${value}`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (value instanceof StoredJson) {
    if (stored === undefined || !isSentAsStored(value.bytes)) return value.text;
    stored.push(value.bytes);
    return GAP;
  }
  if (Array.isArray(value)) return `[${value.map((item) => serialize(item, stored)).join(',')}]`;
  let fields = '';
  for (const name of Object.keys(value)) {
    const field = (value as Record<string, unknown>)[name];
    if (field !== undefined)
      fields += `${fields === '' ? '' : ','}${quoted(name)}:${serialize(field, stored)}`;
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
