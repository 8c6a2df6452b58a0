import { createHash } from 'node:crypto';
import { uuidText } from '../../lib/uuid.js';
import { OccurrenceCounter } from './occurrence-counter.js';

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

  /** @param source keeps equal lines of different files apart; may be empty */
  constructor(source: string) {
    this.source = source;
  }

  next(content: string): DerivedId {
    const digest = createHash('sha256').update(`ringfold import\0${this.source}\0${content}`).digest();
    const occurrence = this.#occurrences.next(digest);
    const number = Buffer.alloc(4);
    number.writeUInt32BE(occurrence);
    return { appendId: uuidOf(createHash('sha256').update(digest).update(number).digest()), occurrence };
  }

  /** @param key names an event of a customer, such as `order-1001` */
  ofKey(aggregate: string, key: string): string {
    return uuidOfText(`ringfold key\0${this.source}\0${aggregate}\0${key}`);
  }
}

/** The id of the nth append that follows from another one: a correction, a repeat after a removal, or a change in a list. */
export function followingId(
  appendId: string,
  purpose: 'correction' | 'restored' | 'list',
  number: number,
): string {
  return uuidOfText(`ringfold ${purpose}\0${appendId}\0${number}`);
}

/** Whether an import derived the id. Clients use other UUID versions. */
export function isDerivedId(appendId: string): boolean {
  return appendId[14] === '8';
}

function uuidOfText(text: string): string {
  return uuidOf(createHash('sha256').update(text).digest());
}

/** RFC 9562 version 8: the application defines all bits except the version and variant. */
function uuidOf(digest: Buffer): string {
  digest[6] = (digest[6]! & 0x0f) | 0x80;
  digest[8] = (digest[8]! & 0x3f) | 0x80;
  return uuidText(digest.subarray(0, 16));
}
