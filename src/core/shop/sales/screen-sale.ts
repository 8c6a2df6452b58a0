/**
 * Decides whether a statement may reach the ledger, from what is stored under the names of its sale. A removed person's
 * sale stays out. So does a statement from before the time at which its shop had trashed or deleted the order.
 */
import type { OrderTombstone } from '../order-tombstone.js';
import { vendorOf } from '../vendors.js';
import type { LedgerEntry } from './ledger-entry.js';
import { ZONE_DIFFERENCE_MS_MAX } from './order-identity.js';
import { internalIdIn, internalIdReference, orderKey } from './payment-references.js';
import type { Report } from './report.js';
import {
  hasOwnId,
  identifiedNameOf,
  internalIdNameOf,
  mainEntryOf,
  namesConfirmingId,
  namesToCheck,
  orderNameOf,
  removedIdNameOf,
} from './suppression-names.js';

const HOUR_MS = 3_600_000;

/** What is stored under one name. */
export interface NameState {
  readonly removedAtMs: number;
  readonly tombstones?: readonly OrderTombstone[] | undefined;
}

export interface Screening {
  /** `removed` with a person, `deleted` by the shop for good, or `gone` since the statement's date. */
  readonly keptOutAs?: 'removed' | 'deleted' | 'gone' | undefined;
  /** The order has a tombstone, and the records cannot tell whether that outdates the statement. */
  readonly isDoubtful?: boolean;
  /** The tombstone that has decided. */
  readonly tombstone?: OrderTombstone | undefined;
}

/** An order that a dated record lists as failed or trashed. */
export interface GoneOrder extends Pick<Report, 'source' | 'shop'> {
  readonly asOfMs: number;
  readonly orderId: string;
  /** As `internalIdReference` writes it. */
  readonly reference: string | undefined;
  readonly placedAtMs: number | undefined;
}

/** Whether the source's orders can be gone and come back. */
export function hasTrash(source: string): boolean {
  return vendorOf(source).webhooks?.restoresOrders === true;
}

/** Whether an order may be from the site of a webhook. Only the webhooks of unnamed shops record their site. */
export function mayBeOfSite({ line }: LedgerEntry, site: string | undefined): boolean {
  return site === undefined || (line.metadata?.site ?? site) === site;
}

/** Returns an order's tombstone, and the names to store it under. `screenSale` reads these names for every order. */
export function tombstoneOf(order: GoneOrder): { names: string[]; tombstone: OrderTombstone } {
  const { asOfMs, reference, placedAtMs } = order;
  const key = orderKey(order.orderId);
  const by = reference === undefined ? 'number' : 'id';
  // An order's number is usually its id. That name still matches if the file is in another time zone.
  const idName = internalIdNameOf(order, reference ?? internalIdReference(key));
  if (placedAtMs === undefined) return { names: [idName], tombstone: { asOfMs, by } };
  return {
    names: [idName, orderNameOf({ ...order, key }, placedAtMs)],
    tombstone: { asOfMs, by, placedAtMs: hourOf(placedAtMs) },
  };
}

/** Reads all names at once. Only an order with the name or id of a removed one needs a second round. */
export async function screenSale(
  report: Report,
  read: (name: string) => Promise<NameState>,
): Promise<Screening> {
  const main = mainEntryOf(report);
  // `internalId` leaves out an id that seems rounded, but a deletion may name exactly that id.
  const reference = main.internalId;
  const statedId = internalIdIn(main.line.metadata);
  const names = namesToCheck(main);
  const [byName, byRemovedId, byId] = await Promise.all([
    Promise.all(names.map(read)),
    reference === undefined ? undefined : read(removedIdNameOf(main, reference)),
    statedId === undefined ? undefined : read(internalIdNameOf(main, statedId)),
  ]);
  if (byRemovedId?.removedAtMs) {
    const signs = await Promise.all(namesConfirmingId(main, reference!, 'check').map(read));
    if (signs.length === 0 || signs.some(({ removedAtMs }) => removedAtMs > 0))
      return { keptOutAs: 'removed' };
  }
  for (const [at, { removedAtMs }] of byName.entries()) {
    if (removedAtMs === 0) continue;
    // If the removed order had an id too, then that was another id, and the two orders only share their name.
    if (!hasOwnId(main) || (await read(identifiedNameOf(names[at]!))).removedAtMs < removedAtMs)
      return { keptOutAs: 'removed' };
  }
  if (byId?.removedAtMs) return { keptOutAs: 'deleted' };
  const isNumberedById = reference === internalIdReference(main.key ?? '');
  return judge(report, [
    ...byName.flatMap(({ tombstones = [] }) => tombstones).filter(({ by }) => !reference || by === 'number'),
    ...(byId?.tombstones ?? []).filter(
      ({ by, site }) => (by !== 'number' || isNumberedById) && mayBeOfSite(main, site),
    ),
  ]);
}

function judge(report: Report, tombstones: readonly OrderTombstone[]): Screening {
  const { asOfMs, entrance } = report;
  if (tombstones.length === 0) return {};
  // An undated file may be the newer one, as after a failed order was paid.
  if (asOfMs === undefined) return { isDoubtful: true };
  const later = tombstones.filter((one) => one.asOfMs >= asOfMs);
  const dated = tombstones.filter((one) => one.by !== 'deletion' && isOfOrder(one, report));
  // A file with the tombstone's own date may be a corrected copy of the file that has left it.
  const tombstone = dated.find((one) => (entrance === 'file' ? one.asOfMs > asOfMs : one.asOfMs >= asOfMs));
  if (tombstone !== undefined) return { keptOutAs: 'gone', tombstone };
  // The arrival of a deletion stands for its time, unless a dated record says when the order was gone.
  const deletion = dated.length === 0 ? later.find(({ by }) => by === 'deletion') : undefined;
  return { keptOutAs: deletion && 'gone', tombstone: deletion, isDoubtful: later.length > 0 };
}

/** An id is proof only within a named shop. Otherwise the times of placement must agree too. */
function isOfOrder({ by, placedAtMs }: OrderTombstone, { shop, lines }: Report): boolean {
  if (shop && by === 'id') return true;
  const atMs = lines[0]!.occurredAtMs;
  return (
    atMs !== undefined &&
    placedAtMs !== undefined &&
    Math.abs(hourOf(atMs) - placedAtMs) <= ZONE_DIFFERENCE_MS_MAX
  );
}

function hourOf(timeMs: number): number {
  return Math.floor(timeMs / HOUR_MS) * HOUR_MS;
}
