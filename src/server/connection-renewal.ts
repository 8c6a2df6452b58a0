import { constants, type Http2Server, type Http2Session } from 'node:http2';
import type { Server, ServerCredentials } from '@grpc/grpc-js';

/** Node.js cuts a connection, with all that is under way on it, when 1,000 calls are cancelled in a short time. */
const CANCELLED_MAX = 100;
const { NGHTTP2_CANCEL, NGHTTP2_NO_ERROR } = constants;
/** Calls that are on their way are taken, too. */
const LAST_STREAM_ID = 2 ** 31 - 1;

interface Http2Maker {
  createHttp2Server(credentials: ServerCredentials): Http2Server;
}

/**
 * Asks a client for another connection when it has cancelled many calls on one, as clients do with what they do not need
 * to the end. What is under way goes on.
 */
export function renewConnections(server: Server): void {
  const cancelled = new WeakMap<Http2Session, number>();
  const countCancelled = (session: Http2Session) => {
    const count = (cancelled.get(session) ?? 0) + 1;
    cancelled.set(session, count);
    if (count === CANCELLED_MAX && !session.destroyed) session.goaway(NGHTTP2_NO_ERROR, LAST_STREAM_ID);
  };
  // grpc-js shows its HTTP/2 server to nobody.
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
