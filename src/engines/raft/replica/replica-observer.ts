import type { Entry, HardState } from '../../../core/raft/types.js';
import type { Command } from './command.js';

/** Lets simulations observe what replicas do. */
export interface ReplicaObserver {
  /** A replica was opened with this durable state. */
  restored(group: number, replicaId: number, hardState: HardState, lastIndex: number): void;
  /** A replica whose addition was undone is removed. Its messages before this term had no effect. */
  undone(group: number, replicaId: number, term: number): void;
  /** An entry is durably applied. The outcome is undefined unless the entry is a command. */
  applied(group: number, replicaId: number, entry: Entry<Command<unknown>>, outcome: unknown): void;
}
