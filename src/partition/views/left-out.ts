/**
 * An answer that lacks a customer looks like any other answer. So totals fail while an index has left a customer out,
 * and so do the searches of an author's index. Searches of a built-in index go on, because orders and removals need them.
 */
import { RingfoldError } from '../../core/errors.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import { LEFT_OUT_KEY } from '../../core/model/ordered-key.js';
import type { Index } from '../../core/model/view-types.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { PartitionScope } from '../partition-scope.js';
import { findOne, readLeftOut } from './read-keys.js';
import { lacksEvents } from './truncated-builds.js';
import type { ViewProblems } from './view-problems.js';

interface CheckedIndex {
  readonly index: Index;
  readonly record: CheckpointRecord;
  readonly problems: ViewProblems;
}

/** Whether a search can answer at this moment without further checks. It reads no row once the index has a filter. */
export function isSearchable(scope: PartitionScope, index: Index, record: CheckpointRecord): boolean {
  if (isBuiltInViewVersion(index.version)) return true;
  if (lacksEvents(index, record)) return false;
  const marked = findOne(scope, record, LEFT_OUT_KEY);
  if (!(marked instanceof Promise)) return marked?.rows.length === 0;
  // `checkWhole` reads the row again, and reports a failure.
  marked.catch(() => undefined);
  return false;
}

/** As `findOne`. It also returns undefined if the index may have left a customer out. */
export function findIfWhole(
  scope: PartitionScope,
  index: Index,
  record: CheckpointRecord,
  key: Uint8Array,
): ReturnType<typeof findOne> {
  if (!isSearchable(scope, index, record)) return undefined;
  const found = findOne(scope, record, key);
  if (!(found instanceof Promise)) return found;
  return found.then((page) => (isSearchable(scope, index, record) ? page : undefined));
}

/** @throws FOLD_FAILED if the index has left out a customer of this partition */
export async function checkWhole(
  scope: PartitionScope,
  { index, record, problems }: CheckedIndex,
): Promise<void> {
  const leftOut = await readLeftOut(scope, record);
  if (leftOut === undefined) return;
  const { name, version, keysOfEvent } = index;
  const { customerId } = leftOut;
  const repair =
    keysOfEvent === undefined ? "Correct the customer's state" : 'Redact the values that are at fault';
  throw new RingfoldError(
    'FOLD_FAILED',
    `index '${name}' version ${version} has left out customer '${customerId}', so its answer would be incomplete. ` +
      `${repair}, or remove the customer, or correct the model and raise the index's version. ` +
      `The cause: ${problems.of(index, [leftOut]).lastFailure}`,
    { details: { index: name, version, customerId } },
  );
}
