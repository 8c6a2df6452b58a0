import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Projection } from '../../core/model/view-types.js';
import type { Total } from '../../core/stream/checkpoints.js';
import type { KeyedTotal } from '../../core/stream/checkpoints-chunk.js';
import { utf8Bytes } from '../../lib/binary/bytes.js';
import { boundedRuns } from '../views/derive-expiring-totals.js';
import {
  decodeRuns,
  encodeRuns,
  joinNearRuns,
  mergeFor,
  type Run,
  totalOfRuns,
} from '../views/expiring-total-runs.js';

/**
 * One row for the totals that two partitions had for a key. If `merge` fails, or this node's model lacks the projection,
 * they stay apart as runs: readers merge them then, as they did before.
 *
 * @throws REQUEST_TOO_LARGE when they cannot be merged, and are too large to stay apart
 */
export function mergedTotal(
  stored: Total,
  added: KeyedTotal,
  projection: Projection | undefined,
  nowMs: number,
): KeyedTotal {
  const { key } = added;
  const runs = [stored, added]
    .flatMap(({ value, expiresAtMs }) =>
      decodeRuns(value, expiresAtMs === 0 ? nowMs : expiresAtMs - (projection?.expiresAfterMs ?? 0)),
    )
    .sort((one, other) => one.firstMs - other.firstMs);
  try {
    if (projection !== undefined) return { key, value: merged(runs, projection, key), expiresAtMs: 0 };
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'FOLD_FAILED') throw thrown;
  }
  const value = encodeRuns(runs);
  if (value.length <= LIMITS.requestBytesMax) return { key, value, expiresAtMs: 0 };
  throw new RingfoldError(
    'REQUEST_TOO_LARGE',
    `the totals of one key of ${projection === undefined ? 'a projection' : `the projection '${projection.name}'`} cannot ` +
      `be merged, and have more than ${LIMITS.requestBytesMax} bytes together. Restore into more partitions, or raise the ` +
      "projection's version to rebuild it",
  );
}

/** @param runs in the order of their beginnings */
function merged(runs: readonly Run[], projection: Projection, key: Uint8Array): Uint8Array {
  const { expiresAfterMs } = projection;
  if (expiresAfterMs === undefined) {
    const total = totalOfRuns(projection, key, runs);
    return total === undefined ? encodeRuns(runs) : utf8Bytes(JSON.stringify(total));
  }
  return encodeRuns(
    boundedRuns(joinNearRuns(runs, expiresAfterMs, mergeFor(projection, key)), projection, key),
  );
}
