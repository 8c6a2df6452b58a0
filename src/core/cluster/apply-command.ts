import { byName } from '../../lib/collections/by-name.js';
import type { AccessCommand } from '../access/access-admin.js';
import { addableAccounts, changedAccounts, restoredAccounts } from '../access/change-accounts.js';
import { changedSessions, endsAllSessions, type SessionCommand } from '../access/session-record.js';
import { RingfoldError } from '../errors.js';
import { FEATURE_LEVELS } from '../feature-levels.js';
import { equalKeyRanges } from '../key-range.js';
import { shortId } from '../short-id.js';
import { byNodeId } from './by-node-id.js';
import { withReplicaMoved, withSplitBegun, withSplitFinished } from './change-partitions.js';
import { whatIsWrongWith } from './check-command.js';
import type { ClusterRecord, Member, MemberStatus } from './cluster-record.js';
import { CLUSTER_LIMITS, type ClusterCommand, type MemberProfile } from './commands.js';
import { refusalOf } from './model-refusal.js';
import {
  isSameModel,
  type ModelDeclaration,
  NO_MODEL,
  withAgreedGuards,
  withDeclaration,
  withRestoredDefinitions,
} from './recorded-model.js';

/** From this level on, a restore adds the backup's accounts. Older logs are replayed, and must give the same record. */
const ADDED_ACCOUNTS_LEVEL = 12;

export type ClusterCommandOutcome =
  /** The command was accepted, even if it changed nothing. */
  { readonly kind: 'done' } | { readonly kind: 'refused'; readonly error: RingfoldError };

export interface AppliedClusterCommand {
  /** The record after the command: the same object if nothing changed, and undefined until a cluster is founded. */
  readonly record: ClusterRecord | undefined;
  readonly outcome: ClusterCommandOutcome;
}

/**
 * The cluster group's state machine. Every member applies the same commands in the same order and gets the same record.
 * Any command is either applied or refused, and repeating one is harmless.
 *
 * @param record undefined before the first `found`
 * @param index the index of the command's entry
 */
export function applyClusterCommand(
  record: ClusterRecord | undefined,
  command: ClusterCommand,
  index: number,
): AppliedClusterCommand {
  const changed = whatIsWrongWith(command) ?? changeOf(record, command, index);
  if (changed instanceof RingfoldError) return { record, outcome: { kind: 'refused', error: changed } };
  return { record: changed, outcome: { kind: 'done' } };
}

type Change = ClusterRecord | RingfoldError;

function changeOf(record: ClusterRecord | undefined, command: ClusterCommand, index: number): Change {
  if (command.kind === 'found') {
    if (record === undefined) return founded(command, index);
    return record.clusterId === command.clusterId ? record : refusal(`cluster ${record.clusterId} exists`);
  }
  if (record === undefined) return refusal(`\`${command.kind}\` came before the cluster was founded`);
  switch (command.kind) {
    case 'join': {
      const next = joined(record, command.member, index);
      if (next instanceof RingfoldError || command.model === undefined) return next;
      return withModel(next, command.member.nodeId, command.model, index);
    }
    case 'update_member':
      return updated(record, command.member, index);
    case 'set_replication_factor':
      if (record.replicationFactor === command.replicationFactor) return record;
      return { ...record, index, replicationFactor: command.replicationFactor };
    case 'raise_feature_level':
      return withFeatureLevel(record, command.featureLevel, index);
    case 'begin_split':
      return withSplitBegun(record, command, index);
    case 'finish_split':
      return withSplitFinished(record, command, index);
    case 'move_replica':
      return withReplicaMoved(record, command, index);
    case 'finish_restore':
      return withRestore(record, command, index);
    case 'record_backup':
      return { ...record, index, lastBackup: command.backup };
    case 'declare_model':
      return withModel(record, command.nodeId, command.model, index);
    case 'record_folds':
      return record;
    case 'change_access':
      return withAccess(record, command, index);
    case 'set_session_key':
    case 'sign_out':
      return withSessions(record, command, index);
    default:
      return withStatus(record, command, index);
  }
}

function founded(command: Extract<ClusterCommand, { kind: 'found' }>, index: number): Change {
  const { clusterId, featureLevel, replicationFactor, partitionCount, member } = command;
  if (member.featureLevelMax < featureLevel) return tooOld(member, featureLevel);
  return {
    clusterId,
    index,
    featureLevel,
    replicationFactor,
    partitions: equalKeyRanges(partitionCount),
    foundedPartitionCount: partitionCount,
    splits: [],
    moves: [],
    accounts: [],
    members: [newMember(member, index)],
  };
}

function joined(record: ClusterRecord, profile: MemberProfile, index: number): Change {
  if (memberOf(record, profile.nodeId) !== undefined) return updated(record, profile, index);
  if (profile.featureLevelMax < record.featureLevel) return tooOld(profile, record.featureLevel);
  if (record.members.length >= CLUSTER_LIMITS.membersMax) {
    return new RingfoldError(
      'RESOURCE_EXHAUSTED',
      `a cluster knows at most ${CLUSTER_LIMITS.membersMax} nodes in its life, those that were removed included; ` +
        'let nodes come back with their data directory instead of as new ones',
    );
  }
  const members = [...record.members, newMember(profile, index)].sort(byNodeId);
  return { ...record, index, members };
}

function updated(record: ClusterRecord, profile: MemberProfile, index: number): Change {
  const member = memberOf(record, profile.nodeId);
  if (member === undefined) return unknown(record, profile.nodeId);
  if (member.status === 'removed') return removedForGood(member);
  if (profile.featureLevelMax < record.featureLevel) return tooOld(profile, record.featureLevel);
  return withMember(record, { ...member, ...copyOf(profile) }, index);
}

function withFeatureLevel(record: ClusterRecord, featureLevel: number, index: number): Change {
  if (featureLevel === record.featureLevel) return record;
  if (featureLevel < record.featureLevel) {
    return refusal(
      `the feature level is ${record.featureLevel} and is never lowered, not to ${featureLevel} either`,
    );
  }
  // Dead members do not block the upgrade. One with older software is refused when it returns.
  const tooOldMember = record.members.find(
    ({ status, featureLevelMax }) =>
      (status === 'active' || status === 'draining') && featureLevelMax < featureLevel,
  );
  return tooOldMember === undefined ? { ...record, index, featureLevel } : tooOld(tooOldMember, featureLevel);
}

function withModel(record: ClusterRecord, nodeId: string, declared: ModelDeclaration, index: number): Change {
  if (record.featureLevel < FEATURE_LEVELS.recordedModel) return record;
  const before = record.model ?? NO_MODEL;
  const refused = refusalOf(before, declared);
  if (refused !== undefined) return refused;
  const model = withAgreedGuards(
    withDeclaration(before, nodeId, declared),
    record.members,
    before.members.length,
  );
  return isSameModel(before, model) ? record : { ...record, index, model };
}

function withAccess(record: ClusterRecord, command: AccessCommand, index: number): Change {
  try {
    const accounts = changedAccounts(record.accounts, command);
    const { sessions: _, ...withoutKey } = record;
    return { ...(endsAllSessions(command.change, accounts) ? withoutKey : record), index, accounts };
  } catch (thrown) {
    if (thrown instanceof RingfoldError) return thrown;
    throw thrown;
  }
}

function withSessions(record: ClusterRecord, command: SessionCommand, index: number): Change {
  const sessions = changedSessions(record.sessions, command);
  if (sessions instanceof RingfoldError) return sessions;
  return sessions === record.sessions ? record : { ...record, index, sessions };
}

function withRestore(
  record: ClusterRecord,
  { restoreId, atMs, origins, model, accounts: given }: Extract<ClusterCommand, { kind: 'finish_restore' }>,
  index: number,
): Change {
  if (record.restore?.restoreId === restoreId) return record;
  const hasTakenAccounts = record.accounts.length === 0 && given.length > 0;
  try {
    const mayAdd = !hasTakenAccounts && given.length > 0 && record.featureLevel >= ADDED_ACCOUNTS_LEVEL;
    const added = mayAdd ? addableAccounts(record.accounts, given) : [];
    const accounts = hasTakenAccounts ? restoredAccounts(given) : [...record.accounts, ...added].sort(byName);
    // Restored accounts must not revive sessions. The next sign-in creates a new key.
    const { sessions: _sessions, ...kept } = record;
    const restore = {
      restoreId,
      atMs,
      hasTakenAccounts,
      ...(added.length > 0 && { addedAccounts: added.map(({ name }) => name) }),
    };
    const restored = { ...kept, index, accounts, origins, restore };
    if (model === undefined || record.featureLevel < FEATURE_LEVELS.recordedModel) return restored;
    return { ...restored, model: withRestoredDefinitions(record.model ?? NO_MODEL, model.definitions) };
  } catch (thrown) {
    if (thrown instanceof RingfoldError) return thrown;
    throw thrown;
  }
}

type StatusCommand = Exclude<Extract<ClusterCommand, { readonly nodeId: string }>, { kind: 'declare_model' }>;

function withStatus(record: ClusterRecord, command: StatusCommand, index: number): Change {
  const member = memberOf(record, command.nodeId);
  if (member === undefined) return unknown(record, command.nodeId);
  const status = STATUS_AFTER[command.kind][member.status];
  if (status === undefined) return statusRefusal(command, member);
  if (status === 'active' && member.featureLevelMax < record.featureLevel) {
    return tooOld(member, record.featureLevel);
  }
  const isLastActive = !record.members.some((other) => other !== member && other.status === 'active');
  if (member.status === 'active' && status !== 'active' && isLastActive) {
    return refusal(
      `node ${shortId(member.nodeId)} is the only active node. Add another one first, to take over its data`,
    );
  }
  return withMember(record, { ...member, status }, index);
}

/** The new status by command and previous status. Undefined means that the command is refused. */
const STATUS_AFTER: Record<StatusCommand['kind'], Record<MemberStatus, MemberStatus | undefined>> = {
  // Draining a dead member means that it is not expected back. It is removed as soon as it holds nothing.
  drain: { active: 'draining', draining: 'draining', dead: 'draining', removed: undefined },
  undrain: { active: 'active', draining: 'active', dead: undefined, removed: undefined },
  mark_dead: { active: 'dead', draining: 'dead', dead: 'dead', removed: undefined },
  mark_alive: { active: 'active', draining: 'draining', dead: 'active', removed: undefined },
  remove: { active: undefined, draining: 'removed', dead: 'removed', removed: 'removed' },
};

function statusRefusal({ kind }: StatusCommand, member: Member): RingfoldError {
  if (member.status === 'removed') return removedForGood(member);
  if (kind === 'remove')
    return refusal(`node ${shortId(member.nodeId)} is ${member.status}: drain it before it is removed`);
  return refusal(
    `node ${shortId(member.nodeId)} is dead, and other nodes replace it: \`${kind}\` is not possible`,
  );
}

function withMember(record: ClusterRecord, member: Member, index: number): ClusterRecord {
  const before = memberOf(record, member.nodeId)!;
  if (isSameMember(before, member)) return record;
  return { ...record, index, members: record.members.map((other) => (other === before ? member : other)) };
}

function isSameMember(one: Member, other: Member): boolean {
  return (
    one.status === other.status &&
    one.zone === other.zone &&
    one.featureLevelMax === other.featureLevelMax &&
    one.addresses.client === other.addresses.client &&
    one.addresses.control === other.addresses.control &&
    one.addresses.peer === other.addresses.peer
  );
}

function newMember(profile: MemberProfile, index: number): Member {
  return { ...copyOf(profile), status: 'active', joinedAtIndex: index };
}

/** Copies only the known fields, so the caller cannot change the record later. */
function copyOf({ nodeId, addresses, zone, featureLevelMax }: MemberProfile): MemberProfile {
  const { client, control, peer } = addresses;
  return { nodeId, addresses: { client, control, peer }, zone, featureLevelMax };
}

function memberOf(record: ClusterRecord, nodeId: string): Member | undefined {
  return record.members.find((member) => member.nodeId === nodeId);
}

function unknown(record: ClusterRecord, nodeId: string): RingfoldError {
  return refusal(`cluster ${record.clusterId} has no node ${nodeId}`);
}

function removedForGood({ nodeId }: Member): RingfoldError {
  return refusal(
    `node ${shortId(nodeId)} was removed for good; start it with an empty data directory to join as a new node`,
  );
}

function tooOld({ nodeId }: MemberProfile, featureLevel: number): RingfoldError {
  return refusal(
    `the software of node ${shortId(nodeId)} is too old for feature level ${featureLevel}; upgrade it first`,
  );
}

function refusal(message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message);
}
