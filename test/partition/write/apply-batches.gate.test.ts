import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { CheckedStorage } from '../../../src/adapters/checked-storage.js';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { encodeCursor } from '../../../src/codec/checkpoint.js';
import { decodeCustomerKeys, decodePosting } from '../../../src/codec/derived-rows.js';
import { decodeLogEntry, encodeLogEntry } from '../../../src/codec/log-entry.js';
import { decodeCustomerRecord } from '../../../src/codec/rows.js';
import { customerHash, HASH_SPACE_SIZE } from '../../../src/core/hash.js';
import { decodeKey, encodeKey } from '../../../src/core/model/ordered-key.js';
import type { LogEntry, SetEntry } from '../../../src/core/stream/log-entry.js';
import { headOf } from '../../../src/core/stream/records.js';
import { ChunkPool } from '../../../src/lib/packed-cache/chunk-pool.js';
import { timedUuid } from '../../../src/lib/uuid/uuid.js';
import { Eraser } from '../../../src/partition/erasure/eraser.js';
import { SplitLeftovers } from '../../../src/partition/erasure/split-leftovers.js';
import { PartitionCopy } from '../../../src/partition/partition-copy.js';
import { CopyFoldCache, FoldCache } from '../../../src/partition/read/fold-cache.js';
import { StateWatchers } from '../../../src/partition/read/state-watchers.js';
import { FilterMemory } from '../../../src/partition/rows/bloom-filter.js';
import {
  customerDigest,
  kindAndSlotOf,
  parseCustomerKey,
  parseDerivedKey,
  ROW_KINDS,
} from '../../../src/partition/rows/keys.js';
import { cellOf, kindsWhere } from '../../../src/partition/rows/row-kinds.js';
import { Splitting } from '../../../src/partition/split/splitting.js';
import { ExpiryJob } from '../../../src/partition/values/expiry-job.js';
import type { Outcome } from '../../../src/partition/write/outcome.js';
import { PartitionStateMachine } from '../../../src/partition/write/state-machine.js';
import type { Row } from '../../../src/ports/storage.js';
import { ManualClock } from '../../support/manual-clock.js';
import { drain } from '../../support/rows.js';
import { appendIdOf } from '../../support/store-requests.js';

/** What entries write, and all replicas must agree on. */
const KINDS = kindsWhere('snapshot', 'sent').filter((kind) => cellOf(kind, 'recover') !== 'layout');
const SMALL_CACHE_BYTES = 1000;

const customerId = fc.constantFrom('ada', 'bob');
const aggregateType = fc.constantFrom('customer', 'cart');
/** Some as the client makes them, with few times. */
const appendId = fc.tuple(fc.nat(9), fc.boolean()).map(([number, isTimed]) => {
  const id = appendIdOf(number);
  if (!isTimed) return id;
  id[8] = 0x80;
  return timedUuid(id, 1 + (number % 4));
});
const revision = fc.nat(6);
const timeMs = fc.nat(9);
const event = fc.record({
  type: fc.constant('tagged'),
  version: fc.constant(1),
  data: fc.nat(2).map((tag) => Buffer.from(`${tag}`)),
  metadata: fc.constant(Buffer.alloc(0)),
});
const common = { space: fc.constant(''), customerId, stampedAtMs: timeMs, actor: fc.constant('') };

const value = fc.record({
  name: fc.constantFrom('cart', 'flag', 'seen'),
  value: fc.option(
    fc.nat(2).map((tag) => Buffer.from(`${tag}`)),
    { nil: undefined, freq: 3 },
  ),
  expectedVersion: fc.option(revision, { nil: undefined, freq: 2 }),
  expiresAtMs: fc.nat(2),
});

const append: fc.Arbitrary<LogEntry> = fc
  .record({
    ...common,
    kind: fc.constant('append' as const),
    isStamped: fc.boolean(),
    appendId: fc.option(appendId, { nil: Buffer.alloc(0), freq: 9 }),
    requestDigest: fc.nat(1).map((digit) => Buffer.alloc(16, digit)),
    values: fc.uniqueArray(value, { maxLength: 2, selector: ({ name }) => name }),
    streams: fc.uniqueArray(
      fc.record({
        aggregateType,
        expected: fc.oneof(
          fc.constantFrom({ kind: 'any' as const }, { kind: 'no_stream' as const }),
          revision.map((exact) => ({ kind: 'exact' as const, revision: exact })),
        ),
        events: fc.array(
          fc.record({
            type: fc.constant('tagged'),
            version: fc.constant(1),
            data: fc.constant(Buffer.from('1')),
            metadata: fc.constant(Buffer.alloc(0)),
            occurredAtMs: fc.option(timeMs, { nil: undefined }),
          }),
          { minLength: 1, maxLength: 3 },
        ),
      }),
      { maxLength: 2, selector: (stream) => stream.aggregateType },
    ),
  })
  // The first release has one stream and no values.
  .map((entry) => {
    const isOfFirstRelease = entry.streams.length === 1 && entry.values.length === 0;
    return { ...entry, isStamped: entry.isStamped || !isOfFirstRelease };
  });

const remove: fc.Arbitrary<LogEntry> = fc.record({
  ...common,
  kind: fc.constant('remove' as const),
  expectedRevision: fc.constant(undefined),
  aggregateType: fc.option(aggregateType, { nil: undefined }),
  isOfCustomer: fc.boolean(),
});

/** Of a customer by name, or by digest only. */
function restoreOf(isNamed: boolean): fc.Arbitrary<LogEntry> {
  const commit = fc.record({
    aggregateType,
    firstRevision: revision,
    afterAppendId: fc.option(appendId, { nil: Buffer.alloc(0), freq: 2 }),
    commit: fc.record({
      index: fc.constant(0),
      recordedAtMs: timeMs,
      appendId,
      actor: fc.constant(''),
      events: fc.array(
        event.chain((made) =>
          fc
            .record({ occurredAtMs: timeMs, isTimeGiven: fc.boolean() })
            .map((time) => ({ ...made, ...time })),
        ),
        { minLength: 1, maxLength: 3 },
      ),
    }),
  });
  return fc
    .record({
      ...common,
      commit: isNamed ? fc.option(commit, { nil: undefined }) : fc.constant(undefined),
      removals: fc.uniqueArray(
        fc.record({ aggregateType, lastRevision: revision, lastRecordedAtMs: timeMs }),
        { maxLength: 2, selector: (removal) => removal.aggregateType },
      ),
      removedAppends: fc.array(
        fc.record({
          appendId,
          firstRevision: revision,
          lastRevision: revision,
          requestDigest: fc.constant(Buffer.alloc(16, 1)),
        }),
        { maxLength: 2 },
      ),
    })
    .map((entry) => ({
      ...entry,
      kind: 'restore' as const,
      customerId: isNamed ? entry.customerId : '',
      customerHash: customerHash('', entry.customerId),
      customerDigest: customerDigest(sha256Digest, '', entry.customerId),
    }));
}

const KEEPERS = [
  { id: 'index/email/1', aggregateType: 'customer', isByCustomer: false },
  { id: 'projection/last-cart/1', aggregateType: 'cart', isByCustomer: true },
  { id: 'projection/revenue/1', aggregateType: 'customer', isByCustomer: false },
] as const;

/** What a leader may have derived, now or a while ago; `countersRight` sees to it that most entries apply. */
const set: fc.Arbitrary<SetEntry> = fc
  .record({
    ...common,
    customerId: fc.constant(''),
    kind: fc.constant('set' as const),
    isLate: fc.boolean(),
    derivedAtIndex: fc.nat(25),
    fromIndex: fc.nat(25),
    customers: fc.uniqueArray(
      fc.record({
        customerId: fc.constantFrom('ada', 'bob', 'cid'),
        keys: fc.uniqueArray(fc.constantFrom('x', 'y', 'z'), { maxLength: 3 }),
        areAdded: fc.boolean(),
      }),
      { maxLength: 3, selector: ({ customerId }) => customerId },
    ),
    totals: fc.array(fc.tuple(customerId, fc.option(fc.nat(9), { nil: undefined })), { maxLength: 2 }),
    keepers: fc.subarray([0, 1, 2], { minLength: 1 }),
    dropped: fc.constantFrom([], [], [], [], [], ['projection/revenue/1']),
  })
  .map(({ customers, totals, keepers, fromIndex, isLate, ...entry }) => ({
    ...entry,
    cursor: encodeCursor({ fromIndex, sentEvents: 0 }),
    keepers: keepers.map((at) => ({
      ...KEEPERS[at]!,
      counter: isLate ? -1 : 0,
      fingerprint: `${at}`,
      customers: at > 0 ? [] : customers.map((one) => ({ ...one, keys: one.keys.map(encodeKey) })),
      totals:
        at === 0
          ? []
          : totals.map(([key, value]) => ({
              key: encodeKey(key),
              expiresAtMs: 0,
              value: value === undefined ? undefined : Buffer.of(value),
            })),
    })),
  }));

/** Of a stream that is there, or of a restored one. */
const cut: fc.Arbitrary<LogEntry> = fc
  .record({
    ...common,
    kind: fc.constant('cut' as const),
    aggregateType,
    countedIndex: fc.nat(25),
    firstRevision: fc.integer({ min: 1, max: 6 }),
    expectedFirstRevision: fc.option(fc.nat(2), { nil: undefined }),
    nextAppendId: appendId,
    before: fc.record({
      stateVersion: fc.integer({ min: 1, max: 3 }),
      recordedAtMs: timeMs,
      state: fc.nat(2).map((tag) => Buffer.from(`${tag}`)),
    }),
  })
  .map((made) => ({ ...made, before: { ...made.before, revision: made.firstRevision - 1 } }));

const restoredVersion = fc.integer({ min: 1, max: 60 });

/** An imported value, or imported append ids. Both may raise the versions of later values. */
const keptVersion: fc.Arbitrary<LogEntry> = fc.oneof(
  fc.record({
    ...common,
    kind: fc.constant('append' as const),
    isStamped: fc.constant(true),
    streams: fc.constant([]),
    appendId,
    requestDigest: fc.constant(Buffer.alloc(0)),
    values: fc.tuple(value),
    restoredVersion,
  }),
  fc
    .tuple(
      fc.boolean().chain(restoreOf),
      fc.array(
        fc.record({
          appendId,
          requestDigest: fc.constant(Buffer.alloc(16, 1)),
          valueVersion: restoredVersion,
          hasNoEvents: fc.boolean(),
        }),
        { maxLength: 2 },
      ),
    )
    .map(([entry, knownAppends]) => ({ ...entry, commit: undefined, knownAppends })),
);

const entry = fc.oneof(
  append,
  append,
  remove,
  cut,
  restoreOf(true),
  restoreOf(true),
  restoreOf(false),
  set,
  keptVersion,
);

/** As a leader does that knows what it has derived before. */
function countersRight(entries: readonly LogEntry[]): LogEntry[] {
  const counters = new Map<string, number>();
  return entries.map((one) => {
    if (one.kind !== 'set') return one;
    const keepers = one.keepers.map((change) => {
      const counter = Math.max(0, (counters.get(change.id) ?? 0) + change.counter);
      return { ...change, counter };
    });
    if (keepers.every(({ id, counter }) => counter === (counters.get(id) ?? 0))) {
      for (const id of one.dropped) counters.delete(id);
      for (const { id, counter } of keepers) counters.set(id, counter + 1);
    }
    return { ...one, keepers };
  });
}

/** By what customers are found in the one index of these tests, told from either side. */
function foundIn(rows: readonly Row[]): { byKey: string[]; byCustomer: string[] } {
  const byKey: string[] = [];
  const byCustomer: string[] = [];
  for (const { key, value } of rows) {
    const { kind } = kindAndSlotOf(key);
    if (kind !== ROW_KINDS.posting && kind !== ROW_KINDS.customerKeys) continue;
    const { checkpoint, rest } = parseDerivedKey(key);
    if (kind === ROW_KINDS.customerKeys) {
      const customer = Buffer.from(rest).toString('utf8', 4);
      for (const one of decodeCustomerKeys(value))
        byCustomer.push(`${checkpoint} ${decodeKey(one).key} ${customer}`);
      continue;
    }
    const { key: text, length } = decodeKey(rest);
    if (length < rest.length)
      byKey.push(`${checkpoint} ${text} ${Buffer.from(rest).toString('utf8', length + 4)}`);
    else if (decodePosting(value).customerId !== '')
      byKey.push(`${checkpoint} ${text} ${decodePosting(value).customerId}`);
  }
  return { byKey: byKey.sort(), byCustomer: byCustomer.sort() };
}

/**
 * What a replica has and answers that applies so many entries in a batch.
 * @param knowsAppendIds as all do that began with nothing, but for those of older versions
 */
async function replicaOf(
  entries: readonly LogEntry[],
  entriesPerBatch: number,
  knowsAppendIds = true,
): Promise<{ outcomes: Outcome[]; rows: Row[] }> {
  const { storage } = await CheckedStorage.open(new MemoryStore(), { unmergedSizeBytesMax: 1024 * 1024 });
  const writes = { write: async () => undefined };
  const copy = new PartitionCopy(0, { start: 0, end: HASH_SPACE_SIZE }, 1, {
    storage,
    writes,
    clock: new ManualClock(),
    digest: sha256Digest,
    tailSizeBytesMax: 1000,
    customerCache: new ChunkPool(SMALL_CACHE_BYTES, 1),
    filterMemory: new FilterMemory(),
    served: { reads: 0, writes: 0 },
    logErasure: { dropApplied: async () => true },
    finishedRestoreId: () => undefined,
    foundedRangeAt: () => ({ start: 0, end: HASH_SPACE_SIZE }),
    onDamage: () => undefined,
  });
  const { keys } = copy;
  const watchers = new StateWatchers();
  const noSplits = { splitOffAt: () => undefined, putReplica: () => false, open: async () => undefined };
  const splitting = new Splitting(copy, noSplits, watchers);
  const machine = new PartitionStateMachine({
    copy,
    splitting,
    watchers,
    foldCache: new CopyFoldCache(new FoldCache(1000, 1)),
    expiry: new ExpiryJob(),
    retention: { hasLimit: () => false, isTooLong: () => false, queue: () => undefined },
    erasure: { eraser: new Eraser(sha256Digest, splitting, 0), leftovers: new SplitLeftovers() },
  });
  machine.startAt(0, knowsAppendIds ? 0 : undefined);
  const outcomes: Outcome[] = [];
  for (let at = 0; at < entries.length; at += entriesPerBatch) {
    const batch = storage.batch();
    for (const [place, one] of entries.slice(at, at + entriesPerBatch).entries())
      outcomes.push(machine.apply(one, at + place + 1, batch));
    await storage.commit(batch);
    machine.seal();
    machine.publish();
  }
  const stored = await Promise.all(KINDS.map((kind) => drain(storage.scan(keys.all(kind)))));
  await storage.close();
  return { outcomes, rows: stored.flat() };
}

it('replicas decide alike, whatever they apply in one batch or know of append ids, and whether the entry was theirs', async () => {
  await fc.assert(
    fc.property(fc.array(entry, { minLength: 1, maxLength: 25 }), async (made) => {
      const entries = countersRight(made);
      const leader = await replicaOf(entries, 1, false);
      const travelled = entries.map((one) => decodeLogEntry(encodeLogEntry(one)));
      for (const entriesPerBatch of [3, entries.length])
        expect(await replicaOf(travelled, entriesPerBatch)).toEqual(leader);
    }),
    { numRuns: 100 },
  );
});

it('an index finds whom it has keys of, and nobody who was removed', async () => {
  let found = 0;
  await fc.assert(
    fc.property(
      fc.array(fc.oneof(append, append, append, set, set, set, remove), { minLength: 10, maxLength: 30 }),
      async (made) => {
        const { rows } = await replicaOf(countersRight(made), 4);
        const { byKey, byCustomer } = foundIn(rows);
        expect(byKey).toEqual(byCustomer);
        const alive = new Set(
          rows
            .filter(({ key }) => kindAndSlotOf(key).kind === ROW_KINDS.customer)
            .filter(({ value }) => headOf(decodeCustomerRecord(value), 'customer') !== undefined)
            .map(({ key }) => parseCustomerKey(key)?.customerId),
        );
        for (const one of byCustomer) expect(alive).toContain(one.split(' ')[2]);
        found += byKey.length;
      },
    ),
    { numRuns: 500 },
  );
  expect(found).toBeGreaterThan(100);
});
