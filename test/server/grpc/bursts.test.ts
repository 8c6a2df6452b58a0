/** Calls that come or go by the hundred, on real connections. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { type ClientHttp2Session, connect, type Http2Session, type ServerHttp2Stream } from 'node:http2';
import { connect as dial } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { CUSTOMER_STORE_SERVICE } from '../../../src/api/customer-store-service.js';
import type { CallContext, GetRequest } from '../../../src/core/customer-store.js';
import { startGrpcServer } from '../../../src/server/grpc/grpc-server.js';
import {
  ABANDONED_CALLS_MAX,
  type ConnectionMemory,
  MemoryBudget,
  PAUSED_STREAMS_MAX,
} from '../../../src/server/memory-budget.js';
import { StreamPace } from '../../../src/server/stream-pace.js';
import { CERTIFICATES, fixedTls } from '../../support/certificates.js';
import { countingScheduler } from '../../support/counting-scheduler.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { silentLogger } from '../../support/open-node.js';
import { PerTurn } from '../../support/per-turn.js';
import { aGet } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';
import { abandonedCall, framed, rawConnection } from '../hoarders.js';

const { get } = CUSTOMER_STORE_SERVICE;
const NOT_FOUND = { status: 'not_found', sessionToken: '' };
const times = <Item>(count: number, make: () => Item) => Array.from({ length: count }, make);

async function serve(handler: (request: GetRequest, context: CallContext) => unknown, options = {}) {
  const server = await startGrpcServer({
    dispatcher: dispatcherOf({ get: handler }),
    listen: '127.0.0.1:0',
    clock: systemClock,
    logger: silentLogger,
    ...options,
  });
  onTestFinished(() => server.close(0));
  return server;
}

/** Resolves when the call has ended. */
function ask(session: ClientHttp2Session, id = 'ada'): Promise<unknown> {
  const stream = session.request({
    ':method': 'POST',
    ':path': get.path,
    'content-type': 'application/grpc',
  });
  stream.on('error', () => undefined).resume();
  stream.end(framed(get.requestSerialize(aGet(id))));
  return new Promise((resolve) => stream.once('close', resolve));
}

/** Reports each stream as the server parses it. */
function onStream(listener: (stream: ServerHttp2Stream) => void): void {
  const report = (message: unknown) => listener((message as { stream: ServerHttp2Stream }).stream);
  subscribe('http2.server.stream.start', report);
  onTestFinished(() => void unsubscribe('http2.server.stream.start', report));
}

describe.each([
  ['http', {}],
  ['https', { tls: fixedTls(CERTIFICATES.node) }],
])('over %s', (scheme, options) => {
  async function open(port: number): Promise<ClientHttp2Session> {
    const session = connect(`${scheme}://127.0.0.1:${port}`, { ca: CERTIFICATES.authority });
    onTestFinished(() => session.destroy());
    await ask(session.on('error', () => undefined));
    return session;
  }

  it('a burst on many connections is read over several turns, and every call is answered', async () => {
    let answeredCount = 0;
    const { port } = await serve(() => ++answeredCount && NOT_FOUND, options);
    const sessions = await Promise.all(times(12, () => open(port)));
    const parsed = new PerTurn();
    onStream(parsed.count);
    await Promise.all(sessions.flatMap((session) => times(100, () => ask(session))));
    expect(answeredCount).toBe(12 + 1200);
    expect(parsed.most).toBeLessThanOrEqual(400);
  });

  it('a quiet connection is served during a flood', async () => {
    const { port } = await serve(() => NOT_FOUND, options);
    const [quiet, ...busy] = await Promise.all(times(5, () => open(port)));
    const parsed = new PerTurn();
    onStream(parsed.count);
    let isFlooding = true;
    const flood = async (session: ClientHttp2Session) => {
      while (isFlooding && parsed.total < 20_000) await ask(session);
    };
    const floods = busy.flatMap((session) => times(300, () => flood(session)));
    await waitUntil(() => parsed.total >= 1200, 'each connection has sent a burst');
    const before = parsed.total;
    await ask(quiet!);
    isFlooding = false;
    expect(parsed.total - before).toBeLessThan(2400);
    await Promise.all(floods);
  });

  it('the queued requests of a client that has gone are not read', async () => {
    const { port } = await serve(() => NOT_FOUND, options);
    const sessions = await Promise.all(times(30, () => open(port)));
    const served = new Set<Http2Session>();
    let parsedCount = 0;
    onStream(({ session }) => {
      parsedCount++;
      served.add(session!);
    });
    const flood = async (session: ClientHttp2Session) => {
      while (!session.destroyed) await ask(session);
    };
    for (const session of sessions) times(130, () => flood(session));
    await waitUntil(() => parsedCount > 30 * 130 && served.size === 30, 'each connection has sent a burst');
    const before = parsedCount;
    for (const session of sessions) session.destroy();
    await waitUntil(() => served.values().every(({ destroyed }) => destroyed), 'the connections have ended');
    expect(parsedCount - before).toBeLessThan(10 * 130);
  });
});

it('the calls of a closed connection end over several turns', async () => {
  const ended = new PerTurn();
  let startedCount = 0;
  const wait = (_: GetRequest, { cancellation }: CallContext) =>
    new Promise((resolve) => {
      startedCount++;
      cancellation!.addEventListener('abort', () => {
        ended.count();
        resolve(NOT_FOUND);
      });
    });
  const { port } = await serve(wait, { clock: { ...systemClock, scheduler: countingScheduler(4) } });
  const socket = dial(port, '127.0.0.1');
  const session = connect(`http://127.0.0.1:${port}`, { createConnection: () => socket });
  session.on('error', () => undefined);
  times(100, () => ask(session));
  await waitUntil(() => startedCount === 100, 'all calls have started');
  socket.destroy();
  await waitUntil(() => ended.total === 100, 'all calls have ended');
  expect(ended.most).toBeLessThan(50);
});

it('a cancelled call counts as open until its handler returns', async () => {
  const budget = new MemoryBudget(systemClock, silentLogger);
  const stuck = Promise.withResolvers<unknown>();
  let startedCount = 0;
  const { address } = await serve(() => ++startedCount && stuck.promise, { budget });
  const connection = rawConnection(address);
  const call = () => connection.call('Get', get.requestSerialize(aGet('ada')));
  let outcomes: string[] = [];
  for (let wave = 0; wave < 100 && outcomes.length === 0; wave++) {
    const wantedCount = startedCount + 500;
    const calls = times(500, call);
    const refusals: string[] = [];
    for (const { start } of calls) void start.then((outcome) => refusals.push(outcome));
    await waitUntil(() => startedCount + refusals.length === wantedCount, 'each call waits or is refused');
    outcomes = [...new Set(refusals)];
    for (const { stream } of calls) stream.close(8);
    await Promise.all(calls.map(({ start }) => start));
  }
  expect(outcomes).toEqual(['RESOURCE_EXHAUSTED']);
  stuck.resolve(NOT_FOUND);
  await waitUntil(() => budget.openCalls === 0, 'the calls have ended');
  expect(await call().finish()).toBe('OK');
});

it('calls are refused while too many still run for closed connections', async () => {
  const budget = new MemoryBudget(systemClock, silentLogger);
  const { address } = await serve(() => NOT_FOUND, { budget });
  const call = () => rawConnection(address).call('Get', get.requestSerialize(aGet('ada')));
  const abandoned = times(ABANDONED_CALLS_MAX, () => abandonedCall(budget));
  expect(await call().finish()).toBe('RESOURCE_EXHAUSTED');
  abandoned[0]!.endWork();
  expect(await call().finish()).toBe('OK');
});

it('a call that waits for its start does not run once its connection has closed', async () => {
  const budget = new MemoryBudget({ ...systemClock, scheduler: countingScheduler(1) }, silentLogger);
  const connections = times(100, () => budget.connect({ movedBytes: () => 0, close: () => undefined }));
  const waits = connections.flatMap(({ starts }) => starts.wait(new AbortController().signal) ?? []);
  for (const connection of connections.slice(0, -1)) connection.close();
  const outcomes = waits.map((wait) =>
    wait.then(
      () => 'started',
      ({ code }) => code,
    ),
  );
  expect(waits.length).toBeGreaterThan(50);
  expect(await Promise.all(outcomes)).toEqual([...times(waits.length - 1, () => 'CANCELLED'), 'started']);
});

it('answers that waited for memory are built over several turns', async () => {
  const budget = new MemoryBudget({ ...systemClock, scheduler: countingScheduler(1) }, silentLogger);
  const open = () => budget.connect({ movedBytes: () => 0, close: () => undefined });
  const [hoarder, waiter] = [open(), open()];
  hoarder.openCall().addWorking(90 * 2 ** 20);
  const built = new PerTurn();
  const builds = times(30, () => waiter.openCall().build(built.count));
  expect(built.total).toBe(0);
  hoarder.close();
  await Promise.all(builds);
  waiter.close();
  expect(built.most).toBeLessThan(10);
});

it('only so many streams wait for memory between two large messages, but a backup always does', async () => {
  const budget = new MemoryBudget(systemClock, silentLogger);
  const open = () => budget.connect({ movedBytes: () => 0, close: () => undefined });
  const [hoarder, greedy, other] = [open(), open(), open()];
  const page = Buffer.alloc(100_000);
  const afterPage = (connection: ConnectionMemory, canResume = true) => {
    const pace = new StreamPace(connection.openCall(), systemClock, false, canResume);
    void pace.hold(page);
    pace.release();
    return pace;
  };
  const share = Math.floor(PAUSED_STREAMS_MAX / 2);
  const rest = { next: async () => ({ value: 'sent' }) };
  // The second round shows that the first has left nothing counted.
  for (const _ of ['first', 'second']) {
    const paces = [...times(share + 1, () => afterPage(greedy)), afterPage(greedy, false), afterPage(other)];
    const hoard = hoarder.openCall();
    hoard.addWorking(90 * 2 ** 20);
    const outcomes = paces.map((pace) =>
      pace.next(rest).then(
        ({ value }) => value,
        ({ code }) => code,
      ),
    );
    hoard.close();
    expect(await Promise.all(outcomes)).toEqual([
      ...times(share, () => 'sent'),
      'RESOURCE_EXHAUSTED',
      'sent',
      'sent',
    ]);
  }
  for (const connection of [hoarder, greedy, other]) connection.close();
});
