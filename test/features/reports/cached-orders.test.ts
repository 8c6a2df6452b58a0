/** A node keeps a person's list of orders until an event can change it. */
import { expect, it, vi } from 'vitest';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { listOrders } from '../../../src/features/reports/person-orders.js';
import { anyCall } from '../../support/open-node.js';
import { anEvent, anOrder } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

it('reads no history again after events that are not about sales', async () => {
  const { environment, calls, people, reader, append } = await openFeatureNode();
  const list = (node = people) =>
    listOrders(
      { ...environment, people: node, digest: sha256Digest },
      { who: 'ana', limit: 10, pageToken: '' },
      anyCall,
    );
  const note = anEvent('note-added', { text: 'Call back' });
  await append('ana', ...Array.from({ length: 100 }, (_, at) => anOrder(`o${at}`)));
  const read = vi.spyOn(calls, 'read');
  await list();
  expect(read).toHaveBeenCalled();

  read.mockClear();
  await append('ana', note, note);
  const kept = await list();
  expect(read).not.toHaveBeenCalled();
  expect(kept).toEqual(await list(reader));

  await append('ana', note, anOrder('new'));
  expect((await list()).orderCount).toBe(101);
});
