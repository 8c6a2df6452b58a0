import type { Method } from '../../codec/method.js';
import type { Empty } from '../../codec/plain.js';
import { RingfoldError } from '../../core/errors.js';
import type { CallBounds } from './call-bounds.js';
import type { Connection } from './connection.js';
import { StreamBreaks } from './stream-breaks.js';

/** A streaming call with an empty request. */
export type WatchMethod<Item> = Method<Empty, unknown, Item>;

/**
 * Yields a node's updates until the caller stops. After a break it reconnects for ever. A watch that has never received
 * anything probably has a wrong address, and gives up after `patienceMs`.
 */
export async function* watch<Item>(
  connection: Connection,
  method: WatchMethod<Item>,
  bounds: CallBounds,
  patienceMs: number,
): AsyncGenerator<Item, void, undefined> {
  const breaks = new StreamBreaks(connection, bounds);
  const request = method.requestSerialize({});
  let patienceLeftMs = patienceMs;
  for (;;) {
    try {
      for await (const item of connection.serverStream(method, request, bounds)) {
        patienceLeftMs = Number.POSITIVE_INFINITY;
        breaks.progressed();
        yield item;
      }
      // A node ends a watch only with an error, so this end is treated as a break.
      throw new RingfoldError('UNAVAILABLE', 'the node ended the watch');
    } catch (thrown) {
      await breaks.wait(RingfoldError.from(thrown), patienceLeftMs);
    }
  }
}
