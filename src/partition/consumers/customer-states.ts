import { decodeConsumedStream } from '../../codec/consumed-stream.js';
import { decodeTotal } from '../../codec/derived-rows.js';
import type { ConsumerState } from '../../core/access-report.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import type { PartitionScope } from '../partition-scope.js';
import { consumerOf } from './consumer-checkpoints.js';

/** Reads the stored states and timers of all consumers for one customer. */
export async function* customerStates(
  scope: PartitionScope,
  customerId: string,
): AsyncIterable<ConsumerState> {
  for (const record of scope.checkpoints().keepers) {
    const consumer = consumerOf(record);
    if (consumer === undefined) continue;
    const bytes = await readRow(
      scope,
      scope.keys.ofCheckpoint('total', record.number, encodeKey(customerId)),
    );
    if (bytes === undefined) continue;
    const { state, timers: all } = decodeConsumedStream(decodeTotal(bytes).value);
    const timers = all.filter(({ refusal }) => refusal === undefined);
    if (state.length + timers.length > 0)
      yield { consumer, aggregateType: record.aggregateType, state, timers };
  }
}

async function readRow(scope: PartitionScope, key: Buffer): Promise<Uint8Array | undefined> {
  const hold = scope.remote?.hold();
  try {
    hold?.add(key);
    await hold?.loaded();
    return scope.get(key);
  } finally {
    hold?.release();
  }
}
