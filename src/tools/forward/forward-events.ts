import { HandBackEvent, ParkEvent } from '../../client/consume/handler-errors.js';
import type { Consumer, EventHandler } from '../../client/consume-types.js';
import { CUSTOMER } from '../../core/access/caller.js';
import { accepts } from '../../core/consumer-filter.js';
import { WITHDRAWAL_EVENT } from '../../core/reserved-names.js';
import { currentMessage } from './current-message.js';
import type { DestinationFilter } from './destination-filter.js';
import type { ForwardParts, ForwardSettings } from './forward-dependencies.js';
import { RefusalCounts } from './refusal-counts.js';

/** A handler waits out the receiver's pauses, so it gets the longest time that a consumer allows. */
const HANDLER_TIMEOUT_MS = 2 ** 31 - 1;

const WITHDRAWAL = { aggregateType: CUSTOMER, type: WITHDRAWAL_EVENT };

/** Starts the consumer. A failed event goes back to the cluster, so that it does not occupy a handler. */
export function forwardEvents(
  { client, sender, log, callOptions }: ForwardParts,
  settings: ForwardSettings,
  filter: DestinationFilter,
): Consumer {
  const { name, segment, aggregates, eventTypes, from, imported, concurrency, retries } = settings;
  const { signal } = callOptions;
  const refusals = new RefusalCounts();
  const handBackIfStopped = (thrown: unknown): never => {
    throw signal.aborted ? new HandBackEvent() : thrown;
  };

  const handle: EventHandler = async (event, attempt) => {
    if (segment !== undefined && segmentIn(event.data) !== segment) return;
    if (!(await filter.allows(event).catch(handBackIfStopped))) return;
    const key = attempt.id;
    const compose = () => {
      attempt.signal.throwIfAborted();
      return currentMessage(client, { ...settings, key, event }, callOptions);
    };
    const answer = await sender.send(compose).catch(handBackIfStopped);
    if (answer === undefined || answer.kind === 'accepted') return refusals.delete(key);
    if (refusals.add(key, answer.kind, sender.acceptedCount) <= retries) throw new Error(answer.text);
    refusals.delete(key);
    throw new ParkEvent(answer.text);
  };

  const onError = (error: Error) => {
    const reason = `${error.message}. See \`ringfold consumers\``;
    if (error instanceof ParkEvent) log.warn('parking', `a message is parked: ${reason}`);
    else log.warn('event', `a message will be retried: ${reason}`);
  };

  const keepsWithdrawals = accepts({ aggregateTypes: aggregates, eventTypes }, WITHDRAWAL);
  const options = { aggregates, eventTypes, from, imported, keepsWithdrawals, concurrency, signal, onError };
  return client.consume(name, { ...options, timeoutMs: HANDLER_TIMEOUT_MS }, handle);
}

function segmentIn(change: unknown): string {
  const segment = (change as { segment?: string } | null | undefined)?.segment;
  if (segment === undefined) throw new Error('a mask hides the segment: --segment needs an unmasked account');
  return segment;
}
