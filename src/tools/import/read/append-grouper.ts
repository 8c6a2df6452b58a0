import { LIMITS } from '../../../core/limits.js';
import type { NumberedAppend } from '../imported-append.js';

/**
 * Limits the text of one append's lines. It exceeds the request limit, because lines are far larger than their data.
 */
const GROUP_BYTES_MAX = 4 * LIMITS.requestBytesMax;

/**
 * Joins export lines into their original appends: consecutive lines with the same append id and consecutive revisions.
 * If they were sent separately, the node would accept only the first under that id.
 */
export class AppendGrouper {
  #waiting: NumberedAppend | undefined;

  /** Takes the next append of the file, and returns the appends that are now complete. */
  add(append: NumberedAppend): NumberedAppend[] {
    if (this.#waiting !== undefined && continues(this.#waiting, append)) {
      this.#waiting.events.push(...append.events);
      this.#waiting.stored?.events.push(...(append.stored?.events ?? []));
      this.#waiting.sizeBytes += append.sizeBytes;
      this.#waiting.text += `\n${append.text}`;
      return [];
    }
    const complete = this.end();
    if (append.exportedRevision === undefined) return [...complete, append];
    this.#waiting = append;
    return complete;
  }

  /** Returns the append that was waiting for more lines. */
  end(): NumberedAppend[] {
    const complete = this.#waiting === undefined ? [] : [this.#waiting];
    this.#waiting = undefined;
    return complete;
  }
}

function continues(before: NumberedAppend, append: NumberedAppend): boolean {
  return (
    before.exportedRevision !== undefined &&
    append.exportedRevision === before.exportedRevision + before.events.length &&
    append.appendId === before.appendId &&
    append.customerId === before.customerId &&
    append.aggregate === before.aggregate &&
    // No real append is larger. This bounds memory if a file claims otherwise.
    before.events.length < LIMITS.eventsPerAppendMax &&
    before.sizeBytes < GROUP_BYTES_MAX
  );
}
