import { expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { LocalCluster } from '../../support/local-cluster.js';

it('reads a person with many customers on other nodes without a process warning', async () => {
  const cluster = await LocalCluster.start(3, { partitionCount: 6 });
  await using client = connect({ addresses: cluster.nodes.map(({ process }) => process.address) });
  for (let number = 0; number < 30; number++)
    await client.identify({ customerId: 'ana', anonymous: `device-${number}` });
  expect((await client.person('ana'))?.customers).toHaveLength(31);
});
