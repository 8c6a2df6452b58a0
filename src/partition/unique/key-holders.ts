import { RingfoldError } from '../../core/errors.js';
import { decodeKey, LEFT_OUT_KEY, selectKeys } from '../../core/model/ordered-key.js';
import type { Index } from '../../core/model/view-types.js';
import { andThen } from '../../lib/async/reply.js';
import { startEach } from '../../lib/async/start-each.js';
import type { Partition } from '../partition.js';
import type { PartitionScope } from '../partition-scope.js';
import { customerOf, findOne } from '../views/read-keys.js';
import { lacksEvents } from '../views/truncated-builds.js';

/** How long a search waits for an index that is being built. The writer then asks again. */
const BUILD_PATIENCE_MS = 250;
/** One of the holders may be the writing customer. */
const HOLDERS_MAX = 2;
const UNTIMED = { principal: '', deadlineMs: Number.POSITIVE_INFINITY };

export interface HolderSearch {
  /** The versions of one index that both nodes have, the oldest first. */
  readonly versions: readonly Index[];
  readonly keys: readonly { readonly version: number; readonly key: Uint8Array; readonly hash: number }[];
  /** The writes repair customers that the index has left out, so other such customers do not fail the search. */
  readonly isRepair: boolean;
  /** Gets the position of a key, and a customer who had it at some moment of the search. */
  onHolder(at: number, customerId: string): void;
}

/**
 * Reports the customers of a partition that have these keys, each in its version of the index. It skips a version that
 * cannot answer, and covers every entry that the log has answered before the call. Synchronous if nothing has to be waited for.
 * @throws as `ViewsJob.read`, if no version can answer
 */
export function findHolders(partition: Partition, search: HolderSearch): void | Promise<void> {
  const scope = partition.scope();
  // A barrier for any one hash is enough, because `RecentKeys` has the entries whose rows are not written yet.
  const barrier = scope.read(() => partition.copy.log.readBarrier(scope.range.start));
  return andThen(barrier, () => {
    const findIn = (index: Index) => scope.read(() => findInVersion(partition, scope, index, search));
    if (search.versions.length === 1) return findIn(search.versions[0]!);
    return Promise.allSettled(search.versions.map(async (index) => await findIn(index))).then((results) => {
      scope.check();
      const failures = results.flatMap((one) =>
        one.status === 'rejected' ? RingfoldError.from(one.reason) : [],
      );
      const outage = failures.find(({ retryable, details }) => retryable && !details.isBeingBuilt);
      if (outage !== undefined || failures.length === results.length) throw outage ?? failures[0];
    });
  });
}

function findInVersion(
  { views, recentKeys }: Partition,
  scope: PartitionScope,
  index: Index,
  { versions, keys, isRepair, onHolder }: HolderSearch,
): void | Promise<void> {
  const positions = [...keys.keys()].filter((at) => keys[at]!.version === index.version);
  if (positions.length === 0) return;
  const patienceMs = index === versions[0] ? BUILD_PATIENCE_MS : 0;
  const findExactly = (at: number) => {
    const equals = keys[at]!.key;
    const range = selectKeys({ equals: decodeKey(equals).key });
    const query = { definition: index, range, equals, after: undefined, isDescending: false, patienceMs };
    return andThen(views.read({ ...query, limit: HOLDERS_MAX, isRepair }, UNTIMED), ({ rows }) => {
      for (const { who } of rows) onHolder(at, customerOf(who));
    });
  };
  const record = recentKeys?.indexes.includes(index)
    ? views.checkpointAt(index, recentKeys.neededIndex)
    : undefined;
  if (record === undefined || lacksEvents(index, record)) return startEach(positions, findExactly);
  // The index may lag. So it can prove that a key is free, but not that a key is still held.
  const isAbsent = (key: Uint8Array) =>
    andThen(findOne(scope, record, key), (page) => page?.rows.length === 0);
  const isWhole = isAbsent(LEFT_OUT_KEY);
  return startEach(positions, (at) => {
    const { key, hash } = keys[at]!;
    const isRecent = recentKeys!.mayHave(hash);
    const isFree = andThen(isWhole, (whole) => whole && !isRecent && isAbsent(key));
    return andThen(isFree, (free) => (free ? undefined : findExactly(at)));
  });
}
