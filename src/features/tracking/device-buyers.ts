/**
 * A guest's order follows the address in its context, so the messages about one order may name different customers.
 * Their device brings them together.
 */
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Identifier } from '../../core/shop/people.js';
import type { Report } from '../../core/shop/sales/report.js';
import { type HolderSearch, searchHolders } from '../base/find-customers-by-index.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { ANONYMOUS, isSameIdentifier, normalized } from '../identity/identifiers.js';
import { findMentions } from '../identity/redact-mentions.js';
import type { SalesParts } from '../reports/dependencies.js';
import type { Message } from './message.js';
import type { OrderMessage } from './order-message.js';
import { guestEmailOf, hasUser } from './tracked-message.js';

/**
 * The time limit for the search for a new order's buyers. New orders must still be stored while an index is being
 * built.
 */
const PLACEMENT_SEARCH_MS_MAX = 1000;

type Parts = Pick<SalesParts, 'people'>;

interface TrackedOrder {
  readonly message: Message;
  readonly order: OrderMessage;
  readonly report: Report;
}

interface Buyers {
  readonly customerIds: readonly string[];
  /** The search for guests has failed. */
  readonly isIncomplete?: boolean;
}

/** Returns the customers who may have placed the order on the message's device. */
export async function buyersOnDevice(
  parts: Parts,
  { message, order, report }: TrackedOrder,
  context: CallContext,
): Promise<Buyers> {
  const { claims, identities, clock } = parts.people.services;
  const isPlacement = order.action === 'completed';
  if (message.anonymousId === undefined || (isPlacement && hasUser(message))) return { customerIds: [] };
  const identifier = normalized({ kind: ANONYMOUS, value: message.anonymousId });
  const device = await claims.holder(identifier, context);
  if (device === undefined) return { customerIds: [] };
  const buyers = isPlacement ? [device] : await identities.walkKnown(device, context);
  const isShared = device.links.length + device.apart.length > 0;
  const namesBuyer = isPlacement && guestEmailOf(message) !== undefined;
  let isIncomplete = false;
  if (isShared && !namesBuyer) {
    const searchEndMs = isPlacement ? clock.monotonicMs() + PLACEMENT_SEARCH_MS_MAX : Infinity;
    const deadlineMs = Math.min(context.deadlineMs, searchEndMs);
    try {
      const refused = await refusedBuyers(parts, identifier, report, { ...context, deadlineMs });
      buyers.push(...refused.buyers);
      if (refused.missing !== undefined) throw refused.missing;
    } catch (thrown) {
      if (!isPlacement || !(thrown instanceof RingfoldError)) throw thrown;
      isIncomplete = true;
    }
  }
  // For a message with a user id, consider only guests. Two accounts on one device are two people, whose order numbers
  // may be equal.
  const possible = buyers.filter(({ kind }) => kind === 'guest' || !hasUser(message));
  return { customerIds: possible.map(({ customerId }) => customerId), isIncomplete };
}

/** Returns customers who have presented the device while it was somebody else's. */
async function refusedBuyers(
  { people: { services } }: Parts,
  device: Identifier,
  report: Report,
  context: CallContext,
): Promise<{ buyers: CustomerIdentity[] } & Pick<HolderSearch, 'missing'>> {
  // Search by order number rather than by device: a till may have thousands of guests, but few share an order number.
  const search = await searchHolders(
    { calls: services.streams.calls, model: services.model },
    report,
    context,
    'reachable',
  );
  const ids = search.lacksIndex ? await findMentions(services, [device], context) : search.customerIds;
  const buyers: CustomerIdentity[] = [];
  for (const id of ids) buyers.push(await services.identities.read(id, context));
  const refused = buyers.filter(({ refusals }) => refusals.some((one) => isSameIdentifier(one, device)));
  return { buyers: refused, missing: search.missing };
}
