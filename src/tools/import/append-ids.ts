import { hash } from 'node:crypto';
import { followingName, keyName } from '../../core/shop/sales/derived-ids.js';
import { digestOf, OccurrenceCounter } from './occurrence-counter.js';

const DIGEST_BYTES = 32;

export interface DerivedId {
  appendId: string;
  /** How often this content has occurred in the file, including this time. */
  occurrence: number;
}

/**
 * Derives an append id for a line that has none, from its content and the number of equal lines before it. A second
 * import of the file then sends the same appends, and the node reports them as repeats. Equal lines in one file stay
 * different appends, because two equal purchases are two purchases.
 *
 * content digest = SHA-256("ringfold import" ‖ 0 ‖ source ‖ 0 ‖ content)
 * append id      = UUID version 8 from SHA-256(content digest ‖ occurrence as 4 bytes, big-endian)
 *
 * A line with a business key gets an id derived from the key alone:
 *
 * append id      = UUID version 8 from SHA-256("ringfold key" ‖ 0 ‖ source ‖ 0 ‖ aggregate ‖ 0 ‖ key)
 */
export class AppendIds {
  readonly source: string;
  readonly #occurrences = new OccurrenceCounter();
  /** A content digest and its occurrence. Every line reuses it. */
  readonly #numbered = Buffer.alloc(DIGEST_BYTES + 4);

  /** @param source keeps equal lines of different files apart; may be empty */
  constructor(source: string) {
    this.source = source;
  }

  next(content: string): DerivedId {
    const digest = digestOf(`ringfold import\0${this.source}\0${content}`);
    const occurrence = this.#occurrences.next(digest);
    this.#numbered.write(digest, 'latin1');
    this.#numbered.writeUInt32BE(occurrence, DIGEST_BYTES);
    return { appendId: uuidOf(this.#numbered), occurrence };
  }

  /** @param key names an event of a customer, such as `order-1001` */
  ofKey(aggregate: string, key: string): string {
    return uuidOf(keyName(this.source, aggregate, key));
  }
}

/**
 * Returns the id of the nth append that follows from a line: its correction, its restoration after a removal, a change in
 * its list, or an adjustment of other sales (`mend`). The purpose is part of the id, so its spelling must not change.
 */
export function followingId(
  appendId: string,
  purpose: 'correction' | 'restored' | 'list' | 'mend',
  number: number,
): string {
  return uuidOf(followingName(appendId, purpose, number));
}

/** RFC 9562 version 8: the application defines all bits except the version and variant. Ours come from SHA-256. */
function uuidOf(name: string | Uint8Array): string {
  const hex = hash('sha256', name, 'hex');
  const variant = '89ab'[Number.parseInt(hex[16]!, 16) % 4];
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
