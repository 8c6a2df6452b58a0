/** Decides what a restore makes of the views and consumers that the parts of a backup list. */

import { encodeCheckpointsChunk } from '../../codec/checkpoints-chunk.js';
import type { RecordedDefinition } from '../../core/cluster/recorded-model.js';
import { joinClaims } from '../../core/consumer-filter.js';
import { intersectionOf, type KeyRange } from '../../core/key-range.js';
import { BUILT_IN_STATE_VERSIONS_FROM } from '../../core/model/built-in-versions.js';
import { definedFingerprint, isPartial, partialFingerprint } from '../../core/stream/checkpoints.js';
import {
  type BackedUpCheckpoint,
  type CheckpointDefinition,
  hasSharedTotals,
} from '../../core/stream/checkpoints-chunk.js';
import type { Cursor, InheritedCursor } from '../../core/stream/cursor.js';
import { narrowedCursor, PASSED_ALL } from '../../core/stream/inherited-cursor.js';
import { hasBrokenPool } from '../../core/stream/total-pools.js';
import { checkpointIdOf, consumerOf, fingerprintOf, settingsOf } from '../consumers/consumer-checkpoints.js';
import { type Derived, definitionOf } from '../views/derive-step.js';

/** One part of a backup, with the list of its views and consumers. */
export interface ListedPart extends KeyRange {
  readonly takenAtMs: number;
  /** The log index at which the part was taken, in the numbering of the restored rows' `originIndex`. */
  readonly originIndex: number;
  readonly keepers: readonly BackedUpCheckpoint[];
}

export interface CheckpointsPlanOptions {
  /** The parts of the backup that is restored. */
  readonly parts: readonly ListedPart[];
  /**
   * If the restore leaves out later events: the parts of the last backup before them, or none. Views come from there, since
   * they cannot be turned back.
   */
  readonly earlierParts?: readonly ListedPart[] | undefined;
  /** The views of the target's model. */
  readonly views: readonly CheckpointDefinition[];
  /** The views that the target defines anew, under the same version. They are built again. */
  readonly changedViewIds?: readonly string[] | undefined;
  /** What the backup's cluster has recorded of the other views. */
  readonly definitions?: readonly RecordedDefinition[] | undefined;
}

/** What becomes of a view whose rows are in the backup. */
export type ViewFate =
  'restored' | 'redefined' | 'rebuilt' | 'missing' | 'fromEarlier' | 'notTurnedBack' | 'partlyDropped';

/** A consumer that started so shortly before a part's moment may not have reached that partition yet. */
const STARTING_MS_MAX = 300_000;

export class CheckpointsPlan {
  private readonly options: CheckpointsPlanOptions;
  private readonly targetViews: ReadonlyMap<string, CheckpointDefinition>;
  /** The views that the target gets. */
  private readonly views: readonly CheckpointDefinition[];
  /** The projections whose totals do not add up in the backup. */
  readonly #partlyDropped: ReadonlySet<string>;
  /** For each consumer, the parts that have it. */
  private readonly consumerParts: ReadonlyMap<string, readonly ListedPart[]>;

  constructor(options: CheckpointsPlanOptions) {
    const { parts, earlierParts = parts, views } = options;
    const listed = parts.flatMap(({ keepers }) => keepers.filter(isView));
    this.options = options;
    this.targetViews = new Map(views.map((view) => [view.id, view]));
    // Keep a view that the target's model has in no version, as a node does that starts without its model file.
    const names = new Set(views.map(withoutVersion));
    this.views = [...Map.groupBy(listed, ({ id }) => id)].flatMap(
      ([id, [own]]) => this.targetViews.get(id) ?? (names.has(withoutVersion(own!)) ? [] : own!),
    );
    this.#partlyDropped = new Set(
      this.views.map(({ id }) => id).filter((id) => isPartlyDropped(id, earlierParts)),
    );
    const named = parts.flatMap((part) => [...consumersIn(part).keys()].map((name) => ({ name, part })));
    this.consumerParts = new Map(
      [...Map.groupBy(named, ({ name }) => name)].map(([name, all]) => [name, all.map(({ part }) => part)]),
    );
  }

  get consumers(): string[] {
    return [...this.consumerParts.keys()].sort();
  }

  /** The consumers that only some parts have, because they were being started or forgotten during the backup. */
  get partialConsumers(): string[] {
    return this.consumers.filter((name) => this.consumerParts.get(name)!.length < this.options.parts.length);
  }

  /** What the restore does with each view that has rows in the backup, by the view's id. */
  get viewFates(): Map<string, ViewFate> {
    const held = this.options.parts.flatMap(({ keepers }) =>
      keepers.filter((one) => isView(one) && one.hasRows),
    );
    // A version that the target lacks is no loss if the backup has the target's version too.
    const continued = new Set(held.filter(({ id }) => this.targetViews.has(id)).map(withoutVersion));
    const relevant = held.filter(
      (one) => this.targetViews.has(one.id) || !continued.has(withoutVersion(one)),
    );
    return new Map([...Map.groupBy(relevant, ({ id }) => id)].map(([id, all]) => [id, this.fateOf(all)]));
  }

  /** Whether the rows that a part has of a view or consumer are restored. */
  takesRows(checkpoint: BackedUpCheckpoint, part: ListedPart): boolean {
    const { parts, earlierParts = parts } = this.options;
    if (!isView(checkpoint)) return parts.includes(part);
    return earlierParts.includes(part) && this.views.some((view) => this.#continues(checkpoint, view));
  }

  /** The projections whose shared totals are restored, as the part with this hash lists them. */
  projectionsAt(hash: number): BackedUpCheckpoint[] {
    const { parts, earlierParts = parts } = this.options;
    const range = { start: hash, end: hash + 1 };
    const sources = earlierParts.filter((part) => intersectionOf(part, range));
    return this.views.filter(hasSharedTotals).flatMap((view) => {
      const listed = sources[0]?.keepers.find((one) => this.#continues(one, view));
      return listed === undefined ? [] : { ...listed, cursor: this.viewOf(view, sources, range).cursor };
    });
  }

  /** The views and consumers of a target partition. */
  checkpointsOf(range: KeyRange): BackedUpCheckpoint[] {
    const { parts, earlierParts = parts } = this.options;
    const within = (all: readonly ListedPart[]) => all.filter((part) => intersectionOf(part, range));
    const [viewSources, consumerSources] = [within(earlierParts), within(parts)];
    return [
      ...this.views.map((view) => this.viewOf(view, viewSources, range)),
      ...this.consumers.flatMap((name) => this.recordsOf(name, consumerSources, range)),
    ];
  }

  #continues(checkpoint: BackedUpCheckpoint, view: CheckpointDefinition): boolean {
    const isChanged = this.options.changedViewIds?.includes(view.id);
    return fits(checkpoint, view) && !isChanged && !this.#partlyDropped.has(view.id);
  }

  private fateOf(held: readonly BackedUpCheckpoint[]): ViewFate {
    const { id } = held[0]!;
    const view = this.views.find((one) => one.id === id);
    if (view === undefined || !held.every((checkpoint) => fits(checkpoint, view))) return 'rebuilt';
    if (this.options.changedViewIds?.includes(id)) return 'rebuilt';
    if (this.#partlyDropped.has(id)) return 'partlyDropped';
    const { earlierParts } = this.options;
    if (earlierParts !== undefined) {
      const isThere = earlierParts.some(({ keepers }) =>
        keepers.some((checkpoint) => fits(checkpoint, view)),
      );
      return isThere ? 'fromEarlier' : 'notTurnedBack';
    }
    if (!this.targetViews.has(id)) return 'missing';
    const isBuiltIn = Number(id.slice(id.lastIndexOf('/') + 1)) >= BUILT_IN_STATE_VERSIONS_FROM;
    const texts = [
      view.fingerprint,
      ...(this.options.definitions?.find((one) => one.id === id)?.texts ?? []),
    ];
    const isSame = isBuiltIn || held.every((one) => texts.includes(definedFingerprint(one)));
    return isSame ? 'restored' : 'redefined';
  }

  /**
   * Builds a view's checkpoint for a target partition. Where a part has no rows for the view, the view reads that
   * part's events from the beginning.
   */
  private viewOf(
    view: CheckpointDefinition,
    sources: readonly ListedPart[],
    range: KeyRange,
  ): BackedUpCheckpoint {
    const isEarlier = this.options.earlierParts !== undefined;
    const inherited: InheritedCursor[] = [];
    let { fingerprint } = view;
    let hasRows = false;
    let lacksEvents = false;
    for (const part of sources) {
      const checkpoint = part.keepers.find((one) => this.#continues(one, view));
      if (checkpoint === undefined) continue;
      hasRows = true;
      // Keep the backup's fingerprint, so that `ringfold status` reports a changed definition, as it does after a
      // restart.
      if (definedFingerprint(checkpoint) !== view.fingerprint) fingerprint = definedFingerprint(checkpoint);
      lacksEvents ||= isPartial(checkpoint);
      for (const one of checkpoint.cursor.inherited ?? [])
        inherited.push(isEarlier ? { ...one, fromIndex: Math.min(one.fromIndex, part.originIndex) } : one);
    }
    if (lacksEvents) fingerprint = partialFingerprint({ fingerprint });
    return { ...view, fingerprint, hasRows, cursor: cursorOf(inherited, range) };
  }

  private recordsOf(name: string, sources: readonly ListedPart[], range: KeyRange): BackedUpCheckpoint[] {
    const own = sources.flatMap((part) => consumersIn(part).get(name) ?? []);
    const known = own.length > 0 ? own : consumersIn(this.consumerParts.get(name)![0]!).get(name)!;
    const settings = known.map(settingsOf);
    const recordedFromMs = Math.min(...settings.map((one) => one.recordedFromMs));
    const beganNow = settings.every(({ beganAtIndex }) => beganAtIndex !== undefined);
    let hasPastAhead = settings.some(({ beganAtIndex }) => beganAtIndex !== 0);
    const inherited = sources.flatMap((part): readonly InheritedCursor[] => {
      const [record] = consumersIn(part).get(name) ?? [];
      if (record !== undefined) return record.cursor.inherited ?? [];
      // This partition had already forgotten the consumer. Its next process would start from `now`, so skip the part's
      // events.
      if (beganNow && recordedFromMs < part.takenAtMs - STARTING_MS_MAX)
        return [{ range: { start: part.start, end: part.end }, fromIndex: PASSED_ALL, sentEvents: 0 }];
      hasPastAhead = true;
      return [];
    });
    const beganAtIndex = beganNow ? Number(hasPastAhead) : undefined;
    const fingerprint = fingerprintOf(joinClaims(settings), { recordedFromMs, beganAtIndex });
    const common = { isByCustomer: true, fingerprint, cursor: cursorOf(inherited, range), hasRows: true };
    return [...new Set(known.map(({ aggregateType }) => aggregateType))].map((aggregateType) => ({
      id: checkpointIdOf(name, aggregateType),
      aggregateType,
      ...common,
    }));
  }
}

/** The indexes and projections that a node keeps, as a list of checkpoints without rows. */
export function encodedViewsOf(views: readonly Derived[]): Uint8Array {
  const keepers = views.map((view) => ({
    ...definitionOf(view),
    cursor: { fromIndex: 0, sentEvents: 0 },
    hasRows: false,
  }));
  return encodeCheckpointsChunk({ kind: 'list', keepers });
}

function withoutVersion({ id }: CheckpointDefinition): string {
  return id.slice(0, id.lastIndexOf('/'));
}

function isView(checkpoint: CheckpointDefinition): boolean {
  return consumerOf(checkpoint) === undefined;
}

/** Whether a part has rows that the target's view can continue from. */
function fits(checkpoint: BackedUpCheckpoint, view: CheckpointDefinition): boolean {
  const { id, aggregateType, isByCustomer } = view;
  return (
    checkpoint.hasRows &&
    checkpoint.id === id &&
    checkpoint.aggregateType === aggregateType &&
    checkpoint.isByCustomer === isByCustomer
  );
}

/** The restored cluster counts the customers of a part that lacks the projection, as if that part had begun a pool. */
function isPartlyDropped(id: string, parts: readonly ListedPart[]): boolean {
  const poolIn = (part: ListedPart) => {
    const checkpoint = part.keepers.find((one) => one.id === id);
    return checkpoint === undefined ? part : (checkpoint.pool ?? []);
  };
  return hasBrokenPool(parts.flatMap(poolIn));
}

function consumersIn({ keepers }: ListedPart): Map<string, BackedUpCheckpoint[]> {
  return Map.groupBy(
    keepers.filter((checkpoint) => !isView(checkpoint)),
    (checkpoint) => consumerOf(checkpoint)!,
  );
}

function cursorOf(inherited: readonly InheritedCursor[], range: KeyRange): Cursor {
  return narrowedCursor({ fromIndex: 0, sentEvents: 0, inherited }, range);
}
