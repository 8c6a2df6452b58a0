import type { Model } from '../../core/model/model.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { consumerOf } from '../consumers/consumer-checkpoints.js';
import type { PartitionScope } from '../partition-scope.js';
import { parseTruncationVersionKey } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { idOf } from '../views/derive-step.js';

const VERSIONS_PER_PAGE = 100;

/**
 * Returns the projections by customer that a redaction drops: the model lacks them, and they have a total of this
 * customer. Nobody could clear such a total by raising a version. Where streams are truncated, they all stay, because
 * their totals cannot be counted again.
 */
export async function absentTotals(
  scope: PartitionScope,
  model: Model,
  aggregateType: string,
  customerId: string,
): Promise<CheckpointRecord[]> {
  const known = new Set(model.projections.map(idOf));
  const isAbsent = (record: CheckpointRecord) =>
    record.aggregateType === aggregateType &&
    record.isByCustomer &&
    consumerOf(record) === undefined &&
    !known.has(record.id);
  const hasTotal = ({ number }: CheckpointRecord) =>
    scope.get(scope.keys.ofCheckpoint('total', number, encodeKey(customerId))) !== undefined;
  const absent = await withRows(scope, () => scope.checkpoints().keepers.filter(isAbsent).filter(hasTotal));
  return absent.length === 0 || (await hasTruncations(scope, aggregateType)) ? [] : absent;
}

async function hasTruncations(scope: PartitionScope, aggregateType: string): Promise<boolean> {
  for await (const rows of scope.pages(scope.keys.all('cutVersion'), VERSIONS_PER_PAGE))
    if (rows.some(({ key }) => parseTruncationVersionKey(key).aggregateType === aggregateType)) return true;
  return false;
}
