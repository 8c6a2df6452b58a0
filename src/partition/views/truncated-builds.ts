/**
 * A view that is built from events cannot count the truncated ones. It is refused, unless its definition has
 * `retainedOnly`. Only data that must open is counted all the same: that of a restore, an import or a recovery. Its views
 * are marked as partial, and answer only with `retainedOnly`.
 *
 * An import marks the views that have checkpoints. So a check counts only if the view's checkpoint came before it.
 */
import { decodeCursor } from '../../codec/checkpoint.js';
import { decodeCommit } from '../../codec/rows.js';
import { RingfoldError } from '../../core/errors.js';
import { needsAllEvents } from '../../core/model/view-retention.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { isPartial, partialFingerprint } from '../../core/stream/checkpoints.js';
import { headOf, type RemovedStream } from '../../core/stream/records.js';
import type { PartitionScope } from '../partition-scope.js';
import { stateBefore, truncatedAggregates } from '../retention/truncated-states.js';
import { customerAddress, parseStreamKey } from '../rows/keys.js';
import { expectCustomers, withRows } from '../rows/prefetch-rows.js';
import { saveCheckpoints } from '../write/save-checkpoints.js';
import { type Derived, idOf, noChangeOf } from './derive-step.js';
import type { Stop } from './stop.js';
import { isEarlierVersion, isOwnViewId, isViewId } from './view-ids.js';
import type { ViewSources } from './view-sources.js';

const PAGE_ROWS = 64;
/** A mark tries this often, because each step of a view changes its checkpoint too. */
const MARK_ATTEMPTS_MAX = 100;
const RETAINED_ONLY = {
  index: '`retainedOnly: true` in its definition',
  projection: '`retainedOnly: true` in its `from`',
};

/** Checks the views of one partition before their builds begin. */
export class TruncatedBuilds {
  readonly #scope: PartitionScope;
  readonly #sources: ViewSources;
  readonly #checked = new Set<Derived>();

  constructor(scope: PartitionScope, sources: ViewSources) {
    this.#scope = scope;
    this.#sources = sources;
  }

  /** Returns the views that must pass `check` before they are loaded. */
  async unchecked(views: readonly Derived[]): Promise<Derived[]> {
    const beginning = views.filter((view) => !this.#checked.has(view) && this.#isAtBeginning(view));
    if (beginning.length === 0) return [];
    const truncated = await truncatedAggregates(this.#scope);
    const isAdmitted = (view: Derived) =>
      !truncated.has(view.aggregateType) || (this.#isJustRestored && !this.#hasEarlierVersion(view));
    const admitted = beginning.filter((view) => this.#recordOf(view) === undefined && isAdmitted(view));
    if (admitted.length === 0) return beginning.filter(({ aggregateType }) => truncated.has(aggregateType));
    await this.#admit(admitted);
    return await this.unchecked(views);
  }

  /**
   * Returns the stop of a view that may not be built. It may read all of the partition's truncated streams. A view
   * without a checkpoint gets one if it passes, and stays unchecked.
   */
  async check(view: Derived): Promise<Stop | undefined> {
    const readAtIndex = this.#scope.appliedIndex;
    const isNew = this.#recordOf(view) === undefined;
    const customerId = await this.#findTruncatedStream(view);
    if (customerId !== undefined) {
      // Partial totals must not replace those of an earlier version, which are complete.
      if (isNew || this.#hasEarlierVersion(view))
        return { view, customerId, readAtIndex, error: notBuilt(view, customerId) };
      await markPartial(this.#scope, ({ id }) => id === idOf(view));
    }
    if (isNew) await this.#admit([view]);
    else this.#checked.add(view);
    return undefined;
  }

  #isAtBeginning(view: Derived): boolean {
    if (!needsAllEvents(view)) return false;
    const record = this.#recordOf(view);
    if (record === undefined) return true;
    const { fromIndex, scan } = decodeCursor(record.cursor);
    return fromIndex === 0 && scan === undefined && !isPartial(record);
  }

  /** Whether no view has run since a restore or a recovery. */
  get #isJustRestored(): boolean {
    const scope = this.#scope;
    const hasRun = ({ id, cursor }: CheckpointRecord) =>
      isViewId(id) && decodeCursor(cursor).fromIndex > scope.restoredAtIndex;
    return !scope.checkpoints().keepers.some(hasRun);
  }

  /** Gives the views checkpoints. That tells them from views that a later model brings, also after a restart. */
  async #admit(views: readonly Derived[]): Promise<void> {
    const scope = this.#scope;
    const keepers = views
      .map((view) => this.#sources.of(view))
      .map(({ definition, context }) => noChangeOf(definition, undefined, context));
    const changes = { keepers, derivedAtIndex: scope.appliedIndex, dropped: [] };
    if (!(await saveCheckpoints(scope, { fromIndex: 0, sentEvents: 0 }, changes))) throw keepChanging();
  }

  /** Returns a customer whose truncated events the view lacks. The rows from a backup may include them. */
  async #findTruncatedStream(view: Derived): Promise<string | undefined> {
    const scope = this.#scope;
    const record = this.#recordOf(view);
    const restored = (record && decodeCursor(record.cursor).inherited) ?? [];
    const isOfView = ({ aggregateType }: RemovedStream) => aggregateType === view.aggregateType;
    const isTruncated = ({ key }: { key: Uint8Array }) => {
      const { customerId, aggregateType, hash } = parseStreamKey(key)!;
      if (aggregateType !== view.aggregateType) return false;
      const address = customerAddress('', customerId, hash);
      const head = headOf(scope.customer(address, 'peek'), aggregateType);
      // An import stores a truncation before the events.
      if (head === undefined) return scope.tombstone(address)?.cuts?.some(isOfView) === true;
      if (stateBefore(scope, address, head) === undefined) return false;
      const passed = restored.filter(({ range }) => range.start <= hash && hash < range.end);
      if (passed.length === 0) return true;
      // Retention waits until the views stand just before the first event that stays. With `--until`, a view can come
      // from an earlier backup than the truncation.
      const first = scope.get(scope.keys.commit(address, aggregateType, head.firstRevision));
      const originIndex = (first && decodeCommit(first).originIndex) ?? 0;
      return passed.every(({ fromIndex }) => fromIndex < originIndex - 1);
    };
    for await (const rows of scope.pages(scope.keys.all('cut'), PAGE_ROWS)) {
      const row = await withRows(scope, () => rows.find(isTruncated), expectCustomers(scope, rows));
      if (row !== undefined) return parseStreamKey(row.key)!.customerId;
    }
    return undefined;
  }

  #recordOf(view: Derived): CheckpointRecord | undefined {
    return this.#scope.checkpoints().keepers.find(({ id }) => id === idOf(view));
  }

  #hasEarlierVersion(view: Derived): boolean {
    return this.#scope.checkpoints().keepers.some(({ id }) => isEarlierVersion(id, view));
  }
}

/** Marks the author's views that `isLacking` selects as partial, even if this node's model lacks them. */
export async function markPartial(
  scope: PartitionScope,
  isLacking: (record: CheckpointRecord) => boolean,
): Promise<void> {
  for (let attempts = 0; attempts < MARK_ATTEMPTS_MAX;) {
    const record = scope
      .checkpoints()
      .keepers.find((one) => isOwnViewId(one.id) && !isPartial(one) && isLacking(one));
    if (record === undefined) return;
    const { id, counter, aggregateType, isByCustomer } = record;
    const fingerprint = partialFingerprint(record);
    const keepers = [{ id, counter, aggregateType, isByCustomer, fingerprint, customers: [], totals: [] }];
    const changes = { keepers, derivedAtIndex: scope.appliedIndex, dropped: [], isRedefining: true };
    if (await saveCheckpoints(scope, decodeCursor(record.cursor), changes)) continue;
    attempts++;
    await scope.readIndex();
  }
  throw keepChanging();
}

/** Whether the view is partial, and its definition does not accept that. */
export function lacksEvents(view: Derived, record: CheckpointRecord): boolean {
  return isPartial(record) && needsAllEvents(view);
}

/** @throws FOLD_FAILED if the view `lacksEvents` */
export function checkHasEvents(view: Derived, record: CheckpointRecord): void {
  if (!lacksEvents(view, record)) return;
  const { kind, name, version } = view;
  throw new RingfoldError(
    'FOLD_FAILED',
    `${kind} '${name}' version ${version} lacks truncated events, so its answer would be incomplete. ` +
      `To use it without them, set ${RETAINED_ONLY[kind]}, and keep its version`,
    { details: { [kind]: name, version } },
  );
}

function keepChanging(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the views of the partition keep changing; try again');
}

function notBuilt({ kind, name, version, aggregateType }: Derived, customerId: string): RingfoldError {
  const reason = `retention has truncated the '${aggregateType}' stream of customer '${customerId}'`;
  return new RingfoldError(
    'FOLD_FAILED',
    `${kind} '${name}' version ${version} cannot be built: ${reason}, so it would miss events. ` +
      `Use a version that is already built, or set ${RETAINED_ONLY[kind]} to count only the remaining events`,
    { details: { [kind]: name, version, customerId, reason, hasStopped: true } },
  );
}
