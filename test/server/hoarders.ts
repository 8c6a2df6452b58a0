/** Callers that no client library imitates: they send any bytes, and read only when told. */

import { once } from 'node:events';
import { type ClientHttp2Stream, connect, type IncomingHttpHeaders } from 'node:http2';
import { onTestFinished } from 'vitest';
import { decodeError } from '../../src/codec/wire/error-detail.js';
import type { CallMemory, MemoryBudget } from '../../src/server/memory-budget.js';

export interface RawCall {
  readonly stream: ClientHttp2Stream;
  /** The error's code if the node refused at once, else `answering`. */
  readonly start: Promise<string>;
  /** Reads to the end. Returns the error's code, or `OK`. */
  finish(): Promise<string>;
}

/** A gRPC message with its prefix. */
export function framed(message: Uint8Array, isCompressed = false): Buffer {
  const prefix = Buffer.of(Number(isCompressed), 0, 0, 0, 0);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/** One connection to the client port, closed after the test. */
export function rawConnection(address: string) {
  const session = connect(`http://${address}`, { maxSessionMemory: 1000 }).on('error', () => undefined);
  onTestFinished(() => session.destroy());
  const open = (method: string, headers = {}): RawCall => {
    const path = `/ringfold.v1.CustomerStore/${method}`;
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      ...headers,
    });
    stream.on('error', () => undefined).pause();
    const next = (event: string) =>
      new Promise<string | undefined>((resolve) => {
        stream.once(event, (sent) => resolve(outcomeOf(sent))).once('close', () => resolve('closed'));
      });
    const [head, trailers] = [next('response'), next('trailers')];
    return {
      stream,
      start: head.then((outcome) => outcome ?? 'answering'),
      async finish() {
        stream.resume();
        return (await head) ?? (await trailers)!;
      },
    };
  };
  return {
    open,
    closed: once(session, 'close').catch(() => undefined),
    call(method: string, message: Uint8Array, headers = {}): RawCall {
      const call = open(method, headers);
      call.stream.end(framed(message, 'grpc-encoding' in headers));
      return call;
    },
  };
}

function outcomeOf(headers: IncomingHttpHeaders): string | undefined {
  const { 'grpc-status': status, 'ringfold-error-bin': detail } = headers;
  if (status === undefined) return undefined;
  if (detail === undefined) return status === '0' ? 'OK' : `status ${status}`;
  return decodeError(Buffer.from(String(detail), 'base64'), 'INTERNAL')?.code;
}

/** A call that still runs, although its connection has closed. */
export function abandonedCall(budget: MemoryBudget): CallMemory {
  const call = budget.connect({ movedBytes: () => 0, close: () => undefined }).openCall();
  call.beginWork();
  call.connection.close();
  return call;
}
