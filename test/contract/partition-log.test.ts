/** What `ports/partition-log.ts` promises, on the log that the engine attaches to a partition. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { RingfoldError } from '../../src/core/errors.js';
import type { LogEntry } from '../../src/core/stream/log-entry.js';
import { NO_BYTES, utf8Bytes } from '../../src/lib/binary/bytes.js';
import type { Outcome } from '../../src/partition/write/outcome.js';
import type { ProposeOptions } from '../../src/ports/partition-log.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { valuesOf } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { type Database, newDatabase, openNode } from './engine.js';

const WAITING_MAX = 3;

let database: Database;
let node: RingfoldNode;

async function open(): Promise<void> {
  node = await openNode({ database, settings: { partitions: 1, mailboxRequestsMax: WAITING_MAX } });
  await log().readBarrier();
}

beforeEach(async () => {
  database = newDatabase();
  await open();
});
afterEach(async () => {
  await database.releaseWrites();
  await node.close();
});

const log = () => node.partitions[0]!.copy.log;
const stored = async () => (await valuesOf(node.store, 'ada')).count?.value;

/** An entry that sets one value. Its outcome depends on the entries before it if it expects a version. */
function anEntry(value: number, expectedVersion?: number): LogEntry {
  return {
    kind: 'append',
    space: '',
    customerId: 'ada',
    actor: '',
    stampedAtMs: 1,
    isStamped: true,
    appendId: NO_BYTES,
    requestDigest: NO_BYTES,
    streams: [],
    values: [{ name: 'count', value: utf8Bytes(`${value}`), expectedVersion, expiresAtMs: 0 }],
  };
}

function propose(entry: LogEntry, options: Partial<ProposeOptions> = {}) {
  return log().propose(entry, { deadlineMs: Number.POSITIVE_INFINITY, ...options });
}

async function indexOf(entry: LogEntry): Promise<number> {
  const outcome = await propose(entry);
  return outcome.kind === 'appended' ? outcome.index : expect.fail(`the entry became ${outcome.kind}`);
}

/** Proposes an entry, and returns while its write is held. */
async function proposeAndHold(entry: LogEntry): Promise<{ index: Promise<number> }> {
  database.holdWrites();
  const index = indexOf(entry);
  await waitUntil(() => database.writesUnderWay === 1);
  return { index };
}

/** Gives a promise a turn of the event loop, and says whether it has settled by then. */
function hasSettled(promise: Promise<unknown> | undefined): Promise<boolean> {
  const turn = new Promise<boolean>((resolve) => setImmediate(resolve, false));
  return Promise.race([Promise.allSettled([promise]).then(() => true), turn]);
}

describe('proposed entries', () => {
  it('get the next indexes, in the order of their proposal', async () => {
    const before = log().appliedIndex;
    const indexes = await Promise.all([1, 2, 3].map((value) => indexOf(anEntry(value))));
    expect(indexes).toEqual([before + 1, before + 2, before + 3]);
    expect(await stored()).toBe(3);
  });

  it('are decided one after the other, also within a batch, and a refusal is an outcome', async () => {
    const outcomes = await Promise.all([propose(anEntry(1, 0)), propose(anEntry(2, 0)), propose(anEntry(3))]);
    expect(outcomes.map(({ kind }) => kind)).toEqual(['appended', 'refused', 'appended']);
  });

  it('are neither answered nor visible before they are durable', async () => {
    const before = await indexOf(anEntry(1));
    const { index } = await proposeAndHold(anEntry(2));
    expect(await hasSettled(index)).toBe(false);
    expect(log().appliedIndex).toBe(before);
    expect(await stored()).toBe(1);
    await database.releaseWrites();
    await log().whenApplied(await index);
    expect(await stored()).toBe(2);
  });

  it('are refused at once when too many are waiting, and then not executed', async () => {
    const first = await proposeAndHold(anEntry(0));
    const waiting = Array.from({ length: WAITING_MAX }, (_, at) => propose(anEntry(at + 1)));
    await expect(propose(anEntry(99))).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    await database.releaseWrites();
    await Promise.all([first.index, ...waiting]);
    expect(await stored()).toBe(WAITING_MAX);
  });

  it.each([
    ['DEADLINE_EXCEEDED', () => ({ deadlineMs: systemClock.monotonicMs() - 1 })],
    ['CANCELLED', () => ({ signal: AbortSignal.abort() })],
    ['CANCELLED', () => ({ isCancelled: true })],
  ])('fail with %s, and are not executed, when their caller no longer waits', async (code, options) => {
    const before = await indexOf(anEntry(1));
    await expect(propose(anEntry(2), options())).rejects.toMatchObject({ code });
    expect(await stored()).toBe(1);
    expect(await indexOf(anEntry(3))).toBe(before + 1);
  });
});

describe('a run of entries', () => {
  const patient = { deadlineMs: Number.POSITIVE_INFINITY };
  const kindsOf = (results: readonly (Outcome | RingfoldError)[]) =>
    results.map((result) => (result instanceof RingfoldError ? result.code : result.kind));

  it('is decided in order, and each entry has its own outcome or error', async () => {
    const before = log().appliedIndex;
    const results = await log().proposeAll(
      [anEntry(1, 0), anEntry(2), anEntry(3)],
      [patient, { ...patient, isCancelled: true }, patient],
    );
    expect(kindsOf(results)).toEqual(['appended', 'CANCELLED', 'appended']);
    expect(results[2]).toMatchObject({ index: before + 2 });
    expect(await stored()).toBe(3);
  });

  it('loses only its end when too many are waiting', async () => {
    const entries = Array.from({ length: WAITING_MAX + 1 }, (_, at) => anEntry(at + 1));
    const results = await log().proposeAll(entries, Array(entries.length).fill(patient));
    expect(kindsOf(results)).toEqual([...Array(WAITING_MAX).fill('appended'), 'RESOURCE_EXHAUSTED']);
    expect(await stored()).toBe(WAITING_MAX);
  });

  it('may be empty', async () => {
    expect(await log().proposeAll([], [])).toEqual([]);
  });
});

describe('a reader', () => {
  it('sees every acknowledged entry after the read barrier', async () => {
    const index = await indexOf(anEntry(1));
    await log().readBarrier();
    expect(log().appliedIndex).toBeGreaterThanOrEqual(index);
  });

  it('waits for an index until it is applied, and without a promise once it is', async () => {
    const next = log().appliedIndex + 1;
    const applied = log().whenApplied(next);
    expect(await hasSettled(applied)).toBe(false);
    await propose(anEntry(1));
    await applied;
    expect(log().appliedIndex).toBe(next);
    expect(log().whenApplied(next)).toBeUndefined();
  });
});

describe('a tenure', () => {
  it('stays the same while the node owns the partition', async () => {
    const { tenure } = log();
    expect(tenure).toBeDefined();
    await propose(anEntry(1));
    expect(log().tenure).toBe(tenure);
  });
});

describe('a log', () => {
  it('stops when the node closes: listeners hear of it, waiters fail, and no entry is taken', async () => {
    const closed = log();
    const reasons: unknown[] = [];
    closed.follow(() => reasons.push(closed.stopped));
    const waiter = expect(closed.whenApplied(closed.appliedIndex + 100)).rejects.toMatchObject({
      code: 'UNAVAILABLE',
    });
    await node.close();
    await waiter;
    expect(reasons.at(-1)).toMatchObject({ code: 'UNAVAILABLE' });
    await expect(closed.propose(anEntry(1), { deadlineMs: Number.POSITIVE_INFINITY })).rejects.toMatchObject({
      code: 'UNAVAILABLE',
    });
  });
});

describe('after a restart', () => {
  it('the log continues behind its entries, which keep their mark while new ones get another', async () => {
    const index = await indexOf(anEntry(1));
    const mark = log().marks.at(index);
    await node.close();
    await open();
    expect(await stored()).toBe(1);
    const later = await indexOf(anEntry(2));
    expect(later).toBeGreaterThan(index);
    expect(log().marks.at(index)).toBe(mark);
    expect(log().marks.at(later)).not.toBe(mark);
  });
});
