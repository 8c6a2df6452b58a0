import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { Client, credentials, status } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { startRealNode } from '../../support/real-node.js';
import { waitUntil } from '../../support/wait-until.js';

/** Node.js lets a connection have 1,000 cancelled calls at once, then 33 a second, and cuts it. */
const CALLS = 3_000;
const AT_ONCE = 50;
const asIs = (bytes: Buffer) => bytes;

it('a client may cancel any number of calls without being cut off by a server', async () => {
  const server = createServer();
  const taken: ServerHttp2Stream[] = [];
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const path = headers[':path']!;
    const head = { ':status': 200, 'content-type': 'application/grpc+proto' };
    stream.on('error', () => undefined);
    // The client gives up a server that leaves its probe unanswered for 5 seconds, and this test may take longer.
    if (path.endsWith('.Health/Check')) {
      stream.respond({ ...head, 'grpc-status': String(status.UNIMPLEMENTED) }, { endStream: true });
      return;
    }
    if (!path.endsWith('/WatchRoutes')) taken.push(stream);
    stream.respond(head);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  await using client = connect({
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    discover: false,
  });
  const kept = client.getMany(['bob'], { deadlineMs: Number.POSITIVE_INFINITY });
  await waitUntil(() => taken.length === 1, 'the server has taken a call that goes on');
  for (let begun = 0; begun < CALLS; begun += AT_ONCE) {
    const leaving = new AbortController();
    const calls = Array.from({ length: AT_ONCE }, () =>
      client.getMany(['ana'], { signal: leaving.signal }).catch(() => undefined),
    );
    await waitUntil(() => taken.length > begun + AT_ONCE, 'the server has taken the calls');
    leaving.abort();
    await Promise.all(calls);
  }
  expect(taken[0]!.closed).toBe(false);
  await client.close();
  await kept;
});

it('a node cuts off no client, of whatever kind, that cancels many calls', async () => {
  const node = await startRealNode();
  onTestFinished(() => node.stop());
  const client = new Client(node.address, credentials.createInsecure());
  onTestFinished(() => client.close());
  const begin = async () => {
    const watch = '/grpc.health.v1.Health/Watch';
    const call = client.makeServerStreamRequest(watch, asIs, asIs, Buffer.alloc(0));
    const ends: string[] = [];
    call.on('error', ({ message }) => ends.push(message));
    await once(call, 'data');
    return { call, ends };
  };
  const kept = await begin();
  for (let begun = 0; begun < CALLS; begun += AT_ONCE) {
    const calls = await Promise.all(Array.from({ length: AT_ONCE }, begin));
    for (const { call } of calls) call.cancel();
  }
  expect(kept.ends).toEqual([]);
  kept.call.cancel();
});
