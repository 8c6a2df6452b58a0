/**
 * `ringfold status` has three steps. This module collects what the nodes report, `findings.ts` derives problems and
 * warnings from that, and `status-text.ts` formats both. Only the first step makes calls. The console derives its
 * findings with the same code.
 */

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
import { shortId } from '../../core/short-id.js';
import { Semaphore } from '../../lib/async/semaphore.js';

const ASKED_AT_ONCE_MAX = 16;
/** The share of the deadline for asking a member directly. */
const DIRECT_SHARE = 1 / 4;

interface AskedMember {
  readonly member: MemberView;
  /** Undefined if the member was removed or did not answer. */
  readonly node: NodeView | undefined;
  /** Why it did not answer. */
  readonly error: RingfoldError | undefined;
}

/** A member and its own description. */
export interface MemberStatusView extends AskedMember {
  /** What its model lacks, compared with those of other members. Undefined if it did not answer. */
  readonly modelLacks: readonly ModelGap[] | undefined;
  /** What its model lacks, compared with members in the first step of a rollout. They do not write such data yet. */
  readonly modelAwaits?: readonly ModelGap[] | undefined;
  /** It is cut off from the others, and knows a lower feature level than the cluster's. */
  readonly hasMissedUpgrade?: boolean;
}

export interface ClusterStatus {
  readonly clusterId: string;
  /** The node that listed the members and partitions. */
  readonly nodeId: string;
  readonly replicationFactor: number;
  /** The level that all members may use. */
  readonly featureLevel: number;
  readonly members: readonly MemberStatusView[];
  readonly partitions: readonly PartitionView[];
  /** Absent: none was recorded. */
  readonly lastBackup?: LastBackup;
}

export interface StatusSource {
  /** Connected to the node that is asked about the cluster. */
  readonly admin: AdminClient;
  /** Connects to another node's control port. The caller closes the client. */
  connect(address: string): AdminClient | Promise<AdminClient>;
  /** For each call. The deadline includes connecting. */
  readonly callOptions: CallOptions & { readonly deadlineMs: number };
  /** The deadline for a member that is reported as failed, and so unlikely to answer. Default: the usual deadline. */
  readonly missedDeadlineMs?: number;
}

/**
 * Asks one node about the cluster, and then every member about itself. A member that does not answer is part of the
 * status, not an error.
 *
 * @throws RingfoldError if the first node does not answer, or the call is cancelled
 */
export async function askClusterStatus(source: StatusSource): Promise<ClusterStatus> {
  const status = await askThroughWellNode(source);
  const members = status.members.map(async (view) =>
    (await hasMissedUpgrade(view, status, source).catch(() => false))
      ? { ...view, hasMissedUpgrade: true }
      : view,
  );
  return { ...status, members: await Promise.all(members) };
}

/** A node below the previous level may get no link after the upgrade, so it can neither learn of it nor report its release. */
async function hasMissedUpgrade(
  { member, node }: MemberStatusView,
  { featureLevel }: ClusterStatus,
  { connect, callOptions }: StatusSource,
): Promise<boolean> {
  if (!node?.sicknesses?.some(({ cause }) => cause === 'cut_off') || node.database !== undefined)
    return false;
  const admin = await connect(member.addresses.control);
  try {
    const own = await admin.listMembers({
      ...callOptions,
      deadlineMs: callOptions.deadlineMs * DIRECT_SHARE,
    });
    return own.nodeId === member.nodeId && own.featureLevel < featureLevel;
  } finally {
    await admin.close();
  }
}

async function askThroughWellNode(source: StatusSource): Promise<ClusterStatus> {
  const status = await askThroughFirstNode(source);
  const unsteady = unsteadyIdsOf(status);
  const isDoubted = (view: MemberStatusView) => isSick(view) || unsteady.has(view.member.nodeId);
  const first = status.members.find(({ member }) => member.nodeId === status.nodeId);
  const well = status.members.find((view) => view.node !== undefined && !isDoubted(view));
  if (first === undefined || !isDoubted(first) || well === undefined) return status;
  // A sick node's lists may be stale. One that is cut off would even blame the others.
  return await withListsOf(well.member, status, source).catch(() => status);
}

export function unsteadyIdsOf({ members }: ClusterStatus): ReadonlySet<string> {
  return new Set(members.flatMap(({ node }) => node?.unsteadyNodeIds ?? []));
}

export function isSick({ node }: MemberStatusView): boolean {
  return (node?.sicknesses?.length ?? 0) > 0;
}

/** Returns the status according to another member. The descriptions that the members have given are kept. */
async function withListsOf(
  { nodeId, addresses }: MemberView,
  known: ClusterStatus,
  source: StatusSource,
): Promise<ClusterStatus> {
  const admin = await source.connect(addresses.control);
  try {
    const status = await askThroughFirstNode({ ...source, admin }, known.members);
    return status.nodeId === nodeId ? withFirstOf(known, status) : known;
  } finally {
    await admin.close();
  }
}

/** Keeps the node that was asked first. On PostgreSQL, the others forget a node that has lost both them and the database. */
function withFirstOf(known: ClusterStatus, status: ClusterStatus): ClusterStatus {
  const isFirst = ({ member }: MemberStatusView) => member.nodeId === known.nodeId;
  const first = known.members.find(isFirst);
  if (first?.node?.database === undefined || status.members.find(isFirst)?.node !== undefined) return status;
  const member: MemberView = { ...first.member, status: 'draining', leaders: 0, replicas: 0 };
  return { ...status, members: [...status.members.filter((view) => !isFirst(view)), { ...first, member }] };
}

async function askThroughFirstNode(
  { admin, connect, callOptions, missedDeadlineMs = callOptions.deadlineMs }: StatusSource,
  described: readonly AskedMember[] = [],
): Promise<ClusterStatus> {
  const [list, table] = await Promise.all([
    admin.listMembers(callOptions),
    admin.listPartitions(callOptions),
  ]);
  /** Ask the member directly. If it cannot be reached from here, ask through the first node. */
  const describe = async (member: MemberView) => {
    const { deadlineMs } = callOptions;
    const directMs = deadlineMs * DIRECT_SHARE;
    try {
      return await describeAt(connect, member, { ...callOptions, deadlineMs: directMs });
    } catch (thrown) {
      const { nodeId } = member;
      const passedOn = { ...callOptions, nodeId, deadlineMs: deadlineMs - directMs };
      const node = await admin.describeNode(passedOn).catch((failure: unknown) => {
        // Without accounts, every member on another machine refuses the direct call, so that refusal explains nothing.
        if (RingfoldError.from(thrown).details.hasNoAccounts !== undefined) throw failure;
      });
      // `ringfold status` also serves old clusters, whose nodes may ignore `nodeId` and describe themselves.
      if (node?.nodeId === nodeId) return node;
      throw thrown;
    }
  };
  const members = await askMembers(list.members, async (member) => {
    const known = described.find(({ node }) => node?.nodeId === member.nodeId)?.node;
    if (known !== undefined) return known;
    // Ask the first node over the open connection. Its advertised address may be unreachable from here.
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

/** @throws UNAVAILABLE also if another node answers, as happens when a remote node advertises a loopback address */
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
    throw new RingfoldError('UNAVAILABLE', `at ${control} another node answers: ${shortId(node.nodeId)}`);
  } finally {
    await admin.close();
  }
}

/**
 * Adds what each member's model lacks. It compares only distinct models, because a large cluster usually has just one.
 */
function withModelGaps(members: readonly AskedMember[]): MemberStatusView[] {
  const keyOf = ({ node }: AskedMember) => JSON.stringify([node?.model, isInStepOne(node)]);
  const distinct = new Map(members.map((view) => [keyOf(view), view.node]));
  const gaps = new Map([...distinct].map(([key, own]) => [key, gapsOf(own, [...distinct.values()])]));
  return members.map((view) => ({ ...view, ...gaps.get(keyOf(view))! }));
}

/**
 * Returns what a node's model lacks. It ignores the differences that a rollout causes: a node in the first step has the
 * previous model's stages, and the views of both models.
 */
function gapsOf(own: NodeView | undefined, nodes: readonly (NodeView | undefined)[]) {
  const gapsTo = (others: typeof nodes) =>
    gapsAmong(
      own?.model ?? [],
      others.map((node) => node?.model ?? []),
    );
  const lacks = gapsTo(nodes.filter((node) => !isInStepOne(node)));
  const awaits = gapsTo(nodes.filter(isInStepOne));
  return {
    modelLacks: lacks?.filter(({ stage }) => stage === undefined || !isInStepOne(own)),
    modelAwaits: awaits?.filter(
      ({ stage, index, projection }) => (stage ?? index ?? projection) === undefined,
    ),
  };
}

function isInStepOne(node: NodeView | undefined): boolean {
  return node?.modelStatus?.hasPrevious === true;
}

function gapsAmong(own: ModelSummary, models: readonly ModelSummary[]): ModelGap[] | undefined {
  if (own.length === 0) return undefined;
  const gaps = models.flatMap((other) => modelGaps(own, other));
  return [...new Map(gaps.map((gap) => [JSON.stringify(gap), gap])).values()];
}
