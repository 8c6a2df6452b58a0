import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, request } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { onTestFinished } from 'vitest';

const ignore = () => {};

/** A web proxy on loopback. It passes everything to one receiver. */
export class TestProxy {
  readonly requests: IncomingMessage[] = [];
  /** The connections that neither side has closed. */
  readonly connections = new Set<Socket>();
  /** Answers CONNECT in place of the tunnel. */
  onConnect: ((socket: Duplex) => void) | undefined;
  host = '';

  /** @param tls makes it an https:// proxy */
  static async start(receiverUrl: string, tls?: ServerOptions): Promise<TestProxy> {
    const proxy = new TestProxy();
    const pass: RequestListener = (incoming, response) => {
      proxy.requests.push(incoming);
      const outgoing = request(
        receiverUrl,
        { method: incoming.method, headers: incoming.headers },
        (answer) => pipeline(answer, response.writeHead(answer.statusCode!, answer.headers), ignore),
      );
      pipeline(incoming, outgoing, ignore);
    };
    const server = tls === undefined ? createServer(pass) : createSecureServer(tls, pass);
    server.on('connection', (socket: Socket) => {
      proxy.connections.add(socket.on('close', () => proxy.connections.delete(socket)));
    });
    server.on('connect', (incoming, socket) => {
      proxy.requests.push(incoming);
      socket.on('error', ignore);
      if (proxy.onConnect !== undefined)
        return proxy.onConnect(socket.resume().on('end', () => socket.destroy()));
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      pipeline(socket, connect(Number(new URL(receiverUrl).port), '127.0.0.1'), socket, ignore);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => {
      server.close();
      for (const socket of proxy.connections) socket.destroy();
    });
    proxy.host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    return proxy;
  }
}
