import { describe, it } from 'vitest';
import { connect } from '../../../../src/client/index.js';
import { LocalCluster } from '../../../support/local-cluster.js';
import { canLosePackets, hasNamespaces } from '../../../support/network-namespaces.js';
import { isThorough } from '../../../support/thorough.js';
import { ERASING, injectAll } from './inject-all.js';
import { NamespaceHosts } from './namespace-hosts.js';
import { networkFaults } from './network-faults.js';
import { PROCESS_FAULTS } from './process-faults.js';

const ROUNDS = isThorough ? 3 : 1;
const PARTITIONS = 8;
/** Few calls get through while these faults last. */
const REMOVE_PROBABILITY = 0.03;
const TIMEOUT_MS = 3_600_000;

describe.runIf(hasNamespaces(true))('on a network that fails', () => {
  it.each(isThorough ? [3, 5] : [3])(
    'nothing is lost, doubled or stale on %i nodes',
    async (nodes) => {
      const hosts = await NamespaceHosts.open(nodes);
      const cluster = await LocalCluster.start(nodes, { hosts, partitionCount: PARTITIONS, args: ERASING });
      const addresses = cluster.nodes.map(({ process }) => hosts.reach(process.address));
      // The others' own addresses lead nowhere from here.
      await using client = connect({ addresses, discover: false });
      const faults = networkFaults(hosts, canLosePackets());
      // Where these nodes are, those of processes are not the same: each has a machine of its own.
      await injectAll([...faults, ...(isThorough ? PROCESS_FAULTS : [])], ROUNDS, {
        cluster,
        client,
        removeProbability: REMOVE_PROBABILITY,
      });
    },
    TIMEOUT_MS,
  );
});
