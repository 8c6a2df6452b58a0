import { decodeKeyPage, decodeKeyQuery, encodeKeyPage, encodeKeyQuery } from '../../codec/key-query.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { type KeyPage, type KeyRow, mergePages } from '../../core/key-pages.js';
import type { Model } from '../../core/model/model.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { type Derived, idOf } from '../../partition/views/derive-step.js';
import type { ViewQuery } from '../../partition/views/views-job.js';
import type { Clock } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';
import type { OwnerWatch } from '../routing/owner-watch.js';
import { contextOfPeer } from '../routing/peer-context.js';
import { mergeTotals } from './merge-totals.js';

export interface ViewOwnersOptions {
  model: Model;
  clock: Clock;
  engine: Pick<Engine, 'nodeId' | 'catalog' | 'ownership' | 'peers' | 'health' | 'callGate'>;
  partitions: Pick<LocalPartitions, 'partition'>;
  ownerWatch: Pick<OwnerWatch, 'answer'>;
}

/** The method of the call between nodes. */
const KEY_QUESTION = 'KeyQuery';

/** Asks one node for a page of the partitions that it leads, and answers such requests. */
export class ViewOwners {
  readonly #options: ViewOwnersOptions;

  constructor(options: ViewOwnersOptions) {
    this.#options = options;
    options.engine.peers.handle(KEY_QUESTION, async (request, principal, peer) => {
      const { partitions, rangeEnds, definition: id, ...asked } = decodeKeyQuery(request);
      const query = { definition: id === '' ? undefined : this.#definitionOf(id), ...asked };
      return encodeKeyPage(
        await this.#readHere(partitions, rangeEnds, query, contextOfPeer(peer, principal)),
      );
    });
  }

  /** Never throws: a failure is a rejected promise. */
  ask(
    nodeId: string | undefined,
    partitions: number[],
    query: ViewQuery,
    context: CallContext,
  ): KeyPage | Promise<KeyPage> {
    const { engine, ownerWatch } = this.#options;
    const { map } = engine.ownership;
    try {
      if (nodeId === undefined)
        throw new RingfoldError('UNAVAILABLE', 'a partition has no leader at the moment');
      const rangeEnds = partitions.map((number) => map.ranges[number]!.end);
      if (nodeId === engine.nodeId) return this.#readHere(partitions, rangeEnds, query, context);
      const definition = query.definition === undefined ? '' : idOf(query.definition);
      const request = encodeKeyQuery({ partitions, rangeEnds, ...query, definition });
      return ownerWatch
        .answer(nodeId, map.ranges[partitions[0]!]!.start, context, (watched) =>
          engine.peers.call(nodeId, KEY_QUESTION, request, watched),
        )
        .then(decodeKeyPage);
    } catch (error) {
      return Promise.reject(error);
    }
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
        const partition = this.#options.partitions.partition(number);
        if ((rangeEnds[at] ?? partition.range.end) !== partition.range.end) throw dividedOtherwise(number);
        return partition.views.read(query, context);
      } catch (error) {
        // Throwing here would leave the rejections of earlier partitions unhandled.
        return Promise.reject(error);
      }
    });
    return areRead(pages)
      ? this.merge(pages, query)
      : Promise.all(pages).then((all) => this.merge(all, query));
  }

  merge(pages: readonly KeyPage[], query: ViewQuery): KeyPage {
    const { definition } = query;
    if (definition?.kind !== 'projection') return mergePages(pages, query, firstRow);
    return mergePages(pages, query, (rows) => mergeTotals(definition, rows, this.#options.clock.nowMs()));
  }

  #definitionOf(id: string): Derived {
    const { model } = this.#options;
    const definition = [...model.indexes, ...model.projections].find((one) => idOf(one) === id);
    if (definition !== undefined) return definition;
    const message = `the node's model has no ${id.replaceAll('/', ' ')}: start it with the newest model file`;
    throw new RingfoldError('MODEL_OUTDATED', message, { details: { definition: id } });
  }
}

/** One of the two nodes has not heard of a split yet. */
function dividedOtherwise(partition: number): RingfoldError {
  return new RingfoldError('UNAVAILABLE', `partition ${partition} is being split; try again`);
}

/**
 * Keeps one of several equal rows. Each customer is in one partition, but one that has just moved may be found twice.
 */
function firstRow(rows: readonly KeyRow[]): KeyRow {
  return rows[0]!;
}

function areRead(pages: readonly (KeyPage | Promise<KeyPage>)[]): pages is readonly KeyPage[] {
  return !pages.some((page) => page instanceof Promise);
}
