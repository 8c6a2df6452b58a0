import type { OrderItem } from '../customer-events.js';
import { type Claim, countedBy, isAffirming, isManual } from './claim.js';
import { CLAIMS_PER_SALE_MAX } from './decision.js';
import type { Ledger } from './ledger.js';
import { itemsEventOf, itemsIn, orderValueOf } from './order-value.js';
import { salesOf } from './same-money.js';
import { quoteIn } from './stored-report.js';
import type { Sums } from './sums.js';

/** What else a stream has of a stored claim's sale. */
export interface Standing {
  /** Only undated lines of one source make up the sale, and the claim was stored as it was given. */
  readonly isAlone: boolean;
  /** The current items of its order. */
  readonly items: readonly OrderItem[] | undefined;
  readonly cancelled: Sums;
  /** Its own source's claims to the order and to its payment. */
  readonly order: Claim | undefined;
  readonly payment: Claim | undefined;
}

export function standingOf(claim: Claim, { index }: Ledger): Standing {
  const sales = salesOf(index.around([claim], CLAIMS_PER_SALE_MAX) ?? [claim]);
  const sale = sales.find(({ claims }) => claims.includes(claim))!;
  const order = sale.orders.find(({ claims }) => claims.includes(claim));
  const claims = order?.claims ?? [];
  const isOwn = (one: Claim) => one.source === claim.source && one.entrance === claim.entrance;
  const isAsGiven = quoteIn(claim.events[0]?.metadata ?? {}) === undefined && claim.move === undefined;
  const itemsEvent = order && claim.fact === 'order' ? itemsEventOf(orderValueOf(order)) : undefined;
  const own = claims.filter((one) => isOwn(one) && isAffirming(one));
  return {
    isAlone:
      isAsGiven && sale.claims.every((one) => isManual(one) || (isOwn(one) && one.asOfMs === undefined)),
    items: itemsEvent && itemsIn(itemsEvent),
    cancelled: countedBy(claims.filter(({ fact }) => fact === 'cancellation')),
    order: own.find(({ fact }) => fact === 'order'),
    payment: own.find(({ fact }) => fact === 'payment'),
  };
}
