import {
  decodeHolders,
  decodeHoldersQuery,
  encodeHolders,
  encodeHoldersQuery,
  type HoldersQuery,
  type KeyHolder,
} from '../../codec/key-query.js';
import { RingfoldError } from '../../core/errors.js';
import { andThen } from '../../lib/async/reply.js';
import { startEach } from '../../lib/async/start-each.js';
import type { KeyEnvironment, NewKeys, VersionKey } from '../../partition/unique/key-checks.js';
import { findHolders } from '../../partition/unique/key-holders.js';
import { keyHashOf } from '../../partition/unique/recent-keys.js';
import { within } from '../../ports/clock.js';
import { partitionEndingAt, type ViewOwnersOptions } from './view-owners.js';

const METHOD = 'KeyHolders';
/** A run takes no further search once it has this many keys. */
const RUN_KEYS_MAX = 1024;
/** A run that takes longer fails, and its writes ask again. */
const RUN_MS_MAX = 2000;

export type HolderSearchesOptions = Omit<ViewOwnersOptions, 'admission'> &
  Pick<KeyEnvironment, 'uniqueIndexes'>;

/** By `nameOf` each key: the customers who have it or have reserved it. It may have the keys of other searches too. */
export type Holders = ReadonlyMap<string, readonly KeyHolder[]>;

interface Run {
  /** By `nameOf`. */
  readonly keys: Map<string, VersionKey>;
  readonly answer: PromiseWithResolvers<Holders>;
}

/**
 * Asks every partition's owner who has some keys or has reserved them, and answers such questions. The searches of one
 * index share a run, and the next run fills while one is under way. A search never joins a run that was sent.
 */
export class HolderSearches {
  readonly #options: HolderSearchesOptions;
  readonly #reserverOf: (index: string, key: Uint8Array) => string | undefined;
  /** The runs that are not sent yet. A queue exists for as long as it is being drained. */
  readonly #queues = new Map<string, Run[]>();

  /** @param reserverOf returns the customer for whom this node has reserved a key */
  constructor(
    options: HolderSearchesOptions,
    reserverOf: (index: string, key: Uint8Array) => string | undefined,
  ) {
    this.#options = options;
    this.#reserverOf = reserverOf;
    options.engine.peers.handle(METHOD, (request) =>
      andThen(this.#answer(decodeHoldersQuery(request)), encodeHolders),
    );
  }

  /** @throws the failure of any partition */
  search({ index, keys, isRepair }: NewKeys): Promise<Holders> {
    const name = `${index} ${isRepair}`;
    const queue = this.#queues.getOrInsertComputed(name, () => {
      const runs: Run[] = [];
      void this.#drain(runs, index, isRepair);
      return runs;
    });
    if ((queue.at(-1)?.keys.size ?? RUN_KEYS_MAX) >= RUN_KEYS_MAX)
      queue.push({ keys: new Map(), answer: Promise.withResolvers() });
    const run = queue.at(-1)!;
    for (const key of keys) run.keys.set(nameOf(key), key);
    return run.answer.promise;
  }

  async #drain(queue: Run[], index: string, isRepair: boolean): Promise<void> {
    const { clock, engine } = this.#options;
    do {
      // A packet is worth waiting for the end of the turn. A local read is not.
      await (engine.peers.otherNodeIds().length === 0
        ? undefined
        : new Promise<void>((resolve) => clock.defer(resolve)));
      const { keys, answer } = queue.shift()!;
      await this.#askAll(index, [...keys.values()], isRepair).then(answer.resolve, (thrown) => {
        answer.reject(thrown);
        // Runs would pile up behind a silent partition. A write that is still wanted searches again.
        if (RingfoldError.from(thrown).retryable)
          for (const run of queue.splice(1)) run.answer.reject(thrown);
      });
    } while (queue.length > 0);
    this.#queues.delete(`${index} ${isRepair}`);
  }

  async #askAll(index: string, wanted: readonly VersionKey[], isRepair: boolean): Promise<Holders> {
    const { clock, engine, uniqueIndexes } = this.#options;
    const { ownership } = engine;
    const { ranges, inOrder } = ownership.map;
    const versions = uniqueIndexes.filter(({ name }) => name === index).map(({ version }) => version);
    const keys = wanted.map(({ version, key }) => ({ version, key: Buffer.from(key, 'latin1') }));
    const owners = Map.groupBy(inOrder, (number) => ownership.ownerOf(number));
    if (owners.has(undefined)) throw noAnswer();
    const holders: KeyHolder[] = [];
    const asked = startEach(owners, ([nodeId, partitions]) => {
      const rangeEnds = partitions.map((number) => ranges[number]!.end);
      return andThen(
        this.#ask(nodeId!, { partitions, rangeEnds, index, versions, keys, isRepair }),
        (some) => void holders.push(...some),
      );
    });
    const isAnswered = asked?.then(() => true);
    if (isAnswered !== undefined && !(await within(clock, RUN_MS_MAX, isAnswered))) throw noAnswer();
    return Map.groupBy(holders, ({ at }) => nameOf(wanted[at]!));
  }

  #ask(nodeId: string, query: HoldersQuery): KeyHolder[] | Promise<KeyHolder[]> {
    const { clock, engine, ownerWatch } = this.#options;
    if (nodeId === engine.nodeId) return this.#answer(query);
    const hashes = query.partitions.map((number) => engine.ownership.map.ranges[number]!.start);
    const context = { principal: '', deadlineMs: clock.monotonicMs() + RUN_MS_MAX };
    return ownerWatch
      .answer(nodeId, hashes, context, (watched) =>
        engine.peers.call(nodeId, METHOD, encodeHoldersQuery(query), watched),
      )
      .then(decodeHolders);
  }

  #answer(query: HoldersQuery): KeyHolder[] | Promise<KeyHolder[]> {
    const { partitions, rangeEnds, index, keys, isRepair } = query;
    const all = this.#options.model.indexes.filter(({ name }) => name === index);
    const versions = query.versions.flatMap((asked) => all.find(({ version }) => version === asked) ?? []);
    if (versions.length === 0)
      throw new RingfoldError('MODEL_OUTDATED', `the model lacks index '${index}' in these versions`);
    const holders: KeyHolder[] = [];
    const readReservations = () => {
      for (const [at, { key }] of keys.entries()) {
        const customerId = this.#reserverOf(index, key);
        if (customerId !== undefined) holders.push({ at, customerId, isReserved: true });
      }
    };
    const search = {
      versions,
      keys: keys.map(({ version, key }) => ({ version, key, hash: keyHashOf(key) })),
      isRepair,
      onHolder: (at: number, customerId: string) => void holders.push({ at, customerId, isReserved: false }),
    };
    // The order matters: a key passes from a reservation to the index, so the other order could miss it in both.
    readReservations();
    const found = startEach(partitions.keys(), (at) =>
      findHolders(partitionEndingAt(this.#options, partitions[at]!, rangeEnds[at]), search),
    );
    return andThen(found, () => holders);
  }
}

export function nameOf({ version, key }: VersionKey): string {
  return `${version} ${key}`;
}

function noAnswer(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'a partition does not answer');
}
