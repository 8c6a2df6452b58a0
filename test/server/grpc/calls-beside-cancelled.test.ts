import { once } from 'node:events';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect as connectHttp2,
  constants,
} from 'node:http2';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { collect } from '../../support/collect.js';
import { startRealNode } from '../../support/real-node.js';
import { TcpProxy } from '../../support/tcp-proxy.js';

/** A node on Node.js 20 sends GOAWAY at the last of these. */
const CANCELLED_COUNT = 100;
const APPEND_COUNT = 20;
const DELAY_MS = 50;

/** Encodes a protobuf field of fewer than 128 bytes. */
function field(number: number, ...parts: (string | Buffer)[]): Buffer {
  const value = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.of((number << 3) | 2, value.length), value]);
}

function call(session: ClientHttp2Session, path: string, ...fields: Buffer[]): ClientHttp2Stream {
  const message = Buffer.concat(fields);
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
  stream.on('error', () => undefined).resume();
  return stream.end(Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]));
}

function cancel(stream: ClientHttp2Stream): Promise<void> {
  return new Promise((resolve) => stream.once('close', resolve).close(constants.NGHTTP2_CANCEL));
}

function append(session: ClientHttp2Session, appendId: string) {
  const event = field(5, field(1, 'tagged'), field(3, '{"tag":"vip"}'));
  const fields = [field(1, 'ana'), field(3, appendId.padEnd(16, '.')), event];
  const stream = call(session, '/ringfold.v1.CustomerStore/Append', ...fields);
  let isAnswered = false;
  stream.on('trailers', (trailers) => {
    isAnswered = trailers['grpc-status'] === '0';
  });
  const streamId = stream.id!;
  const closed = new Promise((resolve) => stream.once('close', resolve));
  const sent = new Promise((resolve) => stream.once('finish', resolve));
  return { sent, ended: closed.then(() => ({ streamId, isAnswered })) };
}

// Clients in other languages go by the first GOAWAY. A client of grpc-js would hide a wrong one, because it answers
// with a GOAWAY of its own, which makes the node send a second.
it('answers or visibly refuses each call that is in flight when a client cancels many others', async () => {
  await using node = await startRealNode({ partitions: 1 });
  await using client = connect({ address: node.address });
  await client.append('bob', [{ type: 'tagged', data: { tag: 'vip' } }]);
  const proxy = await TcpProxy.open(() => node.address);
  onTestFinished(() => proxy.close());
  const session = connectHttp2(`http://${proxy.address}`);
  let lastStreamId = Number.POSITIVE_INFINITY;
  session.once('goaway', (_, streamId) => {
    lastStreamId = streamId;
  });
  const watch = () => call(session, '/grpc.health.v1.Health/Watch');
  const [kept, ...cancelled] = Array.from({ length: 1 + CANCELLED_COUNT }, watch);
  await Promise.all([kept!, ...cancelled].map((stream) => once(stream, 'response')));
  const appendSome = (name: string) =>
    Array.from({ length: APPEND_COUNT }, (_, at) => append(session, `${name}-${at}`));

  // The first appends follow right behind the cancellations.
  proxy.stall();
  await Promise.all(cancelled.map(cancel));
  const together = appendSome('together');
  await Promise.all(together.map(({ sent }) => sent));
  const { receivedBytes } = proxy;
  proxy.resume();
  // The others cross the node's reaction on the wire.
  while (proxy.receivedBytes === receivedBytes) await setImmediate();
  proxy.slow(() => DELAY_MS);
  const ends = await Promise.all([...together, ...appendSome('late')].map(({ ended }) => ended));

  expect(ends.filter(({ streamId, isAnswered }) => isAnswered !== streamId <= lastStreamId)).toEqual([]);
  // The client repeats a refused call, so the node must not have run it.
  expect(await collect(client.read('ana'))).toHaveLength(ends.filter(({ isAnswered }) => isAnswered).length);
  expect(kept!.closed).toBe(false);
  session.destroy();
});
