import { decodeCustomerRecord } from '../../codec/rows.js';
import type { CustomerRecord } from '../../core/stream/records.js';
import type { PartitionScope, Row } from '../partition-scope.js';
import { hashOf, parseCustomerKey } from '../rows/keys.js';

/**
 * Reads the customers of a page of commits by one scan, because each get can make LevelDB merge a table. The result
 * may lack some of them, if many customers without commits lie between them.
 * @param commits in the order of their keys; at least one
 */
export async function customersOfCommits(
  scope: Pick<PartitionScope, 'keys' | 'page'>,
  commits: readonly Row[],
): Promise<ReadonlyMap<string, CustomerRecord>> {
  const hashes = { start: hashOf(commits[0]!.key), end: hashOf(commits.at(-1)!.key) + 1 };
  const rows = await scope.page(scope.keys.ofHashes('customer', hashes), { limit: 2 * commits.length });
  return new Map(
    rows.map(({ key, value }) => [parseCustomerKey(key)!.customerId, decodeCustomerRecord(value)]),
  );
}
