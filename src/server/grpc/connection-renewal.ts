import { constants, type Http2Session } from 'node:http2';
import type { Server } from '@grpc/grpc-js';
import { onHttp2Server } from '../../lib/network/grpc-http2-server.js';

/**
 * A connection is renewed after this many cancelled calls. Node.js closes a connection, and fails all its calls, when
 * 1,000 calls are cancelled in a short time.
 */
const CANCELLED_MAX = 100;
const { NGHTTP2_CANCEL, NGHTTP2_NO_ERROR } = constants;
/** GOAWAY names the highest possible stream id, so that calls that are already in flight are still accepted. */
const LAST_STREAM_ID = 2 ** 31 - 1;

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
  onHttp2Server(server, (http2) =>
    http2.on('stream', (stream) => {
      const { session } = stream;
      stream.on('close', () => {
        if (stream.rstCode === NGHTTP2_CANCEL && session !== undefined) countCancelled(session);
      });
    }),
  );
}
