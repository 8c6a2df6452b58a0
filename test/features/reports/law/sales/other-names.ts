/**
 * Lets the sources name some orders or buyers in ways that no link resolves. Only the number, the total and the time then
 * show that the records are one order. So this leaves out edited orders, and numbers that two shops use.
 */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { END_MS, type History, type Order } from './history.js';
import type { Statement } from './statements.js';

const INTERNAL_ID_OFFSET = 800_000;

/** The customers that only a tracked message or another program knows. They must be left with nothing. */
export function unlinkedIdsOf({ number }: Order): [tracked: string, reported: string] {
  return [`visitor-${number}`, `debtor-${number}`];
}

/** Returns the statements, with some of them changed or added. It gives some orders an internal id. */
export function withOtherNames({ orders }: History, all: readonly Statement[], random: Prng): Statement[] {
  return orders.flatMap((order) => {
    const own = all.filter((statement) => statement.order === order);
    const isShared = orders.some((other) => other !== order && other.number === order.number);
    if (isShared || order.versions.length > 1) return own;
    const { accountId } = order.buyer;
    const ways = [
      unlinked,
      unlinked,
      ...(accountId === undefined ? [] : [appended]),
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

function appended(order: Order, own: readonly Statement[]): Statement[] {
  return [...own, { kind: 'append', order, asOfMs: order.placedAtMs, customerId: order.buyer.accountId! }];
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
