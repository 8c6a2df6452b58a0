/** The removal log has an opt-out only under a digest. To store it for a customer that the backup lacks, a restore needs the id. */

import { customerDigest } from '../../../client/customer-digest.js';
import { storeKeyOf } from '../../../partition/backup/backup-rows.js';
import { parseCustomerKey } from '../../../partition/rows/keys.js';
import type { MergeOptions } from '../merge/merged-histories.js';
import { mergedRows } from '../merge/merged-rows.js';
import { HashLookup, type RemovedCustomers, type RestoredCustomer } from '../removals/removal.js';
import { unlessStopped } from '../removals/tombstones.js';

/**
 * Adds the id to each customer who has opted out, if the newest chain has it. The chain is read only if there is such a customer.
 * @param newest with the later removals, so that no removed id returns, whether or not a scrub has erased it
 */
export async function* withOptedOutIds(
  customers: RemovedCustomers,
  newest: MergeOptions,
  signal: AbortSignal,
): AsyncGenerator<RestoredCustomer> {
  const ids = idsIn(newest, signal);
  const lookup = new HashLookup(ids);
  try {
    for await (const customer of customers) {
      const ofHash = customer.optOuts === undefined ? [] : await lookup.at(customer.hash);
      const { customerId } = ofHash.find((one) => customerDigest(one.customerId) === customer.digest) ?? {};
      yield { ...customer, customerId };
    }
  } finally {
    await ids.return(undefined);
  }
}

async function* idsIn(options: MergeOptions, signal: AbortSignal) {
  for await (const rows of unlessStopped(mergedRows(options), signal))
    for (const row of rows)
      if (row.kind === 'customer')
        yield { hash: row.hash, customerId: parseCustomerKey(storeKeyOf(row))!.customerId };
}
