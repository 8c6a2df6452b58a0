import { beforeEach, expect, test } from 'vitest';
import { PrometheusMetrics } from '../../src/adapters/prometheus-metrics.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import type { AnyCall } from '../../src/api/call.js';
import { CALLS } from '../../src/api/calls.js';
import { ReturnedReply } from '../../src/lib/async/reply.js';
import type { Clock } from '../../src/ports/clock.js';
import { NODE_METRIC_DEFINITIONS } from '../../src/ports/node-metrics.js';
import { TimeSlice } from '../../src/ports/time-slice.js';
import { CallMeters } from '../../src/service/call-meters.js';
import { LongTurns } from '../../src/service/long-turns.js';
import { countingScheduler } from '../support/counting-scheduler.js';
import { anyCall, silentLogger } from '../support/open-node.js';

let nowMs: number;
let clock: Clock;
let metrics: PrometheusMetrics;
let lines: object[];
let fireTimer: () => void;

const block = (durationMs: number) => {
  nowMs += durationMs;
};

beforeEach(() => {
  [nowMs, lines] = [0, []];
  clock = {
    ...systemClock,
    monotonicMs: () => nowMs,
    cpuMs: () => nowMs,
    scheduler: countingScheduler(1, { workMs: () => nowMs }),
    schedule: (_, task) => {
      fireTimer = task;
      return () => undefined;
    },
  };
  metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
  new LongTurns(clock, { ...silentLogger, info: (fields) => void lines.push(fields) }, metrics);
});

test('a long step of a job is named', async () => {
  await TimeSlice.inBackground(clock, 'views').next();
  block(300);
  await new Promise(setImmediate);
  fireTimer();
  expect(lines).toEqual([{ work: 'views', workMs: 300, delayMs: 250, cpuMs: 300 }]);
});

test('a call is named, and not the stream that has started it', () => {
  const append = new CallMeters(metrics, clock).meter(CALLS.append as AnyCall, () => block(200));
  clock.scheduler.record('Exchange', () => {
    block(2);
    append({}, anyCall, new ReturnedReply());
  });
  fireTimer();
  expect(lines).toMatchObject([{ work: 'Append', workMs: 200 }]);
});

test('neither short work nor that of an earlier turn is blamed', () => {
  clock.scheduler.record('fold', () => block(90));
  fireTimer();
  clock.scheduler.record('fold', () => block(5));
  block(150);
  fireTimer();
  expect(lines).toMatchObject([{ work: 'unknown' }]);
});

test('all long turns are counted, and few are logged', async () => {
  for (const durationMs of [50, 99, 150, 150, 150, 1050]) {
    block(durationMs);
    fireTimer();
  }
  expect(lines).toMatchObject([{ delayMs: 100 }, { delayMs: 1000, skipped: 2 }]);
  expect(await metrics.text()).toContain('ringfold_long_turn_seconds_count 4');
});
