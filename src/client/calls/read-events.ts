import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type * as domain from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { CallBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import type { ResponseStream } from '../transport/response-stream.js';
import { StreamBreaks } from '../transport/stream-breaks.js';
import { SilentNode, unlessSilent } from '../transport/unless-silent.js';
import type { EventReading, RecordedEvent } from '../types.js';
import { recordedEvent } from './results.js';

/** The result of `read`: the events, and the stream's last revision. */
export class StreamReading implements EventReading {
  lastRevision: bigint | undefined;
  private readonly events: AsyncGenerator<RecordedEvent, void, undefined>;

  constructor(...[nodes, request, bounds, patienceMs]: Parameters<typeof readEvents>) {
    this.events = readEvents(nodes, request, bounds, patienceMs, (lastRevision) => {
      this.lastRevision ??= lastRevision === undefined ? undefined : BigInt(lastRevision);
    });
  }

  [Symbol.asyncIterator](): AsyncIterator<RecordedEvent> {
    return this.events;
  }
}

/** Reads a stream's events. After a break it resumes at the next event, but gives up after `patienceMs` without one. */
export async function* readEvents(
  nodes: ClusterConnections,
  request: domain.ReadRequest,
  bounds: CallBounds,
  patienceMs: number,
  onLastRevision: (lastRevision: number | undefined) => void = () => undefined,
): AsyncGenerator<RecordedEvent, void, undefined> {
  const { read } = CUSTOMER_STORE_SERVICE;
  const breaks = new StreamBreaks(nodes, bounds);
  let rest: domain.ReadRequest | undefined = request;
  while (rest !== undefined) {
    const { customerId } = rest;
    const { connection, isPassedOn } = nodes.routeTo(customerId);
    try {
      const answers: ResponseStream<domain.ReadBatch> = connection.serverStream(
        read,
        read.requestSerialize(rest),
        bounds,
        // A node that forwards the call follows a change of owner itself.
        isPassedOn ? undefined : customerId,
      );
      for await (const { events, lastRevision } of unlessSilent(
        answers,
        connection.address,
        () => patienceMs,
      )) {
        breaks.progressed();
        onLastRevision(lastRevision);
        for (const event of events) {
          rest = rest && requestAfter(rest, event.revision);
          yield recordedEvent(event);
        }
      }
      return;
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // If the read left this node because the owner changed, the node may be healthy.
      if (nodes.routeTo(customerId).connection === connection) nodes.recordFailure(connection, error);
      if (error instanceof SilentNode) throw error;
      await breaks.wait(error, patienceMs);
    }
  }
}

/** Returns the request for the events after this revision, or undefined if none remain. */
export function requestAfter(request: domain.ReadRequest, revision: number): domain.ReadRequest | undefined {
  const fromRevision = request.direction === 'forwards' ? revision + 1 : revision - 1;
  const limit = request.limit - 1;
  const isAtEnd = fromRevision < 0 || limit === 0 || revision === request.toRevision;
  return isAtEnd ? undefined : { ...request, fromRevision, limit };
}
