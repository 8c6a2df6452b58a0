/**
 * Two sources may name one buyer in two ways, such as by a user id and by an email address. Their records are one order
 * if number, total and time agree, and no other order fits as well. That links nobody. The weaker source's entries are
 * *merged*: they move to the *keeper*, the customer whom the stronger source has named.
 *
 * A record is always stored with its own customer first. Its voided entry stays there. That entry leads the source's
 * later records to the keeper, and puts the two customers on the review list.
 */
import { fieldsOf } from '../../../lib/json/unchecked-fields.js';
import { UNDATED_AT_MS } from '../../undated-time.js';
import { isOneRestored } from './derived-ids.js';
import { isActive, isManual, type LedgerEntry, timeApartMs } from './ledger-entry.js';
import { areOtherShops, placesOrder, SAME_ORDER_WITHIN_MS } from './match-orders.js';
import { salesOf } from './match-payments.js';
import { type Move, moveOf, orderOf, partsOf } from './moves-between-customers.js';
import { type Holding, isCopy, outranks, rankOfSource } from './order-holders.js';
import {
  areDistinctById,
  isDeleted,
  isSameCheckout,
  SAME_CHECKOUT_WITHIN_MS,
  shareTotal,
} from './order-identity.js';
import { best } from './rank.js';
import { type Line, NOTE_EVENT } from './report.js';
import { impersonalMetadata } from './stored-report.js';

/** One customer's order. */
interface HeldOrder {
  readonly holding: Holding;
  /** Its records, the strongest source's first. */
  readonly records: readonly LedgerEntry[];
}

/** Whether a source has placed the order. A plain append names no source, so it proves nothing about other customers. */
function isRecord(entry: LedgerEntry): boolean {
  return placesOrder(entry) && entry.entrance !== 'append';
}

function isActiveRecord(entry: LedgerEntry): boolean {
  return isRecord(entry) && isActive(entry) && !isDeleted(entry);
}

function areOfTwoSources(one: LedgerEntry, other: LedgerEntry): boolean {
  return one.key === other.key && one.source !== other.source && !areOtherShops(one, other);
}

function areCopies(one: LedgerEntry, other: LedgerEntry): boolean {
  // Lines of two files are two orders even for one customer.
  const areLines = one.entrance === 'file' && other.entrance === 'file';
  return one.key !== undefined && areOfTwoSources(one, other) && !areLines && isSameCheckout(one, other);
}

/** Whether one customer has a record that looks like a copy of the other's. `mergesOf` then decides. */
export function haveCopies(entries: readonly LedgerEntry[], others: readonly LedgerEntry[]): boolean {
  return entries.some(
    (one) => isActiveRecord(one) && others.some((other) => isActiveRecord(other) && areCopies(one, other)),
  );
}

/**
 * Returns the moves that merge one stored copy of the order into another, or none. The copy's order moves last, so a plan
 * after an interruption finds the remaining parts.
 * @param holdings a move always goes to or from the linked ones
 */
export function mergesOf({ key }: LedgerEntry, holdings: readonly Holding[]): Move[] {
  const orders = holdings.flatMap((holding) => heldOrdersOf(holding, key));
  const candidatesFor = (order: HeldOrder) =>
    orders.filter(
      (other) => other !== order && !anyPair(order, other, areOtherShops) && anyPair(order, other, areCopies),
    );
  const isUnambiguous = (order: HeldOrder) => {
    const all = [order, ...candidatesFor(order)];
    return all.every((one, at) => all.slice(0, at).every((other) => !anyPair(one, other, areTwoOrders)));
  };
  for (const copy of orders) {
    const kept = best(candidatesFor(copy), ({ records: [record], holding }) => [
      ...rankOfSource(record!),
      record!.asOfMs ?? 0,
      holding.customerId,
    ]);
    if (kept === undefined || kept.holding.isLinked === copy.holding.isLinked) continue;
    if (!outranks(kept.records[0]!, copy.records[0]!) || !isUnambiguous(copy) || !isUnambiguous(kept))
      continue;
    const moves = movesOf(copy, kept);
    if (moves.length > 0) return moves;
  }
  return [];
}

function heldOrdersOf(holding: Holding, key: string | undefined): HeldOrder[] {
  return salesOf(holding.entries)
    .flatMap(({ orders }) => orders)
    .map(({ placings }) => placings.filter((one) => one.key === key && isActiveRecord(one)))
    .filter((records) => records.length > 0)
    .map((records) => ({ holding, records: records.sort((one, other) => (outranks(one, other) ? -1 : 1)) }));
}

function anyPair(
  { records }: HeldOrder,
  other: HeldOrder,
  matches: (one: LedgerEntry, other: LedgerEntry) => boolean,
): boolean {
  return records.some((one) => other.records.some((another) => matches(one, another)));
}

/** A source has one record for each order, although two customers have it for a moment while it moves. */
function areTwoOrders(one: LedgerEntry, other: LedgerEntry): boolean {
  if (areOtherShops(one, other) || areDistinctById(one, other)) return true;
  return one.source === other.source && !isSameRecord(one, other) && !isCopy(one, other);
}

function isSameRecord(one: LedgerEntry, other: LedgerEntry): boolean {
  const isOneId = one.id === other.id || (one.entrance === 'tracking' && isOneRestored(one.id, other.id));
  return isOneId && one.source === other.source && one.atMs === other.atMs;
}

function movesOf({ holding, records }: HeldOrder, kept: HeldOrder): Move[] {
  const [record] = records as [LedgerEntry];
  const sale = salesOf(holding.entries).find(({ entries }) => entries.includes(record))!;
  const order = sale.orders.find(({ entries }) => entries.includes(record))!;
  // A user may have undone the copy by hand. At the keeper, that would undo the order itself.
  const isByHand = (entry: LedgerEntry) =>
    (isManual(entry) && entry.line.type !== NOTE_EVENT) ||
    (entry.kind === 'cancellation' && entry.entrance === 'append');
  const arrived = { ...record, customerId: kept.holding.customerId };
  const joined = orderOf(arrived, [
    ...kept.holding.entries.filter((one) => !isSameRecord(one, record)),
    arrived,
  ]);
  if (order.entries.some(isByHand) || !joined?.placings.includes(kept.records[0]!)) return [];
  // A charge that has paid several orders stays with the others.
  const charges =
    sale.orders.length > 1 ? [] : sale.entries.filter((entry) => !order.entries.includes(entry));
  return [...charges.filter((one) => one.move !== 'out' && !isManual(one)), ...partsOf(record, order)].map(
    (entry) => moveOf({ ...entry, line: lineForKeeper(entry.line) }, kept.holding),
  );
}

/** The keeper may be another person, whose stream must not get a message's context or a report's free text. */
export function lineForKeeper<Stated extends Pick<Line, 'data' | 'metadata'>>(line: Stated): Stated {
  const { reason, ...rest } = fieldsOf<{ reason: string }>(line.data);
  const data = reason === undefined ? line.data : rest;
  return { ...line, data, metadata: impersonalMetadata(line.metadata) };
}

/**
 * Whether an order of the first entries was merged into one of the keeper's.
 * @param main of the report that asks. The keeper's source, and a yet stronger one, may still name another buyer.
 */
export function isMergedInto(
  entries: readonly LedgerEntry[],
  kept: readonly LedgerEntry[],
  main?: LedgerEntry,
): boolean {
  const yields = (record: LedgerEntry) =>
    main !== undefined &&
    (record.source === main.source ||
      (isActiveRecord(main) && outranks(main, record) && areCopies(main, record)));
  // A customer who has had the stronger record too has lost the order to another buyer, and not by a merge.
  const isForeign = (record: LedgerEntry) =>
    !yields(record) && !entries.some((one) => placesOrder(one) && one.source === record.source);
  return entries.some(
    (left) =>
      left.move === 'out' &&
      isRecord(left) &&
      kept.some((one) => isActive(one) && isSameRecord(one, left)) &&
      kept.some((one) => isRecord(one) && isActive(one) && outranks(one, left) && isForeign(one)),
  );
}

/** Whether two customers have records that may be one order, although they do not prove it. */
export function mayHaveCopies(entries: readonly LedgerEntry[], others: readonly LedgerEntry[]): boolean {
  const mayBeCopies = (one: LedgerEntry, other: LedgerEntry) => {
    const apartMs = [one.atMs, other.atMs].includes(UNDATED_AT_MS) ? Infinity : timeApartMs(one, other);
    const mayBeClose = apartMs <= SAME_ORDER_WITHIN_MS || apartMs === Infinity;
    return shareTotal(one, other) ? mayBeClose : apartMs <= SAME_CHECKOUT_WITHIN_MS;
  };
  const exists = (entry: LedgerEntry) => placesOrder(entry) && isActive(entry) && !isDeleted(entry);
  return entries.some(
    (one) =>
      exists(one) &&
      others.some((other) => exists(other) && areOfTwoSources(one, other) && mayBeCopies(one, other)),
  );
}
