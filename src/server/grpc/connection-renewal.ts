import { constants, type Http2Server, type Http2Session } from 'node:http2';
import type { Server, ServerCredentials } from '@grpc/grpc-js';

/**
 * A connection is renewed after this many cancelled calls. Node.js closes a connection, and fails all its calls, when
 * 1,000 calls are cancelled in a short time.
 */
const CANCELLED_MAX = 100;
const { NGHTTP2_CANCEL, NGHTTP2_NO_ERROR } = constants;
/** GOAWAY names the highest possible stream id, so that calls that are already in flight are still accepted. */
const LAST_STREAM_ID = 2 ** 31 - 1;

interface Http2Maker {
  createHttp2Server(credentials: ServerCredentials): Http2Server;
}

/**
 * Asks a client to open another connection once it has cancelled many calls on this one. Clients cancel each stream
 * that they do not read to the end. Calls in progress continue.
 */
export function renewConnections(server: Server): void {
  const cancelled = new WeakMap<Http2Session, number>();
  const countCancelled = (session: Http2Session) => {
    const count = (cancelled.get(session) ?? 0) + 1;
    cancelled.set(session, count);
    if (count === CANCELLED_MAX && !session.destroyed) session.goaway(NGHTTP2_NO_ERROR, LAST_STREAM_ID);
  };
  // grpc-js has no public access to its HTTP/2 server.
  const maker = server as unknown as Http2Maker;
  const create = maker.createHttp2Server.bind(server);
  maker.createHttp2Server = (credentials) =>
    create(credentials).on('stream', (stream) => {
      const { session } = stream;
      stream.once('close', () => {
        if (stream.rstCode === NGHTTP2_CANCEL && session !== undefined) countCancelled(session);
      });
    });
}
