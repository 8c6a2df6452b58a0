import { once } from 'node:events';
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { status } from '@grpc/grpc-js';
import { onTestFinished } from 'vitest';

export interface GrpcTap {
  /** For a client with `discover: false`. */
  readonly address: string;
  /** Returns the methods that were called since the last time, without the streams that a client keeps open. */
  take(): string[];
  /** Keeps the next call of this method from the node. Resolves when that call has arrived. */
  hold(method: string): Promise<HeldCall>;
}

export interface HeldCall {
  pass(): void;
  /** Ends the call with a gRPC status, as a proxy does. */
  fail(code: status): void;
}

const KEPT_OPEN = ['Exchange', 'WatchRoutes', 'Check'];

/** A proxy in front of a node that records each gRPC call, until the test is over. */
export async function grpcTap(target: string): Promise<GrpcTap> {
  const methods: string[] = [];
  const ignore = () => undefined;
  const node = connect(`http://${target}`).on('error', ignore);
  const holds = new Map<string, (call: HeldCall) => void>();
  const pass = (near: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
    const far = node.request(headers).on('error', ignore);
    let trailers: IncomingHttpHeaders | undefined;
    far.on('trailers', (received) => {
      trailers = received;
    });
    far.on('response', (answer) => {
      if (near.closed) return;
      const isWhole = 'grpc-status' in answer;
      near.respond(answer, { endStream: isWhole, waitForTrailers: !isWhole });
      if (!isWhole) far.pipe(near);
    });
    near.on('wantTrailers', () => near.sendTrailers(trailers ?? {}));
    near.on('close', () => far.destroy());
    near.pipe(far);
  };
  const server = createServer().on('stream', (near: ServerHttp2Stream, headers) => {
    const method = headers[':path']!.split('/').at(-1)!;
    methods.push(method);
    near.on('error', ignore);
    const onHeld = holds.get(method);
    holds.delete(method);
    if (onHeld === undefined) return pass(near, headers);
    onHeld({
      pass: () => pass(near, headers),
      fail: (code) =>
        near.respond({ 'content-type': 'application/grpc', 'grpc-status': code }, { endStream: true }),
    });
  });
  await once(server.listen({ host: '127.0.0.1', port: 0 }), 'listening');
  onTestFinished(() => {
    node.destroy();
    server.close();
  });
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    take: () => methods.splice(0).filter((method) => !KEPT_OPEN.includes(method)),
    hold: (method) => new Promise((resolve) => holds.set(method, resolve)),
  };
}
