import { expect, it } from 'vitest';
import type { RingfoldError } from '../../../src/core/errors.js';
import { HolderSearches, type HolderSearchesOptions } from '../../../src/service/queries/holder-searches.js';
import { ManualClock } from '../../support/manual-clock.js';

it('searches for unique keys do not pile up behind a partition that stays silent', async () => {
  const clock = new ManualClock();
  const options = {
    clock,
    uniqueIndexes: [],
    ownerWatch: { answer: () => new Promise(() => undefined) },
    engine: {
      nodeId: 'a',
      peers: { handle() {}, otherNodeIds: () => ['b'] },
      ownership: { map: { ranges: [{ start: 0, end: 1 }], inOrder: [0] }, ownerOf: () => 'b' },
    },
  };
  const searches = new HolderSearches(options as unknown as HolderSearchesOptions, () => undefined);
  const keys = Array.from({ length: 1024 }, (_, at) => ({ version: 1, key: String(at) }));
  const codes: string[] = [];
  for (let run = 0; run < 5; run++)
    searches
      .search({ index: 'login', keys, isRepair: false })
      .catch(({ code }: RingfoldError) => codes.push(code));
  // Each run is sent in a turn of its own, and fails after 2 s.
  for (const durationMs of [0, 2000, 0, 2000]) await clock.advance(durationMs);
  expect(codes).toEqual(Array(5).fill('UNAVAILABLE'));
});
