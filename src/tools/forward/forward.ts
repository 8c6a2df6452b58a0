/**
 * `ringfold forward` posts events and removals to a URL as signed webhooks. Events come from a consumer
 * (`forward-events.ts`), and removals from a subscription (`removal-feed.ts`). All progress is stored in the cluster,
 * so several processes can share the work.
 *
 * Delivery is at least once. An event is read again before each attempt, so a retry sends no data that was erased
 * meanwhile. An outage of the receiver pauses all requests and parks nothing, and a removal is never given up.
 */

import { setMaxListeners } from 'node:events';
import type { Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { SEGMENT_VALUE } from '../../core/forwarder-state.js';
import { onAbort } from '../../lib/async/on-abort.js';
import type { Session } from '../terminal/session.js';
import { DestinationFilter } from './destination-filter.js';
import type { ForwardSettings } from './forward-dependencies.js';
import { forwardEvents } from './forward-events.js';
import { ForwardLog } from './forward-log.js';
import type { Receiver } from './receiver.js';
import { RemovalFeed } from './removal-feed.js';
import { Sender } from './sender.js';
import { SharedState } from './shared-state.js';

/**
 * Sends events and removals to the receiver. If either stops, so does the other.
 * @throws CANCELLED when interrupted, INVALID_ARGUMENT after a 410 or a redirect, or the cluster's refusal
 */
export async function forward(
  session: Session,
  client: Client,
  receiver: Receiver,
  settings: ForwardSettings,
): Promise<never> {
  const { name, segment } = settings;
  const stop = new AbortController();
  // Lift the limit on listeners, because every call in flight listens to this signal.
  setMaxListeners(0, stop.signal);
  const interrupt = () => stop.abort(new RingfoldError('CANCELLED', 'stopped'));
  if (session.stopped.aborted) interrupt();
  onAbort(session.stopped, interrupt);
  const callOptions = { ...session.callOptions, signal: stop.signal };
  const log = new ForwardLog(session.notes);
  const shared = new SharedState(client, name, receiver.url, callOptions);
  const parts = { client, log, callOptions, sender: new Sender(receiver, shared, log, stop) };

  // Look up any member to check that the segment exists. A misspelt one would look like one that nobody enters.
  if (segment !== undefined) await client.segments.member(segment, shared.customerId, callOptions);
  const filter = new DestinationFilter(parts, settings);
  const removals = new RemovalFeed(parts, settings, shared);
  await removals.open();
  if (segment !== undefined && !(await shared.saveSegment(segment)))
    log.say(`The console cannot show the segment: the account lacks --write-value ${SEGMENT_VALUE}.`);
  const consumer = forwardEvents(parts, settings, filter);
  log.say(`Forwarding to ${receiver.name} as the consumer '${name}'.`);
  await Promise.all(
    [consumer.closed, removals.run()].map((work) => work.then(interrupt, (thrown) => stop.abort(thrown))),
  );
  throw stop.signal.reason;
}
