/** Checks the views and consumers that a restore sends. Once they are in the log, every replica must be able to use them. */

import { decodeCheckpointsChunk } from '../../codec/checkpoints-chunk.js';
import { decodeConsumedStream } from '../../codec/consumed-stream.js';
import { checkAggregateType, checkConsumerName, checkCustomerId } from '../../core/check-names.js';
import { type ConsumerFilter, claimsOf } from '../../core/consumer-filter.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { checkKey, decodeKey, encodeKey, LEFT_OUT_KEY } from '../../core/model/ordered-key.js';
import type {
  BackedUpCheckpoint,
  CheckpointDefinition,
  CheckpointsChunk,
  DerivedRowsChunk,
  KeyedTotal,
} from '../../core/stream/checkpoints-chunk.js';
import { compareBytes, latin1Text } from '../../lib/binary/bytes.js';
import { checkpointIdOf, consumerOf, settingsOf } from '../consumers/consumer-checkpoints.js';
import { decodeRuns } from '../views/expiring-total-runs.js';

const VIEW_ID = /^(index|projection)\/\$?[\w-]{1,64}\/\d{1,16}$/;

/** @throws INVALID_ARGUMENT */
export function checkedCheckpointsChunk(content: Uint8Array): CheckpointsChunk {
  return orInvalid(() => {
    const chunk = decodeCheckpointsChunk(content);
    if (chunk.kind === 'rows') return chunk;
    demand(areDistinct(chunk.keepers.map(({ id }) => id)), 'one is listed twice');
    for (const checkpoint of chunk.keepers) checkCheckpoint(checkpoint);
    return chunk;
  });
}

/** @throws INVALID_ARGUMENT unless they are rows of such a view or consumer */
export function checkDerivedRows(
  { customers, totals }: DerivedRowsChunk,
  checkpoint: CheckpointDefinition,
): void {
  orInvalid(() => {
    const others = checkpoint.id.startsWith('index/') ? totals : customers;
    demand(others.length === 0, `${checkpoint.id} has rows of another kind`);
    for (const { customerId, keys } of customers) {
      checkCustomerId(customerId);
      demand(areDistinct(keys.map(latin1Text)), 'a customer has a key twice');
      demand(keys.length <= LIMITS.eventKeysPerCustomerMax, 'a customer has too many keys');
      for (const key of keys) if (compareBytes(key, LEFT_OUT_KEY) !== 0) checkEncodedKey(key);
    }
    demand(areDistinct(totals.map(({ key }) => latin1Text(key))), 'a key has two totals');
    for (const total of totals) checkTotal(total, checkpoint);
  });
}

export function outOfOrder(what: string): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `a step of the restore ${what}. Run \`ringfold restore\` again`,
  );
}

function checkCheckpoint(checkpoint: BackedUpCheckpoint): void {
  const { id, aggregateType, isByCustomer, cursor } = checkpoint;
  checkAggregateType(aggregateType);
  const hasOwnPosition = cursor.fromIndex + cursor.sentEvents > 0 || cursor.scan !== undefined;
  demand(!hasOwnPosition, 'a position names an index of another log');
  const consumer = consumerOf(checkpoint);
  if (consumer === undefined) {
    demand(VIEW_ID.test(id) && !(isByCustomer && id.startsWith('index/')), 'a view has a wrong name or kind');
    return;
  }
  checkConsumerName(consumer);
  demand(
    id === checkpointIdOf(consumer, aggregateType) && isByCustomer,
    'a consumer has a wrong name or kind',
  );
  const { recordedFromMs, beganAtIndex = 0, ...filter } = settingsOf(checkpoint);
  const isTexts = (list: unknown) => Array.isArray(list) && list.every((item) => typeof item === 'string');
  const isFilter = (one: ConsumerFilter | null) =>
    isTexts(one?.aggregateTypes) && one!.aggregateTypes.length > 0 && isTexts(one!.eventTypes);
  const claims = claimsOf(filter);
  demand(
    Array.isArray(claims) && claims.length > 0 && [filter, ...claims].every(isFilter),
    'a consumer has no filter',
  );
  demand(Number.isFinite(recordedFromMs) && [0, 1].includes(beganAtIndex), 'a consumer has no beginning');
}

function checkTotal({ key, value }: KeyedTotal, checkpoint: CheckpointDefinition): void {
  const decoded = checkEncodedKey(key);
  if (checkpoint.isByCustomer) checkCustomerId(decoded as string);
  if (consumerOf(checkpoint) === undefined) {
    const runs = decodeRuns(value, 0);
    const hasTimes = runs.every(({ firstMs, lastMs }) => Number.isFinite(firstMs) && Number.isFinite(lastMs));
    demand(runs.length > 0 && hasTimes, 'a total has no times');
    return;
  }
  decodeConsumedStream(value);
}

function checkEncodedKey(bytes: Uint8Array): unknown {
  const key = checkKey(decodeKey(bytes).key);
  demand(compareBytes(encodeKey(key), bytes) === 0, 'a key is malformed');
  return key;
}

function areDistinct(texts: readonly string[]): boolean {
  return new Set(texts).size === texts.length;
}

function demand(condition: boolean, fault: string): void {
  if (!condition) throw new RingfoldError('INVALID_ARGUMENT', fault);
}

/**
 * Runs a check, and turns any error into INVALID_ARGUMENT. A decoder's message is dropped, because it may quote
 * customers' data.
 */
function orInvalid<Result>(check: () => Result): Result {
  try {
    return check();
  } catch (thrown) {
    const isOurs = thrown instanceof RingfoldError && thrown.code === 'INVALID_ARGUMENT';
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `the views and consumers of the backup are damaged: ${isOurs ? thrown.message : 'they cannot be decoded'}. Use ` +
        'another copy of this backup, or an earlier backup',
    );
  }
}
