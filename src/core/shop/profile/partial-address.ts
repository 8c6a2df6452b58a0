/**
 * Handles postal addresses of which only some parts are known. docs/reference/profiles.md states the rules. A list
 * without `--as-of` is compared only with its own customer's address, and not with those of linked customers.
 */

import { fieldsOf } from '../../../lib/json/unchecked-fields.js';
import type { Address } from '../customer-events.js';
import { eventFieldsOf } from '../event-fields.js';

/** A stored address has a string in each of these, which is empty if the part is unknown. */
const MAIN_PARTS = ['street', 'city', 'country'] as const;
const PARTS = [...MAIN_PARTS, 'postalCode', 'region'] as const;

/** An address as a source gives it. An empty string means "there is none", and a missing part means "unknown". */
export type StatedAddress = { readonly [Part in keyof Address]?: string | undefined };

export function hasEmptyPart(address: unknown): boolean {
  return MAIN_PARTS.some((part) => fieldsOf<Address>(address)[part] === '');
}

export function hasMissingPart(address: StatedAddress): boolean {
  return MAIN_PARTS.some((part) => address[part] === undefined);
}

export function withEmptyParts(address: StatedAddress): Address {
  const { street = '', city = '', country = '' } = address;
  return { ...address, street, city, country };
}

/** Returns the data of an event without its address, if that has an empty part. */
export function withoutPartialAddress(data: unknown): unknown {
  const { address, ...rest } = eventFieldsOf(data);
  return hasEmptyPart(address) ? rest : data;
}

/** Whether a stored address says all that a partial one says, and more. */
export function isPartOf(stated: unknown, stored: unknown): boolean {
  const partial = fieldsOf<Address>(stated);
  const known = fieldsOf<Address>(stored);
  const plain = (text: unknown) =>
    String(text ?? '')
      .replace(/[\s-]/g, '')
      .toLowerCase();
  // Ignore the region if there is a city or postal code. Those imply it, and sources spell regions differently.
  const compared = PARTS.filter((part) => part !== 'region' || !(partial.city || partial.postalCode));
  return (
    MAIN_PARTS.some((part) => !partial[part] && known[part]) &&
    compared.every((part) => !partial[part] || plain(partial[part]) === plain(known[part]))
  );
}
