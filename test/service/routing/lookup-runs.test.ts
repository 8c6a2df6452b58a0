import { beforeEach, expect, it } from 'vitest';
import type { CallContext, GetRequest, GetResult } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { customerHash } from '../../../src/core/hash.js';
import { equalKeyRanges } from '../../../src/core/key-range.js';
import { PartitionMap } from '../../../src/core/partition-map.js';
import { utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import type { NodeCallOptions, PeerHandler } from '../../../src/ports/engine.js';
import { serveForwardedCalls } from '../../../src/service/routing/forwarding.js';
import { LookupRuns } from '../../../src/service/routing/lookup-runs.js';
import { OwnerWatch } from '../../../src/service/routing/owner-watch.js';
import { Router } from '../../../src/service/routing/router.js';
import { SlowRequests } from '../../../src/service/slow-requests.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { ManualClock } from '../../support/manual-clock.js';
import { silentLogger } from '../../support/open-node.js';
import { aGet } from '../../support/store-requests.js';

const MAP = new PartitionMap(equalKeyRanges(1024));

function get({ customerId }: GetRequest, { principal }: CallContext): GetResult | Promise<GetResult> {
  if (customerId === 'stuck') return new Promise(() => {});
  if (customerId === 'broken') throw new RingfoldError('FOLD_FAILED', 'for a test');
  const state = utf8Bytes(`${customerId} ${principal}`.padEnd(customerId === 'large' ? 200_000 : 0));
  const found = {
    status: 'found',
    state,
    revision: 0,
    stateVersion: 1,
    recordedAtMs: 1,
    sessionToken: '',
  } as const;
  return customerId === 'late' ? Promise.resolve(found) : found;
}

/** Node a, whose lookups node b owns unless they are moved. */
function forwardingNode() {
  const clock = new ManualClock();
  const sent: string[] = [];
  const outcomes: string[] = [];
  const silent = new Set<string>();
  const owners = new Map<number, string>();
  const listeners: (() => void)[] = [];
  const handlers = new Map<string, PeerHandler<unknown>>();
  const peers = {
    handle: (method: string, handler: PeerHandler<unknown>) => handlers.set(method, handler),
    handleStream: () => undefined,
    seemsFailed: () => false,
    follow: () => undefined,
    call: (
      nodeId: string,
      method: string,
      bytes: Uint8Array,
      { principal, deadlineMs, signal }: NodeCallOptions,
    ) =>
      new Promise((resolve, reject) => {
        const cancel = () => reject(new RingfoldError('CANCELLED', 'for a test'));
        if (signal?.aborted) return cancel();
        signal?.addEventListener('abort', cancel);
        clock.schedule(deadlineMs - clock.monotonicMs(), () =>
          reject(new RingfoldError('DEADLINE_EXCEEDED', 'for a test')),
        );
        sent.push(`${method} ${nodeId}`);
        if (!silent.has(nodeId)) resolve(handlers.get(method)!(bytes, principal, { deadlineMs } as never));
      }),
  } as never;
  const ownership = {
    map: MAP,
    owns: () => false,
    ownerOf: (partition: number) => owners.get(partition) ?? 'b',
    follow: (listener: () => void) => listeners.push(listener),
  };
  const catalog = { confirmRefusal: async (error: unknown) => error };
  const engine = { nodeId: 'a', peers, ownership, catalog } as never;
  const watch = new OwnerWatch(engine, clock);
  const router = new Router(
    engine,
    { ofCustomer: () => undefined },
    watch,
    new LookupRuns(peers, watch, clock),
  );
  const { calls } = dispatcherOf({ get }, { router });
  serveForwardedCalls(
    peers,
    { get } as never,
    clock,
    new SlowRequests(clock, silentLogger, Number.POSITIVE_INFINITY),
  );
  return {
    clock,
    sent,
    outcomes,
    silent,
    router,
    ask(customerId: string, context: Partial<CallContext> = {}) {
      const at = outcomes.push('waits') - 1;
      void Promise.resolve(
        calls.get(aGet(customerId), { principal: '', deadlineMs: Number.POSITIVE_INFINITY, ...context }),
      )
        .then(
          (result) => (result.status === 'found' ? utf8Text(result.state).trim() : result.status),
          (error: RingfoldError) => error.code,
        )
        .then((outcome) => outcomes.splice(at, 1, outcome));
    },
    move(customerId: string, nodeId: string) {
      owners.set(MAP.numberOf(customerHash('', customerId)), nodeId);
      for (const listener of listeners) listener();
    },
    async pass(durationMs = 0) {
      for (const stepMs of [0, 0, durationMs, 0]) await clock.advance(stepMs);
    },
  };
}

let node: ReturnType<typeof forwardingNode>;
beforeEach(() => {
  node = forwardingNode();
});

it('the lookups of one turn take one call for each owner and principal', async () => {
  node.move('cy', 'c');
  for (const id of ['ada', 'late']) for (const principal of ['x', 'y']) node.ask(id, { principal });
  node.ask('cy');
  await node.pass();
  expect(node.outcomes).toEqual(['ada x', 'ada y', 'late x', 'late y', 'cy']);
  expect(node.sent).toEqual(['GetRun b', 'GetRun b', 'Get c']);
  expect(node.router.forwardedCount).toBe(5);
});

it.each([
  ['past the length of a run', 'ada', 65, ['GetRun b', 'Get b']],
  ['past the size of an answer', 'large', 3, ['GetRun b', 'Get b']],
])('a lookup travels alone %s', async (_, id, count, sent) => {
  for (let at = 0; at < count; at++) node.ask(id);
  await node.pass();
  expect(node.sent).toEqual(sent);
  expect(node.outcomes).toEqual(Array(count).fill(id));
});

it('a slow or failed lookup does not keep the others from their answers', async () => {
  for (const id of ['stuck', 'broken', 'ada']) node.ask(id);
  await node.pass(20);
  expect(node.outcomes[2]).toBe('ada');
  await node.pass(20);
  expect(node.outcomes).toEqual(['waits', 'FOLD_FAILED', 'ada']);
  expect(node.sent).toEqual(['GetRun b', 'GetRun b', 'Get b', 'Get b']);
});

it('lookups that are all slow are not repeated', async () => {
  for (const id of ['stuck', 'stuck']) node.ask(id);
  await node.pass(100);
  expect(node.sent).toEqual(['GetRun b']);
});

it.each([
  [3, 5, 5],
  [4, 5, 1],
  [4, 6, 2],
])('%i lookups in each of %i turns take %i calls', async (lookups, turns, calls) => {
  for (let turn = 0; turn < turns; turn++) {
    for (let at = 0; at < lookups; at++) node.ask('ada');
    await new Promise<void>((resolve) => node.clock.defer(resolve));
  }
  await node.pass();
  expect(node.sent).toEqual(Array(calls).fill('GetRun b'));
  expect(node.outcomes).toEqual(Array(lookups * turns).fill('ada'));
});

it('a deadline ends only its own lookup', async () => {
  node.silent.add('b');
  node.ask('ada');
  node.ask('bob', { deadlineMs: node.clock.monotonicMs() + 100 });
  await node.pass(100);
  expect(node.outcomes).toEqual(['waits', 'DEADLINE_EXCEEDED']);
});

it('a cancellation ends only its own lookup', async () => {
  const abort = new AbortController();
  node.silent.add('b');
  node.ask('ada');
  node.ask('bob', { signal: abort.signal });
  await node.pass();
  node.silent.clear();
  abort.abort();
  await node.pass();
  expect(node.outcomes).toEqual(['ada', 'CANCELLED']);
});

it.each(['a', 'c'])('a lookup leaves a silent node when node %s takes over its partition', async (nodeId) => {
  node.silent.add('b');
  node.ask('ada');
  node.ask('bob');
  await node.pass();
  node.move('bob', nodeId);
  await node.pass(50);
  expect(node.outcomes).toEqual(['waits', 'bob']);
});
