/** Majority arithmetic. An empty configuration has no quorum. */
import type { ReplicaId } from '../../../core/raft/types.js';

export function quorumSize(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/**
 * Returns the highest index that a majority has reached. Sorts `indexes`, one per voter, in place. It uses insertion
 * sort because voters are few and this runs on every acknowledgement.
 */
export function indexOnQuorum(indexes: number[]): number {
  if (indexes.length === 0) return 0;
  for (let at = 1; at < indexes.length; at++) {
    const index = indexes[at]!;
    let hole = at;
    for (; hole > 0 && indexes[hole - 1]! < index; hole--) indexes[hole] = indexes[hole - 1]!;
    indexes[hole] = index;
  }
  return indexes[quorumSize(indexes.length) - 1]!;
}

/** Whether these replicas include a majority of the voters. Duplicates and non-voters are ignored. */
export function isQuorumOf(voters: readonly ReplicaId[], replicaIds: Iterable<ReplicaId>): boolean {
  const present = new Set(replicaIds);
  const count = voters.filter((voter) => present.has(voter)).length;
  return voters.length > 0 && count >= quorumSize(voters.length);
}

export type VoteResult = 'won' | 'lost' | 'pending';

/** The responses in one round of votes. A replica's first response stands. */
export class VoteCount {
  private readonly answers = new Map<ReplicaId, boolean>();

  record(from: ReplicaId, isGranted: boolean): void {
    if (!this.answers.has(from)) this.answers.set(from, isGranted);
  }

  /** Counts only the responses of the given voters. */
  result(voters: readonly ReplicaId[]): VoteResult {
    const granted = voters.filter((voter) => this.answers.get(voter) === true).length;
    const refused = voters.filter((voter) => this.answers.get(voter) === false).length;
    const needed = quorumSize(voters.length);
    if (voters.length > 0 && granted >= needed) return 'won';
    return voters.length - refused < needed ? 'lost' : 'pending';
  }
}
