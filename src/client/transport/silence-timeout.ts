import { type CallOrigin, originOf, RingfoldError } from '../../core/errors.js';
import { withCallerStack } from './call-origin.js';
import type { ResponseStream } from './response-stream.js';

/** The longest delay of a timer. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** A node that accepts a call and sends nothing. It hangs, or was cut off. */
export class SilentNode extends RingfoldError {
  constructor(address: string, silenceMs: number, origin: CallOrigin | undefined) {
    super('UNAVAILABLE', `the node at ${address} has not said anything for ${Math.round(silenceMs)} ms`, {
      details: { address, grpcStatus: 'CANCELLED' },
      origin,
    });
  }
}

/**
 * Yields the answers of a streaming call unless the node falls silent. The caller's own time does not count.
 * @param silenceMsMax returns the time allowed for the next answer
 * @throws SilentNode, or the call's error
 */
export async function* unlessSilent<Response>(
  responses: ResponseStream<Response>,
  address: string,
  silenceMsMax: () => number,
): AsyncGenerator<Response, void, undefined> {
  let silenceMs: number | undefined;
  let timer: NodeJS.Timeout | undefined;
  let doubt: NodeJS.Immediate | undefined;
  const listen = () => {
    const maxMs = silenceMsMax();
    if (maxMs > TIMER_MS_MAX) return;
    const giveUp = () => {
      silenceMs = maxMs;
      responses.cancel();
    };
    // Messages that arrived while this process was busy are read first, because then the node was not silent.
    timer = setTimeout(() => {
      doubt = setImmediate(giveUp);
    }, maxMs);
  };
  const stopListening = () => {
    clearTimeout(timer);
    clearImmediate(doubt);
  };
  try {
    listen();
    for await (const response of responses) {
      stopListening();
      yield response;
      listen();
    }
  } catch (thrown) {
    if (silenceMs === undefined) throw thrown;
    throw withCallerStack(new SilentNode(address, silenceMs, originOf(thrown)));
  } finally {
    stopListening();
  }
}
