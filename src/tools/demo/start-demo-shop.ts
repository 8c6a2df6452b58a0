/**
 * The shop of `ringfold demo`. `history.ts` invents its past, which is stored at the start, and `visits.ts` then sends
 * live traffic. The demo uses only the calls and the tracking API that a real shop would.
 */

import type { AdminClient } from '../../client/admin-types.js';
import type { CallOptions, Client } from '../../client/types.js';
import { mapInBatches } from '../../lib/async/batches.js';
import { Prng } from '../../lib/numbers/prng.js';
import { ANA, inventHistory, type PersonHistory } from './history.js';
import { SEGMENTS } from './shop.js';
import { Shoppers } from './shoppers.js';
import { keepVisiting } from './visits.js';

export interface DemoNode {
  readonly client: Client;
  readonly admin: AdminClient;
  readonly trackingUrl: string;
}

export interface OpenShop {
  /** Sends new visits until `signal` aborts or their limit is reached. Rejects if the node refuses one. */
  keepVisiting(signal: AbortSignal): Promise<void>;
}

const SEED = 1;
const PERSONS_AT_ONCE = 100;

/** Fills an empty node with the shop's history and segments. The node's model needs the shop's `PROJECTIONS`. */
export async function startDemoShop(
  { client, admin, trackingUrl }: DemoNode,
  personCount: number,
  options: CallOptions,
): Promise<OpenShop> {
  const shoppers = new Shoppers(Prng.seeded(SEED));
  const persons = inventHistory(shoppers, personCount, Date.now());
  await mapInBatches(persons, PERSONS_AT_ONCE, (person) => store(client, person, options));
  for (const [name, condition] of Object.entries(SEGMENTS))
    await client.segments.define(name, condition, options);
  const { key } = await admin.writeKeys.create('website', { ...options, isBrowser: true });
  // Ana makes no live visits, so that the answers to the commands that the demo suggests do not change.
  const accountIds = persons
    .flatMap((customers) => customers.flatMap(({ ids, isGuest }) => (isGuest ? [] : (ids.customerId ?? []))))
    .filter((id) => id !== ANA.customerId);
  const website = { client, trackingUrl, writeKey: key };
  return { keepVisiting: (signal) => keepVisiting(website, shoppers, accountIds, signal) };
}

/**
 * Stores a person's history with plain appends. Tracking and reports would take several times as long, because they
 * compare each record with the store.
 */
async function store(client: Client, person: PersonHistory, options: CallOptions): Promise<void> {
  for (const { ids, isGuest = false, events, activity } of person) {
    const { customerId } = await client.identify(ids, { ...options, guest: isGuest });
    if (events.length > 0) await client.append(customerId, events, options);
    if (activity.length > 0) await client.append(customerId, activity, { ...options, aggregate: 'activity' });
  }
}
