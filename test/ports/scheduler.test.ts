import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { afterPromises, systemClock } from '../../src/adapters/system-clock.js';
import type { Clock } from '../../src/ports/clock.js';
import { Scheduler } from '../../src/ports/scheduler.js';
import { TimeSlice } from '../../src/ports/time-slice.js';

/** Each item of work takes this long, so the smallest budget has room for eight. */
const ITEM_MS = 1 / 4;

let nowMs: number;
let clock: Clock;
let plannedTurns: (() => void)[];
let done: string[];

beforeEach(() => {
  [nowMs, plannedTurns, done] = [0, [], []];
  const defer = (task: () => void) => void plannedTurns.push(task);
  const scheduler = new Scheduler({ workMs: () => nowMs, defer, afterPromises });
  clock = { ...systemClock, monotonicMs: () => nowMs, scheduler };
});

function doItem(name: string): void {
  nowMs += ITEM_MS;
  done.push(name);
}

async function loop(name: string, slice = new TimeSlice(clock, name), count = 10_000): Promise<void> {
  for (let at = 0; at < count; at++) {
    if (slice.isOver) await slice.next();
    doItem(name);
  }
}

const job = (name: string) => void loop(name, TimeSlice.inBackground(clock, name));

/** Runs turns, and returns how many items each kind of work has done in them. */
async function runTurns(count: number, otherWorkMs = 0): Promise<Record<string, number>> {
  done = [];
  for (let turn = 0; turn < count; turn++) {
    nowMs += otherWorkMs;
    for (const task of plannedTurns.splice(0)) task();
    await nextTurn();
  }
  const counts: Record<string, number> = {};
  for (const name of done) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

describe('the scheduler', () => {
  it('has one budget for a turn, however much work waits', async () => {
    for (let at = 0; at < 50; at++) void loop(`call ${at % 5}`);
    job('views');
    await runTurns(1);
    await runTurns(10);
    expect(done).toHaveLength(80);
  });

  it('lets a short call run at once, ahead of all that waits', () => {
    void loop('fold');
    done = [];
    void loop('fold', undefined, 3);
    expect(done).toHaveLength(3);
  });

  it('gives background work half of the time, and shares each half among its kinds', async () => {
    job('views');
    for (let at = 0; at < 20; at++) void loop('fold');
    void loop('apply');
    await runTurns(20);
    expect(await runTurns(40)).toEqual({ views: 160, fold: 80, apply: 80 });
  });

  it('prefers the background work that a call waits for', async () => {
    for (const name of ['views', 'segments', 'erasure']) job(name);
    let answer = () => {};
    void clock.scheduler.forCall('views', new Promise<void>((resolve) => (answer = resolve)));
    expect(await runTurns(60)).toEqual({ views: 240, segments: 120, erasure: 120 });
    answer();
    await nextTurn();
    expect(await runTurns(60)).toEqual({ views: 160, segments: 160, erasure: 160 });
  });

  it('leaves the calls their half, however much background work they wait for', async () => {
    for (const name of ['views', 'segments', 'erasure']) job(name);
    for (const name of ['views', 'segments']) void clock.scheduler.forCall(name, new Promise(() => {}));
    void loop('lookups');
    await runTurns(16);
    expect(await runTurns(80)).toEqual({ lookups: 320, erasure: 160, views: 80, segments: 80 });
  });

  it('does not let idle work save up time', async () => {
    job('views');
    await runTurns(100);
    job('segments');
    expect(await runTurns(10)).toEqual({ views: 40, segments: 40 });
  });

  it('raises the budget on a busy node, up to a bound', async () => {
    job('views');
    expect(await runTurns(1, 3)).toEqual({ views: 12 });
    expect(await runTurns(1, 100)).toEqual({ views: 20 });
  });
});

describe('a time slice', () => {
  it('counts the work that items do after their first await, and keeps their order', async () => {
    const items = Array.from({ length: 20 }, (_, at) => at);
    const results = new TimeSlice(clock, 'list').map(items, async (item) => {
      for (let hop = 0; hop < 5; hop++) await undefined;
      doItem('list');
      return item;
    });
    await nextTurn();
    expect(await runTurns(1)).toEqual({ list: 8 });
    await runTurns(2);
    expect(await results).toEqual(items);
  });

  it('starts no item after one has failed', async () => {
    const results = new TimeSlice(clock, 'list').map(['a', 'b', 'c'], async (item) => {
      doItem(item);
      if (item === 'b') throw new Error('failed');
    });
    const failed = expect(results).rejects.toThrow('failed');
    expect(await runTurns(1)).toEqual({ b: 1 });
    await failed;
  });

  it.each([
    ['CANCELLED', { deadlineMs: 100, isCancelled: true }],
    ['DEADLINE_EXCEEDED', { deadlineMs: 0.5 }],
  ])('ends its work with %s', async (code, context) => {
    const slice = new TimeSlice(clock, 'list', { principal: '', ...context });
    await expect(loop('list', slice)).rejects.toMatchObject({ code });
    expect(done).toHaveLength(4);
  });
});
