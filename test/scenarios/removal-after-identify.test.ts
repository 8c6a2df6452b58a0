// With several replicas, a write is answered before its rows are stored. A removal may come in between.
import { expect, test } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { featureCalls, ReservedStreams } from '../../src/features/base/reserved-streams.js';
import { identity } from '../../src/features/identity/aggregates.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { Cluster } from './support/cluster.js';
import { nodesByRole } from './support/steps.js';

test.each([false, true])(
  'a removal drops a link that was just made, with confirmEveryRead %s',
  async (confirmEveryRead) => {
    const cluster = new Cluster({ model: builtInModel, settings: { confirmEveryRead } });
    await cluster.start('a', 'b', 'c');
    const [{ node }] = await nodesByRole(cluster);
    const { identify } = peopleOf(() => node.store);
    const streams = new ReservedStreams(
      featureCalls(() => node.ownCalls),
      Prng.seeded(1),
    );

    await cluster.run(
      identify({ customerId: 'ada', anonymous: 'phone' }).then(({ linked }) =>
        node.store.remove({ customerId: linked[0]! }, anyCall),
      ),
    );

    expect((await cluster.run(streams.get('ada', identity, anyCall)))?.state.links).toEqual([]);
  },
);
