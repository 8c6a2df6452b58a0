/** Chooses what the sources say about a history. Every statement is true at its date, but a source may lag or be silent. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import type { Link } from '../trial.js';
import {
  type Buyer,
  type Charge,
  DAY_MS,
  END_MS,
  type History,
  isOfStripe,
  isPaidByStranger,
  type Order,
  refundsOf,
  returnsOf,
  type Shop,
  START_MS,
  type Transfer,
} from './history.js';

const EXPORT_TIMES_MS = [START_MS + 15 * DAY_MS, START_MS + 27 * DAY_MS, END_MS];

export type Who = { readonly customerId: string } | { readonly email: string };

export type Statement = {
  readonly order: Order;
  readonly asOfMs: number;
  /** Set if the record leaves its shop's name out, or gives another. */
  readonly shop?: Shop;
} & (
  | { readonly kind: 'shop-row'; readonly email: string }
  | { readonly kind: 'shop-webhook' }
  | { readonly kind: 'append'; readonly customerId: string }
  | {
      readonly kind: 'appended-payment' | 'appended-refund';
      readonly customerId: string;
      readonly transfer: Transfer;
    }
  | { readonly kind: 'provider-row' | 'charge-webhook' | 'dispute-webhook'; readonly charge: Charge }
  | {
      readonly kind: 'order-report';
      readonly who: Who;
      readonly source: string;
      readonly hasTime: boolean;
      readonly hasSums: boolean;
    }
  | {
      readonly kind: 'payment-report';
      readonly who: Who;
      readonly charge: Charge;
      readonly hasSums: boolean;
      readonly hasShop: boolean;
    }
  | {
      readonly kind: 'refund-report';
      readonly who: Who;
      readonly charge: Charge;
      readonly refund: Transfer;
      readonly hasOrder: boolean;
    }
  | { readonly kind: 'Order Completed' | 'Order Updated' | 'Order Cancelled'; readonly userId: string }
  | {
      readonly kind: 'Order Refunded';
      readonly userId: string;
      readonly refund: Transfer;
      readonly hasCurrency: boolean;
    }
);

export function linksOf({ buyers }: History): Link[] {
  return buyers.flatMap(({ accountId, emails }) =>
    accountId === undefined
      ? []
      : emails.flatMap((email): Link[] => [
          { kind: 'link', accountId, email },
          { kind: 'identify', accountId, email },
        ]),
  );
}

/** A message or a report may use a guest's address as an id. Segments and SQL follow that only once the link is stored. */
export function guestLinksOf({ buyers }: History, statements: readonly Statement[]): Link[] {
  const ids = statements.map((one) =>
    'userId' in one ? one.userId : 'who' in one && Object(one.who).customerId,
  );
  return buyers
    .filter(({ accountId, emails }) => accountId === undefined && ids.includes(emails[0]))
    .map(({ emails }) => ({ kind: 'identify', accountId: emails[0]!, email: emails[0]! }));
}

export function generateStatements({ orders }: History, random: Prng): Statement[] {
  return orders.flatMap((order) => {
    const namesake = orders.find((other) => other !== order && other.number === order.number);
    const ownNamesake = namesake?.buyer === order.buyer ? namesake : undefined;
    // A message names no shop, so it fits both orders with one number and time.
    const tracked =
      namesake?.placedAtMs !== order.placedAtMs && random.chance(0.6)
        ? trackedMessages(order, ownNamesake, random)
        : [];
    const provided = order.charges.flatMap((charge) => providerStatements(order, charge, random));
    const shown = shopStatements(order, ownNamesake, random);
    const isPlaced = shown.length > 0 || tracked.some(({ kind }) => kind === 'Order Completed');
    if (
      !isPlaced ||
      (needsProof(order, orders) && provided.length > 0) ||
      (ownNamesake && shown.length === 0)
    )
      shown.push(
        random.chance(0.5)
          ? shopRow(order, END_MS, ownNamesake, random)
          : orderReport(order, END_MS, ownNamesake, random),
      );
    // Two providers add up only to a total that some source has stated.
    if (!order.charges.every(isOfStripe))
      shown.push({ ...orderReport(order, END_MS, ownNamesake, random), hasSums: false });
    // One export shows an order under one address.
    const lastRows = shown.filter(({ kind, asOfMs }) => kind === 'shop-row' && asOfMs === END_MS);
    return [...shown.map((one) => (lastRows.includes(one) ? lastRows[0]! : one)), ...provided, ...tracked];
  });
}

/** The vendors send a webhook for every change. A tenth are dropped, and then the last export makes up for them. */
export function generateWebhooks(
  order: Order,
  { orders }: History,
  others: readonly Statement[],
  random: Prng,
): Statement[] {
  const arriving = (webhooks: Statement[], exported: Statement, needsExport = false) => {
    const kept = webhooks.filter(() => !random.chance(0.1));
    return kept.length < webhooks.length || needsExport ? [...kept, exported] : kept;
  };
  const lastRow = others.find(
    (one) => one.order === order && one.kind === 'shop-row' && one.asOfMs === END_MS,
  );
  const ofShop = arriving(
    changeTimesOf(order).map((asOfMs) => ({ kind: 'shop-webhook', order, asOfMs })),
    lastRow ?? { kind: 'shop-row', order, asOfMs: END_MS, email: order.email },
    // Shopify names the charge only in its export.
    order.shop.vendor === 'shopify' && order.namesCharge && needsProof(order, orders),
  );
  const ofProvider = order.charges.filter(isOfStripe).flatMap((charge) => {
    const { refunds, dispute } = charge;
    const webhooks = [charge, ...refunds].map(
      ({ atMs }): Statement => ({ kind: 'charge-webhook', order, charge, asOfMs: atMs }),
    );
    if (dispute) webhooks.push({ kind: 'dispute-webhook', order, charge, asOfMs: dispute.atMs });
    // Only an export has the sum of a charge's refunds and its lost dispute.
    return arriving(
      webhooks,
      { kind: 'provider-row', order, charge, asOfMs: END_MS },
      dispute?.isLost && refunds.length > 0,
    );
  });
  return [...ofShop, ...ofProvider];
}

/** Only the shop can say which shop an order belongs to, and which order a charge without a number has paid. */
function needsProof(order: Order, orders: readonly Order[]): boolean {
  const hasNamesake = orders.some((other) => other !== order && other.number === order.number);
  return hasNamesake || isPaidByStranger(order) || order.charges[0]?.namesOrder === false;
}

function changeTimesOf(order: Order): number[] {
  const changes = [...order.versions, ...order.charges, ...refundsOf(order)].map(({ atMs }) => atMs);
  return [...changes, order.cancelledAtMs ?? END_MS];
}

function some<Item>(items: readonly Item[], random: Prng): Item[] {
  const share = random.pick([0, 0.3, 0.5, 0.7]);
  return items.filter(() => random.chance(share));
}

function shopStatements(order: Order, ownNamesake: Order | undefined, random: Prng): Statement[] {
  const exports = EXPORT_TIMES_MS.filter((asOfMs) => asOfMs >= order.placedAtMs);
  return [
    ...some(exports, random).map((asOfMs) => shopRow(order, asOfMs, ownNamesake, random)),
    ...some(changeTimesOf(order), random).map((asOfMs) => orderReport(order, asOfMs, ownNamesake, random)),
  ];
}

/** A shop may show a buyer's new address on old orders. */
function shopRow(order: Order, asOfMs: number, ownNamesake: Order | undefined, random: Prng): Statement {
  const isRenamed = asOfMs === END_MS && !ownNamesake && random.chance(0.3);
  return { kind: 'shop-row', order, asOfMs, email: isRenamed ? order.buyer.emails.at(-1)! : order.email };
}

function orderReport(
  order: Order,
  asOfMs: number,
  ownNamesake: Order | undefined,
  random: Prng,
): Statement & { kind: 'order-report' } {
  const { shop, buyer, email } = order;
  // If one of two shops has no name, a second source may mean either order with this number.
  const sources = ownNamesake && !(shop.name && ownNamesake.shop.name) ? [shop.vendor] : [shop.vendor, 'erp'];
  const who =
    ownNamesake && ownNamesake.email !== email ? { customerId: email } : whoIs(buyer, email, random);
  // Without its time, an order is recognised by its total.
  const hasTime = ownNamesake !== undefined || order.versions.length > 1 || random.chance(0.8);
  return {
    kind: 'order-report',
    order,
    asOfMs,
    who,
    source: random.pick(sources),
    hasTime,
    hasSums: random.chance(0.85),
  };
}

function whoIs({ accountId, emails }: Buyer, email: string, random: Prng): Who {
  if (accountId === undefined || !emails.includes(email)) return { customerId: email };
  return random.pick([{ customerId: email }, { customerId: accountId }, { email }]);
}

function providerStatements(order: Order, charge: Charge, random: Prng): Statement[] {
  const who = () => whoIs(order.buyer, charge.email, random);
  const exports = EXPORT_TIMES_MS.filter((asOfMs) => asOfMs >= charge.atMs && isOfStripe(charge));
  const returns = returnsOf(charge);
  const payments = [
    ...some(exports, random).map((asOfMs): Statement => ({ kind: 'provider-row', order, asOfMs, charge })),
    ...(isOfStripe(charge) ? some([charge, ...returns], random) : [charge, ...returns]).map(
      ({ atMs }): Statement => ({
        kind: 'payment-report',
        order,
        asOfMs: atMs,
        who: who(),
        charge,
        hasSums: random.chance(0.7),
        hasShop: random.chance(0.3),
      }),
    ),
  ];
  if (payments.length === 0) return [];
  const refunds = returns.slice(0, random.between(0, returns.length));
  return [
    ...payments,
    ...refunds.map(
      (refund): Statement => ({
        kind: 'refund-report',
        order,
        asOfMs: refund.atMs,
        who: who(),
        charge,
        refund,
        hasOrder: charge.namesOrder && random.chance(0.5),
      }),
    ),
  ];
}

function trackedMessages(order: Order, ownNamesake: Order | undefined, random: Prng): Statement[] {
  const { buyer, email, versions, placedAtMs, cancelledAtMs } = order;
  const sender = () => ({
    order,
    userId: ownNamesake ? email : random.pick([email, buyer.accountId ?? email]),
  });
  const messages: Statement[] = [{ kind: 'Order Completed', ...sender(), asOfMs: placedAtMs }];
  // A message names no shop, so only a checkout says which of a person's two orders with one number it is about.
  if (ownNamesake) return messages;
  for (const { atMs } of versions.slice(1))
    messages.push({ kind: 'Order Updated', ...sender(), asOfMs: atMs });
  for (const refund of refundsOf(order))
    messages.push({
      kind: 'Order Refunded',
      ...sender(),
      asOfMs: refund.atMs,
      refund,
      hasCurrency: random.chance(0.5),
    });
  if (cancelledAtMs !== undefined)
    messages.push({ kind: 'Order Cancelled', ...sender(), asOfMs: cancelledAtMs });
  return messages.filter(() => random.chance(0.9));
}
