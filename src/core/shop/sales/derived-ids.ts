/** Append ids that follow from a name. Stored events have them, so the formulas cannot change. */
import { utf8Bytes } from '../../../lib/bytes.js';
import { uuidText } from '../../../lib/uuid.js';

/** Returns the first 16 bytes of a SHA-256. */
export type Sha256 = (bytes: Uint8Array) => Uint8Array;

/** @param key names an event of a customer, such as `order-1001` */
export function keyName(shop: string, aggregate: string, key: string): string {
  return `ringfold key\0${shop}\0${aggregate}\0${key}`;
}

/** Names the nth append that follows from another one. */
export function followingName(appendId: string, purpose: string, number: number): string {
  return `ringfold ${purpose}\0${appendId}\0${number}`;
}

/** RFC 9562 version 8: the application defines all bits except the version and variant. */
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
