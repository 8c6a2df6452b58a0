import { decodeSum, encodeSum } from '../../codec/derived-rows.js';
import {
  decodeKeyPage,
  decodeKeyQuery,
  decodeKeyRun,
  decodeRunMatches,
  encodeKeyPage,
  encodeKeyQuery,
  encodeKeyRun,
  encodeRunMatches,
} from '../../codec/key-query.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { addSums, type KeyPage, type KeyRow, mergePages, type RunMatches } from '../../core/key-pages.js';
import type { Model } from '../../core/model/model.js';
import type { Index } from '../../core/model/view-types.js';
import { keyOfView } from '../../core/view-builds.js';
import { andThen, areReady } from '../../lib/async/reply.js';
import { startEach } from '../../lib/async/start-each.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { Partition } from '../../partition/partition.js';
import { type Derived, idOf, type ViewEnvironment } from '../../partition/views/derive-step.js';
import { FORMER_VERSIONS, replaced } from '../../partition/views/view-versions.js';
import type { KeySearch, RunKey, ViewQuery } from '../../partition/views/views-job.js';
import type { Clock } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';
import type { OwnerWatch } from '../routing/owner-watch.js';
import { contextOfPeer } from '../routing/peer-context.js';
import { mergeTotals } from './merge-totals.js';
import { SearchRuns, type Target } from './search-runs.js';

export interface ViewOwnersOptions {
  model: Model;
  clock: Clock;
  engine: Pick<Engine, 'nodeId' | 'ownership' | 'peers' | 'health' | 'callGate'>;
  partitions: Pick<LocalPartitions, 'partition'>;
  ownerWatch: Pick<OwnerWatch, 'answer'>;
  admission: ViewEnvironment['admission'];
}

/** The methods of the calls between nodes. */
const METHODS = { query: 'KeyQuery', run: 'KeyRun' } as const;

/** Asks one node for a page of the partitions that it leads, and answers such requests. */
export class ViewOwners {
  readonly #options: ViewOwnersOptions;
  readonly #definitions: ReadonlyMap<string, Derived>;
  readonly #runs: SearchRuns;

  constructor(options: ViewOwnersOptions) {
    this.#options = options;
    const { model, engine, clock } = options;
    this.#definitions = new Map([...model.indexes, ...model.projections].map((view) => [idOf(view), view]));
    this.#runs = new SearchRuns(engine.nodeId, clock, (target, run, context) =>
      this.#sendRun(target, run, context),
    );
    engine.peers.handle(METHODS.run, (request) => {
      const asked = decodeKeyRun(request);
      const run = asked.searches.map(({ definition, key }) => {
        const index = this.#definitions.get(definition);
        return index?.kind === 'index' ? { index, key } : undefined;
      });
      return andThen(this.#findHere(asked, run), encodeRunMatches);
    });
    engine.peers.handle(METHODS.query, async (request, principal, peer) => {
      options.admission.check();
      const { partitions, rangeEnds, definition: id, ...asked } = decodeKeyQuery(request);
      const query = { definition: id === '' ? undefined : this.#definitionOf(id), ...asked };
      return encodeKeyPage(
        await this.#readHere(partitions, rangeEnds, query, contextOfPeer(peer, principal)),
      );
    });
  }

  /**
   * Never throws: a failure is a rejected promise.
   * @param comesWithOthers the search is usually one of several. Only then is a run worth its cost on this node itself.
   */
  ask(
    nodeId: string | undefined,
    partitions: readonly number[],
    query: ViewQuery,
    context: CallContext,
    comesWithOthers = false,
  ): KeyPage | Promise<KeyPage> {
    if (nodeId === undefined)
      return Promise.reject(new RingfoldError('UNAVAILABLE', 'a partition has no leader at the moment'));
    const { engine } = this.#options;
    const { ranges } = engine.ownership.map;
    const target = { nodeId, partitions, rangeEnds: partitions.map((number) => ranges[number]!.end) };
    const { definition: index, equals: key } = query;
    const usesRuns = !query.isTotals && (nodeId !== engine.nodeId || comesWithOthers);
    if (index?.kind !== 'index' || key === undefined || query.after !== undefined || !usesRuns)
      return this.#askAlone(target, query, context);
    return new Promise((resolve, reject) => {
      const settle = (customers: readonly Uint8Array[] | undefined) => {
        const pages = customers?.map((who) => ({ rows: [{ key, who, value: NO_BYTES }], hasMore: false }));
        resolve(pages === undefined ? this.#askAlone(target, query, context) : this.merge(pages, query));
      };
      this.#runs.add(target, { index, key, context, settle, reject });
    });
  }

  #askAlone(target: Target, query: ViewQuery, context: CallContext): KeyPage | Promise<KeyPage> {
    const { nodeId, partitions, rangeEnds } = target;
    try {
      if (nodeId === this.#options.engine.nodeId)
        return this.#readHere(partitions, rangeEnds, query, context);
      const definition = query.definition === undefined ? '' : idOf(query.definition);
      const request = encodeKeyQuery({ partitions, rangeEnds, ...query, definition });
      return this.#call(target, METHODS.query, request, context).then(decodeKeyPage);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  #sendRun(
    target: Target,
    run: readonly KeySearch[],
    context: CallContext,
  ): RunMatches | Promise<RunMatches> {
    if (target.nodeId === this.#options.engine.nodeId) return this.#findHere(target, run);
    const searches = run.map(({ index, key }) => ({ definition: idOf(index), key }));
    return this.#call(target, METHODS.run, encodeKeyRun({ ...target, searches }), context).then(
      decodeRunMatches,
    );
  }

  #call(
    { nodeId, partitions }: Target,
    method: string,
    request: Uint8Array,
    context: CallContext,
  ): Promise<Uint8Array> {
    const { engine, ownerWatch } = this.#options;
    return ownerWatch.answer(nodeId, engine.ownership.map.ranges[partitions[0]!]!.start, context, (watched) =>
      engine.peers.call(nodeId, method, request, watched),
    );
  }

  /** @param run has undefined for a search in an index that this node does not know */
  #findHere(
    { partitions, rangeEnds }: Omit<Target, 'nodeId'>,
    run: readonly (KeySearch | undefined)[],
  ): RunMatches | Promise<RunMatches> {
    const matches: RunMatches = run.map((search) => search && []);
    const keys = new Map<Index, RunKey[]>();
    for (const [at, search] of run.entries()) {
      if (search === undefined) continue;
      if (!keys.has(search.index)) keys.set(search.index, []);
      keys.get(search.index)!.push({ key: search.key, at });
    }
    const found = startEach(partitions.keys(), (at) =>
      partitionEndingAt(this.#options, partitions[at]!, rangeEnds[at]).views.findKeys(keys, matches),
    );
    return andThen(found, () => matches);
  }

  /** Synchronous if no partition has to wait. */
  #readHere(
    partitions: readonly number[],
    rangeEnds: readonly number[],
    query: ViewQuery,
    context: CallContext,
  ): KeyPage | Promise<KeyPage> {
    const pages = partitions.map((number, at) => {
      try {
        return partitionEndingAt(this.#options, number, rangeEnds[at]).views.read(query, context);
      } catch (error) {
        // Throwing here would leave the rejections of earlier partitions unhandled.
        return Promise.reject(error);
      }
    });
    return areReady(pages)
      ? this.merge(pages, query)
      : Promise.all(pages).then((all) => this.merge(all, query));
  }

  merge(pages: readonly KeyPage[], query: ViewQuery): KeyPage {
    const { definition } = query;
    if (definition?.kind !== 'projection')
      return mergePages(pages, query, query.isTotals ? addedRows : firstRow);
    const page = mergePages(pages, query, (rows) =>
      mergeTotals(definition, rows, this.#options.clock.nowMs()),
    );
    return { ...page, pools: pages.flatMap(({ pools = [] }) => pools) };
  }

  #definitionOf(id: string): Derived {
    const definition = this.#definitions.get(id);
    if (definition !== undefined) return definition;
    const former = FORMER_VERSIONS.find((view) => keyOfView(view) === id);
    if (former !== undefined) throw replaced(former);
    const message = `the node's model has no ${id.replaceAll('/', ' ')}: start it with the newest model file`;
    throw new RingfoldError('MODEL_OUTDATED', message, { details: { definition: id } });
  }
}

/** @throws NOT_OWNER; UNAVAILABLE if the range ends elsewhere, because one of the two nodes has not heard of a split yet */
export function partitionEndingAt(
  { partitions }: Pick<ViewOwnersOptions, 'partitions'>,
  number: number,
  rangeEnd: number | undefined,
): Partition {
  const partition = partitions.partition(number);
  if ((rangeEnd ?? partition.range.end) === partition.range.end) return partition;
  throw new RingfoldError('UNAVAILABLE', `partition ${number} is being split; try again`);
}

/**
 * Keeps one of several equal rows. Each customer is in one partition, but one that has just moved may be found twice.
 */
function firstRow(rows: readonly KeyRow[]): KeyRow {
  return rows[0]!;
}

function addedRows(rows: readonly KeyRow[]): KeyRow {
  return { ...rows[0]!, value: encodeSum(rows.map(({ value }) => decodeSum(value)).reduce(addSums)) };
}
