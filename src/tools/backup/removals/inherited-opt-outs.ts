/** A withdrawal counts for linked customers. If a restore loses the link, they need the withdrawal themselves. */
import type { StoredEvent } from '../../../core/customer-store.js';
import { parseJsonBytes } from '../../../lib/binary/bytes.js';
import { joinOptOuts, type OptOut } from './opt-outs.js';
import {
  compareCustomers,
  HashLookup,
  namedCustomer,
  type RemovedCustomer,
  type RemovedCustomers,
} from './removal.js';

/** @limit backup Links in a row over which a restore passes a withdrawal on. Customers beyond them keep their consents. */
const LOST_LINKS_MAX = 8;

export interface Links {
  readonly customerId: string;
  readonly hash: number;
  /** The ids of the customers at the other ends. */
  links: readonly string[];
  /** The time of the latest link. Undefined if the links are known to be lost. */
  readonly linkedAtMs?: number | undefined;
}

/** @param event one of `LINK_EVENTS` */
export function linksAfter(
  links: readonly string[],
  { type, data }: Pick<StoredEvent, 'type' | 'data'>,
): string[] {
  const other: { customerId: string; isAnonymous?: boolean } = Object(parseJsonBytes(data));
  const rest = links.filter((id) => id !== other.customerId);
  // Several persons can share a device, so no withdrawal is passed on to one.
  return type === 'linked' && !other.isAnonymous ? [...rest, other.customerId] : rest;
}

/**
 * Returns the customers who inherit a withdrawal, in the order of their hashes. Only they are held in memory.
 * @param all is read several times
 */
export async function inheritedOptOuts(
  all: AsyncIterable<Links>,
  logged: RemovedCustomers,
): Promise<RemovedCustomer[]> {
  const inherited = new Map<string, OptOut[]>();
  for (let [round, hasGrown] = [0, true]; hasGrown && round < LOST_LINKS_MAX; round++) {
    hasGrown = false;
    // The log's own opt-outs are all passed on in the first round.
    const lookup = round === 0 ? new HashLookup(logged) : undefined;
    for await (const { customerId, hash, links, linkedAtMs } of all) {
      if (links.length === 0) continue;
      const own = (await lookup?.at(hash))?.find(({ digest }) => digest === namedCustomer(customerId).digest);
      const optOuts = joinOptOuts(own?.optOuts, inherited.get(customerId))?.map((one) =>
        linkedAtMs === undefined ? one : { ...one, linkedAtMs: Math.max(linkedAtMs, one.linkedAtMs ?? 0) },
      );
      if (optOuts === undefined) continue;
      for (const linkedId of links) {
        const known = inherited.get(linkedId) ?? [];
        const joined = joinOptOuts(known, optOuts)!;
        hasGrown ||= JSON.stringify(joined) !== JSON.stringify(known);
        inherited.set(linkedId, joined);
      }
    }
  }
  return [...inherited].map(([id, optOuts]) => ({ ...namedCustomer(id), optOuts })).sort(compareCustomers);
}
