/** An upgrade that changes the placement cannot be undone, so it first checks that each node has room for its share. */
import type { Placement } from '../core/cluster/placement.js';
import { hostOf } from '../core/cluster/zones.js';
import type { MemberView, NodeShare, NodeView } from '../core/cluster-admin.js';
import { RingfoldError } from '../core/errors.js';
import { shortId } from '../core/short-id.js';
import { sizeText } from '../lib/numbers/byte-size.js';

/** The space that a node needs besides its data (docs/reference/sizing.md). */
const RESERVE_BYTES = 100 * 1024 * 1024;

/** @throws UNAVAILABLE if an active member does not answer */
export async function sharesOf(
  placement: Placement,
  members: readonly MemberView[],
  describe: (nodeId: string) => Promise<NodeView>,
): Promise<NodeShare[]> {
  const answers = await Promise.all(
    members
      .filter(({ status }) => status === 'active')
      .map(async (member) => ({ member, node: await describe(member.nodeId).catch(unanswered(member)) })),
  );
  const sizes = placement.map(() => 0);
  for (const { partition, sizeBytes } of answers.flatMap(({ node }) => node.replicas))
    sizes[partition] = Math.max(sizes[partition] ?? 0, sizeBytes);
  const sizeOf = (partitions: readonly number[]) => partitions.reduce((sum, one) => sum + sizes[one]!, 0);
  const planned = answers.map(({ member, node }) => {
    const held = new Set(node.replicas.map(({ partition }) => partition));
    const placed = [...placement.keys()].filter((one) => placement[one]!.includes(member.nodeId));
    return { member, node, placed, addedBytes: sizeOf(placed.filter((one) => !held.has(one))) };
  });
  return planned.map(({ member, node: { freeBytes = Number.POSITIVE_INFINITY }, placed, addedBytes }) => {
    // The nodes of one host may share a disk. A replica is copied before another one is deleted.
    const onHost = planned.filter((other) => hostOf(other.member) === hostOf(member));
    const neededBytes = onHost.reduce((sum, other) => sum + other.addedBytes, RESERVE_BYTES);
    return {
      nodeId: member.nodeId,
      address: member.addresses.client,
      partitions: placed.length,
      sizeBytes: sizeOf(placed),
      addedBytes,
      lackingBytes: addedBytes === 0 ? 0 : Math.max(0, neededBytes - freeBytes),
    };
  });
}

/** @throws INVALID_ARGUMENT, which no client retries */
export function checkRoom(shares: readonly NodeShare[]): void {
  const full = shares.find(({ lackingBytes }) => lackingBytes > 0);
  if (full === undefined) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `the upgrade moves replicas, and node ${shortId(full.nodeId)} lacks ` +
      `${sizeText(full.lackingBytes)} for its share. Nothing has changed. Make room there, or add nodes. ` +
      '`ringfold upgrade --check` lists the shares',
  );
}

function unanswered({ nodeId }: MemberView): (thrown: unknown) => never {
  return (thrown) => {
    const error = RingfoldError.from(thrown);
    if (error.code === 'CANCELLED') throw error;
    throw new RingfoldError(
      'UNAVAILABLE',
      `the upgrade moves replicas, and node ${shortId(nodeId)} does not say how much room it has: ${error.message}. ` +
        'Start that node, or drain it',
      { cause: error },
    );
  };
}
