import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import type { ExchangeAnswer, ExchangeCall } from '../../src/api/exchange.js';
import type { CustomerStore } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { UNTAKEN_BYTES_MAX } from '../../src/server/grpc/exchange.js';
import { serveExchange } from '../support/served-exchange.js';
import { aGet } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';

/** A client's stream that takes answers only when told. */
class UntakenStream extends EventEmitter {
  readonly cancelled = false;
  readonly frames: (readonly ExchangeAnswer[])[] = [];
  /** How many lookups the node has made. */
  lookups = 0;
  private readonly untaken: (() => void)[] = [];
  private isHeld = false;

  get answers(): ExchangeAnswer[] {
    return this.frames.flat();
  }

  getDeadline(): number {
    return Number.POSITIVE_INFINITY;
  }

  write(answers: readonly ExchangeAnswer[], onTaken: () => void): void {
    this.frames.push(answers);
    this.untaken.push(onTaken);
  }

  takeAll(): void {
    while (this.untaken.length > 0) this.untaken.shift()!();
  }

  pause(): void {
    this.isHeld = true;
  }

  resume(): void {
    this.isHeld = false;
  }

  isPaused(): boolean {
    return this.isHeld;
  }
}

function open(get: CustomerStore['get']): UntakenStream {
  const stream = new UntakenStream();
  const counted: CustomerStore['get'] = (request, context) => {
    stream.lookups++;
    return get(request, context);
  };
  serveExchange({ get: counted }, stream);
  return stream;
}

function lookup(id: number): ExchangeCall {
  return { id, deadlineMs: 0, passOn: false, kind: 'get', request: aGet('ada') };
}

/** Sends lookups, a thousand in a message, each when the last one's were made, until the node reads no further. */
async function sendUntilHeld(stream: UntakenStream, countMax: number): Promise<number> {
  let sent = 0;
  while (!stream.isPaused() && sent < countMax) {
    const calls = Array.from({ length: 1000 }, (_, at) => lookup(sent + at + 1));
    stream.emit('data', { calls, cancelled: [] });
    sent += calls.length;
    await waitUntil(() => stream.lookups === sent, 'a lookup for each');
  }
  return sent;
}

describe('answers that a client does not take', () => {
  const COUNT_MAX = 1_000_000;
  const notFound = () => ({ status: 'not_found', sessionToken: 'token' }) as never;

  it.each<[string, CustomerStore['get']]>([
    ['without a state', notFound],
    [
      'that are refusals',
      () => {
        throw new RingfoldError('NOT_OWNER', 'for a test');
      },
    ],
  ])('%s have an end as well: no more calls are read until it takes some', async (_, get) => {
    const stream = open(get);
    const sent = await sendUntilHeld(stream, COUNT_MAX);
    expect(sent).toBeLessThan(100_000);
    stream.takeAll();
    expect(stream.answers).toHaveLength(sent);
    expect(stream.isPaused()).toBe(false);
  });

  it('with large states are refused beyond a bound, also those of calls that came in one message', async () => {
    const state = new Uint8Array(1024 * 1024);
    const found = { status: 'found', state, revision: 0, stateVersion: 1, recordedAtMs: 0, sessionToken: '' };
    const stream = open(() => found as never);
    await sendUntilHeld(stream, COUNT_MAX);
    stream.takeAll();
    const [states, refusals] = ['get', 'error'].map((kind) =>
      stream.answers.filter((one) => one.kind === kind),
    );
    expect(states!.length * state.length).toBeLessThanOrEqual(UNTAKEN_BYTES_MAX);
    expect(states!.length).toBeGreaterThan(UNTAKEN_BYTES_MAX / state.length / 2);
    expect(states!.length + refusals!.length).toBe(1000);
    expect(refusals![0]).toMatchObject({ error: { code: 'RESOURCE_EXHAUSTED', retryAfterMs: 50 } });
    expect(stream.isPaused()).toBe(false);
  });

  it.each(['takes a message', 'ends the stream'])(
    'collect into one message, which leaves when the client %s',
    (action) => {
      const stream = Object.assign(open(notFound), { end: () => undefined });
      for (let id = 1; id <= 10; id++) stream.emit('data', { calls: [lookup(id)], cancelled: [] });
      expect(stream.frames.map(({ length }) => length)).toEqual([1, 1]);
      if (action === 'takes a message') stream.takeAll();
      else stream.emit('end');
      expect(stream.frames.map(({ length }) => length)).toEqual([1, 1, 8]);
    },
  );
});
