import type { Raft } from '../consensus/raft.js';

/** The Raft state whose changes are reported to listeners. */
export type RaftStatus = Pick<
  Raft<unknown>,
  'role' | 'term' | 'leader' | 'configuration' | 'isConfigurationPending' | 'hasCommittedInTerm'
>;

export function raftStatusOf(raft: RaftStatus): RaftStatus {
  const { role, term, leader, configuration, isConfigurationPending, hasCommittedInTerm } = raft;
  return { role, term, leader, configuration, isConfigurationPending, hasCommittedInTerm };
}

export function isSameStatus(seen: RaftStatus, raft: RaftStatus): boolean {
  return (
    seen.role === raft.role &&
    seen.term === raft.term &&
    seen.leader === raft.leader &&
    seen.configuration === raft.configuration &&
    seen.isConfigurationPending === raft.isConfigurationPending &&
    seen.hasCommittedInTerm === raft.hasCommittedInTerm
  );
}
