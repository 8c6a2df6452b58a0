import { it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { OrderLoad } from '../engines/postgres/order-load.js';
import { LocalCluster } from '../support/local-cluster.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { Release, ReleasedHosts, type ReleaseName } from '../support/releases.js';

const programs = installedPostgres();

export function testPostgresRollingUpgrade(name: ReleaseName): void {
  it.runIf(programs)(
    `nodes of the ${name} release and new ones share a schema, and take over from each other`,
    () => rollNodes(name),
  );
}

async function rollNodes(name: ReleaseName): Promise<void> {
  const release = await Release.build(name);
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
}
