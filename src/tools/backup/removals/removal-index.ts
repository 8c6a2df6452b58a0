import { customerDigest } from '../../../client/customer-digest.js';
import { customerHash } from '../../../core/hash.js';
import type { IsRemoved } from '../../../partition/backup/scrub-checkpoints.js';
import type { RemovedCustomer, RemovedCustomers } from './removal.js';
import type { Kept, SpillStore } from './spill-store.js';

const PAGE_CUSTOMERS = 64;
/** One bit for each value of a hash's first 24 bits, so that few lookups of other customers read a page. */
const FILTER_SHIFT = 8;

/** Returns a lookup by customer id, in any order. The removals stay compressed in the spill store. */
export async function indexRemovals(customers: RemovedCustomers, spill: SpillStore): Promise<IsRemoved> {
  const pages: { lastHash: number; customers: Kept<RemovedCustomer> }[] = [];
  const filter = new Uint8Array(2 ** (32 - FILTER_SHIFT) / 8);
  const byteOf = (hash: number) => hash >>> (FILTER_SHIFT + 3);
  const bitOf = (hash: number) => 1 << ((hash >>> FILTER_SHIFT) & 7);
  const redactedHashes = new Map<string, number[]>();
  let page: RemovedCustomer[] = [];
  const endPage = async () => {
    pages.push({ lastHash: page.at(-1)!.hash, customers: await spill.keep(page) });
    page = [];
  };
  for await (const customer of customers) {
    if (page.length >= PAGE_CUSTOMERS && page.at(-1)!.hash !== customer.hash) await endPage();
    page.push(customer);
    filter[byteOf(customer.hash)]! |= bitOf(customer.hash);
    for (const { aggregateType } of customer.redactions ?? []) {
      const hashes = redactedHashes.get(aggregateType) ?? [];
      if (hashes.at(-1) !== customer.hash) hashes.push(customer.hash);
      redactedHashes.set(aggregateType, hashes);
    }
  }
  if (page.length > 0) await endPage();

  const find = async (hash: number, digest: string) => {
    let [low, high] = [0, pages.length - 1];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (pages[middle]!.lastHash < hash) low = middle + 1;
      else high = middle;
    }
    for await (const customer of pages[low]!.customers) if (customer.digest === digest) return customer;
    return undefined;
  };
  const isRemoved: IsRemoved = (customerId, aggregateType, isOfIndex = false) => {
    const hash = customerHash('', customerId);
    if ((filter[byteOf(hash)]! & bitOf(hash)) === 0) return false;
    return find(hash, customerDigest(customerId)).then(
      (found) =>
        found !== undefined &&
        (found.values.length > 0 ||
          (isOfIndex && found.redactions?.some((one) => one.aggregateType === aggregateType) === true) ||
          found.streams.some(({ aggregate }) => aggregate === aggregateType)),
    );
  };
  return Object.assign(isRemoved, { redactedHashes });
}
