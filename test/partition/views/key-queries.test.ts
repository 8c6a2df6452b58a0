import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { encodeKeyPage } from '../../../src/codec/key-query.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../../src/core/feature-levels.js';
import { equalKeyRanges } from '../../../src/core/key-range.js';
import { PartitionMap } from '../../../src/core/partition-map.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { ViewProblems } from '../../../src/partition/views/view-problems.js';
import { beingBuilt } from '../../../src/partition/views/view-progress.js';
import { ViewVersions } from '../../../src/partition/views/view-versions.js';
import type { Engine, Ownership, Peers } from '../../../src/ports/engine.js';
import { KeyQueries } from '../../../src/service/queries/key-queries.js';
import { anyCall, silentLogger } from '../../support/open-node.js';

const question = { index: 'email', keys: {}, limit: 10, pageToken: '', isDescending: false };

type Ask = Peers['call'];

/** A query to a node that leads nothing itself. */
function find(options: { partitions: number; others: boolean; ask: Ask }) {
  const ownership: Partial<Ownership> = {
    map: new PartitionMap(options.partitions === 0 ? [] : equalKeyRanges(options.partitions)),
    ownerOf: () => 'n2',
    hasOtherCopies: () => options.others,
  };
  const peers: Partial<Peers> = { call: options.ask, handle: () => undefined };
  const queries = new KeyQueries({
    admission: { check: () => undefined },
    model: builtInModel,
    clock: systemClock,
    builds: { refusal: async (view) => beingBuilt(view) },
    viewVersions: new ViewVersions(builtInModel, () => FEATURE_LEVEL),
    viewProblems: new ViewProblems(silentLogger),
    stopping: new AbortController().signal,
    engine: { nodeId: 'n1', ownership, peers, health: { isSick: false } } as Engine,
    partitions: { partition: () => expect.unreachable('no partition is here') },
    ownerWatch: { answer: (_nodeId, _hash, context, ask) => ask(context) },
  });
  return queries.find(question, anyCall);
}

/** Until it is asked again. */
function damagedOnce(): Ask {
  let calls = 0;
  return async () => {
    if (calls++ === 0) throw new RingfoldError('STORAGE_DAMAGED', 'a row is damaged');
    return encodeKeyPage({ rows: [], hasMore: false });
  };
}

describe('a question that concerns all customers', () => {
  it('is refused for now by a node that knows no partitions yet', async () => {
    const asked = find({ partitions: 0, others: true, ask: damagedOnce() });
    await expect(asked).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  it('waits for another copy to lead when one is damaged', async () => {
    const found = await find({ partitions: 4, others: true, ask: damagedOnce() });
    expect(found.customers).toEqual([]);
  });

  it('fails when the only copy is damaged', async () => {
    const asked = find({ partitions: 4, others: false, ask: damagedOnce() });
    await expect(asked).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
  });
});
