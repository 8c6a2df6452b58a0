/**
 * Sends an answer's headers, message and trailers in one write to the socket. gRPC never retries a call whose headers
 * have arrived, so a node that died before the trailers would fail the call. Node.js sends them turns later, and has no
 * public way to avoid that. nghttp2 allows it: see `nghttp2_submit_trailer`.
 *
 * The first answer takes the public way, and shows how Node.js passes trailers to its native stream. If that is not as
 * expected, all answers take the public way.
 */
import type { ServerHttp2Stream } from 'node:http2';

interface NativeStream {
  trailers(...encoded: unknown[]): number;
}

const OK_TRAILERS = { 'grpc-status': '0', 'grpc-message': 'OK' };

/**
 * The stream closes before its write is reported as done. Node.js then makes an error that nobody gets, unless the stream
 * has one already. Its stack trace costs a tenth of a lookup.
 */
const ANSWERED = new Error('the call is answered');

let sendNatively: ((this: ServerHttp2Stream) => void) | undefined;

/** Ends a stream that has responded with `waitForTrailers`. */
export function endWithOk(stream: ServerHttp2Stream, message: Buffer): void {
  stream.on('wantTrailers', sendNatively ?? sendAndLearn).end(message);
  // Otherwise Node.js asks for the trailers only after it has written the message.
  if (sendNatively !== undefined) stream._final(() => undefined);
}

function sendAndLearn(this: ServerHttp2Stream): void {
  this.sendTrailers(OK_TRAILERS);
  const key = Object.getOwnPropertySymbols(this).find(({ description }) => description === 'kHandle');
  const native: NativeStream | undefined = key && Reflect.get(this, key);
  const submit = native?.trailers;
  if (submit === undefined) return;
  native!.trailers = (...encoded) => {
    sendNatively = function () {
      if (submit.apply(Reflect.get(this, key!), encoded) < 0) this.destroy();
      Reflect.get(this, '_writableState').errored = ANSWERED;
    };
    return submit.apply(native, encoded);
  };
}
