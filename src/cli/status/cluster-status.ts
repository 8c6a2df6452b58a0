import type {
  AdminClient,
  LastBackup,
  MemberView,
  NodeView,
  PartitionView,
} from '../../client/admin-types.js';
import type { CallOptions } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { type ModelGap, type ModelSummary, modelGaps } from '../../core/model/model-summary.js';
import { Semaphore } from '../../lib/semaphore.js';

/** Members that are asked at a time. */
const ASKED_AT_ONCE_MAX = 16;
/** Of the deadline, for an answer from the member itself. */
const DIRECT_SHARE = 1 / 4;

interface AskedMember {
  readonly member: MemberView;
  /** Undefined: it was not asked (it has been removed), or did not answer. */
  readonly node: NodeView | undefined;
  /** Why it did not answer. */
  readonly error: RingfoldError | undefined;
}

/** A member, and what it said of itself when it was asked. */
export interface MemberStatusView extends AskedMember {
  /** What the models of others have and its own lacks. Undefined: it did not answer, or its version does not say. */
  readonly modelLacks: readonly ModelGap[] | undefined;
}

export interface ClusterStatus {
  readonly clusterId: string;
  /** Who told of the members and partitions. */
  readonly nodeId: string;
  readonly replicationFactor: number;
  /** What all members may use; 0: an older node was asked, which does not say. */
  readonly featureLevel: number;
  readonly members: readonly MemberStatusView[];
  readonly partitions: readonly PartitionView[];
  /** Absent: none was recorded. */
  readonly lastBackup?: LastBackup;
}

export interface StatusSource {
  /** Of the node that is asked about the cluster. */
  readonly admin: AdminClient;
  /** Connects to another one's control port; the caller of this closes it. */
  connect(address: string): AdminClient | Promise<AdminClient>;
  /** For each question; the deadline also bounds the connecting. */
  readonly callOptions: CallOptions & { readonly deadlineMs: number };
  /** For a member that the others miss: it is likely to be asked in vain. Default: as for all. */
  readonly missedDeadlineMs?: number;
}

/**
 * Asks one node about the cluster, and then every member about itself. A member that does not answer is part of the
 * status, not an error.
 *
 * @throws RingfoldError when the first node does not answer, or the asking is cancelled
 */
export async function askClusterStatus({
  admin,
  connect,
  callOptions,
  missedDeadlineMs = callOptions.deadlineMs,
}: StatusSource): Promise<ClusterStatus> {
  const [list, table] = await Promise.all([
    admin.listMembers(callOptions),
    admin.listPartitions(callOptions),
  ]);
  /** By itself, or, where its address is out of reach from here, by way of the first node. */
  const describe = async (member: MemberView) => {
    const { deadlineMs } = callOptions;
    const directMs = deadlineMs * DIRECT_SHARE;
    try {
      return await describeAt(connect, member, { ...callOptions, deadlineMs: directMs });
    } catch (thrown) {
      const { nodeId } = member;
      const passedOn = { ...callOptions, nodeId, deadlineMs: deadlineMs - directMs };
      const node = await admin.describeNode(passedOn).catch(() => undefined);
      // An earlier version describes itself.
      if (node?.nodeId === nodeId) return node;
      throw thrown;
    }
  };
  const members = await askMembers(list.members, (member) => {
    // Where it says it is may be out of reach from here; but here it has just answered.
    if (member.nodeId === list.nodeId) return admin.describeNode(callOptions);
    if (member.health !== 'failed') return describe(member);
    return describeAt(connect, member, { ...callOptions, deadlineMs: missedDeadlineMs });
  });
  const { clusterId, nodeId, replicationFactor, featureLevel, lastBackup } = list;
  const { partitions } = table;
  return { clusterId, nodeId, replicationFactor, featureLevel, lastBackup, partitions, members };
}

/** Asks every member about itself, a few at a time. @throws CANCELLED */
export async function askMembers(
  members: readonly MemberView[],
  describe: (member: MemberView) => Promise<NodeView>,
): Promise<MemberStatusView[]> {
  const permits = new Semaphore(ASKED_AT_ONCE_MAX);
  const asked = members.map((member) => permits.run(() => askMember(member, () => describe(member))));
  return withModelGaps(await Promise.all(asked));
}

async function askMember(member: MemberView, ask: () => Promise<NodeView>): Promise<AskedMember> {
  if (member.status === 'removed') return { member, node: undefined, error: undefined };
  try {
    return { member, node: await ask(), error: undefined };
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code === 'CANCELLED') throw error;
    return { member, node: undefined, error };
  }
}

/** @throws UNAVAILABLE also when another node is there, as at the loopback address of a node on another machine */
async function describeAt(
  connect: StatusSource['connect'],
  { nodeId, addresses: { control } }: MemberView,
  { signal, deadlineMs }: StatusSource['callOptions'],
): Promise<NodeView> {
  const endsAtMs = performance.now() + deadlineMs;
  const admin = await connect(control);
  try {
    const node = await admin.describeNode({
      signal,
      deadlineMs: Math.max(1, endsAtMs - performance.now()),
    });
    if (node.nodeId === nodeId) return node;
    throw new RingfoldError('UNAVAILABLE', `at ${control} another node answers: ${node.nodeId}`);
  } finally {
    await admin.close();
  }
}

/** Compares different models only: a large cluster as a rule has one. */
function withModelGaps(members: readonly AskedMember[]): MemberStatusView[] {
  const models = new Map(members.map(({ node }) => [JSON.stringify(node?.model), node?.model ?? []]));
  const gaps = new Map([...models].map(([key, own]) => [key, gapsAmong(own, [...models.values()])]));
  return members.map((view) => ({ ...view, modelLacks: gaps.get(JSON.stringify(view.node?.model)) }));
}

function gapsAmong(own: ModelSummary, models: readonly ModelSummary[]): ModelGap[] | undefined {
  if (own.length === 0) return undefined;
  const gaps = models.flatMap((other) => modelGaps(own, other));
  return [...new Map(gaps.map((gap) => [JSON.stringify(gap), gap])).values()];
}
