import { expect, it } from 'vitest';
import { encodeSessionToken, type SessionToken } from '../../src/codec/session-token.js';
import type { GetResult } from '../../src/core/customer-store.js';
import { customerHash, HASH_SPACE_SIZE } from '../../src/core/hash.js';
import { equalKeyRanges, type KeyRange } from '../../src/core/key-range.js';
import { PartitionMap } from '../../src/core/partition-map.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { Semaphore } from '../../src/lib/async/semaphore.js';
import type { PlacedRead } from '../../src/partition/read/customer-reads.js';
import { NodeCustomerStore } from '../../src/service/node-customer-store.js';
import { ManualClock } from '../support/manual-clock.js';
import { anyCall, silentLogger } from '../support/open-node.js';
import { aGet } from '../support/store-requests.js';

const HALF = HASH_SPACE_SIZE / 2;
const [LOWER, UPPER] = equalKeyRanges(2) as [KeyRange, KeyRange];
const AS_FOUNDED = new PartitionMap(equalKeyRanges(1));
const SPLIT = AS_FOUNDED.split({ partition: 0, child: 1, atHash: HALF });
const clusterId = 'c';
const CUSTOMER = ['ada', 'bob', 'cleo', 'dora', 'eve', 'finn'].find((id) => customerHash('', id) >= HALF)!;

/** What the partition is asked for, on a node that knows this map. */
async function asked(map: PartitionMap, token: Partial<SessionToken>): Promise<PlacedRead<object>> {
  let request: PlacedRead<object> | undefined;
  const partition = (number: number) => ({
    number,
    range: map.ranges[number]!,
    reads: {
      get: (placed: PlacedRead<object>) => {
        request = placed;
        return {} as GetResult;
      },
    },
  });
  const store = new NodeCustomerStore({
    directory: { clusterId, map, partition } as never,
    logger: silentLogger,
    clock: new ManualClock(),
    model: builtInModel,
    scans: new Semaphore(1),
    appendBytesMax: 1,
  });
  const sessionToken = encodeSessionToken({ clusterId, partition: 0, generation: 0, index: 7, ...token });
  await store.get(aGet(CUSTOMER, { consistency: 'session', sessionToken }), anyCall);
  return request!;
}

it('a session token asks for its index where the partition is as it was', async () => {
  expect(await asked(AS_FOUNDED, {})).toMatchObject({ consistency: 'session', session: { index: 7 } });
  const ofPart = await asked(SPLIT, { range: UPPER });
  expect(ofPart).toMatchObject({ consistency: 'session', session: { index: 7 } });
});

it('a session token from before or after a split asks the leader', async () => {
  for (const [map, token] of [
    [SPLIT, {}],
    [SPLIT, { range: LOWER }],
    // This node has not heard of the split yet, and its replica may not have what the session has written since.
    [AS_FOUNDED, { range: UPPER }],
  ] as const)
    expect(await asked(map, token)).toMatchObject({ consistency: 'linearizable' });
});

it('a session token of another partition says nothing', async () => {
  const two = new PartitionMap(equalKeyRanges(2));
  expect(await asked(two, { partition: 0 })).toMatchObject({ consistency: 'session' });
  expect((await asked(two, { partition: 0 })).session).toBeUndefined();
});
