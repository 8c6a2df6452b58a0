/**
 * Lets the sources name some orders, shops or buyers in ways that no link resolves. Only the number, the total and the time then
 * show that the records are one order. So this leaves out numbers that two shops use, and renames only the shop of an edited order.
 */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { END_MS, type History, type Order, refundsOf } from './history.js';
import type { Statement } from './statements.js';

const INTERNAL_ID_OFFSET = 800_000;
const LONG_ID_OFFSET = 5_512_345_000_000;

/** The customers that only a tracked message or another program knows. They must be left with nothing. */
export function unlinkedIdsOf({ number }: Order): [tracked: string, reported: string] {
  return [`visitor-${number}`, `debtor-${number}`];
}

/** Returns the statements, with some of them changed or added. It gives some orders an internal id. */
export function withOtherNames({ orders }: History, all: readonly Statement[], random: Prng): Statement[] {
  return orders.flatMap((order) => {
    const own = all.filter((statement) => statement.order === order);
    const isShared = orders.some((other) => other !== order && other.number === order.number);
    if (isShared) return own;
    if (order.shop.name !== undefined && random.chance(0.4)) return withOtherShopNames(order, own, random);
    if (order.versions.length > 1) return own;
    const { accountId } = order.buyer;
    const ways = [
      unlinked,
      unlinked,
      ...(accountId === undefined ? [] : [appended, appended]),
      ...(order.shop.vendor === 'woocommerce' ? [trackedById, trackedById] : []),
    ];
    return random.pick(ways)(order, own, random);
  });
}

function unlinked(order: Order, own: readonly Statement[], random: Prng): Statement[] {
  const [userId, customerId] = unlinkedIdsOf(order);
  const who = { customerId: random.pick([userId, customerId]) };
  const reported = { kind: 'order-report', order, source: 'erp', who, hasTime: true, hasSums: true } as const;
  const added = random.chance(0.5) ? [{ ...reported, asOfMs: order.placedAtMs }] : [];
  return [...withProof(order, own), ...added].map((statement) => {
    if ('userId' in statement) return { ...statement, userId };
    if (statement.kind !== 'order-report') return statement;
    return { ...statement, hasTime: true, ...(statement.source === 'erp' && { who }) };
  });
}

function trackedById(order: Order, own: readonly Statement[]): Statement[] {
  order.internalId = INTERNAL_ID_OFFSET + Number(order.number);
  return withProof(order, own);
}

/** Some of the shop's records leave its name out. With a long id, some give another name. */
function withOtherShopNames(order: Order, own: readonly Statement[], random: Prng): Statement[] {
  const { shop } = order;
  // One export shows an order under one address.
  const lastRow = own.find(({ kind, asOfMs }) => kind === 'shop-row' && asOfMs === END_MS);
  const hasLongId = shop.vendor === 'shopify' && random.chance(0.6);
  if (hasLongId) order.longId = LONG_ID_OFFSET + Number(order.number);
  const renamed = own.map((statement) => {
    const isOfVendor = statement.kind === 'shop-row' || statement.kind === 'shop-webhook';
    if (!isOfVendor && statement.kind !== 'order-report') return statement;
    const name = random.pick([shop.name, undefined, hasLongId && isOfVendor ? 'november' : undefined]);
    return { ...statement, shop: { ...shop, name } };
  });
  // Only a record with the id connects the two names.
  return hasLongId
    ? [...renamed, lastRow ?? { kind: 'shop-row', order, asOfMs: END_MS, email: order.email }]
    : renamed;
}

/** The application appends the order, all its money, or both. It knows of no dispute, and its money names no charge. */
function appended(order: Order, own: readonly Statement[], random: Prng): Statement[] {
  const ofOrder = { order, customerId: order.buyer.accountId! };
  const placed: Statement = { ...ofOrder, kind: 'append', asOfMs: order.placedAtMs };
  if (order.charges.some(({ namesOrder, dispute }) => !namesOrder || dispute)) return [...own, placed];
  const money = [...order.charges, ...refundsOf(order)].map(
    (transfer): Statement => ({
      ...ofOrder,
      kind: 'provider' in transfer ? 'appended-payment' : 'appended-refund',
      asOfMs: transfer.atMs,
      transfer,
    }),
  );
  const others = random.chance(0.5) ? own : reportsToAccount(order, own);
  return [...others, ...money, ...(random.chance(0.5) ? [placed] : [])];
}

/** Keeps the sale in one stream, whose sums count as they are stored. Those of linked customers are computed anew. */
function reportsToAccount(order: Order, own: readonly Statement[]): Statement[] {
  const who = { customerId: order.buyer.accountId! };
  const source = order.shop.vendor;
  return [
    ...own.flatMap((statement) => ('who' in statement ? { ...statement, who } : [])),
    { kind: 'order-report', order, asOfMs: END_MS, source, who, hasTime: true, hasSums: true },
  ];
}

/** Adds a record of the shop and the tracked checkout, if they are missing. */
function withProof(order: Order, own: readonly Statement[]): Statement[] {
  const has = (...kinds: Statement['kind'][]) => own.some(({ kind }) => kinds.includes(kind));
  const { email, placedAtMs } = order;
  const all = [...own];
  if (!has('shop-row', 'shop-webhook')) all.push({ kind: 'shop-row', order, asOfMs: END_MS, email });
  if (!has('Order Completed'))
    all.push({ kind: 'Order Completed', order, asOfMs: placedAtMs, userId: email });
  return all;
}

export function isOfUnlinked(statement: Statement): boolean {
  const who = 'who' in statement && 'customerId' in statement.who ? statement.who.customerId : undefined;
  return unlinkedIdsOf(statement.order).includes('userId' in statement ? statement.userId : (who ?? ''));
}
