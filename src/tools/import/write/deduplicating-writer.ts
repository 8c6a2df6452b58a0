import type { AppendItem, AppendOutcome, CallOptions } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { LIST_FIELD } from '../../../core/shop/profile/lists/list-row.js';
import type { Fates } from '../append-fate.js';
import { followingId } from '../append-ids.js';
import type { ChangedLines } from '../compare/changed-lines.js';
import type { WritePolicy } from '../compare/comparison.js';
import { KnownAppends } from '../compare/known-appends.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import type { ImportStore } from '../import-store.js';
import { firstRevisionOf, hasUsedId, type NumberedAppend, revisionOf } from '../imported-append.js';
import type { GuardedWrites } from './guarded-writes.js';
import { explained } from './invalid-fields/explain-refusal.js';

interface Parts {
  readonly store: ImportStore;
  readonly callOptions: CallOptions;
  readonly policy: WritePolicy;
  readonly writes: GuardedWrites;
  readonly streams: StoredStreams;
  readonly changedLines: ChangedLines;
}

/** Sends appends and gives each its fate. A line whose append id is used turns out as repeated, changed or removed. */
export class DeduplicatingWriter {
  readonly #parts: Parts;
  readonly #known: KnownAppends;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#known = new KnownAppends(parts.store, parts.callOptions);
  }

  async append(batch: readonly NumberedAppend[]): Promise<Fates> {
    const underContentIds = await this.#known.underContentIds(batch);
    const { fates, known, reused } = await this.#send(batch.filter((append) => !underContentIds.has(append)));
    for (const [append, error] of reused) {
      const revision = firstRevisionOf({ ok: false, error });
      if (revision === undefined) continue;
      if (revision <= (append.comparedAtRevision ?? revision)) known.set(append, revision);
      else
        fates.set(
          append,
          new RingfoldError('REVISION_CONFLICT', 'another import is storing this line; try again'),
        );
    }
    if (known.size + underContentIds.size === 0) return fates;
    const removed = await this.#known.removedAmong(known);
    for (const append of removed) known.delete(append);
    for (const [append, { firstRevision, isRemoved }] of underContentIds) {
      if (isRemoved) removed.add(append);
      else known.set(append, firstRevision);
    }
    await this.#applyOnRemoved(
      batch.filter((append) => removed.has(append)),
      fates,
    );
    await this.#parts.changedLines.compare(known, reused, fates);
    return fates;
  }

  /**
   * Applies `--on-removed` to the lines of an export that the node has left out as removed. Earlier releases say that of
   * truncated events too, which would count twice if they were restored.
   */
  async applyOnRemovedExportLines(lines: readonly NumberedAppend[], fates: Fates): Promise<void> {
    const { store, callOptions, policy } = this.#parts;
    const checks = policy.onRemoved === 'restore' ? await store.checkAppends(lines, callOptions) : [];
    for (const [at, check] of checks.entries())
      if (check.status === 'stored' && firstRevisionOf(check.outcome) !== undefined)
        fates.set(lines[at]!, 'repeated');
    await this.#applyOnRemoved(
      lines.filter((line) => fates.get(line) === 'removed'),
      fates,
    );
  }

  /**
   * Applies `--on-removed` to lines whose events were removed. Such a line is restored under a derived id, and under the
   * next one after each further removal. So this follows those ids until one is unused or still stored.
   */
  async #applyOnRemoved(removed: readonly NumberedAppend[], fates: Fates): Promise<void> {
    const restores = this.#parts.policy.onRemoved === 'restore';
    let left = removed;
    for (let number = 1; left.length > 0; number++) {
      const items = left.map((append) => ({
        ...requestOf(append),
        appendId: followingId(append.appendId, 'restored', number),
      }));
      const outcomes = await (restores
        ? this.#parts.writes.append(left, items)
        : this.#outcomesOfUsedIds(items));
      const repeats = new Map<AppendItem, bigint>();
      for (const [at, append] of left.entries()) {
        const outcome = outcomes[at];
        if (outcome === undefined) fates.set(append, 'removed');
        else if (recordAnswer(append, outcome)) fates.set(append, 'filtered');
        else if (this.#isRepeat(append, outcome)) {
          repeats.set(items[at]!, firstRevisionOf(outcome)!);
          fates.set(append, 'repeated');
        } else if (outcome.ok) fates.set(append, 'written');
        else fates.set(append, restores ? outcome.error : 'removed');
      }
      const removedAgain = await this.#known.removedAmong(repeats);
      left = left.filter((_, at) => removedAgain.has(items[at]!));
    }
  }

  /** `known` gets the repeats with their first revisions, and `reused` the lines whose ids have other content. */
  async #send(appends: readonly NumberedAppend[]) {
    const { writes, streams, policy } = this.#parts;
    const outcomes = await writes.append(appends, appends.map(requestOf));
    const fates: Fates = new Map();
    const known = new Map<NumberedAppend, bigint>();
    const reused = new Map<NumberedAppend, RingfoldError>();
    for (const [at, append] of appends.entries()) {
      const outcome = outcomes[at]!;
      if (recordAnswer(append, outcome)) fates.set(append, 'filtered');
      // Another order, or an earlier release, has stored the same name.
      else if (!outcome.ok && append.billedOn !== undefined && firstRevisionOf(outcome) !== undefined)
        known.set(append, firstRevisionOf(outcome)!);
      else if (!outcome.ok) {
        fates.set(append, explained(outcome.error, append));
        if (outcome.error.code === 'APPEND_ID_REUSED') reused.set(append, outcome.error);
      } else if (outcome.repeated) known.set(append, outcome.firstRevision);
      else {
        streams.recordWritten(append, outcome);
        // Only a removed stream can begin again at a revision above 0.
        const isRevived = outcome.beganStream && outcome.firstRevision > 0n;
        fates.set(append, isRevived && policy.onRemoved !== 'restore' ? 'revived' : 'written');
      }
    }
    return { fates, known, reused };
  }

  async #outcomesOfUsedIds(items: readonly AppendItem[]): Promise<(AppendOutcome | undefined)[]> {
    const checks = await this.#parts.store.checkAppends(items, this.#parts.callOptions);
    return checks.map((check) => (hasUsedId(check) ? check.outcome : undefined));
  }

  /**
   * Whether the line was stored before. With `--as-of` or a list's row, a reused append id is a repeat too: the
   * export's date is in the metadata, so the node may see other content in an unchanged line.
   */
  #isRepeat({ events }: NumberedAppend, outcome: AppendOutcome): boolean {
    if (outcome.ok) return outcome.repeated;
    const mayHaveOtherDate =
      this.#parts.policy.asOfMs !== undefined || events[0]?.metadata?.[LIST_FIELD] !== undefined;
    return mayHaveOtherDate && firstRevisionOf(outcome) !== undefined;
  }
}

/** Records the node's answer in the append, and returns whether the model's filters have dropped all its events. */
function recordAnswer(append: NumberedAppend, outcome: AppendOutcome): boolean {
  append.lastRevision = revisionOf('lastRevision', outcome);
  if (outcome.ok && outcome.warnings !== undefined) append.warnings = outcome.warnings;
  if (!outcome.ok || outcome.filteredEvents === undefined) return false;
  append.filteredEvents = outcome.filteredEvents;
  return outcome.filteredEvents === append.events.length;
}

function requestOf({ customerId, aggregate, appendId, expected, events }: NumberedAppend): AppendItem {
  return { customerId, aggregate, appendId, expected, events };
}
