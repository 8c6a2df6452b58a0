/**
 * Each partition keeps the views of its own customers, so a query asks the owners and merges their sorted pages. A page
 * never omits a partition: if one cannot answer, it is asked again or the query fails. Partitions answer at different
 * moments, so a page is not a snapshot of the cluster. All pages of a query come from the same version of its view.
 *
 * Only `findReachable`, which is no public call, omits partitions that are down, and it says so.
 */

import { decodeSum } from '../../codec/derived-rows.js';
import { decodePageToken, encodePageToken, tokenOfOthers } from '../../codec/key-query.js';
import type {
  Coverage,
  CustomerQueries,
  FindPage,
  FindRequest,
  KeysRequest,
  ProjectionPage,
  ProjectionRequest,
  ReachablePage,
  TotalsPage,
  TotalsRequest,
} from '../../core/customer-queries.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { KeyPage, KeyPlace, KeyRow } from '../../core/key-pages.js';
import type { KeyRange } from '../../core/key-range.js';
import { BUILT_IN_STATE_VERSIONS_FROM } from '../../core/model/built-in-versions.js';
import {
  decodeKey,
  isListKey,
  isTextPrefix,
  selectKeys,
  withFirstItem,
} from '../../core/model/ordered-key.js';
import type { EncodedKeyRange, Index, Key, KeySelection, Projection } from '../../core/model/view-types.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { isReserved } from '../../core/reserved-names.js';
import { hasAmounts } from '../../core/stream/checkpoints.js';
import { hasBrokenPool } from '../../core/stream/total-pools.js';
import { asBuffer, compareBytes, NO_BYTES } from '../../lib/binary/bytes.js';
import { similarName } from '../../lib/text/similar-name.js';
import { type Derived, idOf } from '../../partition/views/derive-step.js';
import { customerOf } from '../../partition/views/read-keys.js';
import type { ViewProblems } from '../../partition/views/view-problems.js';
import type { ViewVersions } from '../../partition/views/view-versions.js';
import type { ViewQuery } from '../../partition/views/views-job.js';
import { nodeIsJoining } from '../../ports/call-checks.js';
import type { BuildSurvey } from './build-survey.js';
import { DownPartitions } from './down-partitions.js';
import { Gathering, type GatheringParts } from './gathering.js';
import { liveTotals, type PagePart, STORED_PAGE_ROWS, withLastPlace } from './merge-totals.js';
import { ViewOwners, type ViewOwnersOptions } from './view-owners.js';

export interface KeyQueriesOptions extends ViewOwnersOptions {
  builds: Pick<BuildSurvey, 'refusal'>;
  viewVersions: ViewVersions;
  viewProblems: ViewProblems;
  stopping: AbortSignal;
}

/** How long a caller waits for a view that is being built, unless an older version can answer. */
const BUILD_PATIENCE_MS = 2000;
/** The wait ends before the deadline, so that the caller learns of the build. */
const DEADLINE_SHARE_MAX = 0.8;
/** A search that skips silent partitions waits for a build in steps, so that a building owner is never silent for long. */
const BUILD_STEP_MS = 250;
const RUNS_DEADLINE_MS = 30_000;

interface SearchedPage {
  readonly page: KeyPage;
  readonly missing: RingfoldError | undefined;
}

/** Queries across all customers. Asks each node for the partitions that it leads, and merges the pages. */
export class KeyQueries implements CustomerQueries {
  private readonly options: KeyQueriesOptions;
  private readonly listKeyed = new Map<Derived, boolean>();
  readonly #parts: GatheringParts;

  constructor(options: KeyQueriesOptions) {
    this.options = options;
    const { clock, engine, stopping } = options;
    this.#parts = {
      clock,
      engine,
      owners: new ViewOwners(options),
      down: new DownPartitions(clock, stopping),
    };
  }

  async find(request: FindRequest, context: CallContext): Promise<FindPage> {
    if (request.index === undefined) return await this.list(request, context);
    const { missing: _, ...page } = await this.#findIn(request.index, request, 'complete', context);
    return page;
  }

  /** See `FeatureCalls.findReachable`. */
  async findReachable(request: FindRequest, context: CallContext): Promise<ReachablePage> {
    const { callGate } = this.options.engine;
    if (callGate?.isOpen === false) await callGate.pass();
    return await this.#findIn(request.index ?? '', request, 'reachable', context);
  }

  async #findIn(
    index: string,
    request: KeysRequest,
    coverage: Coverage,
    context: CallContext,
  ): Promise<ReachablePage> {
    const versions = this.versionsOf('index', index);
    const { rows, nextPageToken, definition, missing } = await this.page(
      versions,
      request,
      coverage,
      context,
    );
    const { aggregateType, shownKey = (stored: Key) => stored } = definition as Index;
    const customers = rows.map(({ key, who }) => ({
      customerId: customerOf(who),
      key: shownKey(decodeKey(key).key),
    }));
    return { customers, nextPageToken, aggregateType, missing };
  }

  async readProjection(request: ProjectionRequest, context: CallContext): Promise<ProjectionPage> {
    const versions = this.versionsOf('projection', request.projection);
    const { rows, nextPageToken } = await this.page(versions, request, 'complete', context);
    return { entries: rows.map(({ key, value }) => ({ key: decodeKey(key).key, value })), nextPageToken };
  }

  async readTotals(request: TotalsRequest, context: CallContext): Promise<TotalsPage> {
    const all = this.versionsOf('index', request.index);
    const isSummed = hasAmounts(all[0]!);
    // An earlier version without amounts cannot answer in place of one with them.
    const versions = all.filter((version) => hasAmounts(version) === isSummed);
    const { rows, nextPageToken, definition } = await this.page(
      versions,
      { ...request, isTotals: true },
      'complete',
      context,
    );
    const totals = rows.map(({ key: stored, value }) => {
      const { key } = decodeKey(stored);
      const { customers, sum } = decodeSum(value);
      if (!Number.isSafeInteger(Number(sum))) throw sumTooLarge(definition, key, sum);
      // The words of a name are stored with a space after each.
      const shown = (definition as Index).countedKey ? String(key).trimEnd() : key;
      return { key: shown, customers, sum: isSummed ? Number(sum) : undefined };
    });
    return { totals, nextPageToken };
  }

  /** A page of the index's keys for the customers with these hashes. @throws UNAVAILABLE also while the index is being built */
  keysOf(index: Index, hashes: KeyRange, after: KeyPlace | undefined, limit: number): Promise<KeyPage> {
    const context = { principal: '', deadlineMs: Number.POSITIVE_INFINITY };
    return this.gather(hashes, queryOfAll(index, after, limit, BUILD_PATIENCE_MS), context);
  }

  /** The next keys of a projection as partitions store them, expired ones too. @throws UNAVAILABLE */
  runsOf(projection: Projection, after: KeyPlace | undefined, signal: AbortSignal): Promise<KeyPage> {
    const context = {
      principal: '',
      deadlineMs: this.options.clock.monotonicMs() + RUNS_DEADLINE_MS,
      signal,
    };
    return this.gather(
      ALL_HASHES,
      queryOfAll(projection, after, STORED_PAGE_ROWS, BUILD_PATIENCE_MS),
      context,
    );
  }

  /** @throws UNAVAILABLE while the map is not known: an empty one would give an answer without customers */
  private get map(): PartitionMap {
    this.checkJoined();
    return this.options.engine.ownership.map;
  }

  private checkJoined(): void {
    if (!this.options.engine.ownership.map.isEmpty) return;
    throw nodeIsJoining();
  }

  /** Lists all customers, partition by partition in the order of their ranges. */
  private async list(request: FindRequest, context: CallContext): Promise<FindPage> {
    const { keys, limit, isDescending, pageToken } = request;
    if (isDescending || Object.values(keys).some((key) => key !== undefined))
      throw new RingfoldError('INVALID_ARGUMENT', 'only an index has keys and their order: name one');
    let after = decodePageToken([CUSTOMERS], pageToken)?.last;
    const { map } = this;
    const start = after === undefined ? 0 : asBuffer(after.who).readUInt32BE();
    const rows: KeyRow[] = [];
    for (const partition of map.inOrder) {
      const range = map.ranges[partition]!;
      if (range.end <= start) continue;
      const page = await this.gather(range, queryOfAll(undefined, after, limit - rows.length, 0), context);
      rows.push(...page.rows);
      after = undefined;
      const isLast = partition === map.inOrder.at(-1) && !page.hasMore;
      if (rows.length === limit && !isLast)
        return { customers: rows.map(found), nextPageToken: encodePageToken(CUSTOMERS, rows.at(-1)!) };
    }
    return { customers: rows.map(found), nextPageToken: '' };
  }

  private async page(
    versions: readonly Derived[],
    request: KeysRequest & Pick<ViewQuery, 'isTotals'>,
    coverage: Coverage,
    context: CallContext,
  ): Promise<{
    rows: readonly KeyRow[];
    nextPageToken: string;
    definition: Derived;
    missing: RingfoldError | undefined;
  }> {
    this.checkJoined();
    const { viewVersions } = this.options;
    const { keys, limit, isDescending, pageToken, isTotals } = request;
    const token = pageToken === '' ? undefined : decodePageToken(versions.map(idOf), pageToken);
    // Later pages come from the same version as the first.
    const asked = versions.filter((version) =>
      token === undefined
        ? !viewVersions.isRetired(version) && !viewVersions.isInWaiting(version)
        : idOf(version) === token.of,
    );
    if (viewVersions.isRetired(asked[0]!)) throw replacedBetweenPages(asked[0]!);
    let beingBuilt: Derived | undefined;
    for (const [at, definition] of asked.entries()) {
      const earlier = asked[at + 1];
      // An author's earlier version answers until every leader has built the newest one.
      const hasStandIn = earlier !== undefined;
      const leftMs = Math.max(0, context.deadlineMs - this.options.clock.monotonicMs());
      const patienceMs = hasStandIn
        ? 0
        : Math.floor(Math.min(BUILD_PATIENCE_MS, leftMs * DEADLINE_SHARE_MAX));
      try {
        const selected = definition.kind === 'index' ? definition.select(keys) : selectKeys(keys);
        const hasLists =
          !(definition.kind === 'index' && definition.hasPlainKeys) &&
          areListItems(keys) &&
          (this.listKeyed.get(definition) ??
            (await this.hasListKeys(definition, patienceMs, coverage, context)));
        const range = hasLists ? withFirstItem(selected) : selected;
        const after = token?.last;
        if (after !== undefined && !isWithin(after.key, range)) throw tokenOfOthers();
        const equals = hasLists ? undefined : oneKeyOf(keys, range);
        const query = { definition, range, equals, after, limit, isDescending, patienceMs, isTotals };
        const pageOf = (part: PagePart) => this.#totals(definition, { ...query, ...part }, context);
        const searched =
          definition.kind === 'index' ? await this.#search(query, coverage, context) : undefined;
        const { rows, last } =
          definition.kind === 'index'
            ? withLastPlace(searched!.page)
            : await liveTotals(definition, { after, limit }, pageOf, this.options.clock);
        const nextPageToken = last === undefined ? '' : encodePageToken(idOf(definition), last);
        return { rows, nextPageToken, definition, missing: searched?.missing };
      } catch (error) {
        if (!(error instanceof RingfoldError)) throw error;
        if (error.details.isReplaced !== undefined && viewVersions.retire(definition))
          return await this.page(versions, request, coverage, context);
        const isUnknown = error.code === 'MODEL_OUTDATED' && error.details.definition === idOf(definition);
        // A leader that has finished a rollout no longer has the stand-in, so the caller waits for the build after all.
        if (earlier === undefined && beingBuilt !== undefined && error.code === 'MODEL_OUTDATED')
          return await this.page([beingBuilt], request, coverage, context);
        const isBuilding = error.details.isBeingBuilt !== undefined;
        // A version that has stopped before it was built has not replaced the earlier one.
        const isRefused = hasStandIn && error.details.isUnbuilt !== undefined;
        if (isBuilding || isRefused) beingBuilt ??= definition;
        if (isRefused) continue;
        if (earlier === undefined && isUnknown) throw unknownElsewhere(definition, error);
        if (!isUnknown && !isBuilding) throw error;
        if (isBuilding && !hasStandIn) throw await this.options.builds.refusal(definition, context);
      }
    }
    throw new RingfoldError('INTERNAL', 'a definition has a version');
  }

  /** Whether the keys of a definition are lists, judged by its first key. */
  private async hasListKeys(
    definition: Derived,
    patienceMs: number,
    coverage: Coverage,
    context: CallContext,
  ): Promise<boolean> {
    const { page } = await this.#search(queryOfAll(definition, undefined, 1, patienceMs), coverage, context);
    const [first] = page.rows;
    if (first === undefined) return false;
    this.listKeyed.set(definition, isListKey(first.key));
    return isListKey(first.key);
  }

  /** @throws INVALID_ARGUMENT naming the views that the model has */
  private versionsOf(kind: 'index' | 'projection', name: string): Derived[] {
    const { model, viewVersions } = this.options;
    const all: readonly Derived[] = kind === 'index' ? model.indexes : model.projections;
    const versions = all
      .filter((one) => one.name === name && viewVersions.hasLevel(one))
      .sort((a, b) => b.version - a.version);
    if (versions.length > 0) return versions;
    const early = all.find((one) => one.name === name);
    if (early !== undefined) viewVersions.checkLevel(early);
    const other = (kind === 'index' ? model.projections : model.indexes).find((one) => one.name === name);
    const names = [...new Set(all.map((one) => one.name))].filter((one) => !isReserved(one));
    const meant = similarName(name, names);
    const known = names.length === 0 ? 'It has none' : `It has: ${names.join(', ')}`;
    const guess = meant === undefined ? known : `Did you mean '${meant}'?`;
    const advice = other === undefined ? guess : `It has ${OTHER_KIND[other.kind]}`;
    throw new RingfoldError('INVALID_ARGUMENT', `the node's model has no ${kind} '${name}'. ${advice}`, {
      details: { [kind]: name },
    });
  }

  private async gather(hashes: KeyRange, query: ViewQuery, context: CallContext): Promise<KeyPage> {
    this.checkJoined();
    const { pages } = await new Gathering(this.#parts, query, 'complete', context).run(hashes);
    return this.#parts.owners.merge(pages, query);
  }

  /** @throws FOLD_FAILED if the partitions' totals do not add up */
  async #totals(projection: Derived, query: ViewQuery, context: CallContext): Promise<KeyPage> {
    const { readFailures } = this.options.viewProblems;
    const page = await this.gather(ALL_HASHES, query, context);
    readFailures.delete(projection);
    if (!hasBrokenPool(page.pools ?? [])) return page;
    const error = partlyRebuilt(projection);
    readFailures.set(projection, error);
    throw error;
  }

  async #search(query: ViewQuery, coverage: Coverage, context: CallContext): Promise<SearchedPage> {
    const { clock, owners } = this.#parts;
    const untilMs = Math.min(context.deadlineMs, clock.monotonicMs() + query.patienceMs);
    const isInSteps = coverage === 'reachable' && query.patienceMs > BUILD_STEP_MS;
    const asked = isInSteps ? { ...query, patienceMs: BUILD_STEP_MS } : query;
    for (;;) {
      try {
        const { pages, missing } = await new Gathering(this.#parts, asked, coverage, context).run(ALL_HASHES);
        return { page: owners.merge(pages, query), missing };
      } catch (thrown) {
        const { isBeingBuilt } = RingfoldError.from(thrown).details;
        if (!isInSteps || isBeingBuilt === undefined || clock.monotonicMs() >= untilMs) throw thrown;
      }
    }
  }
}

const OTHER_KIND = {
  index: 'an index of that name: use `ringfold totals`, `client.totals`, or `index_totals` in Python',
  projection: 'a projection of that name: use `ringfold projection`, `client.for`, or `totals` in Python',
};
const EVERYTHING: EncodedKeyRange = { start: NO_BYTES, end: undefined };
const ALL_HASHES: KeyRange = { start: 0, end: HASH_SPACE_SIZE };

/**
 * Rewords another node's error about an unknown built-in view. That error asks for a model file, but such a view comes
 * with a release.
 */
function unknownElsewhere({ kind, name, version }: Derived, error: RingfoldError): RingfoldError {
  if (version < BUILT_IN_STATE_VERSIONS_FROM) return error;
  const message = `another node lacks the built-in ${kind} '${name}': give all nodes the same release and model`;
  return new RingfoldError(error.code, message, { details: error.details, cause: error });
}

/** Whether the keys are plain texts and numbers, which may stand for the first item of a list. */
function areListItems(keys: KeySelection): boolean {
  const asked = Object.values(keys);
  return asked.some((key) => key !== undefined) && asked.every((key) => typeof key !== 'object');
}

function partlyRebuilt({ name, version }: Derived): RingfoldError {
  const reason = 'after a split or a restore, only some partitions have dropped it and built it again';
  return new RingfoldError(
    'FOLD_FAILED',
    `projection '${name}' version ${version} would miss events or count them twice: ${reason}. ` +
      'Give the projection a version that it has never had',
    { details: { projection: name, version, reason, hasStopped: true } },
  );
}

function sumTooLarge({ name, version }: Derived, key: Key, sum: bigint): RingfoldError {
  const text = JSON.stringify(key);
  return new RingfoldError(
    'FOLD_FAILED',
    `the sum of key ${text} in index '${name}' is ${sum}, which is no safe integer. Use a larger unit or more keys, ` +
      "and raise the index's version",
    { details: { index: name, version, key: text } },
  );
}

function replacedBetweenPages({ kind, name }: Derived): RingfoldError {
  const message = `the cluster's upgrade has replaced ${kind} '${name}' since the first page; start again without a page token`;
  return new RingfoldError('INVALID_ARGUMENT', message);
}

const CUSTOMERS = 'customers';

/** A query for the next rows of a whole view, or of the list of customers. */
function queryOfAll(
  definition: Derived | undefined,
  after: KeyPlace | undefined,
  limit: number,
  patienceMs: number,
): ViewQuery {
  return { definition, range: EVERYTHING, equals: undefined, after, limit, isDescending: false, patienceMs };
}

/** The stored key, if the selection names exactly one. An index may take one key for several that it has stored. */
function oneKeyOf(
  { equals, prefix, from, to }: KeySelection,
  { start }: EncodedKeyRange,
): Uint8Array | undefined {
  const isOneKey = equals !== undefined && prefix === undefined && from === undefined && to === undefined;
  return isOneKey && !isTextPrefix(start) ? start : undefined;
}

function isWithin(key: Uint8Array, { start, end }: EncodedKeyRange): boolean {
  return compareBytes(start, key) <= 0 && (end === undefined || compareBytes(key, end) < 0);
}

function found({ who }: KeyRow) {
  return { customerId: customerOf(who), key: undefined };
}
