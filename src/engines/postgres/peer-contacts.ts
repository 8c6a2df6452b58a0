import { decodePeerFrame, encodePeerFrame } from '../../codec/peer-frame.js';
import type { HealthReport } from '../../core/raft/frame.js';
import type { PeerTransport } from '../../ports/peer-transport.js';
import { advanceBrokenLinks } from '../health/broken-links.js';
import type { ClusterClock } from '../health/cluster-clock.js';
import { linkReportOf, PeerHealth, UNKNOWN_INTERVALS } from '../health/peer-health.js';
import type { Members } from './members.js';

/** The time between reports, and the unit of the bounds in src/engines/health. */
export const INTERVAL_MS = 400;
/**
 * A node is lost once it has renewed its lease this often without being reached. A node that has paused or died renews
 * nothing, but its last renewal may be seen late.
 */
const LOST_RENEWALS = 2;
/** A gap this long between two ticks is a pause of this process. */
const PAUSE_MS_MIN = 1000;

/** The health of another node, with its lease as the witness that it runs. */
export class Contact extends PeerHealth {
  #beat: number | undefined;
  #unreachedRenewals = 0;
  #excusedUntilMs = Number.NEGATIVE_INFINITY;

  /** Whether the node runs, and yet frames do not pass in both directions. */
  get isLost(): boolean {
    return this.#unreachedRenewals >= LOST_RENEWALS;
  }

  /** After a pause or a lapsed lease at either end, the links get as much time to open as after a start. */
  excuse(nowMs: number): void {
    this.#excusedUntilMs = nowMs + UNKNOWN_INTERVALS * INTERVAL_MS;
  }

  /** @param beat undefined if the node has no lease */
  recordLease(beat: number | undefined, nowMs: number): void {
    // The two directions of a link come back at different times.
    if ((this.isReached && !this.complains) || beat === undefined) this.#unreachedRenewals = 0;
    else if (!this.isReached && beat !== this.#beat && nowMs >= this.#excusedUntilMs)
      this.#unreachedRenewals++;
    this.#beat = beat;
  }
}

/** Exchanges health reports with the other nodes, and tells `Members` which of them this node reaches. */
export class PeerContacts {
  readonly #nodeId: string;
  readonly #members: Members;
  readonly #transport: PeerTransport;
  readonly #clock: ClusterClock;
  #contacts = new Map<string, Contact>();
  #sentAtMs = Number.NEGATIVE_INFINITY;
  #sentText = '';
  #advancedAtMs: number | undefined;

  constructor(nodeId: string, members: Members, transport: PeerTransport, clock: ClusterClock) {
    this.#nodeId = nodeId;
    this.#members = members;
    this.#transport = transport;
    this.#clock = clock;
  }

  /** The other nodes that have leases. */
  get present(): Contact[] {
    return [...this.#contacts.values()].filter(({ nodeId }) => this.#members.isPresent(nodeId));
  }

  recordFrame(fromNodeId: string, frame: Uint8Array): void {
    const report = reportOf(frame);
    this.#contacts.get(fromNodeId)?.recordFrame(report);
    if (report?.clock) this.#clock.receive(fromNodeId, report.clock);
  }

  advance(intervals: number): void {
    const members = this.#members;
    const nowMs = this.#clock.monotonicMs();
    const hasPaused = nowMs - (this.#advancedAtMs ?? nowMs) >= PAUSE_MS_MIN;
    this.#advancedAtMs = nowMs;
    const contacts = members.all
      .filter(({ nodeId }) => nodeId !== this.#nodeId)
      .map(({ nodeId }) => this.#contacts.get(nodeId) ?? new Contact(nodeId, this.#nodeId));
    this.#contacts = new Map(contacts.map((contact) => [contact.nodeId, contact]));
    for (const contact of contacts) {
      // Each node counts only its own failures, because it steps aside by itself.
      contact.advance(intervals, true);
      if (hasPaused || members.healthOf(contact.nodeId) !== 'alive') contact.excuse(nowMs);
      contact.recordLease(members.rowOf(contact.nodeId)?.beat, nowMs);
    }
    advanceBrokenLinks(this.present, intervals);
    const idsOf = (isWanted: (contact: Contact) => boolean) =>
      contacts.filter(isWanted).map(({ nodeId }) => nodeId);
    members.setContact({
      lostIds: idsOf(({ isLost }) => isLost),
      sickIds: idsOf(({ isSick, isSilent }) => isSick && !isSilent),
    });
  }

  /** Sends this node's report if it is due or has changed. */
  report(isSick: boolean): void {
    const health = healthReport(isSick, [...this.#contacts.values()]);
    const text = JSON.stringify(health);
    const nowMs = this.#clock.monotonicMs();
    const isDue = text !== this.#sentText || nowMs - this.#sentAtMs >= INTERVAL_MS;
    this.#sentText = text;
    if (isDue) this.#sentAtMs = nowMs;
    for (const nodeId of this.#contacts.keys())
      if (isDue || this.#clock.isReportDue(nodeId)) this.#send(nodeId, health);
  }

  #send(nodeId: string, report: HealthReport): void {
    const health = { ...report, clock: this.#clock.reportTo(nodeId) };
    this.#transport.send(nodeId, encodePeerFrame({ messages: [], troubles: [], leaders: [], health }));
  }
}

/** A node on PostgreSQL has no disk, and a restart gives it a new id. */
export function healthReport(isSick: boolean, peers: readonly PeerHealth[]): HealthReport {
  return {
    processTag: 0,
    isSick,
    isDiskInDoubt: false,
    writeMs: 0,
    accountsIndex: 0,
    ...linkReportOf(peers),
  };
}

/** A frame that cannot be decoded still shows that the link works. */
function reportOf(frame: Uint8Array): HealthReport | undefined {
  try {
    return decodePeerFrame(frame, () => undefined).health;
  } catch {
    return undefined;
  }
}
