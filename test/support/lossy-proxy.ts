import { once } from 'node:events';
import {
  connect,
  constants,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { Readable } from 'node:stream';
import { onTestFinished } from 'vitest';
import { EXCHANGE } from '../../src/api/exchange.js';
import { orThrow } from '../../src/codec/method.js';

const PREFIX_BYTES = 5;
const WRITING_METHODS = ['AppendBatch', 'Restore', 'Identify', 'Report'];
const WRITING_KINDS: readonly unknown[] = ['identify', 'report'];

export interface LossyProxy {
  /** For a client with `discover: false`. */
  readonly address: string;
  /** The number of answers that the node has sent and the client has not received. */
  readonly droppedCount: number;
}

/**
 * A proxy that drops the first answer to each write that an import can make, until the test is over. The node completes
 * the write, and the proxy then resets the client's stream.
 */
export async function lossyProxy(target: string): Promise<LossyProxy> {
  const proxy = { address: '', droppedCount: 0 };
  const requests = new Set<string>();
  const isFirst = (request: string) => requests.size < requests.add(request).size;
  const ignore = () => undefined;
  const node = connect(`http://${target}`).on('error', ignore);
  const server = createServer().on('stream', (near: ServerHttp2Stream, headers) => {
    const path = headers[':path']!;
    const isExchange = path === EXCHANGE.path;
    const far = node.request(headers).on('error', ignore);
    const idsToDrop = new Set<number>();
    let trailers: IncomingHttpHeaders = {};
    onMessages(near, (message) => {
      if (WRITING_METHODS.includes(path.split('/').at(-1)!) && isFirst(message.toString('hex')))
        idsToDrop.add(0);
      for (const call of isExchange ? orThrow(EXCHANGE.requestDeserialize(message)).calls : []) {
        const request = JSON.stringify(Object(call).request);
        if (WRITING_KINDS.includes(call.kind) && !request.includes('"isDryRun":true') && isFirst(request))
          idsToDrop.add(call.id);
      }
    });
    onMessages(far, (message, frame) => {
      if (near.closed) return;
      if (idsToDrop.size === 0) return void near.write(frame);
      for (const { id } of isExchange ? EXCHANGE.responseDeserialize(message) : [{ id: 0 }])
        if (idsToDrop.delete(id)) proxy.droppedCount++;
      if (idsToDrop.size === 0) near.close(constants.NGHTTP2_REFUSED_STREAM);
    });
    far.on('response', (answer) => {
      const isWhole = 'grpc-status' in answer;
      if (!near.closed) near.respond(answer, { endStream: isWhole, waitForTrailers: !isWhole });
    });
    far.on('trailers', (received) => {
      trailers = received;
    });
    far.on('end', () => near.end());
    near.on('wantTrailers', () => near.sendTrailers(trailers));
    near.on('error', ignore).on('close', () => far.destroy());
    near.pipe(far);
  });
  await once(server.listen({ host: '127.0.0.1', port: 0 }), 'listening');
  onTestFinished(() => {
    node.destroy();
    server.close();
  });
  proxy.address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return proxy;
}

/** Splits a stream into gRPC messages. A frame is a message with its length prefix. */
function onMessages(stream: Readable, handle: (message: Buffer, frame: Buffer) => void): void {
  let buffered = Buffer.alloc(0);
  stream.on('data', (chunk: Buffer) => {
    buffered = Buffer.concat([buffered, chunk]);
    while (buffered.length >= PREFIX_BYTES) {
      const end = PREFIX_BYTES + buffered.readUInt32BE(1);
      if (buffered.length < end) return;
      handle(buffered.subarray(PREFIX_BYTES, end), buffered.subarray(0, end));
      buffered = buffered.subarray(end);
    }
  });
}
