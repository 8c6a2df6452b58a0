import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { HttpRequest, Routes } from '../../../src/server/http/http-request.js';
import { serveHttp } from '../../../src/server/http/http-server.js';
import { MemoryBudget } from '../../../src/server/memory-budget.js';
import { countingScheduler } from '../../support/counting-scheduler.js';
import { askHttp } from '../../support/http-api.js';
import { ManualClock } from '../../support/manual-clock.js';
import { PerTurn } from '../../support/per-turn.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { waitUntil } from '../../support/wait-until.js';

const BODY_BYTES_MAX = 1000;

/** Answers with the body, or with the code of its failure. */
async function echo(request: HttpRequest): Promise<string> {
  const answer = await request.receiveBody(BODY_BYTES_MAX).then(String, ({ code }) => code);
  request.send(200, [], answer);
  return answer;
}

async function serve(routes: Routes) {
  const [clock, logger] = [new ManualClock(), new RecordingLogger()];
  const budget = new MemoryBudget(clock, logger);
  const server = await serveHttp({ listen: '127.0.0.1:0', clock, logger, budget }, async () => routes);
  onTestFinished(() => server.close(0));
  const post = (rest: string) => {
    const socket = connect(server.port, '127.0.0.1');
    socket.write(`POST / HTTP/1.1\r\nhost: a\r\n${rest}`);
    return socket;
  };
  return { server, post, usage: budget.usage };
}

it('answers with the length in bytes, and with an id', async () => {
  const { server } = await serve(echo);
  expect(
    await askHttp(server.url, 'POST /', { body: 'é', headers: { 'x-request-id': 'one' } }),
  ).toMatchObject({
    text: 'é',
    headers: { 'content-length': '2', 'x-request-id': 'one' },
  });
});

it('joins the chunks of a body, up to its limit', async () => {
  const { post, usage } = await serve(echo);
  const answerTo = async (chunks: string[]) => {
    const body = [...chunks, ''].map((chunk) => `${chunk.length.toString(16)}\r\n${chunk}\r\n`).join('');
    return (await text(post(`connection: close\r\ntransfer-encoding: chunked\r\n\r\n${body}`)))
      .split('\r\n')
      .at(-1);
  };
  const full = ['a', 'bc', 'd', 'e', 'f'.repeat(BODY_BYTES_MAX - 5)];
  for (const chunks of [[], ['a'], ['abc', 'd'], full]) expect(await answerTo(chunks)).toBe(chunks.join(''));
  expect(await answerTo([...full, 'g', 'h'])).toBe('REQUEST_TOO_LARGE');
  await waitUntil(() => usage.heldBytes === 0);
});

it('counts a small body in the budget while it arrives, and cancels it when the caller leaves', async () => {
  let answer: Promise<string> | undefined;
  const { post, usage } = await serve((request) => {
    answer = echo(request);
  });
  const socket = post('content-length: 900\r\n\r\nabc');
  await waitUntil(() => answer !== undefined);
  expect(usage.heldBytes).toBeGreaterThan(900);
  socket.destroy();
  expect(await answer).toBe('CANCELLED');
  await waitUntil(() => usage.heldBytes === 0);
});

it('cancels a body whose caller left before a route asked for it', async () => {
  const requests: HttpRequest[] = [];
  const { post } = await serve((request) => requests.push(request));
  const socket = post('content-length: 900\r\n\r\nabc');
  await waitUntil(() => requests.length === 1);
  socket.destroy();
  await waitUntil(() => requests[0]!.incoming.closed);
  expect(await echo(requests[0]!)).toBe('CANCELLED');
});

it('routes pipelined requests one at a time, and closes without waiting for a caller that has left', async () => {
  const requests: HttpRequest[] = [];
  const { server, post, usage } = await serve((request) => requests.push(request));
  const socket = post(`\r\n${'GET / HTTP/1.1\r\nhost: a\r\n\r\n'.repeat(2)}`);
  await once(connect(server.port, '127.0.0.1'), 'connect');
  await waitUntil(() => requests.length > 0);
  expect(requests).toHaveLength(1);
  requests[0]!.send(204, []);
  await waitUntil(() => requests.length > 1);
  expect(requests).toHaveLength(2);
  socket.destroy();
  // The clock stands still, so the grace never ends.
  await server.close(5000);
  await waitUntil(() => usage.heldBytes === 0);
});

it('starts the requests that waited for the routes over several turns, and cancels them so too', async () => {
  const [started, cancelled] = [new PerTurn(), new PerTurn()];
  const [clock, logger] = [{ ...systemClock, scheduler: countingScheduler(1) }, new RecordingLogger()];
  const budget = new MemoryBudget(clock, logger);
  const routes = Promise.withResolvers<Routes>();
  const server = await serveHttp({ listen: '127.0.0.1:0', clock, logger, budget }, () => routes.promise);
  onTestFinished(() => server.close(0));
  const sockets = Array.from({ length: 100 }, () => connect(server.port, '127.0.0.1'));
  for (const socket of sockets) socket.write('GET / HTTP/1.1\r\nhost: a\r\n\r\n');
  await waitUntil(() => budget.usage.heldBytes === 100 * '/hosta'.length, 'all requests have arrived');
  routes.resolve(({ connection }) => {
    started.count();
    connection.peer.signal.addEventListener('abort', cancelled.count);
  });
  await waitUntil(() => started.total === 100, 'all requests have started');
  for (const socket of sockets) socket.destroy();
  await waitUntil(() => cancelled.total === 100, 'all requests are cancelled');
  expect(started.most).toBeLessThan(50);
  expect(cancelled.most).toBeLessThan(50);
});

it('adds no second listener for an event, which would keep each request alive until a full collection', async () => {
  const counts: number[] = [];
  const { server } = await serve((request) => {
    void echo(request);
    for (const emitter of [request.incoming, request.response])
      counts.push(...emitter.eventNames().map((name) => emitter.listenerCount(name)));
  });
  await askHttp(server.url, 'POST /', { body: '{}' });
  expect(Math.max(...counts)).toBe(1);
});
