import type { Http2Server, IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';

interface Http2Maker {
  commonServerOptions?: object;
  createHttp2Server?(credentials: unknown): Http2Server;
}

export type StreamListener = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void;

/**
 * Adds options of `node:http2` to the servers that a grpc-js server creates from now on. It has no public way to do so.
 * Returns false if this version of grpc-js lacks the private one.
 */
export function addHttp2Options(grpcServer: object, options: object): boolean {
  const { commonServerOptions } = grpcServer as Http2Maker;
  if (commonServerOptions === undefined) return false;
  Object.assign(commonServerOptions, options);
  return true;
}

/**
 * Calls `listener` with each HTTP/2 server that a grpc-js server creates from now on. It has no public way to them.
 * Returns false if this version of grpc-js lacks the private one.
 */
export function onHttp2Server(grpcServer: object, listener: (server: Http2Server) => void): boolean {
  const maker = grpcServer as Http2Maker;
  const create = maker.createHttp2Server?.bind(grpcServer);
  if (create === undefined) return false;
  maker.createHttp2Server = (credentials) => {
    const server = create(credentials);
    listener(server);
    return server;
  };
  return true;
}

/**
 * Replaces grpc-js's listener for new streams with what `wrap` returns. If grpc-js does not listen in the known way, it
 * keeps all streams, and `onUnknown` is called.
 */
export function interceptStreams(
  grpcServer: object,
  wrap: (toGrpc: StreamListener) => StreamListener,
  onUnknown: () => void,
): void {
  const isReached = onHttp2Server(grpcServer, (server) => {
    const [toGrpc, other] = server.listeners('stream') as unknown as StreamListener[];
    if (other === undefined && toGrpc?.name === 'bound _streamHandler' && toGrpc.length === 2)
      server.off('stream', toGrpc).on('stream', wrap(toGrpc));
    else onUnknown();
  });
  if (!isReached) onUnknown();
}
