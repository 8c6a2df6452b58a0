import { shorten } from '../../../lib/text/shorten.js';

const EVENT_FIELDS: ReadonlySet<string> = new Set([
  'customerId',
  'aggregate',
  'appendId',
  'key',
  'expected',
  'events',
  'type',
  'data',
  'version',
  'metadata',
  'occurredAt',
  'revision',
  'recordedAt',
  'actor',
  'isTimeGiven',
  'stateBefore',
  'removed',
  'value',
]);

/**
 * Describes a JSON object that was never meant as an event.
 * @returns undefined for an event, even one with mistakes
 */
export function foreignJsonReason(record: object): string | undefined {
  const fields = Object.keys(record);
  const isEvent = 'customerId' in record && ('events' in record || ('type' in record && 'data' in record));
  if (isEvent || fields.filter((field) => EVENT_FIELDS.has(field)).length * 2 > fields.length)
    return undefined;
  if (fields.length === 0) return undefined;
  return (
    `it is no event, and no ready mapping knows it. It looks like ${kindOf(record)} with the fields ` +
    `${shorten(fields.join(', '), 200)}. Describe them in a file for --mapping, as docs/guides/import-files.md shows`
  );
}

function kindOf(record: object): string {
  const { object, messageId, anonymousId } = record as Record<string, unknown>;
  if (typeof object === 'string') return `a Stripe object of the kind "${shorten(object, 40)}"`;
  return messageId !== undefined || anonymousId !== undefined
    ? 'a Segment message'
    : 'a record of another system';
}
