import { encodeIdentityAnswer, type IdentityAnswer } from '../../src/codec/peer-request.js';
import type { ClusterRecord } from '../../src/core/cluster/cluster-record.js';
import { KnownCluster } from '../../src/engines/raft/cluster/known-cluster.js';
import type { PeerTarget, PeerTransport } from '../../src/ports/peer-transport.js';
import { nobody } from './nobody.js';

/** Returns what a member of cluster `c` knows. `record` is read anew each time, so a test can change it. */
export function knownCluster(
  nodeId: string,
  record: () => ClusterRecord | undefined = () => undefined,
): KnownCluster {
  const cluster = new KnownCluster({ nodeId, clusterId: 'c', partitionCount: 1, foundedAtMs: 0 });
  cluster.replica = {
    get record() {
      return record();
    },
    log: undefined,
  };
  return cluster;
}

export function anIdentity(nodeId: string, more: Partial<IdentityAnswer> = {}): IdentityAnswer {
  return {
    nodeId,
    clusterId: 'c',
    isBootstrapping: false,
    isUnnamed: false,
    askerIsRemoved: false,
    gossipAddress: '',
    model: [],
    ...more,
  };
}

/** Returns a transport on which every call is answered with an identity. */
export function identifyingPeers(identityOf: (target: PeerTarget) => Promise<IdentityAnswer>): PeerTransport {
  return { ...nobody, call: async (target) => encodeIdentityAnswer(await identityOf(target)) };
}
