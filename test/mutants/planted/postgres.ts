import { insertAfter, type Mutant, replace } from '../mutant.js';

/** A bug in the PostgreSQL engine, which the simulator does not run. */
export interface PostgresBug extends Mutant {
  /** A part of the name of the test in test/engines/postgres/tenures.gate.process.test.ts that must fail. */
  readonly caughtBy: string;
}

const ENGINE = 'src/engines/postgres';
const FENCE = 'and stored.mark = given.mark and stored.batch = given.batch';

export const POSTGRES_BUGS: readonly PostgresBug[] = [
  {
    name: 'writes to PostgreSQL are not fenced',
    caughtBy: 'a deposed owner cannot write',
    patches: [replace(`${ENGINE}/batch-write-sql.ts`, FENCE, '')],
  },
  {
    name: 'the fence does not count batches',
    caughtBy: 'appends nothing behind the gap',
    patches: [replace(`${ENGINE}/batch-write-sql.ts`, FENCE, 'and stored.mark = given.mark')],
  },
  {
    name: 'a partition keeps its cache from one tenure to the next',
    caughtBy: 'forgets its cache before it owns the partition again',
    patches: [
      replace(`${ENGINE}/owned-partitions.ts`, 'this.nextSlot++', 'taken.partition + 1'),
      replace('src/partition/partition-copy.ts', 'for (const cache of this.caches) cache.close();', ''),
      replace(
        'src/partition/rows/customer-rows.ts',
        'new PackedCache(cachePool, PACKING)',
        'cachePool[keys.slot] ??= new PackedCache(cachePool, PACKING)',
      ),
    ],
  },
  {
    name: 'an owner serves reads without its lease',
    caughtBy: 'serves no stale read after a pause',
    patches: [replace(`${ENGINE}/coordinator.ts`, 'elapsedMs < LEASE_MS - LEASE_MARGIN_MS', 'true')],
  },
  {
    name: 'a lease goes by the monotonic clock alone',
    caughtBy: 'serves no stale read after its machine was suspended',
    patches: [replace(`${ENGINE}/coordinator.ts`, 'wallMsOf(clock) - renewedAt.wallMs', '0')],
  },
  {
    name: 'loads do not verify the fence',
    caughtBy: "does not take its successor's rows for its own",
    patches: [
      replace(`${ENGINE}/row-loader.ts`, 'tenure.verify(fences.get(tenure.number), count)', 'undefined'),
      replace(`${ENGINE}/row-loader.ts`, 'tenure.verify(pages[at]!.fence, sentAt.get(tenure)!)', 'undefined'),
    ],
  },
  {
    name: 'a load replaces a newer write',
    caughtBy: 'a slow load does not replace a newer write',
    patches: [
      replace(`${ENGINE}/row-cache.ts`, 'if (this.value === undefined) this.value =', 'this.value ='),
    ],
  },
  {
    name: 'an append is answered before its commit',
    caughtBy: 'is not acknowledged unless it is stored',
    patches: [insertAfter(`${ENGINE}/partition-tenure.ts`, 'this.sealed = next;', 'next.finish(undefined);')],
  },
  {
    name: 'a write whose connection broke counts as rolled back',
    caughtBy: 'cannot land after its node has gone on',
    patches: [replace(`${ENGINE}/batch-writer.ts`, 'if (answer.failure.isRolledBack)', 'if (true)')],
  },
  {
    name: 'a tenure outlasts the loss of its commits',
    caughtBy: 'has lost commits stops serving them',
    patches: [replace(`${ENGINE}/partition-tenure.ts`, 'fence.batchCount < sentAtCount', 'false')],
  },
  {
    name: 'a slow poll restarts the leases of all other nodes',
    caughtBy: 'still ends the lease of a silent node',
    patches: [
      replace(`${ENGINE}/members.ts`, 'known.sinceMs + excusedMs', '(excusedMs > 0 ? nowMs : known.sinceMs)'),
    ],
  },
  {
    name: 'a release frees a partition whatever its mark',
    caughtBy: 'a late release',
    patches: [
      replace(
        `${ENGINE}/cluster-tables.ts`,
        '(partition, mark) in (select * from unnest($1::integer[], $2::bigint[]))',
        'partition = any ($1::integer[]) and $2::bigint[] is not null',
      ),
    ],
  },
  {
    name: 'the beat of a lease is a counter',
    caughtBy: 'a late end of',
    patches: [
      replace(`${ENGINE}/cluster-tables.ts`, 'set beat = $4', 'set beat = beat + 1 + 0 * $4::bigint'),
    ],
  },
];
