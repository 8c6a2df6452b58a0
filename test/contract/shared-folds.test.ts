import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { afterPromises, systemClock } from '../../src/adapters/system-clock.js';
import type { CallContext, GetRequest } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { createModel, defineAggregate, z } from '../../src/core/model/index.js';
import { Semaphore } from '../../src/lib/async/semaphore.js';
import { NO_BYTES, parseJsonBytes } from '../../src/lib/binary/bytes.js';
import { type Lane, Scheduler } from '../../src/ports/scheduler.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anEvent, aRemove } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { type Database, newDatabase, onEmbeddedEngine, openNode } from './engine.js';

const EVENTS = 800;
const EVENTS_PER_APPEND = 100;
const aggregateType = 'ledger';

let foldedCount: number;
let onFolded: (() => void) | undefined;

const ledger = defineAggregate({
  type: aggregateType,
  stateVersion: 1,
  initial: { count: 0, first: '' },
  events: {
    booked: {
      schema: z.strictObject({ note: z.string() }),
      fold: ({ count, first }, { data }) => {
        foldedCount++;
        onFolded?.();
        if (data.note === 'broken') throw new Error('cannot be folded');
        return { count: count + 1, first: first || data.note };
      },
    },
  },
});

/** A fold gets 16 events a millisecond on every machine, and a test can hold it between two time slices. */
class FoldScheduler extends Scheduler {
  #holdsNext = false;
  #resume: (() => void) | undefined;

  constructor() {
    super({ workMs: () => foldedCount / 16, defer: (task) => void setImmediate(task), afterPromises });
  }

  override add(lane: Lane, step: () => void): void {
    if (lane.name !== 'fold' || !this.#holdsNext) super.add(lane, step);
    else {
      this.#holdsNext = false;
      this.#resume = () => super.add(lane, step);
    }
  }

  /** Resolves when a fold has passed this many events and waits for `release`. Other folds go on. */
  async holdAfter(count: number): Promise<void> {
    onFolded = () => {
      if (foldedCount === count) this.#holdsNext = true;
    };
    await waitUntil(() => this.#resume !== undefined);
  }

  release(): void {
    this.#resume?.();
  }
}

let scheduler: FoldScheduler;
let aheadMs: number;
let database: Database;
let node: RingfoldNode;

const monotonicMs = () => systemClock.monotonicMs() + aheadMs;

async function open(): Promise<void> {
  const clock = { ...systemClock, monotonicMs, scheduler };
  node = await openNode({ database, clock, model: createModel([ledger]) });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
}

const book = (notes: readonly string[]) => {
  const events = notes.map((note) => anEvent('booked', { note }));
  return node.store.append(anAppend('ada', events, { aggregateType }), anyCall);
};

async function lookUp(context: Partial<CallContext> = {}, more: Partial<GetRequest> = {}): Promise<unknown> {
  const result = await node.store.get(aGet('ada', { aggregateType, ...more }), { ...anyCall, ...context });
  return result.status === 'found' ? parseJsonBytes(result.state) : result.status;
}

const twenty = <Value>(make: () => Value) => Array.from({ length: 20 }, make);
const WHOLE = { count: EVENTS, first: 'secret' };

/** Returns a signal that is aborted when this many further events have been folded. */
function abortedAfter(count: number): AbortSignal {
  const controller = new AbortController();
  const lastCount = foldedCount + count;
  onFolded = () => {
    if (foldedCount === lastCount) controller.abort();
  };
  return controller.signal;
}

// An aggregate folds its first events twice, to check that the fold is pure.
beforeAll(() => {
  const event = {
    type: 'booked',
    version: 1,
    data: { note: '' },
    metadata: {},
    customerId: 'ada',
    revision: 0,
  };
  for (let count = 0; count < 100; count++)
    ledger.fold(ledger.initial, { ...event, occurredAtMs: 0, isTimeGiven: false, recordedAtMs: 0 });
});

beforeEach(async () => {
  foldedCount = 0;
  onFolded = undefined;
  aheadMs = 0;
  scheduler = new FoldScheduler();
  database = newDatabase();
  await open();
  for (let count = 0; count < EVENTS; count += EVENTS_PER_APPEND)
    await book(new Array(EVENTS_PER_APPEND).fill('secret'));
});
afterEach(() => node.close());

it('20 lookups of one cold stream cause one fold', async () => {
  expect(await Promise.all(twenty(() => lookUp()))).toEqual(twenty(() => WHOLE));
  expect(foldedCount).toBe(EVENTS);
});

it('a lookup that joins a fold sees the appends before it, and a past state is not shared', async () => {
  const early = lookUp();
  await scheduler.holdAfter(200);
  await book(['later']);
  const late = twenty(() => lookUp());
  expect(await lookUp({}, { asOf: { kind: 'revision', revision: 9 } })).toEqual({ ...WHOLE, count: 10 });
  scheduler.release();
  expect(await early).toEqual(WHOLE);
  expect(await Promise.all(late)).toEqual(twenty(() => ({ ...WHOLE, count: EVENTS + 1 })));
  expect(foldedCount).toBe(EVENTS + 1 + 10);
});

it('an event that cannot be folded fails the lookups that include it, and no earlier one', async () => {
  const early = lookUp();
  await scheduler.holdAfter(200);
  await book(['broken']);
  const late = twenty(() => lookUp().catch(({ code }) => code));
  scheduler.release();
  expect(await early).toEqual(WHOLE);
  expect(await Promise.all(late)).toEqual(twenty(() => 'FOLD_FAILED'));
  await expect(lookUp()).rejects.toMatchObject({ code: 'FOLD_FAILED' });
});

it('a removal ends the fold, and a new stream of that customer does not continue it', async () => {
  const early = lookUp();
  await scheduler.holdAfter(200);
  const heldCount = foldedCount;
  await node.store.remove(aRemove('ada'), anyCall);
  await book(['new']);
  expect(await lookUp()).toEqual({ count: 1, first: 'new' });
  scheduler.release();
  expect(await early).toEqual({ count: 1, first: 'new' });
  expect(foldedCount).toBe(heldCount + 1);
});

it.each(['waits', 'has gone'])('a redaction ends a fold whose first caller %s', async (caller) => {
  const controller = new AbortController();
  const early = lookUp({ signal: controller.signal }).catch(() => undefined);
  await scheduler.holdAfter(200);
  const heldCount = foldedCount;
  const redaction = { customerId: 'ada', aggregateType, revision: 0, path: ['note'], replacement: NO_BYTES };
  await node.store.redact(redaction, anyCall);
  if (caller === 'has gone') controller.abort();
  const redacted = { ...WHOLE, first: '[redacted]' };
  expect(await lookUp()).toEqual(redacted);
  scheduler.release();
  if (caller === 'waits') expect(await early).toEqual(redacted);
  else await early;
  expect(await Promise.all(twenty(() => lookUp()))).toEqual(twenty(() => redacted));
  expect(foldedCount).toBe(heldCount + EVENTS);
});

it('a fold goes on for the others when its first caller cancels', async () => {
  const first = lookUp({ signal: abortedAfter(200) });
  const second = lookUp();
  await expect(first).rejects.toMatchObject({ code: 'CANCELLED' });
  expect(await second).toEqual(WHOLE);
  expect(foldedCount).toBe(EVENTS);
});

it('lookups whose deadlines pass one after the other fold each event once', async () => {
  onFolded = () => {
    if (foldedCount % 240 === 0) aheadMs += 1000;
  };
  const attempt = () => lookUp({ deadlineMs: monotonicMs() + 1000 }).catch(({ code }) => code);
  const answers: unknown[] = [];
  do answers.push(await attempt());
  while (answers.at(-1) === 'DEADLINE_EXCEEDED');
  expect(answers.length).toBeGreaterThanOrEqual(4);
  expect(answers.at(-1)).toEqual(WHOLE);
  expect(foldedCount).toBe(EVENTS);
});

onEmbeddedEngine(() => {
  it('a fold that nobody waits for stops after its append, and stores its state', async () => {
    await expect(lookUp({ signal: abortedAfter(210) })).rejects.toMatchObject({ code: 'CANCELLED' });
    await waitUntil(async () => {
      const pages = node.partitions.map((one) => one.scope().page(one.keys.all('foldedState'), { limit: 1 }));
      return (await Promise.all(pages)).flat().length > 0;
    });
    expect(foldedCount).toBe(3 * EVENTS_PER_APPEND);
    await node.close();
    await open();
    expect(await lookUp()).toEqual(WHOLE);
    expect(foldedCount).toBe(EVENTS);
  });

  it('a fold ends when a snapshot replaces its copy', async () => {
    const early = lookUp();
    await scheduler.holdAfter(200);
    const heldCount = foldedCount;
    for (const partition of node.partitions) partition.retire(new RingfoldError('UNAVAILABLE', 'replaced'));
    scheduler.release();
    await expect(early).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    expect(foldedCount).toBe(heldCount);
  });
});

const PAST = { asOf: { kind: 'revision', revision: EVENTS - 2 } } as const;

it('a fold of a past state ends with its caller, in the middle of a commit', async () => {
  await expect(lookUp({ signal: abortedAfter(110) }, PAST)).rejects.toMatchObject({ code: 'CANCELLED' });
  await waitUntil(() => !scheduler.isBusy);
  expect(foldedCount).toBeLessThan(2 * EVENTS_PER_APPEND);
});

onEmbeddedEngine(() => {
  it('many lookups that reach their folds together begin only some of them in that turn', async () => {
    const room = { check() {}, claim() {} };
    const early = { asOf: { kind: 'revision', revision: 19 } } as const;
    const firstTurnCount = Promise.withResolvers<number>();
    onFolded = () => {
      if (foldedCount === 1) setImmediate(() => firstTurnCount.resolve(foldedCount));
    };
    const states = await Promise.all(Array.from({ length: 200 }, () => lookUp({ room }, early)));
    expect(states).toEqual(states.map(() => ({ ...WHOLE, count: 20 })));
    expect(await firstTurnCount.promise).toBeLessThan(foldedCount / 4);
  });

  it("lookups leave the queue of their connection's folds when their callers go, and fold nothing", async () => {
    const room = { folds: new Semaphore(1), check() {}, claim() {} };
    const held = scheduler.holdAfter(200);
    const first = lookUp({ room }, PAST);
    await held;
    const caller = new AbortController();
    const cancelled = lookUp({ room, signal: caller.signal }, PAST);
    const expired = lookUp({ room, deadlineMs: monotonicMs() + 5 }, PAST);
    caller.abort();
    expect(await Promise.allSettled([cancelled, expired])).toMatchObject([
      { reason: { code: 'CANCELLED' } },
      { reason: { code: 'DEADLINE_EXCEEDED' } },
    ]);

    scheduler.release();
    await first;
    await waitUntil(() => room.folds.isIdle && !scheduler.isBusy);
    expect(foldedCount).toBe(EVENTS - 1);
  });
});
