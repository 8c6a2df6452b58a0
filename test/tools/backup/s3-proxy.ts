import { once } from 'node:events';
import { createServer, request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

export type S3Fault =
  | 'throttle'
  | 'refuse'
  | 'hang'
  | 'web page'
  /** The connection breaks after the first bytes of the request's body. */
  | 'drop request'
  /** The connection breaks in the middle of the answer's body. */
  | 'drop answer'
  /** The answer stops in the middle of its body, and the connection stays. */
  | 'stall answer'
  /** The server carries out the request, and the connection breaks before the answer. */
  | 'lose answer';

export interface S3Proxy {
  readonly port: number;
  /** Chooses a fault for a request such as `PUT /bucket/key?partNumber=1`. */
  faultOf: (request: string) => S3Fault | undefined | Promise<S3Fault | undefined>;
  /** Entries in a page of a listing. */
  pageSize: number | undefined;
  readonly requests: string[];
}

/** Stands before an S3 server on loopback until the test ends. */
export async function startS3Proxy(serverPort: number): Promise<S3Proxy> {
  const server = createServer((request, response) => {
    serve(proxy, serverPort, request, response).catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
  });
  const { port } = server.address() as AddressInfo;
  const proxy: S3Proxy = { port, faultOf: () => undefined, pageSize: undefined, requests: [] };
  return proxy;
}

async function serve(
  proxy: S3Proxy,
  port: number,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const line = `${request.method} ${request.url}`;
  proxy.requests.push(line);
  const fault = await proxy.faultOf(line);
  if (fault === 'hang') return;
  if (fault === 'drop request') return void request.once('data', () => response.destroy());
  const body = await buffer(request);
  if (fault === 'throttle') return fail(response, 503, 'SlowDown', 'Please reduce your request rate.');
  if (fault === 'refuse') return fail(response, 403, 'AccessDenied', 'Access Denied');
  if (fault === 'web page') return void response.end('<html><body>Welcome</body></html>');
  const { method, headers } = request;
  let path = request.url!;
  if (proxy.pageSize !== undefined && path.includes('list-type=2')) {
    path += `&max-keys=${proxy.pageSize}`;
    delete headers.authorization;
  }
  const upstream = forward({ host: '127.0.0.1', port, method, path, headers }).end(body);
  const [answer] = (await once(upstream, 'response')) as [IncomingMessage];
  const content = await buffer(answer);
  if (fault === 'lose answer') return void response.destroy();
  response.writeHead(answer.statusCode!, answer.headers);
  if (fault === undefined) return void response.end(content);
  response.write(content.subarray(0, Math.ceil(content.length / 2)), () => {
    if (fault === 'drop answer') response.destroy();
  });
}

function fail(response: ServerResponse, status: number, code: string, message: string): void {
  response.writeHead(status, { 'content-type': 'application/xml' });
  response.end(`<Error><Code>${code}</Code><Message>${message}</Message></Error>`);
}
