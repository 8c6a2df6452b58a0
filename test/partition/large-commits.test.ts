/** Imports write large commits, of which a few fill a batch of a read. */
import { expect, it, onTestFinished } from 'vitest';
import { customerModel } from '../../src/core/model/index.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { countRowsRead } from '../support/rows-read.js';
import { anAppend, anEvent, eventsOf } from '../support/store-requests.js';

const COMMIT_COUNT = 40;
const NOTES = Array.from({ length: 50 }, () => anEvent('note-added', { text: 'x'.repeat(2000) }));

it.each(['forwards', 'backwards'] as const)('a read %s fetches few commits twice', async (direction) => {
  const read = countRowsRead();
  // Without views, nothing else reads the commits.
  const node = await openTestNode({ model: { ...customerModel, indexes: [], projections: [] } });
  onTestFinished(() => node.close());
  for (let count = 0; count < COMMIT_COUNT; count++) await node.store.append(anAppend('ana', NOTES), anyCall);

  read.scanned = 0;
  const revisions = (await eventsOf(node.store, 'ana', { direction })).map(({ revision }) => revision);
  const expected = Array.from({ length: COMMIT_COUNT * NOTES.length }, (_, at) => at);
  expect(revisions).toEqual(direction === 'forwards' ? expected : expected.toReversed());
  expect(read.scanned).toBeGreaterThanOrEqual(COMMIT_COUNT);
  expect(read.scanned).toBeLessThan(2.5 * COMMIT_COUNT);
});
