import { expect, it } from 'vitest';
import { nameOf } from '../support/consumed-node.js';
import { aHistory, aStoredEvent } from '../support/histories.js';
import { anyCall } from '../support/open-node.js';
import { openConsumedNode } from './engine.js';

it('a consumer that begins at a time gets its events although older history was imported after them', async () => {
  const consumed = await openConsumedNode();
  await consumed.append('early');
  consumed.wallAheadMs = 120_000;
  await consumed.append('ana');
  await consumed.node.store.restore(aHistory('old', { events: [aStoredEvent('old', 0, 1)] }), anyCall);
  await consumed.append('ben');
  consumed.request = { start: { kind: 'time', recordedFromMs: Date.now() + 60_000 } };
  expect((await consumed.take(1)).map(nameOf)).toContain('ana 0');
});
