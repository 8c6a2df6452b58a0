import type { RingfoldError } from '../../../core/errors.js';
import type { Message } from '../../../core/raft/types.js';
import { markOf } from '../../../core/stream/term-marks.js';
import type { Logger } from '../../../ports/logger.js';
import type { ProposeOptions } from '../../../ports/partition-log.js';
import type { Random } from '../../../ports/random.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import type { OutgoingFrames } from '../commit/outgoing-frames.js';
import type { ReadRounds } from '../commit/read-index-rounds.js';
import type { LeaseHolder } from '../commit/read-leases.js';
import type { Raft } from '../consensus/raft.js';
import { CLUSTER_GROUP } from '../group-ids.js';
import type { Command } from './command.js';
import type { FailedReads } from './reopen-after-failed-read.js';
import type { ReplicaObserver } from './replica-observer.js';

export interface LogHostOptions {
  cluster: KnownCluster;
  frames: OutgoingFrames;
  rounds: ReadRounds;
  failedReads: FailedReads;
  random: Random;
  logger: Logger;
  observer?: ReplicaObserver;
}

interface HostedLog {
  readonly group: number;
  readonly raft: Pick<Raft<unknown>, 'configuration' | 'replicaId'> & LeaseHolder;
}

/** Connects the logs of a node to everything outside their groups: other nodes, read rounds and listeners. */
export class LogHost {
  readonly observer: ReplicaObserver | undefined;
  private readonly options: LogHostOptions;
  /** The node that each replica last sent from, by group and replica. An empty replica has no configuration to look in. */
  private readonly senders = new Map<number, Map<number, string>>();
  private readonly listeners: ((group: number) => void)[] = [];

  constructor(options: LogHostOptions) {
    this.options = options;
    this.observer = options.observer;
  }

  send({ group, raft }: HostedLog, message: Message<Command<unknown>>): void {
    const known = raft.configuration.replicas.find(({ id }) => id === message.to);
    const nodeId = known?.nodeId ?? this.senders.get(group)?.get(message.to);
    if (nodeId === undefined || nodeId === this.options.cluster.nodeId) return;
    if (group !== CLUSTER_GROUP && this.options.cluster.isOutdated(nodeId)) return;
    this.options.frames.message(nodeId, { group, message, isToLearner: known?.role === 'learner' });
  }

  recordSender(group: number, replicaId: number, nodeId: string): void {
    let senders = this.senders.get(group);
    if (senders === undefined) {
      senders = new Map();
      this.senders.set(group, senders);
    }
    senders.set(replicaId, nodeId);
  }

  /** Resolves when a quorum has confirmed, after this call, that the local replica leads the group in this term. */
  confirmLeadership(group: number, term: number, caller?: ProposeOptions): Promise<void> {
    return this.options.rounds.confirm(group, term, caller);
  }

  /** Whether a lease proves that the local replica leads its group now. Using a lease keeps it renewed. */
  useLease({ group, raft }: HostedLog): boolean {
    return this.options.rounds.leases.use(group, raft);
  }

  notOwner(group: number): RingfoldError {
    return this.options.cluster.notOwner(group);
  }

  /** Returns the term mark for a new term. */
  newMark(): number {
    return markOf(this.options.random.uuid());
  }

  follow(listener: (group: number) => void): void {
    this.listeners.push(listener);
  }

  /** Reports that the group's role, term, leader or configuration has changed or has been committed. */
  onChange(group: number): void {
    for (const listener of this.listeners) listener(group);
  }

  /** Reports that a log cannot continue: a read failed, its rows are damaged, or it met an unknown kind of entry. */
  onStopped({ group, raft }: HostedLog, error: RingfoldError): void {
    const { logger, failedReads } = this.options;
    logger.error({ group, replica: raft.replicaId }, `a replica has stopped: ${error.message}`);
    if (error.code === 'STORAGE_FAILED') failedReads.retryLater(group);
  }
}
