import { it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { OrderLoad } from '../engines/postgres/order-load.js';
import { LocalCluster } from '../support/local-cluster.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { Release, ReleasedHosts } from '../support/releases.js';

const programs = installedPostgres();

it.runIf(programs)('released and new nodes share a schema, and take over from each other', async () => {
  const release = await Release.build('third');
  if (release === undefined) return;
  const server = await PostgresServer.start(programs!);
  onTestFinished(() => server.stop());
  const hosts = new ReleasedHosts(release);
  const cluster = await LocalCluster.start(2, { hosts, args: ['--postgres', server.url] });
  const [first, second] = cluster.nodes;
  await using client = connect({ addresses: cluster.nodes.map(({ process }) => process.address) });
  await using orders = new OrderLoad(client);
  await hosts.replace(cluster, first!, 'new');
  await hosts.replace(cluster, second!, 'released');
  await hosts.replace(cluster, second!, 'new');
  await orders.check();
});
