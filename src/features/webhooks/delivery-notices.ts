/** A notice keeps no body, but its reason may quote a value. So it names its person, and a removal drops it. */
import type { Identifier } from '../../core/shop/people.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { EMAIL } from '../identity/identifiers.js';
import { usableNames } from '../write-keys/mentioned-identifiers.js';
import type { WriteKeys } from '../write-keys/write-keys.js';
import type { StoredKey } from '../write-keys/write-keys-aggregate.js';
import type { DeliveryWriter } from './delivery-writer.js';
import type { Delivery, Reading } from './vendors/delivery.js';

const EMAIL_FIELD = /email(?:_address)?"\s*:\s*"([^"]{3,254})"/g;
const QUOTED = /(column )?"(?:[^"\\]|\\.)*"/g;
/** The most identifiers that one notice keeps. Each costs a lookup whenever the notices are listed. */
const NAMES_MAX = 10;
/** The most email fields that are taken from a body. It exceeds `NAMES_MAX`, because some hold no usable address. */
const CANDIDATES_MAX = 10 * NAMES_MAX;

/** Lists a delivery's rejections and warnings for the key's operator. */
export function listNotices(
  keys: WriteKeys,
  { digest }: StoredKey,
  { delivery, reading: { topic, reference } }: { delivery: Delivery; reading: Reading },
  { rejections, warnings, names: read }: Pick<DeliveryWriter, 'rejections' | 'warnings' | 'names'>,
): void {
  if (rejections.length + warnings.length === 0) return;
  const names = usableNames(read.length > 0 ? read : addressesIn(delivery)).slice(0, NAMES_MAX);
  const shown = (detail: string) =>
    names.length > 0 ? detail : detail.replace(QUOTED, (text, isName) => (isName ? text : '"…"'));
  // No removal can find a notice without identifiers. So such a notice shows the object's id only for an order or a
  // charge, where it is not a customer's id.
  const excerpt = names.length > 0 || /^(?:order|charge)/.test(topic) ? { topic, id: reference } : { topic };
  for (const { reason, detail } of rejections)
    keys.rejected.addOnce(digest, { reason, detail: shown(detail) }, excerpt, names);
  for (const { code, message } of warnings)
    keys.warnings.addOnce(digest, { reason: code, detail: shown(message) }, excerpt, names);
}

/** Finds email addresses in the raw body with a pattern, because the body may be malformed in any way. */
function addressesIn({ body }: Delivery): Identifier[] {
  const values = new Set<string>();
  for (const [, value] of asBuffer(body).toString().matchAll(EMAIL_FIELD))
    if (values.add(value!).size === CANDIDATES_MAX) break;
  return [...values].map((value) => ({ kind: EMAIL, value }));
}
