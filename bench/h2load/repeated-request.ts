import { Client, credentials } from '@grpc/grpc-js';
import { checkThat } from '../harness.js';
import type { Protocol } from '../headlines.js';

export const ANSWER_WITHIN_MS = 30_000;
/** A gRPC message follows a flag for compression and its length in four bytes. */
const GRPC_PREFIX_BYTES = 5;

/** A request whose answer always has the same size. */
export interface RepeatedRequest {
  readonly protocol: Protocol;
  readonly url: string;
  /** A request with a body is a POST. */
  readonly body?: Buffer | string;
  /** Sends the request once, checks the answer, and returns the size of its body in bytes. */
  probe(): Promise<number>;
}

/** @param check throws if the answer's message is wrong */
export function grpcRequest(
  address: string,
  path: string,
  message: Buffer,
  check: (answer: Buffer) => void,
): RepeatedRequest {
  const prefix = Buffer.alloc(GRPC_PREFIX_BYTES);
  prefix.writeUInt32BE(message.length, 1);
  return {
    protocol: 'unary gRPC',
    url: `http://${address}${path}`,
    body: Buffer.concat([prefix, message]),
    async probe() {
      const channel = new Client(address, credentials.createInsecure());
      const unchanged = (bytes: Buffer) => bytes;
      const options = { deadline: Date.now() + ANSWER_WITHIN_MS };
      const answer = await new Promise<Buffer>((resolve, reject) => {
        channel.makeUnaryRequest(path, unchanged, unchanged, message, options, (error, bytes) =>
          error ? reject(error) : resolve(bytes!),
        );
      }).finally(() => channel.close());
      check(answer);
      return GRPC_PREFIX_BYTES + answer.length;
    },
  };
}

/** @param check throws if the answer's body is wrong */
export function httpRequest(
  url: string,
  body: string | undefined,
  check: (answer: string) => void,
): RepeatedRequest {
  return {
    protocol: 'HTTP/1.1',
    url,
    body,
    async probe() {
      const method = body === undefined ? 'GET' : 'POST';
      const response = await fetch(url, { method, body, signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
      const answer = await response.text();
      checkThat(response.ok, `${url} answered with status ${response.status}: ${answer}`);
      check(answer);
      return Buffer.byteLength(answer);
    },
  };
}
