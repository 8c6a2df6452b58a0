import type { CallOptions, NewEvent } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { withoutPartialAddress } from '../../../core/shop/profile/partial-address.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { counted } from '../../../lib/text/printable.js';
import type { Remark } from '../../../sources/remark.js';
import type { Fate, Fates } from '../append-fate.js';
import type { ImportStore } from '../import-store.js';
import { type NumberedAppend, placeOf } from '../imported-append.js';
import type { OnChange } from '../option-values.js';
import type { Remarks } from '../report/remarks.js';
import type { GuardedWrites } from '../write/guarded-writes.js';
import { correctingEvents } from './correcting-events.js';
import { changeOf, type EventContent, withoutItems } from './event-difference.js';
import { StoredVersions } from './stored-versions.js';

const AT_ONCE_MAX = 64;
/** If more corrections than this are waiting, they are written before the end of the file. */
const WAITING_MAX = 50_000;

const MISREAD_STAYS: Remark = {
  code: 'misread-stays',
  text: (count) =>
    `An earlier version stored ${counted(count, 'event')} of this file with less or other data, such as without an ` +
    'object. No event corrects that, so the stored data stays. To replace it, remove the customer and import all ' +
    'their files with --on-removed restore.',
};

const TRUNCATED_STAYS: Remark = {
  code: 'truncated-stays',
  text: (count) =>
    `The import skipped ${counted(count, 'event')} that it could not compare, because retention has dropped the ` +
    'earlier version. If the file has changes there, append the difference yourself.',
};

/**
 * Applies `--on-change` to lines whose key was imported before with other content. Corrections wait for the end of the file,
 * because the last version of an event in the file wins.
 */
export class ChangedLines {
  readonly #recorded: StoredVersions;
  readonly #onChange: OnChange;
  readonly #remarks: Remarks;
  readonly #waiting = new Map<string, [NumberedAppend, bigint]>();

  constructor(
    client: ImportStore,
    callOptions: CallOptions,
    writes: GuardedWrites,
    onChange: OnChange,
    remarks: Remarks,
  ) {
    this.#recorded = new StoredVersions(client, callOptions, writes);
    this.#onChange = onChange;
    this.#remarks = remarks;
  }

  /**
   * @param known the known appends, with the first revision of their recorded events
   * @param reused the appends whose first recorded version differs from the file
   */
  async compare(
    known: ReadonlyMap<NumberedAppend, bigint>,
    reused: ReadonlyMap<NumberedAppend, RingfoldError>,
    fates: Fates,
  ): Promise<void> {
    const toCompare = [...known].filter(([append]) => reused.has(append) && append.isNamed);
    const repeated = [...known.keys()].filter((append) => !reused.has(append));
    for (const append of repeated) fates.set(append, 'repeated');
    if (this.#onChange === 'correct') {
      const named = repeated.filter(({ isNamed }) => isNamed);
      const corrected = await this.#recorded.correctedAmong(named);
      for (const append of named) {
        if (corrected.has(append)) toCompare.push([append, known.get(append)!]);
        else this.#waiting.delete(nameOf(append));
      }
    }
    const recorded = await mapInBatches(toCompare, AT_ONCE_MAX, async ([append, firstRevision]) => {
      const version = await this.#recorded.read(append, firstRevision);
      return { append, firstRevision, contents: version?.contents };
    });
    // Keep the order of the import, because the last version wins.
    for (const { append, firstRevision, contents } of recorded.sort(byPlace)) {
      fates.set(append, this.#judge(append, firstRevision, contents));
    }
    if (this.#waiting.size > WAITING_MAX) {
      for (const [append, fate] of await this.correctAll()) fates.set(append, fate);
    }
  }

  async correctAll(): Promise<Fates> {
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    const fates: Fates = new Map();
    await mapInBatches(waiting, AT_ONCE_MAX, async ([append, firstRevision]) => {
      fates.set(append, await this.#correct(append, firstRevision));
    });
    return fates;
  }

  #judge(append: NumberedAppend, firstRevision: bigint, contents: readonly EventContent[] | undefined): Fate {
    if (contents === undefined) return this.#judgeTruncated(append);
    const difference = changeOf(contents, append.events);
    if (difference === undefined) {
      this.#waiting.delete(nameOf(append));
      return 'repeated';
    }
    if (this.#onChange === 'skip') return 'changed';
    const isMisread = wasMisread(contents, append);
    if (this.#onChange === 'fail' && !isMisread) return changedError(difference);
    if (isMisread && correctionsOf(contents, append) === undefined) {
      this.#remarks.add(MISREAD_STAYS, append);
      return 'changed';
    }
    this.#waiting.set(nameOf(append), [append, firstRevision]);
    return 'waiting';
  }

  /** Judges a line whose append id had other content, which retention has dropped. */
  #judgeTruncated(append: NumberedAppend): Fate {
    if (this.#onChange === 'skip') return 'changed';
    // The events of a sale or a list's row depend on the history and on `--as-of`, so other content proves no change.
    if (append.aggregate === 'customer') {
      this.#remarks.add(TRUNCATED_STAYS, append);
      return 'changed';
    }
    return new RingfoldError(
      'APPEND_ID_REUSED',
      'it was imported before with other content, which retention has dropped; append the difference yourself, or ' +
        'keep what was recorded with --on-change skip',
    );
  }

  async #correct(append: NumberedAppend, firstRevision: bigint): Promise<Fate> {
    try {
      const recorded = await this.#recorded.read(append, firstRevision);
      if (recorded === undefined) return this.#judgeTruncated(append);
      const difference = changeOf(recorded.contents, append.events);
      if (difference === undefined) return 'repeated';
      const events = correctionsOf(recorded.contents, append);
      if (events === undefined) {
        const advice = 'append what is right yourself, or keep what was recorded with --on-change skip';
        const message = `it has changed, and no event corrects that: ${difference}; ${advice}`;
        return new RingfoldError('APPEND_ID_REUSED', message);
      }
      await this.#recorded.correct(append, recorded, events);
      return 'corrected';
    } catch (thrown) {
      return RingfoldError.from(thrown);
    }
  }
}

export function changedError(difference: string): RingfoldError {
  const advice = '--on-change correct appends the difference, --on-change skip keeps what was recorded';
  return new RingfoldError(
    'APPEND_ID_REUSED',
    `it was imported before and has changed: ${difference}; ${advice}`,
  );
}

/** Whether the line is unchanged, but an earlier version of Ringfold read it differently. */
function wasMisread(stored: readonly EventContent[], { events, formerData }: NumberedAppend): boolean {
  const { type, data } = events[0]!;
  const readings = [
    withoutItems({ type, data: formerData?.() }),
    { type, data: withoutPartialAddress(data) },
  ];
  return readings.some(
    (former) => changeOf(stored, [former]) === undefined && changeOf(events, [former]) !== undefined,
  );
}

/** Corrections exist only for the built-in customer, because only there the meaning of a difference is known. */
function correctionsOf(
  before: readonly EventContent[],
  { aggregate, events }: NumberedAppend,
): NewEvent[] | undefined {
  if (aggregate !== 'customer' || before.length !== events.length) return undefined;
  const corrections: NewEvent[] = [];
  for (const [at, event] of events.entries()) {
    if (changeOf([before[at]!], [event]) === undefined) continue;
    const correcting = correctingEvents(before[at]!, event);
    if (correcting === undefined || correcting.length === 0) return undefined;
    // A correction has no time of its own: it happens now, whenever the original event happened.
    corrections.push(...correcting);
  }
  return corrections;
}

function nameOf({ customerId, appendId }: NumberedAppend): string {
  return JSON.stringify([customerId, appendId]);
}

function byPlace(a: { append: NumberedAppend }, b: { append: NumberedAppend }): number {
  return placeOf(a.append) - placeOf(b.append);
}
