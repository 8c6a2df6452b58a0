import {
  decodeKeyPage,
  decodeKeyQuery,
  decodePageToken,
  encodeKeyPage,
  encodeKeyQuery,
  encodePageToken,
  type RemoteKeyQuery,
  tokenOfOthers,
} from '../../codec/key-query.js';
import type {
  CustomerQueries,
  FindPage,
  FindRequest,
  KeysRequest,
  ProjectionPage,
  ProjectionRequest,
} from '../../core/customer-queries.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import { type KeyPage, type KeyPlace, type KeyRow, mergePages } from '../../core/key-pages.js';
import type { KeyRange } from '../../core/key-range.js';
import { isInUse } from '../../core/model/built-in-versions.js';
import type { EncodedKeyRange, Index, Key, KeySelection, Projection } from '../../core/model/derived.js';
import type { Model } from '../../core/model/model.js';
import {
  decodeKey,
  isListKey,
  isTextPrefix,
  selectKeys,
  withFirstItem,
} from '../../core/model/ordered-key.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { asBuffer, compareBytes, NO_BYTES } from '../../lib/bytes.js';
import { groupBy } from '../../lib/group-by.js';
import { similarName } from '../../lib/similar-name.js';
import { checkFeatureLevel } from '../../partition/history/restore-history.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { type Derived, idOf } from '../../partition/views/derive-step.js';
import { type Clock, sleep } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';
import { damagedCopyError } from '../damaged-copy.js';
import type { OwnerWatch } from '../routing/owner-watch.js';
import { liveTotals, mergeTotals, STORED_PAGE_ROWS, withLastPlace } from './merge-totals.js';

export interface KeyQueriesOptions {
  model: Model;
  clock: Clock;
  engine: Pick<Engine, 'nodeId' | 'catalog' | 'ownership' | 'peers'>;
  partitions: Pick<LocalPartitions, 'partition'>;
  ownerWatch: Pick<OwnerWatch, 'answer'>;
}

/** The method of the call between nodes. */
const KEY_QUESTION = 'KeyQuery';

/** The part of a query that is the same for all partitions. */
type Question = Omit<RemoteKeyQuery, 'partitions' | 'rangeEnds' | 'definition' | 'patienceMs'>;

/** The pause and the time limit for asking again where a leader has just changed. */
const RETRY_MS = 20;
const RETRY_FOR_MS = 5000;
/** How long a caller waits for a view that is being built, unless an older version can answer. */
const BUILD_PATIENCE_MS = 2000;
const RUNS_DEADLINE_MS = 30_000;

/** Queries across all customers. Asks each node for the partitions that it leads, and merges the pages. */
export class KeyQueries implements CustomerQueries {
  private readonly options: KeyQueriesOptions;
  private readonly listKeyed = new Map<Derived, boolean>();

  constructor(options: KeyQueriesOptions) {
    this.options = options;
    options.engine.peers.handle(KEY_QUESTION, async (request, principal, peer) =>
      encodeKeyPage(await this.readHere(decodeKeyQuery(request), { ...peer, principal })),
    );
  }

  async find(request: FindRequest, context: CallContext): Promise<FindPage> {
    if (request.index === undefined) return await this.list(request, context);
    const versions = this.versionsOf('index', request.index);
    const { rows, nextPageToken, definition } = await this.page(versions, request, context).catch(
      this.refuse,
    );
    const { shownKey = (stored: Key) => stored } = definition as Index;
    const customers = rows.map(({ key, who }) => ({
      customerId: customerOf(who),
      key: shownKey(decodeKey(key).key),
    }));
    return { customers, nextPageToken };
  }

  async readProjection(request: ProjectionRequest, context: CallContext): Promise<ProjectionPage> {
    const versions = this.versionsOf('projection', request.projection);
    const { rows, nextPageToken } = await this.page(versions, request, context).catch(this.refuse);
    return { entries: rows.map(({ key, value }) => ({ key: decodeKey(key).key, value })), nextPageToken };
  }

  /** A page of the index's keys for the customers with these hashes. @throws UNAVAILABLE also while the index is being built */
  async keysOf(index: Index, hashes: KeyRange, after: KeyPlace | undefined, limit: number): Promise<KeyPage> {
    const ask = { range: EVERYTHING, equals: undefined, after, limit, isDescending: false };
    return await this.gather(
      hashes,
      { ...ask, definition: idOf(index), patienceMs: BUILD_PATIENCE_MS },
      { principal: '', deadlineMs: Number.POSITIVE_INFINITY },
      noMerge,
    );
  }

  /** The next keys of a projection as partitions store them, expired ones too. @throws UNAVAILABLE */
  async runsOf(projection: Projection, after: KeyPlace | undefined, signal: AbortSignal): Promise<KeyPage> {
    const ask = { range: EVERYTHING, equals: undefined, after, limit: STORED_PAGE_ROWS, isDescending: false };
    return await this.gather(
      ALL_HASHES,
      { ...ask, definition: idOf(projection), patienceMs: BUILD_PATIENCE_MS },
      { principal: '', deadlineMs: this.options.clock.monotonicMs() + RUNS_DEADLINE_MS, signal },
      this.mergeOf(projection),
    );
  }

  /** @throws UNAVAILABLE while the map is not known: an empty one would give an answer without customers */
  private get map(): PartitionMap {
    this.checkJoined();
    return this.options.engine.ownership.map;
  }

  /** This node's feature level may lag, so a refusal for it is checked with the cluster. */
  private readonly refuse = async (error: unknown): Promise<never> => {
    throw await this.options.engine.catalog.confirmRefusal(error);
  };

  private checkJoined(): void {
    if (!this.options.engine.ownership.map.isEmpty) return;
    throw new RingfoldError('UNAVAILABLE', 'the node does not belong to a cluster yet; it is joining');
  }

  /** Lists all customers, partition by partition in the order of their ranges. */
  private async list(request: FindRequest, context: CallContext): Promise<FindPage> {
    const { keys, isDescending, pageToken } = request;
    if (isDescending || Object.values(keys).some((key) => key !== undefined))
      throw new RingfoldError('INVALID_ARGUMENT', 'only an index has keys and their order: name one');
    const token = decodePageToken([CUSTOMERS], pageToken);
    const question = questionOf(EVERYTHING, request, token?.last);
    const { map } = this;
    const start = question.after === undefined ? 0 : asBuffer(question.after.who).readUInt32BE();
    const rows: KeyRow[] = [];
    let { after } = question;
    for (const partition of map.inOrder) {
      const range = map.ranges[partition]!;
      if (range.end <= start) continue;
      const limit = question.limit - rows.length;
      const ask = { ...question, after, limit, definition: '', patienceMs: 0 };
      const page = await this.gather(range, ask, context, noMerge);
      rows.push(...page.rows);
      after = undefined;
      const isLast = partition === map.inOrder.at(-1) && !page.hasMore;
      if (rows.length === question.limit && !isLast)
        return { customers: rows.map(found), nextPageToken: encodePageToken(CUSTOMERS, rows.at(-1)!) };
    }
    return { customers: rows.map(found), nextPageToken: '' };
  }

  private async page(
    versions: readonly Derived[],
    request: KeysRequest,
    context: CallContext,
  ): Promise<{ rows: readonly KeyRow[]; nextPageToken: string; definition: Derived }> {
    this.checkJoined();
    checkFeatureLevel(
      this.options.engine.catalog.featureLevel,
      FEATURE_LEVELS.views,
      'keep indexes and projections',
    );
    const token = decodePageToken(versions.map(idOf), request.pageToken);
    // Later pages come from the same version as the first.
    const asked = versions.filter((definition) => token === undefined || idOf(definition) === token.of);
    for (const [at, definition] of asked.entries()) {
      const id = idOf(definition);
      const earlier = asked[at + 1];
      // An author's earlier version answers until the newest one is built. An earlier built-in one would miss customers, so
      // it answers only while a leader of an earlier release has nothing else.
      const hasStandIn = earlier !== undefined && earlier.retiredAtLevel === undefined;
      const patienceMs = hasStandIn ? 0 : BUILD_PATIENCE_MS;
      try {
        const { keys } = request;
        const range = definition.kind === 'index' ? definition.select(keys) : selectKeys(keys);
        const hasLists = areListItems(keys) && (await this.hasListKeys(definition, patienceMs, context));
        const question = hasLists
          ? { ...questionOf(withFirstItem(range), request, token?.last), equals: undefined }
          : questionOf(range, request, token?.last);
        const ask = { ...question, definition: id, patienceMs };
        const pageOf = (part: Pick<Question, 'after' | 'limit'>) =>
          this.gather(ALL_HASHES, { ...ask, ...part }, context, this.mergeOf(definition));
        const { rows, last } =
          definition.kind === 'index'
            ? withLastPlace(await pageOf(ask))
            : await liveTotals(definition, ask, pageOf, this.options.clock);
        return { rows, nextPageToken: last === undefined ? '' : encodePageToken(id, last), definition };
      } catch (error) {
        if (earlier === undefined || !(error instanceof RingfoldError)) throw error;
        const isUnknown = error.code === 'MODEL_OUTDATED' && error.details.definition === id;
        if (hasStandIn ? error.details.isBeingBuilt === undefined : !isUnknown) throw error;
      }
    }
    throw new RingfoldError('INTERNAL', 'a definition has a version');
  }

  /** Whether the keys of a definition are lists, judged by its first key. */
  private async hasListKeys(definition: Derived, patienceMs: number, context: CallContext): Promise<boolean> {
    const known = this.listKeyed.get(definition);
    if (known !== undefined) return known;
    const all = { range: EVERYTHING, equals: undefined, after: undefined };
    const ask = { ...all, limit: 1, isDescending: false, definition: idOf(definition), patienceMs };
    const { rows } = await this.gather(ALL_HASHES, ask, context, this.mergeOf(definition));
    const [first] = rows;
    if (first === undefined) return false;
    this.listKeyed.set(definition, isListKey(first.key));
    return isListKey(first.key);
  }

  /** @throws INVALID_ARGUMENT naming the views that the model has */
  private versionsOf(kind: 'index' | 'projection', name: string): Derived[] {
    const { model, engine } = this.options;
    const all: readonly Derived[] = kind === 'index' ? model.indexes : model.projections;
    const versions = all
      .filter((one) => one.name === name && isInUse(one, engine.catalog.featureLevel))
      .sort((a, b) => b.version - a.version);
    if (versions.length > 0) return versions;
    const names = [...new Set(all.map((one) => one.name))];
    const meant = similarName(name, names);
    const known = names.length === 0 ? 'It has none' : `It has: ${names.join(', ')}`;
    const advice = meant === undefined ? known : `Did you mean '${meant}'?`;
    throw new RingfoldError('INVALID_ARGUMENT', `the node's model has no ${kind} '${name}'. ${advice}`, {
      details: { [kind]: name },
    });
  }

  /** Asks the leaders of the partitions with these hashes, and asks again where a leader has just changed. */
  private async gather(
    hashes: KeyRange,
    ask: Omit<RemoteKeyQuery, 'partitions' | 'rangeEnds'>,
    context: CallContext,
    combine: Combine,
  ): Promise<KeyPage> {
    const { clock, engine, ownerWatch } = this.options;
    const { ownership, peers } = engine;
    const untilMs = Math.min(context.deadlineMs, clock.monotonicMs() + RETRY_FOR_MS);
    const pages: KeyPage[] = [];
    let left: readonly KeyRange[] = [hashes];
    for (;;) {
      // A partition may have been split meanwhile. Its leader refuses a query that names the old range.
      const { map } = this;
      const partitions = new Set(left.flatMap((range) => map.numbersIn(range)));
      const asked = groupBy(partitions, (partition) => ownership.ownerOf(partition) ?? '');
      const answers = await Promise.all(
        [...asked].map(async ([nodeId, own]) => {
          try {
            const rangeEnds = own.map((partition) => map.ranges[partition]!.end);
            const query = { ...ask, partitions: own, rangeEnds };
            if (nodeId === '')
              throw new RingfoldError('UNAVAILABLE', 'a partition has no leader at the moment');
            if (nodeId === engine.nodeId) return await this.readHere(query, context);
            const { start } = map.ranges[own[0]!]!;
            const answer = await ownerWatch.answer(nodeId, start, context, (watched) =>
              peers.call(nodeId, KEY_QUESTION, encodeKeyQuery(query), watched),
            );
            return decodeKeyPage(answer);
          } catch (thrown) {
            const error = damagedCopyError(thrown, () => own.every((one) => ownership.hasOtherCopies(one)));
            const isOver = clock.monotonicMs() >= untilMs || context.signal?.aborted === true;
            const { isBeingBuilt, isBeingRestored } = error.details;
            const takesLong = isBeingBuilt !== undefined || isBeingRestored !== undefined;
            if (!error.retryable || takesLong || isOver) throw error;
            return own.map((partition) => map.ranges[partition]!);
          }
        }),
      );
      pages.push(...answers.filter((answer): answer is KeyPage => 'rows' in answer));
      left = answers.flatMap((answer) => ('rows' in answer ? [] : answer));
      if (left.length === 0) return mergePages(pages, ask, combine);
      await sleep(clock, RETRY_MS);
    }
  }

  private async readHere(query: RemoteKeyQuery, context: CallContext): Promise<KeyPage> {
    const definition = query.definition === '' ? undefined : this.definitionOf(query.definition);
    const asked = { ...query, definition };
    const read = query.partitions.map((number, at) => {
      try {
        const partition = this.options.partitions.partition(number);
        if ((query.rangeEnds[at] ?? partition.range.end) !== partition.range.end)
          throw dividedOtherwise(number);
        return partition.views.read(asked, context);
      } catch (error) {
        // Throwing here would leave the rejections of earlier partitions unhandled.
        return Promise.reject(error);
      }
    });
    const pages = read.some((page) => page instanceof Promise)
      ? await Promise.all(read)
      : (read as KeyPage[]);
    return mergePages(pages, query, definition === undefined ? noMerge : this.mergeOf(definition));
  }

  private mergeOf(definition: Derived): Combine {
    return definition.kind === 'index'
      ? noMerge
      : (rows) => mergeTotals(definition, rows, this.options.clock.nowMs());
  }

  private definitionOf(id: string): Derived {
    const { model } = this.options;
    const definition = [...model.indexes, ...model.projections].find((one) => idOf(one) === id);
    if (definition !== undefined) return definition;
    const message = `the node's model has no ${id.replaceAll('/', ' ')}: start it with the newest model file`;
    throw new RingfoldError('MODEL_OUTDATED', message, { details: { definition: id } });
  }
}

const EVERYTHING: EncodedKeyRange = { start: NO_BYTES, end: undefined };
const ALL_HASHES: KeyRange = { start: 0, end: HASH_SPACE_SIZE };

/** One of the two nodes has not heard of a split yet. */
function dividedOtherwise(partition: number): RingfoldError {
  return new RingfoldError('UNAVAILABLE', `partition ${partition} is being split; try again`);
}

/** Whether the keys are plain texts and numbers, which may stand for the first item of a list. */
function areListItems(keys: KeySelection): boolean {
  const asked = Object.values(keys).filter((key) => key !== undefined);
  return asked.length > 0 && asked.every((key) => typeof key !== 'object');
}

type Combine = (rows: readonly KeyRow[]) => KeyRow;

const CUSTOMERS = 'customers';

/** Each customer is in one partition, but one that has just moved may be found twice. */
const noMerge: Combine = ([row]) => row!;

/** @throws INVALID_ARGUMENT when the previous page belongs to another query */
function questionOf(
  range: EncodedKeyRange,
  { keys, limit, isDescending }: KeysRequest,
  after: KeyPlace | undefined,
): Question {
  if (after !== undefined && !isWithin(after.key, range)) throw tokenOfOthers();
  const { equals, ...others } = keys;
  const isOneKey = equals !== undefined && Object.values(others).every((part) => part === undefined);
  return {
    range,
    // An index may take one key for several that it has stored.
    equals: isOneKey && !isTextPrefix(range.start) ? range.start : undefined,
    ...{ after, limit, isDescending },
  };
}

function isWithin(key: Uint8Array, { start, end }: EncodedKeyRange): boolean {
  return compareBytes(start, key) <= 0 && (end === undefined || compareBytes(key, end) < 0);
}

function customerOf(who: Uint8Array): string {
  return asBuffer(who).toString('utf8', 4);
}

function found({ who }: KeyRow) {
  return { customerId: customerOf(who), key: undefined };
}
