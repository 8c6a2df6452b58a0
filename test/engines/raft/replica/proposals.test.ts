import { beforeEach, describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../../src/core/errors.js';
import { BandwidthLimit } from '../../../../src/engines/raft/replica/bandwidth-limit.js';
import { Command, type CommandCodec } from '../../../../src/engines/raft/replica/command.js';
import {
  confirmSpans,
  Proposals,
  type Results,
  Run,
  rejectSpans,
} from '../../../../src/engines/raft/replica/proposals.js';
import type { ProposeOptions } from '../../../../src/ports/partition-log.js';
import { ManualClock } from '../../../support/manual-clock.js';

const CODEC: CommandCodec<string> = {
  encode: (text) => Buffer.from(text),
  decode: (bytes) => Buffer.from(bytes).toString(),
  sizeBytes: (text) => text.length,
};
const WAITING_MAX = 200;
const forever = { deadlineMs: Number.POSITIVE_INFINITY };

let clock: ManualClock;
let proposals: Proposals<string, string>;
beforeEach(() => {
  clock = new ManualClock();
  proposals = new Proposals(clock, WAITING_MAX);
});

function add(
  texts: string[],
  options: ProposeOptions[] = texts.map(() => forever),
): Promise<Results<string>> {
  const commands = texts.map((text) => Command.of(text, CODEC));
  return new Promise((resolve) => proposals.add(new Run(commands, options, resolve)));
}

const codesOf = async (results: Promise<Results<string>>) =>
  (await results).map((result) => (typeof result === 'string' ? result : result.code));
const place = (index: number, term: number, sizeBytesMax = 10_000) =>
  proposals.place({ index, term }, sizeBytesMax).map(({ value }) => value);

function commit(index: number, term: number): void {
  if (proposals.takeCommitted({ index, term })) proposals.answer(`at ${index}`);
}

describe('a mailbox', () => {
  it('gives what waits in order, up to a size that the last one may pass', () => {
    void add(['four']);
    void add(['five5', 'six666']);
    expect(place(1, 1, 5)).toEqual(['four', 'five5']);
    expect(proposals.waitingCount).toBe(1);
    expect(place(3, 1, 1)).toEqual(['six666']);
    expect(place(4, 1, 1)).toEqual([]);
  });

  it('refuses one more than it holds, at once, and says when to come again', async () => {
    void add(Array(WAITING_MAX).fill('x'));
    expect(await add(['one too many'])).toMatchObject([{ code: 'RESOURCE_EXHAUSTED', retryAfterMs: 20 }]);
    place(1, 1, 1);
    void add(['there is room again']);
    expect(proposals.waitingCount).toBe(WAITING_MAX);
  });

  it('executes nothing whose caller has gone or whose deadline has passed', async () => {
    const nowMs = clock.monotonicMs();
    const results = add(
      ['first', 'late', 'gone', 'good'],
      [
        forever,
        { deadlineMs: nowMs + 10 },
        { ...forever, signal: AbortSignal.abort() },
        { deadlineMs: nowMs + 11 },
      ],
    );
    await clock.advance(10);
    expect(place(1, 1)).toEqual(['first', 'good']);
    commit(1, 1);
    commit(2, 1);
    expect(await codesOf(results)).toEqual(['at 1', 'DEADLINE_EXCEEDED', 'CANCELLED', 'at 2']);
  });
});

describe('proposals in the log', () => {
  it('are found by index and term; those whose entries were replaced are told that nothing was done', async () => {
    const results = add(['a', 'b', 'c', 'd']);
    place(11, 3);
    commit(10, 3);
    commit(11, 3);
    // Another leader's entry is where b's was.
    commit(12, 4);
    // c was skipped: a snapshot has passed it.
    commit(14, 3);
    expect(await codesOf(results)).toEqual(['at 11', 'UNAVAILABLE', 'UNAVAILABLE', 'at 14']);
  });

  it('are found among many, however many were answered before', async () => {
    const runs = Array.from({ length: WAITING_MAX }, () => add(['x']));
    place(1, 1);
    for (let index = 1; index <= WAITING_MAX; index++) commit(index, 1);
    expect(await Promise.all(runs)).toEqual(runs.map((_, at) => [`at ${at + 1}`]));
    expect(proposals.takeCommitted({ index: WAITING_MAX + 1, term: 1 })).toBe(false);
  });

  it('keep the outcomes of the beginning of their run when another node takes over', async () => {
    const results = add(['applied', 'placed', 'waiting']);
    place(1, 1, 8);
    commit(1, 1);
    proposals.rejectWaiting(new RingfoldError('NOT_OWNER', 'elsewhere'));
    proposals.rejectAll(new RingfoldError('UNAVAILABLE', 'fate unknown'));
    expect(await codesOf(results)).toEqual(['at 1', 'UNAVAILABLE', 'NOT_OWNER']);
    expect(proposals.takeCommitted({ index: 2, term: 1 })).toBe(false);
  });

  it('lose a held outcome when its batch fails', async () => {
    const results = add(['durable', 'lost']);
    place(1, 1);
    proposals.takeCommitted({ index: 1, term: 1 });
    proposals.hold('first');
    confirmSpans(proposals.takeHeld());
    proposals.takeCommitted({ index: 2, term: 1 });
    proposals.hold('second');
    rejectSpans(proposals.takeHeld(), new RingfoldError('STORAGE_FULL', 'no room'));
    expect(await codesOf(results)).toEqual(['first', 'STORAGE_FULL']);
  });
});

describe('bandwidth', () => {
  it('lets so many bytes pass in a second, whoever asks, and makes up for a short pause alone', async () => {
    const bandwidth = new BandwidthLimit(clock, 1000);
    const passed: string[] = [];
    const take = (name: string, sizeBytes: number) =>
      void bandwidth.take(sizeBytes).then(() => passed.push(name));
    // A tenth of a second was saved up.
    take('first', 100);
    await clock.advance(0);
    expect(passed).toEqual(['first']);
    take('second', 500);
    take('third', 500);
    await clock.advance(499);
    expect(passed).toEqual(['first']);
    await clock.advance(1);
    expect(passed).toEqual(['first', 'second']);
    await clock.advance(500);
    expect(passed).toEqual(['first', 'second', 'third']);
    // A long pause is worth no more than a short one.
    await clock.advance(60_000);
    take('fourth', 100);
    take('fifth', 10);
    await clock.advance(9);
    expect(passed.slice(3)).toEqual(['fourth']);
    await clock.advance(1);
    expect(passed.slice(3)).toEqual(['fourth', 'fifth']);
  });
});
