/** Decides between the clusters at a client's addresses. `_choice.py` of the Python client has the same rules. */
import { RingfoldError } from '../../core/errors.js';
import type { RouteUpdate } from '../../core/routes.js';

/** Wait for silent addresses that could cause a tie between clusters. Past this limit, the others decide. */
const TIE_WAIT_MS = 300;
/** Wait for silent addresses that could lead to another cluster. Past this limit, the others decide. */
const MAJORITY_WAIT_MS = 1_500;

export interface Verdict {
  /** The cluster's id, which is empty if its nodes are too old to say, or why no cluster may be used. */
  readonly outcome: string | RingfoldError;
  /** How long after the first answer the silent addresses may still change the outcome. */
  readonly waitMs: number;
}

interface Candidate {
  readonly clusterId: string;
  readonly addresses: readonly string[];
  readonly members: readonly string[];
  readonly votes: number;
  readonly originIds: readonly string[];
}

/**
 * The cluster with the most nodes among the answers wins. The known cluster wins a tie, and is left only for a cluster
 * that names it as an origin. Any other would answer that the customers do not exist.
 * @param answers at least one, by address
 * @param knownId the cluster that the client has used so far, or empty
 */
export function countVotes(
  answers: ReadonlyMap<string, RouteUpdate>,
  silent: readonly string[],
  knownId: string,
): Verdict {
  const isKnown = ({ clusterId }: Candidate) => clusterId === knownId;
  const found = candidatesOf(answers);
  if (found.length === 0) return { outcome: knownId, waitMs: TIE_WAIT_MS };
  const [first, second] = found
    .filter((one) => knownId === '' || isKnown(one) || one.originIds.includes(knownId))
    .sort((one, other) => other.votes - one.votes || Number(isKnown(other)) - Number(isKnown(one)));
  if (first === undefined) return { outcome: otherCluster(found[0]!, knownId), waitMs: MAJORITY_WAIT_MS };
  const lead = first.votes - (second?.votes ?? 0);
  if (lead === 0 && !isKnown(first)) return { outcome: tie(found, knownId), waitMs: MAJORITY_WAIT_MS };
  const outcome = first.clusterId;
  if (lead > silent.length) return { outcome, waitMs: 0 };
  const strangers = silent.filter((address) => !first.members.includes(address));
  const isLikely = lead >= strangers.length && (knownId === '' || isKnown(first));
  return { outcome, waitMs: isLikely ? TIE_WAIT_MS : MAJORITY_WAIT_MS };
}

function candidatesOf(answers: ReadonlyMap<string, RouteUpdate>): Candidate[] {
  const candidates = new Map<string, Candidate>();
  for (const [address, { clusterId, nodes, originClusterIds = [] }] of answers) {
    if (clusterId === '') continue;
    const addresses = [...(candidates.get(clusterId)?.addresses ?? []), address].sort();
    const members = nodes.map((node) => node.address);
    // Several addresses may lead to one node.
    const votes = Math.min(addresses.length, Math.max(1, members.length));
    // One node's word is enough, because another may lag, or run a release that sends no origins.
    const originIds = [...(candidates.get(clusterId)?.originIds ?? []), ...originClusterIds];
    candidates.set(clusterId, { clusterId, addresses, members, votes, originIds });
  }
  return [...candidates.values()];
}

/** The error is retryable, so that subscriptions and consumers go on when their cluster is back. */
function otherCluster({ clusterId, addresses }: Candidate, knownId: string): RingfoldError {
  const message =
    `${addresses.join(', ')} now belongs to cluster ${clusterId}, which does not name this client's cluster ` +
    `${knownId} as its origin. Start the node with its former data, or restore a backup into it. ` +
    'To use the new cluster as it is, restart this program';
  return new RingfoldError('UNAVAILABLE', message, { details: { reason: 'otherCluster' } });
}

function tie(candidates: readonly Candidate[], knownId: string): RingfoldError {
  const places = candidates.map(({ clusterId, addresses }) => `${clusterId} at ${addresses.join(', ')}`);
  const message =
    `the addresses lead to different clusters, and none has the most: ${places.join('; ')}. ` +
    'List the nodes of one cluster only. A node that has lost its disk must start empty, with --join';
  // A client that has worked before waits, because its cluster may return.
  const code = knownId === '' ? 'INVALID_CONFIGURATION' : 'UNAVAILABLE';
  return new RingfoldError(code, message, { details: { reason: 'tie' } });
}
