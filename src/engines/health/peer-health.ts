import type { HealthReport } from '../../core/raft/frame.js';

/** A node that reports its health is silent after this many intervals without a frame. */
const SILENT_INTERVALS = 2.5;
/** A report is believed for this long. A node without one is silent only after this long, because it may have just started. */
export const UNKNOWN_INTERVALS = 8;
/** A node's complaint that it does not hear this one counts after this long. After a pause here, it ends sooner. */
const COMPLAINT_INTERVALS = 1.5;
/** A node can vouch for another only if its own last frame is this recent. */
const WITNESS_INTERVALS = 1.5;
/** A node is unsteady after this many failures, until it has been well for `STEADY_INTERVALS` in a row. */
const UNSTEADY_FAILURES = 3;
const STEADY_INTERVALS = 50;

/** What this node knows about the health of one other member. All ages are in health intervals. */
export class PeerHealth {
  readonly nodeId: string;
  readonly #ownNodeId: string;
  #report: HealthReport | undefined;
  #reportAge = 0;
  #frameAge = 0;
  #complaintAge = 0;
  #wellAge = 0;
  #processTag: number | undefined;
  #failures = 0;
  /** The failure in progress. It is excused if this node may be the cause, or has never seen the member well. */
  #failure: 'counted' | 'excused' | undefined = 'excused';
  /** For how long other nodes have vouched for the member while this one does not reach it. */
  brokenLinkAge = 0;

  constructor(nodeId: string, ownNodeId: string) {
    this.nodeId = nodeId;
    this.#ownNodeId = ownNodeId;
  }

  /** Undefined if the member has sent none lately. It then counts as well. */
  get report(): HealthReport | undefined {
    return this.#report;
  }

  get isSick(): boolean {
    return this.#report?.isSick === true;
  }

  get isSilent(): boolean {
    return this.#frameAge >= (this.#report === undefined ? UNKNOWN_INTERVALS : SILENT_INTERVALS);
  }

  /** Whether the member's last report says that it does not hear this node. */
  get complains(): boolean {
    return this.#report?.unheardNodeIds.includes(this.#ownNodeId) === true;
  }

  /** Whether the member keeps saying that it does not hear this node. */
  get isDeaf(): boolean {
    return this.#complaintAge >= COMPLAINT_INTERVALS;
  }

  /** Whether frames pass in both directions. */
  get isReached(): boolean {
    return !this.isSilent && !this.isDeaf;
  }

  get isWell(): boolean {
    return this.isReached && !this.isSick;
  }

  /** Whether its report says how other members are at present. */
  get isWitness(): boolean {
    return this.isWell && this.#report !== undefined && this.#frameAge < WITNESS_INTERVALS;
  }

  get isUnsteady(): boolean {
    return this.#failures >= UNSTEADY_FAILURES;
  }

  recordFrame(report: HealthReport | undefined): void {
    this.#frameAge = 0;
    if (report === undefined) return;
    // A quick restart leaves no silence.
    if (report.processTag !== (this.#processTag ?? report.processTag)) this.#failure ??= 'counted';
    this.#processTag = report.processTag;
    this.#report = report;
    this.#reportAge = 0;
  }

  /** @param isOwnFault this node lacks contact itself, so the member's silence says nothing about the member */
  advance(intervals: number, isOwnFault: boolean): void {
    this.#frameAge += intervals;
    this.#reportAge += intervals;
    if (this.#reportAge >= UNKNOWN_INTERVALS) this.#report = undefined;
    this.#complaintAge = this.complains ? this.#complaintAge + intervals : 0;
    if (!this.isWell) {
      this.#failure = isOwnFault ? 'excused' : (this.#failure ?? 'counted');
      return;
    }
    if (this.#failure === 'counted') {
      // A node that was cut off still calls itself sick for a moment after its first frames. That is the same failure.
      if (this.#failures === 0 || this.#wellAge >= 1) this.#failures++;
      this.#wellAge = 0;
    }
    this.#failure = undefined;
    this.#wellAge += intervals;
    if (this.#wellAge >= STEADY_INTERVALS) this.#failures = 0;
  }
}

/** Returns the part of a node's report that describes its links. */
export function linkReportOf(
  peers: readonly PeerHealth[],
): Pick<HealthReport, 'unheardNodeIds' | 'doubtedNodeIds'> {
  const idsOf = (isWanted: (peer: PeerHealth) => boolean) =>
    peers.filter(isWanted).map(({ nodeId }) => nodeId);
  return {
    unheardNodeIds: idsOf(({ isSilent }) => isSilent),
    doubtedNodeIds: idsOf((peer) => !peer.isWell || peer.report === undefined),
  };
}
