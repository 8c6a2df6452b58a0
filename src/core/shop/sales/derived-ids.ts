/** Derives append ids by hashing a name. Stored events have these ids, so the formulas must not change. */
import { utf8Bytes } from '../../../lib/binary/bytes.js';
import { uuidText } from '../../../lib/uuid/uuid.js';

/** Returns the first 16 bytes of a SHA-256. */
export type Sha256 = (bytes: Uint8Array) => Uint8Array;

/**
 * Returns the name from which an imported event's append id is hashed.
 * @param key identifies the event within its customer, such as `order-1001`
 */
export function keyName(shop: string, aggregate: string, key: string): string {
  return `ringfold key\0${shop}\0${aggregate}\0${key}`;
}

/** Returns the name for a follow-up to an append, such as its second correction. */
export function followingName(appendId: string, purpose: string, number: number): string {
  return `ringfold ${purpose}\0${appendId}\0${number}`;
}

/**
 * Hashes a name into a UUID of version 8 (RFC 9562), in which the application defines all bits but version and variant.
 */
export function derivedId(sha256: Sha256, name: string): string {
  const uuid = sha256(utf8Bytes(name));
  uuid[6] = (uuid[6]! & 0x0f) | 0x80;
  uuid[8] = (uuid[8]! & 0x3f) | 0x80;
  return uuidText(uuid);
}

/** Whether an import may have derived the id. Consumers and append ids that callers give as text use this UUID version too. */
export function isDerivedId(appendId: string): boolean {
  return appendId[14] === '8';
}

/**
 * Whether one of two tracked entries has lost its id, so that only number and time identify it. A message's id is never
 * a derived one, until the restore of a removed customer replaces it.
 */
export function isOneRestored(id: string, otherId: string): boolean {
  return isDerivedId(id) !== isDerivedId(otherId);
}
