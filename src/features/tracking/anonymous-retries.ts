import type { CallContext } from '../../core/customer-store.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import { hexText } from '../../lib/binary/bytes.js';
import { LINEARIZABLE } from '../base/reserved-streams.js';
import { ANONYMOUS, isJunk, normalized } from '../identity/identifiers.js';
import { TRACKING_LIMITS } from '../write-keys/tracking-limits.js';
import type { WriterParts } from './message-writer.js';

/** The allowance for a message's time in transit, by which the corrected times of two attempts can differ. */
const TRANSIT_MS_MAX = 60_000;

interface AnonymousAppends {
  readonly ids: ReadonlySet<string>;
  /** A message up to this time may be among the events that were not searched. */
  readonly unsearchedUntilMs: number;
}

const NONE: AnonymousAppends = { ids: new Set(), unsearchedUntilMs: Number.NEGATIVE_INFINITY };

/**
 * Returns the append ids of a device's latest anonymous messages, in hexadecimal. The browser's library adds the `userId`
 * to a message that it sends again after a login, so the retry names another customer than the first attempt.
 *
 * @param sinceMs the time of the oldest message in question
 * @param isWanted selects the ids to return
 */
export async function anonymousAppendIds(
  { people, store }: WriterParts,
  anonymousId: string,
  sinceMs: number,
  isWanted: (appendId: string) => boolean,
  context: CallContext,
): Promise<AnonymousAppends> {
  const { hiddenIds, claims } = people.services;
  const device = normalized({ kind: ANONYMOUS, value: anonymousId });
  if (isJunk(device) || !(await hiddenIds.load(context))) return NONE;
  const customerId = (await claims.lookUp(device, context).claim())?.state.customerId;
  if (customerId === undefined) return NONE;
  const stream = { customerId, aggregateType: ACTIVITY, ...LINEARIZABLE };
  const last = await store.get(stream, context);
  if (last.status !== 'found' || last.recordedAtMs < sinceMs - TRANSIT_MS_MAX) return NONE;
  const request = { ...stream, direction: 'backwards', limit: TRACKING_LIMITS.deviceEventsMax + 1 } as const;
  const found = { ...NONE, ids: new Set<string>() };
  let count = 0;
  for await (const { events } of store.read(request, context))
    for (const { appendId, recordedAtMs } of events) {
      const id = hexText(appendId);
      if (++count === request.limit) found.unsearchedUntilMs = recordedAtMs + TRANSIT_MS_MAX;
      else if (isWanted(id)) found.ids.add(id);
    }
  if (found.ids.size === 0) return found;
  // Verify that the customer really holds the device. This runs only for retries, which are rare.
  const holder = await people.identify({ identifiers: [device], isPassive: true, isDryRun: true }, context);
  return holder.customerId === customerId ? found : NONE;
}
