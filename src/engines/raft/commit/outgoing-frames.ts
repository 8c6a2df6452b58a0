import { type EncodedPayload, encodePeerFrame } from '../../../codec/peer-frame.js';
import type {
  DiskReport,
  GroupMessage,
  HealthReport,
  LeaderUpdate,
  PeerFrame,
  ReadConfirmation,
  ReadProbe,
  ReplicaFailure,
} from '../../../core/raft/frame.js';
import type { Clock } from '../../../ports/clock.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';

export interface OutgoingFramesOptions {
  clock: Clock;
  peers: PeerTransport;
  /** Called as a frame is sent, so that the report covers every batch that the frame's messages rest on. */
  diskReportFor: (nodeId: string) => DiskReport | undefined;
}

/** Entries beyond this size go into another frame. A single message may be larger. */
export const FRAME_SIZE_BYTES_MAX = 1024 * 1024;

interface Draft {
  /** The draft waits for the next heartbeat, unless an urgent message joins it. */
  isPatient: boolean;
  messages: GroupMessage<EncodedPayload>[];
  entriesSizeBytes: number;
  readProbe?: ReadProbe;
  readConfirmation?: ReadConfirmation;
  troubles: ReplicaFailure[];
  leaders: LeaderUpdate[];
  health?: HealthReport;
  disks?: DiskReport;
}

/** Collects the outgoing messages of one event loop turn into one frame per node, across all groups. */
export class OutgoingFrames {
  private readonly options: OutgoingFramesOptions;
  /** The next frame for each node. A sent frame's key stays, because deleting from a map makes long-lived garbage. */
  private readonly drafts = new Map<string, Draft | undefined>();
  private readonly unsentListeners: ((message: GroupMessage<EncodedPayload>) => void)[] = [];
  private isScheduled = false;
  private isHeld = false;

  constructor(options: OutgoingFramesOptions) {
    this.options = options;
  }

  /** Calls `listener` with each message whose frame could not be queued, because its node is unreachable. */
  followUnsent(listener: (message: GroupMessage<EncodedPayload>) => void): void {
    this.unsentListeners.push(listener);
  }

  message(nodeId: string, message: GroupMessage<EncodedPayload>): void {
    // A leader needs a response only within an election timeout, so it can travel with this node's own heartbeats.
    const draft =
      message.message.kind === 'heartbeat_response' ? this.patientDraft(nodeId) : this.draft(nodeId);
    const sizeBytes = entriesSizeBytes(message);
    if (draft.entriesSizeBytes + sizeBytes > FRAME_SIZE_BYTES_MAX && draft.messages.length > 0) {
      this.sendDraft(nodeId);
      this.message(nodeId, message);
      return;
    }
    draft.messages.push(message);
    draft.entriesSizeBytes += sizeBytes;
  }

  readProbe(nodeId: string, probe: ReadProbe): void {
    this.draft(nodeId).readProbe = probe;
  }

  readConfirmation(nodeId: string, confirmation: ReadConfirmation): void {
    // A frame holds one confirmation, and each probe needs its own.
    if (this.draft(nodeId).readConfirmation !== undefined) this.sendDraft(nodeId);
    this.draft(nodeId).readConfirmation = confirmation;
  }

  failure(nodeId: string, failure: ReplicaFailure): void {
    this.draft(nodeId).troubles.push(failure);
  }

  leaders(nodeId: string, updates: readonly LeaderUpdate[]): void {
    this.draft(nodeId).leaders.push(...updates);
  }

  health(nodeId: string, report: HealthReport): void {
    this.draft(nodeId).health = report;
  }

  /** Releases the drafts that waited for this node's heartbeats. */
  beat(): void {
    for (const [nodeId, draft] of this.drafts) {
      if (draft === undefined) this.drafts.delete(nodeId);
      else this.draft(nodeId);
    }
  }

  /** Keeps the drafts until the next `flush`, which the caller must not delay for more than a turn. */
  hold(): void {
    this.isHeld = true;
  }

  /** Sends the urgent drafts now instead of in the next turn. Returns whether there were any. */
  flush(): boolean {
    this.isHeld = false;
    let hasSent = false;
    for (const [nodeId, draft] of this.drafts) {
      if (draft === undefined || draft.isPatient) continue;
      this.sendDraft(nodeId);
      hasSent = true;
    }
    return hasSent;
  }

  private draft(nodeId: string): Draft {
    const draft = this.patientDraft(nodeId);
    if (draft.isPatient) {
      draft.isPatient = false;
      this.schedule();
    }
    return draft;
  }

  private patientDraft(nodeId: string): Draft {
    let draft = this.drafts.get(nodeId);
    if (draft === undefined) {
      draft = { isPatient: true, messages: [], entriesSizeBytes: 0, troubles: [], leaders: [] };
      this.drafts.set(nodeId, draft);
    }
    return draft;
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.options.clock.defer(() => {
      this.isScheduled = false;
      if (!this.isHeld) this.flush();
    });
  }

  private sendDraft(nodeId: string): void {
    const draft = this.drafts.get(nodeId);
    if (draft === undefined) return;
    this.drafts.set(nodeId, undefined);
    draft.disks = this.options.diskReportFor(nodeId);
    const frame: PeerFrame<EncodedPayload> = draft;
    if (this.options.peers.send(nodeId, encodePeerFrame(frame))) return;
    for (const listener of this.unsentListeners) for (const message of draft.messages) listener(message);
  }
}

function entriesSizeBytes({ message }: GroupMessage<EncodedPayload>): number {
  if (message.kind !== 'append_request') return 0;
  return message.entries.reduce(
    (sum, entry) => sum + (entry.kind === 'command' ? entry.payload.encoded.length : 0),
    0,
  );
}
