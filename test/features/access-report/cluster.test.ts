import { expect, it } from 'vitest';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { anEvent } from '../../support/store-requests.js';

it('every node builds a whole report, whichever nodes own the customers', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3 });
  const { append, link } = peopleOf(() => cluster.nodes[0]!.node.store);
  for (const id of ['ana', 'guest']) await append(id, anEvent('tagged', { tag: id }));
  await link('ana', 'guest');
  for (const { node } of cluster.nodes) {
    const { html, warnings } = await node.store.getAccessReport({ customerId: 'ana' }, anyCall);
    expect(warnings).toEqual([]);
    expect(html.match(/<td>Tagged/g)).toHaveLength(2);
  }
});
