/**
 * Translates a vendor's webhook into writes (`delivery.ts`), without reading or changing the store. Each vendor's
 * module turns its headers and topics into a common `Envelope`. The object inside then passes the same mapping as an
 * import of that vendor's files, so a webhook and a file agree about one record.
 */

import { countedMs } from '../../../core/event-time.js';
import { VENDORS, type VendorName, type VendorWebhooks } from '../../../core/shop/vendors.js';
import { shorten } from '../../../lib/text/shorten.js';
import { timeZone } from '../../../lib/time/time-zone.js';
import { BadLine } from '../../../sources/bad-line.js';
import { DateError, parseDate } from '../../../sources/dates.js';
import { parseRecord, withLongNumbersQuoted } from '../../../sources/json-record.js';
import { readyMappings } from '../../../sources/ready/index.js';
import type { DeliverySource } from '../../write-keys/webhook-key.js';
import { DeliveredRecord } from './delivered-record.js';
import type { Delivery, Meaning, Reading } from './delivery.js';
import { type Content, type Envelope, type EnvelopeReader, type Payload, textIn } from './envelope.js';
import { readConsent, readCustomer, readDeletion, readTagChange } from './read-customer.js';
import { readMappedEvents } from './read-mapped-events.js';
import { readDeletedOrder, readDispute, readRefund, readSale } from './read-sale.js';
import { shopifyEnvelope } from './shopify.js';
import { stripeEnvelope } from './stripe.js';
import { wooCommerceEnvelope } from './woocommerce.js';

const SHOWN_MAX = 80;
const UTC = timeZone('UTC');
const UTF8 = new TextDecoder();
const ENVELOPES: Readonly<Record<VendorName, EnvelopeReader>> = {
  shopify: shopifyEnvelope,
  stripe: stripeEnvelope,
  woocommerce: wooCommerceEnvelope,
};
const READERS = {
  sale: readSale,
  dispute: readDispute,
  refund: readRefund,
  customer: readCustomer,
  consent: readConsent,
  'tags-added': readTagChange,
  'tags-removed': readTagChange,
};

/** Reads a delivery whose signature has been checked. A payload that cannot be used gives a rejection, never an error. */
export function readDelivery(source: DeliverySource, delivery: Delivery, nowMs: number): Reading {
  const envelopeOf = (payload: Payload) => ENVELOPES[source.vendor](payload, delivery);
  let envelope: Envelope | undefined;
  let meaning: Meaning;
  try {
    const payload = parseRecord(withLongNumbersQuoted(UTF8.decode(delivery.body))) as Payload;
    envelope = envelopeOf(payload);
    meaning = meaningOf(source, envelope, payload, nowMs);
  } catch (thrown) {
    if (!(thrown instanceof BadLine)) throw thrown;
    meaning = {
      kind: 'rejected',
      reason: 'unreadable',
      message: `the payload cannot be read: ${thrown.message}`,
    };
  }
  const { topic, id } = envelope ?? envelopeOf({});
  return { ...meaning, topic: shown(topic), reference: shown(id) };
}

function meaningOf(source: DeliverySource, envelope: Envelope, payload: Payload, nowMs: number): Meaning {
  const { content, topic } = envelope;
  if (envelope.isTest)
    return {
      kind: 'rejected',
      reason: 'test-mode',
      message: 'the signature is right, but test data is not stored',
    };
  if (!envelope.isVersionUsable) return wrongVersion(envelope, 'has an unknown format');
  if (topic === '') throw new BadLine('it came without a topic. Check that no proxy drops headers');
  const { relevant, takingBack }: VendorWebhooks = VENDORS[source.vendor].webhooks;
  const isMapped = content === undefined || takingBack.includes(topic);
  const mapped = isMapped ? readByMapping(source, envelope, payload) : undefined;
  if (content !== undefined) return combined(readContent(source, envelope, content, nowMs), mapped);
  if (mapped !== undefined && (mapped.kind !== 'ignored' || !relevant.test(topic))) return mapped;
  if (!relevant.test(topic))
    return { kind: 'ignored', reason: 'topic', message: 'only a --mapping reads this topic' };
  const message = `Ringfold does not read the topic ${shown(topic)}, which is about money, consent or identity. Subscribe to the topics that Ringfold's manual lists for this vendor, and unsubscribe from this one.`;
  return { kind: 'unread', message };
}

function readByMapping(
  source: DeliverySource,
  { topic, customerNumber }: Envelope,
  payload: Payload,
): Meaning | undefined {
  const { mapping } = source;
  if (mapping === undefined) return undefined;
  const record = new DeliveredRecord(source, { topic, ...payload }, { name: 'own', mapping, needs: [] });
  return readMappedEvents(record, textIn(customerNumber));
}

/** Adds the events of the key's own mapping to what Ringfold reads by itself. */
function combined(own: Meaning, mapped: Meaning | undefined): Meaning {
  if (mapped?.kind !== 'writes') return own;
  if (own.kind !== 'writes') return mapped;
  return {
    ...own,
    writes: [...mapped.writes, ...own.writes],
    warnings: [...own.warnings, ...mapped.warnings],
  };
}

function readContent(source: DeliverySource, envelope: Envelope, content: Content, nowMs: number): Meaning {
  if (envelope.account)
    return {
      kind: 'rejected',
      reason: 'other-account',
      message: `the event is about the connected account ${shown(envelope.account)} (Stripe Connect), whose money and customers are not the platform's own: send only the events of your own account`,
    };
  const missing = content.needs.filter((field) => content.object[field] === undefined);
  if (missing.length > 0) return wrongVersion(envelope, `lacks ${missing.join(', ')}`);
  const chosen = readyMappings().find(({ name }) => name === content.mapping)!;
  const record = new DeliveredRecord(source, content.object, chosen, content.site);
  if (content.kind === 'deletion') return readDeletion(record);
  if (content.kind === 'deleted-order') return readDeletedOrder(record);
  return READERS[content.kind](record, asOfMsOf(content, nowMs) + (content.laterMs ?? 0), content);
}

function wrongVersion({ version, versionAdvice }: Envelope, fault: string): Meaning {
  const payload = version === '' ? 'the payload' : `the payload of API version ${shown(version)}`;
  return { kind: 'rejected', reason: 'api-version', message: `${payload} ${fault}: ${versionAdvice}` };
}

function asOfMsOf({ asOf }: Content, nowMs: number): number {
  try {
    return countedMs(parseDate(textIn(asOf), { zone: UTC }).getTime(), nowMs);
  } catch (thrown) {
    throw thrown instanceof DateError ? new BadLine(`its time "${shown(asOf)}" is no time`) : thrown;
  }
}

function shown(value: unknown): string {
  return shorten(textIn(value), SHOWN_MAX).toWellFormed();
}
