/**
 * Keeps a client's other calls alive when it cancels many. A client resets the HTTP/2 stream of each call that it
 * cancels or whose deadline passes, and Node.js ends a connection after 1,000 resets in a burst (CVE-2023-44487).
 *
 * Node.js 22.10 and later can raise that limit. On earlier versions, the node moves the client to a new connection
 * before it reaches the limit. Later versions must not do that: their nghttp2 cuts a connection after 1,000 frames of
 * streams that were begun after a GOAWAY, and Node.js has no option for that limit.
 */

import { constants, type Http2Server, type Http2Session } from 'node:http2';
import type { Server } from '@grpc/grpc-js';
import { addHttp2Options, onHttp2Server, type StreamListener } from '../../lib/network/grpc-http2-server.js';

/**
 * @limit grpc Cancelled or expired calls in a burst on one connection, on Node.js 22.10 or later. The node ends the
 * connection, and its other calls may fail.
 */
const RESET_BURST_MAX = 20_000;
/** @limit grpc Cancelled or expired calls per second after such a burst. The node ends the connection. */
const RESETS_PER_SECOND_MAX = 5_000;
/**
 * @limit grpc Cancelled or expired calls on one connection, before Node.js 22.10. The client must open a new
 * connection, and repeat the calls that the node had not begun. Node.js itself may fail all calls of a connection on
 * which 1,000 expire in a burst.
 */
const CANCELLED_MAX = 100;
const { NGHTTP2_CANCEL, NGHTTP2_NO_ERROR, NGHTTP2_REFUSED_STREAM } = constants;

/** Call it after everything else that listens to the server's streams, and before the server gets connections. */
export function tolerateCancelledCalls(server: Server): void {
  const limit = { streamResetBurst: RESET_BURST_MAX, streamResetRate: RESETS_PER_SECOND_MAX };
  if (hasResetOptions() && addHttp2Options(server, limit)) return;
  onHttp2Server(server, renewConnections);
}

/** Earlier versions ignore the options in silence. */
function hasResetOptions(): boolean {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  return major > 22 || (major === 22 && minor >= 10);
}

/**
 * Sends GOAWAY on a connection with many cancelled calls. Calls in progress continue. The frame names the last stream
 * that the node has accepted, so the client knows that it can repeat all later ones (RFC 9113, 6.8).
 */
function renewConnections(server: Http2Server): void {
  const cancelled = new WeakMap<Http2Session, number>();
  const countCancelled = (session: Http2Session) => {
    const count = (cancelled.get(session) ?? 0) + 1;
    cancelled.set(session, count);
    if (count === CANCELLED_MAX && !session.destroyed) session.goaway(NGHTTP2_NO_ERROR);
  };
  const listeners = server.listeners('stream') as StreamListener[];
  server.removeAllListeners('stream').on('stream', (stream, headers) => {
    const { session } = stream;
    if (session === undefined) return;
    if ((cancelled.get(session) ?? 0) >= CANCELLED_MAX) {
      // Node.js accepts streams until it has written the GOAWAY. The client repeats them, so they must not run here.
      stream.on('error', () => undefined).close(NGHTTP2_REFUSED_STREAM);
      return;
    }
    stream.on('close', () => {
      if (stream.rstCode === NGHTTP2_CANCEL) countCancelled(session);
    });
    for (const listener of listeners) listener(stream, headers);
  });
}
