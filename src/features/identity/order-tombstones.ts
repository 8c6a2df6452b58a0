/** Reads and writes what is kept under the names of sales. `core/shop/sales/screen-sale.ts` has the rules. */
import type { CallContext } from '../../core/customer-store.js';
import { displacesTombstone, type OrderTombstone, withTombstone } from '../../core/shop/order-tombstone.js';
import type { Report } from '../../core/shop/sales/report.js';
import { type Screening, screenSale } from '../../core/shop/sales/screen-sale.js';
import { ANY } from '../base/reserved-streams.js';
import { restriction } from './aggregates.js';
import { recordIdentifier } from './sales-for-removal.js';
import type { IdentityServices } from './services.js';

export async function screenReport(
  { hiddenIds, claims }: IdentityServices,
  report: Report,
  context: CallContext,
): Promise<Screening> {
  if (!(await hiddenIds.load(context))) return {};
  return await screenSale(report, (name) => claims.restrictionOf(recordIdentifier(name), context));
}

/** Returns whether the tombstone was new. A repeat writes nothing. */
export async function keepTombstone(
  { hiddenIds, claims, streams, drops }: IdentityServices,
  { names, tombstone }: { readonly names: readonly string[]; readonly tombstone: OrderTombstone },
  context: CallContext,
): Promise<boolean> {
  await hiddenIds.loadOrCreate(context);
  const events = [{ type: 'order-gone', data: tombstone }] as const;
  const areNew = await Promise.all(
    names.map(recordIdentifier).map(async (name) => {
      const { tombstones } = await claims.restrictionOf(name, context);
      if (withTombstone(tombstones, tombstone) === tombstones) return false;
      await streams.append(hiddenIds.of(name)[0]!, restriction, { events, expected: ANY }, context);
      if (displacesTombstone(tombstones, tombstone)) drops.record('tombstones');
      return true;
    }),
  );
  return areNew.includes(true);
}
