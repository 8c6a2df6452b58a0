import type { DiskPosition } from './disk-history.js';
import type { GroupSet } from './group-set.js';
import type { Configuration, Message, ReplicaId } from './types.js';

/** Everything that a node sends to another node in one event loop turn. */
export interface PeerFrame<Payload> {
  readonly messages: readonly GroupMessage<Payload>[];
  readonly readProbe?: ReadProbe;
  readonly readConfirmation?: ReadConfirmation;
  readonly troubles: readonly ReplicaFailure[];
  readonly leaders: readonly LeaderUpdate[];
  readonly health?: HealthReport;
  readonly disks?: DiskReport;
}

/** What lets a node notice that its data directory is an old copy. */
export interface DiskReport {
  /** How far the sender's disk has come. */
  readonly own?: DiskPosition | null;
  /** The latest position that the receiver has announced to the sender. */
  readonly seen?: DiskPosition | null;
  /** The groups whose only voter is the receiver, as far as the sender knows. */
  readonly loneGroups?: GroupSet;
  /** The groups that the sender went on with when its directory was last found to be an old copy. */
  readonly keptGroups?: GroupSet;
}

/** What a node says about its own health, and about its links to the other members. */
export interface HealthReport {
  /** A random number that changes when the node restarts. */
  readonly processTag: number;
  /** The node should not lead. */
  readonly isSick: boolean;
  /** The node is sick only because its replicas are old copies, so new ones are the cure. */
  readonly needsReplicas?: boolean;
  /** Asks the receiver to probe its own disk, so that the two can be compared. */
  readonly isDiskInDoubt: boolean;
  /** How long a write to its disk takes at present. */
  readonly writeMs: number;
  /** The index of a cluster record since which it has seen no change of accounts or sessions. */
  readonly accountsIndex: number;
  /** The members from which it gets no frames. */
  readonly unheardNodeIds: readonly string[];
  /** The members that it does not vouch for: they are out of its reach, are sick, or send no reports. */
  readonly doubtedNodeIds: readonly string[];
  readonly clock?: ClockReport | undefined;
}

/** A reading of the sender's raw wall clock, for one receiver. */
export interface ClockReport {
  readonly wallMs: number;
  /** The `wallMs` of the last report that the sender has had from the receiver. 0 if it has had none. */
  readonly echoedWallMs: number;
  /** The time since that report arrived. */
  readonly heldMs: number;
  /** The sender lacks a reading of the receiver's clock, and asks for a report now. */
  readonly isAsking: boolean;
}

/** A message between two replicas of a group. */
export interface GroupMessage<Payload> {
  readonly group: number;
  readonly message: Message<Payload>;
  /** The receiver is a learner in the sender's configuration, so it may be created if it does not exist. */
  readonly isToLearner: boolean;
}

/** Asks whether the sender still leads these groups in these terms. */
export interface ReadProbe {
  readonly round: number;
  readonly groups: readonly { readonly group: number; readonly term: number }[];
}

/** The groups of a probe whose term is the same at the receiver. */
export interface ReadConfirmation {
  readonly round: number;
  readonly groups: readonly { readonly group: number; readonly replica: ReplicaId }[];
  /** For this long these replicas neither vote nor campaign. 0 if they promise nothing. */
  readonly promiseMs: number;
}

/** Reports a replica that cannot take part in its group. */
export interface ReplicaFailure {
  readonly group: number;
  readonly replica: ReplicaId;
  /** If true, the replica must be removed and added again under a new id. If false, it has already been removed. */
  readonly isQuarantined: boolean;
}

/** The leader of a group. An update with a higher (term, configurationIndex) is newer. */
export interface LeaderUpdate {
  readonly group: number;
  readonly term: number;
  readonly configurationIndex: number;
  /** Empty if there is no leader. */
  readonly leaderNodeId: string;
  readonly configuration: Configuration;
}
