import { it } from 'vitest';
import { connect } from '../../../../src/client/index.js';
import { LocalCluster } from '../../../support/local-cluster.js';
import { canMount, withSmallDisk } from '../../../support/small-disk.js';
import { isThorough, times } from '../../../support/thorough.js';
import { clockFaults } from './clock-faults.js';
import { crashFaults } from './crash-faults.js';
import { DISK_FAULTS, diskFull } from './disk-faults.js';
import { oneOfEachKind } from './fault.js';
import { ERASING, injectAll } from './inject-all.js';
import { OrderedHosts } from './ordered-hosts.js';
import { PROCESS_FAULTS } from './process-faults.js';
import { ProxiedHosts } from './proxied-hosts.js';
import { wireFaults } from './wire-faults.js';

const ROUNDS = isThorough ? 4 : 1;
const PARTITIONS = 8;
const REMOVE_PROBABILITY = times(0.02, 0.005);
const TIMEOUT_MS = 3_600_000;
const SMALL_DISK_NODE = 2;

it(
  'nothing is lost, doubled or stale, whatever becomes of processes, disks, clocks and connections',
  async () => {
    const proxied = new ProxiedHosts();
    const hosts = await OrderedHosts.open(withSmallDisk(proxied, SMALL_DISK_NODE));
    const cluster = await LocalCluster.start(3, { hosts, partitionCount: PARTITIONS, args: ERASING });
    const addresses = cluster.nodes.map(({ process }) => hosts.reach(process.address));
    await using client = connect({ addresses });
    const all = [
      ...PROCESS_FAULTS,
      ...wireFaults(proxied),
      ...clockFaults(hosts),
      ...crashFaults(hosts),
      ...DISK_FAULTS,
      ...(canMount() ? [diskFull(SMALL_DISK_NODE)] : []),
    ];
    await injectAll(isThorough ? all : oneOfEachKind(all), ROUNDS, {
      cluster,
      client,
      removeProbability: REMOVE_PROBABILITY,
    });
  },
  TIMEOUT_MS,
);
