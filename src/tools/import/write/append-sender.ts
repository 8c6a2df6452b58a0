import { RingfoldError } from '../../../core/errors.js';
import { customerHash } from '../../../core/hash.js';
import { isReserved } from '../../../core/reserved-names.js';
import { removalPositionOf } from '../../../core/stream/removal-guard.js';
import { type Fates, isFatal } from '../append-fate.js';
import type { BadLines } from '../bad-lines.js';
import { isRestatedContact, storedUnchanged } from '../compare/restated-contacts.js';
import type { ImportTarget } from '../import-target.js';
import { type NumberedAppend, recordOf } from '../imported-append.js';
import { AppendLane } from './append-lane.js';
import type { AppendWriter } from './append-writer.js';
import type { WriteResult } from './write-result.js';

/** The number of batches in flight at a time. */
const LANE_COUNT = 8;

/** Sends the appends of a file, several batches at a time, and counts their outcomes. */
export class AppendSender implements ImportTarget {
  readonly #writer: AppendWriter;
  readonly #result: WriteResult;
  readonly #badLines: BadLines;
  readonly #onWritten: ((append: NumberedAppend) => void) | undefined;
  /** All appends of a customer go through one lane, which keeps their order. */
  readonly #lanes: readonly AppendLane[];

  constructor(
    writer: AppendWriter,
    result: WriteResult,
    badLines: BadLines,
    onWritten?: (append: NumberedAppend) => void,
  ) {
    this.#onWritten = onWritten;
    this.#writer = writer;
    this.#result = result;
    this.#badLines = badLines;
    this.#lanes = Array.from({ length: LANE_COUNT }, () => new AppendLane((batch) => this.#send(batch)));
  }

  /** Ignores appends after a line that stops the import. */
  add(append: NumberedAppend): Promise<void> | undefined {
    // An export names a removed customer by its hash, and may lack its id.
    const hash = append.stored?.customerHash ?? customerHash('', append.customerId);
    return this.#lanes[hash % LANE_COUNT]!.add(append);
  }

  /**
   * Waits for all answers, then writes the corrections that waited for the end of the file.
   * @throws the error of a failed batch
   */
  async end(): Promise<void> {
    await this.settle();
    if (this.#badLines.stoppedAt === undefined) this.#count(await this.#writer.end());
  }

  /** Waits until all batches in flight are answered. @throws the error of a failed batch */
  async settle(): Promise<void> {
    const ends = await Promise.allSettled(this.#lanes.map((lane) => lane.end()));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }

  async #send(batch: readonly NumberedAppend[]): Promise<void> {
    // A repeated name or email address is compared last, because its first occurrence may be in this batch.
    this.#count(await this.#writer.write(batch.filter((append) => !isRestatedContact(append))));
    const restated = batch.filter(isRestatedContact);
    const unchanged = await storedUnchanged(restated, this.#writer.streams);
    for (const append of unchanged) this.#result.add('repeated', append);
    this.#count(await this.#writer.write(restated.filter((append) => !unchanged.has(append))));
  }

  /** Writes for a record that is already counted as dropped, so only its errors count. Call `settle` first. */
  async sendUncounted(appends: readonly NumberedAppend[]): Promise<void> {
    const fates = await this.#writer.write(appends);
    this.#count(new Map([...fates].filter(([, fate]) => fate instanceof RingfoldError)));
  }

  #count(fates: Fates): void {
    let fatal: RingfoldError | undefined;
    const suppressed: NumberedAppend[] = [];
    for (const [append, fate] of fates) {
      if ((fate === 'written' || fate === 'revived') && !isReserved(append.aggregate))
        this.#onWritten?.(append);
      if (fate === 'suppressed') suppressed.push(append);
      else if (!(fate instanceof RingfoldError)) this.#result.add(fate, append);
      else if (removalPositionOf(fate) !== undefined) suppressed.push(append);
      else if (isFatal(fate)) fatal ??= fate;
      else this.#fail(append, fate);
    }
    for (const record of Map.groupBy(suppressed, recordOf).values()) this.#result.suppressed.add(record);
    if (fatal !== undefined) throw fatal;
  }

  #fail({ lineNumber, text, record }: NumberedAppend, error: RingfoldError): void {
    this.#badLines.add({ lineNumber, text, error, record });
    // In a sorted dump, earlier lines may be later revisions, so nothing more is sent.
    if (!this.#badLines.keepsGoing)
      for (const lane of this.#lanes) lane.endBefore(record.sorted ? 0 : lineNumber);
  }
}
