/**
 * Stores each stream of a dump in order, or holds it back from its first refused event on.
 *
 * A batch is sent in waves with one append of each stream, and each append expects the revision of the one before it. So
 * the node itself refuses an event that would not follow its predecessor, also while other programs write. Sending a
 * stream's appends together would be faster, but after a conflict a later one could meet its expectation by chance.
 *
 * The built-in customer orders its events by time, so its appends expect nothing. They are only held back.
 */
import type { CallOptions } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { isReserved, WITHDRAWAL_EVENT } from '../../../core/reserved-names.js';
import { IMPOSSIBLE_REVISION } from '../../../core/stream/expected-revision.js';
import { removalPositionOf } from '../../../core/stream/removal-guard.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { counted } from '../../../lib/text/printable.js';
import type { Remark } from '../../../sources/remark.js';
import { type Fate, type Fates, isFatal } from '../append-fate.js';
import type { BadLines } from '../bad-lines.js';
import { orderRefusal, writtenByOther } from '../compare/dump-continuity.js';
import type { ImportStore } from '../import-store.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Remarks } from '../report/remarks.js';
import type { DryRunStore } from './dry-run-store.js';

const STREAMS_AT_ONCE_MAX = 64;
/** With so many appends of a stream in a batch, it pays to ask which of them are stored already. */
const CHECKED_APPENDS_MIN = 16;

const BEGINS_LATE: Remark = {
  code: 'stream-begins-late',
  text: (count) =>
    `The earlier revisions of ${counted(count, 'stream')} are neither in the file nor stored. If they are in another file, remove these streams, and import the oldest file first with --on-removed restore.`,
};

const HELD_BACK: Remark = {
  code: 'stream-held-back',
  text: (count) =>
    `The import has held back ${counted(count, 'bad line')} after a refused event of the same stream. Settle that event, and import this dump again before any newer one.`,
};

interface Parts {
  readonly store: ImportStore;
  /** Set in a dry run. */
  readonly planned: DryRunStore | undefined;
  readonly callOptions: CallOptions;
  readonly badLines: BadLines;
  readonly remarks: Remarks;
}

/** Writes the appends, and records their fates. */
type Send = (wave: readonly NumberedAppend[]) => Promise<void>;

export class DumpWriter {
  readonly #parts: Parts;
  /**
   * By customer: the last revision that belongs to the file, or undefined if the last answer has not shown it. After a
   * `removed` event, no new one may follow. The limit of a sorted dump bounds this map.
   */
  readonly #heads = new Map<string, bigint | 'removed' | undefined>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async write(batch: readonly NumberedAppend[], fates: Fates, send: Send): Promise<void> {
    const { planned, callOptions, badLines } = this.#parts;
    await planned?.foresee(batch.filter(isChained), callOptions);
    const streams = [...Map.groupBy(batch, ({ customerId }) => customerId).values()];
    const long = streams.filter((own) => own.length >= CHECKED_APPENDS_MIN && own.every(isChained));
    const begun = await this.#storedAmong(long.map(([first]) => first!));
    const stored = await this.#storedAmong(long.filter(([first]) => begun.has(first!)).flat());
    for (const waiting of wavesOf(streams, stored)) {
      const wave = waiting.filter((append) => !this.#holdsBack(append));
      await this.#sendWave(wave, fates, send);
      for (const append of wave) {
        const fate = fates.get(append);
        if (!(fate instanceof RingfoldError)) this.#advance(append, fate);
        else if (isFatal(fate)) return;
        else if (removalPositionOf(fate) === undefined) badLines.stopStream(append.record);
      }
    }
  }

  async #storedAmong(appends: readonly NumberedAppend[]): Promise<Set<NumberedAppend>> {
    const checks = await this.#parts.store.checkAppends(appends, this.#parts.callOptions);
    return new Set(appends.filter((_, at) => checks[at]!.status === 'stored'));
  }

  #holdsBack(append: NumberedAppend): boolean {
    const { badLines, remarks } = this.#parts;
    if (!badLines.isHeldBack(append.record)) return false;
    // An opt-out must count, whatever became of the events before it.
    if (!isChained(append) && append.events.some(({ type }) => type === WITHDRAWAL_EVENT)) return false;
    if (badLines.keepsGoing && badLines.countOnce(append)) remarks.add(HELD_BACK, append);
    return true;
  }

  /** A conflict means that the event is new, and that its stream ends in an event that the file has not shown so far. */
  async #sendWave(wave: readonly NumberedAppend[], fates: Fates, send: Send): Promise<void> {
    const { store, callOptions } = this.#parts;
    const chained = wave.filter(isChained);
    for (const append of chained) {
      const head = this.#heads.get(append.customerId);
      append.expected = head === 'removed' ? IMPOSSIBLE_REVISION : (head ?? 'no_stream');
    }
    await send(wave);
    const conflicts = chained.filter((append) => actualRevisionIn(fates.get(append)) !== undefined);
    const refusals = await mapInBatches(conflicts, STREAMS_AT_ONCE_MAX, async (append) => {
      const head = actualRevisionIn(fates.get(append))!;
      if (head === 'none' || append.expected === IMPOSSIBLE_REVISION) return 'removed';
      const refusal = await orderRefusal(store, append, head, callOptions);
      if (refusal === undefined) append.expected = head;
      return refusal;
    });
    // The refused ones are sent again too, because another import of the dump may have stored them meanwhile.
    await send(conflicts);
    for (const [at, append] of conflicts.entries())
      if (actualRevisionIn(fates.get(append)) !== undefined)
        fates.set(append, refusals[at] ?? writtenByOther(append));
  }

  #advance(append: NumberedAppend, fate: Fate | undefined): void {
    if (!isChained(append)) return;
    const { customerId, lastRevision, record } = append;
    const isWritten = fate === 'written' || fate === 'revived';
    const earlierCountMin = this.#heads.has(customerId) ? 0 : (record.sorted!.counted?.earlierCountMin ?? 0);
    if (isWritten && lastRevision! < earlierCountMin) this.#parts.remarks.add(BEGINS_LATE, append);
    const head = this.#heads.get(customerId);
    const own = isWritten || fate === 'repeated' || fate === 'changed' ? lastRevision : undefined;
    // A record may repeat an earlier event of its stream.
    const isBehind = fate === 'filtered' || (typeof head === 'bigint' && own !== undefined && own < head);
    this.#heads.set(customerId, fate === 'removed' ? fate : isBehind ? head : own);
  }
}

function isChained({ record, aggregate }: NumberedAppend): boolean {
  return record.sorted !== undefined && aggregate !== 'customer' && !isReserved(aggregate);
}

/**
 * The appends of one record for the built-in customer share a wave, because they are compared together. So do stored
 * appends, because they change nothing.
 */
function wavesOf(
  streams: readonly NumberedAppend[][],
  stored: ReadonlySet<NumberedAppend>,
): NumberedAppend[][] {
  const waves: NumberedAppend[][] = [];
  for (const own of streams) {
    let at = 0;
    for (const [index, append] of own.entries()) {
      const before = own[index - 1];
      const isWithBefore = isChained(append)
        ? stored.has(append) && stored.has(before!)
        : append.record === before?.record;
      if (index > 0 && !isWithBefore) at++;
      waves[at] ??= [];
      waves[at]!.push(append);
    }
  }
  return waves;
}

/** Returns the stream's last revision if the fate is a conflict. */
function actualRevisionIn(fate: Fate | undefined): bigint | 'none' | undefined {
  if (!(fate instanceof RingfoldError) || fate.code !== 'REVISION_CONFLICT') return undefined;
  const { actualRevision } = fate.details;
  return actualRevision === 'none' || actualRevision === undefined
    ? actualRevision
    : BigInt(String(actualRevision));
}
