import { describe, expect, it } from 'vitest';
import { decodeCheckpointsChunk, encodeCheckpointsChunk } from '../../src/codec/checkpoints-chunk.js';
import { decodeConsumedStream, encodeConsumedStream } from '../../src/codec/consumed-stream.js';
import type { ConsumerFilter } from '../../src/core/consumer-filter.js';
import type { WriteRequest } from '../../src/core/customer-store.js';
import { customerHash, HASH_SPACE_SIZE } from '../../src/core/hash.js';
import { equalKeyRanges, type KeyRange } from '../../src/core/key-range.js';
import { encodeKey } from '../../src/core/model/ordered-key.js';
import type {
  BackedUpCheckpoint,
  CheckpointsChunk,
  DerivedRowsChunk,
} from '../../src/core/stream/checkpoints-chunk.js';
import { UNKNOWN_STREAM } from '../../src/core/stream/consumer-stream-state.js';
import type { Cursor, InheritedCursor } from '../../src/core/stream/cursor.js';
import { PASSED_ALL } from '../../src/core/stream/inherited-cursor.js';
import { NO_BYTES, utf8Bytes } from '../../src/lib/binary/bytes.js';
import {
  addCheckpointsRecord,
  type CheckpointsDigest,
  differingCheckpoints,
} from '../../src/partition/backup/checkpoints-digest.js';
import { CheckpointsPlan, type ListedPart } from '../../src/partition/backup/checkpoints-restore-plan.js';
import { PassedBeforeRestore } from '../../src/partition/backup/cursor-coverage.js';
import { checkpointsWithout } from '../../src/partition/backup/scrub-checkpoints.js';
import {
  type Beginning,
  fingerprintOf,
  settingsOf,
} from '../../src/partition/consumers/consumer-checkpoints.js';
import { SlotKeys } from '../../src/partition/rows/keys.js';
import { collect } from '../support/collect.js';

const ALL: KeyRange = { start: 0, end: HASH_SPACE_SIZE };
const [LOW, HIGH] = equalKeyRanges(2) as [KeyRange, KeyRange];
const NOW_MS = 1_800_000_000_000;
const ORDERS: ConsumerFilter = { aggregateTypes: ['shop'], eventTypes: ['ordered'] };

function at(range: KeyRange, fromIndex: number, more: Partial<InheritedCursor> = {}): Cursor {
  return { fromIndex: 0, sentEvents: 0, inherited: [{ range, fromIndex, sentEvents: 0, ...more }] };
}

function mail(
  cursor: Cursor,
  beginning: Beginning = { recordedFromMs: 0 },
  filter = ORDERS,
): BackedUpCheckpoint[] {
  return filter.aggregateTypes.map((aggregateType) => ({
    id: `consumer/mail/${aggregateType}`,
    aggregateType,
    isByCustomer: true,
    hasRows: true,
    cursor,
    fingerprint: fingerprintOf(filter, beginning),
  }));
}

function view(id: string, cursor: Cursor, more: Partial<BackedUpCheckpoint> = {}): BackedUpCheckpoint {
  return { id, aggregateType: 'shop', isByCustomer: false, fingerprint: 'f', hasRows: true, cursor, ...more };
}

function partsOf(low: BackedUpCheckpoint[], high: BackedUpCheckpoint[]): ListedPart[] {
  const moment = { takenAtMs: NOW_MS, originIndex: 50 };
  return [
    { ...LOW, ...moment, keepers: low },
    { ...HIGH, ...moment, keepers: high },
  ];
}

describe('the plan of a restore', () => {
  const planned = (parts: ListedPart[], range = ALL) =>
    new CheckpointsPlan({ parts, views: [] }).checkpointsOf(range);

  it('counts a view from the beginning where a part has no rows of it', () => {
    const unheld = view('index/city/1', { fromIndex: 0, sentEvents: 0 }, { hasRows: false });
    for (const high of [[], [unheld]]) {
      const parts = partsOf([view('index/city/1', at(LOW, 7))], high);
      expect(planned(parts)).toMatchObject([{ cursor: at(LOW, 7) }]);
      expect(planned(parts, HIGH)[0]!.cursor).toEqual({ fromIndex: 0, sentEvents: 0 });
    }
  });

  it('rebuilds a projection that is by customer now, although its version is the same', () => {
    const before = view('projection/sales/1', at(LOW, 7));
    const parts = partsOf([before], []);
    const plan = new CheckpointsPlan({ parts, views: [{ ...before, isByCustomer: true }] });
    expect([...plan.viewFates]).toEqual([['projection/sales/1', 'rebuilt']]);
    expect(plan.takesRows(before, parts[0]!)).toBe(false);
    expect(plan.checkpointsOf(ALL)[0]!.cursor.inherited).toBeUndefined();
  });

  it('joins the filters of parts, and gives all records of a consumer one position', () => {
    const wider = { aggregateTypes: ['shop', 'desk'], eventTypes: ['asked'] };
    const records = planned(partsOf(mail(at(LOW, 7)), mail(at(HIGH, 9), undefined, wider)));
    expect(records.map(({ id }) => id)).toEqual(['consumer/mail/shop', 'consumer/mail/desk']);
    expect(records[0]!.cursor).toEqual(records[1]!.cursor);
    expect(settingsOf(records[1]!)).toMatchObject({ ...wider, eventTypes: ['ordered', 'asked'] });
  });

  it('lets a consumer that has just begun read a part that lacks it, from its time on', () => {
    const beginning = { recordedFromMs: NOW_MS - 20, beganAtIndex: 0 };
    const parts = partsOf(mail(at(LOW, 7), beginning), []);
    const [record] = planned(parts, HIGH);
    expect(record!.cursor.inherited).toBeUndefined();
    expect(settingsOf(record!)).toMatchObject({ ...beginning, beganAtIndex: 1 });
    expect(settingsOf(planned(parts, LOW)[0]!)).toMatchObject(beginning);
  });

  it('sends no old event of a part that had forgotten the consumer', () => {
    const parts = partsOf(mail(at(LOW, 7), { recordedFromMs: NOW_MS - 86_400_000, beganAtIndex: 0 }), []);
    expect(planned(parts, HIGH)[0]!.cursor).toEqual(at(HIGH, PASSED_ALL));
    expect(new CheckpointsPlan({ parts, views: [] }).partialConsumers).toEqual(['mail']);
  });
});

describe('a section of views and consumers', () => {
  const write = (customerId: string, ...aggregateTypes: string[]): WriteRequest => ({
    customerId,
    appendId: new Uint8Array(16),
    values: [],
    streams: aggregateTypes.map((aggregateType) => ({
      aggregateType,
      expected: { kind: 'any' },
      events: [{ type: 'noted', data: utf8Bytes(`"for ${customerId}"`), metadata: NO_BYTES }],
    })),
  });
  const total = (key: string, value = utf8Bytes('1')) => ({ key: encodeKey(key), value, expiresAtMs: 0 });
  const rows = (keeperId: string, more: Partial<DerivedRowsChunk>): CheckpointsChunk => ({
    kind: 'rows',
    keeperId,
    customers: [],
    totals: [],
    ...more,
  });
  const scanning = at(ALL, 3, {
    scan: { toIndex: 9, last: { customerId: 'LEAVER', aggregateType: 'shop', revision: 0 } },
  });
  const refusal = {
    revision: 0,
    timer: undefined,
    attempts: 1,
    isDue: false,
    message: 'LEAVER has too many values',
  };
  const ofStayer = {
    ...UNKNOWN_STREAM,
    writes: [write('LEAVER', 'shop'), write('partly', 'shop', 'desk')],
    parked: [{ ...refusal, writes: [write('LEAVER', 'desk')] }],
  };
  const chunks = [
    {
      kind: 'list',
      keepers: [
        view('index/city/1', scanning),
        view('projection/own/1', scanning, { isByCustomer: true }),
        view('projection/shared/1', scanning),
        ...mail(scanning),
      ],
    } satisfies CheckpointsChunk,
    rows('index/city/1', {
      customers: ['LEAVER', 'stayer'].map((id) => ({ customerId: id, keys: [encodeKey(id)] })),
    }),
    rows('projection/own/1', { totals: [total('LEAVER'), total('partly')] }),
    rows('projection/shared/1', { totals: [total('partly')] }),
    rows('consumer/mail/shop', {
      totals: ['LEAVER', 'stayer'].map((id) => total(id, encodeConsumedStream(ofStayer))),
    }),
  ];
  async function* section() {
    yield* chunks.map(encodeCheckpointsChunk);
  }
  const isRemoved = (id: string, type: string | undefined) =>
    id === 'LEAVER' || (id === 'partly' && type === 'shop');

  it('keeps nothing of a removed customer, and all else', async () => {
    const left = await collect(checkpointsWithout(section(), isRemoved));
    expect(Buffer.concat(left).includes('LEAVER')).toBe(false);
    const [, index, shared, consumer] = left.map(decodeCheckpointsChunk) as DerivedRowsChunk[];
    expect(index!.customers.map(({ customerId }) => customerId)).toEqual(['stayer']);
    expect(shared).toMatchObject({ keeperId: 'projection/shared/1', totals: { length: 1 } });
    expect(decodeConsumedStream(consumer!.totals[0]!.value)).toMatchObject({
      writes: [{ customerId: 'partly', streams: [{ aggregateType: 'desk' }] }],
      parked: [],
    });
  });

  it.each(['pending', 'parked'])(
    'turns a %s write to a removed customer into a refusal without its data, if the program handles those',
    async (kind) => {
      const writesOf = { revision: 0, timer: undefined, attempts: 1, refusalMode: 'handle' } as const;
      const writes = [write('LEAVER', 'shop')];
      const parked = [{ ...writesOf, writes, message: '', isDue: false }];
      const unfinished = kind === 'pending' ? { writesOf, writes } : { parked, writes: [] };
      const totals = [total('stayer', encodeConsumedStream({ ...ofStayer, ...unfinished }))];
      async function* pending() {
        yield* [chunks[0]!, rows('consumer/mail/shop', { totals })].map(encodeCheckpointsChunk);
      }
      const left = await collect(checkpointsWithout(checkpointsWithout(pending(), isRemoved), isRemoved));
      expect(Buffer.concat(left).includes('for LEAVER')).toBe(false);
      const [row] = (decodeCheckpointsChunk(left[1]!) as DerivedRowsChunk).totals;
      expect(decodeConsumedStream(row!.value)).toMatchObject({
        writes: [],
        timers: [
          { refusal: { isFinal: true, origin: writesOf, cause: { error: { code: 'CUSTOMER_REMOVED' } } } },
        ],
      });
    },
  );

  it('keeps the position of a scan that stood at a removed customer', async () => {
    const [list] = (await collect(checkpointsWithout(section(), isRemoved))).map(decodeCheckpointsChunk);
    const passedBy = ({ inherited }: Cursor) => {
      const passed = new PassedBeforeRestore(new SlotKeys(1), inherited!);
      return Array.from({ length: 40 }, (_, number) => {
        const commit = { customerId: `c${number}`, aggregateType: 'shop', firstRevision: 0 };
        return [3, 4, 9, 10].map((index) => passed.endOf(commit, index) > 0);
      });
    };
    expect(
      new Set(Array.from({ length: 40 }, (_, n) => customerHash('', `c${n}`) < customerHash('', 'LEAVER')))
        .size,
    ).toBe(2);
    expect(list?.kind === 'list' && passedBy(list.keepers[0]!.cursor)).toEqual(passedBy(scanning));
  });

  it('has a digest that names what differs', () => {
    const digestOf = (content: readonly CheckpointsChunk[]) => {
      const digest: CheckpointsDigest = new Map();
      for (const chunk of content) addCheckpointsRecord(digest, encodeCheckpointsChunk(chunk));
      return digest;
    };
    const changed = chunks.with(
      3,
      rows('projection/shared/1', { totals: [total('partly', utf8Bytes('2'))] }),
    );
    expect(differingCheckpoints(digestOf(chunks), digestOf(chunks))).toEqual([]);
    expect(differingCheckpoints(digestOf(chunks), digestOf(changed))).toEqual(['projection/shared/1']);
    expect(differingCheckpoints(digestOf(chunks), digestOf([]))).toHaveLength(4);
  });
});
