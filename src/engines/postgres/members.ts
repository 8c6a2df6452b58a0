import { decodePeerRequest } from '../../codec/peer-request.js';
import type { Member } from '../../core/cluster/cluster-record.js';
import type { MemberHealth } from '../../core/cluster-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { shortId } from '../../core/short-id.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { Cancel, Clock } from '../../ports/clock.js';
import type { NodeCallOptions, Peers } from '../../ports/engine.js';
import type { PeerHandlers, PeerTransport } from '../../ports/peer-transport.js';
import { PeerCalls } from '../peer-calls.js';
import type { NodeRow } from './cluster-tables.js';

/** @limit postgres Time without a renewal after which a node's lease ends. Other nodes take over its partitions. */
export const LEASE_MS = 3000;
/** A node is suspect after this time without a renewal. */
const SUSPECT_MS = 1500;
/**
 * The most time between two polls that is added to another node's silence. If this node could not reach the database,
 * the others probably could not either. It is above zero, or a node with slow polls would never end a lease.
 */
const COUNTED_GAP_MS_MAX = 1000;
/** A node that has left stays listed for this long, so that watchers of the topology see its departure. */
const DEPARTED_MS = 30_000;
const NUDGE_METHOD = 'PollDatabase';
const NUDGE_MS_MAX = 500;

interface Watched {
  row: NodeRow;
  /**
   * When this node first saw the lease's last renewal, moved forward by any long gaps between its own polls. The
   * lease's holder measures from an earlier moment.
   */
  sinceMs: number;
  health: MemberHealth;
}

/** What the links to other nodes show, as opposed to their leases. */
interface LinkView {
  /** Nodes that renew their leases, but are out of this node's reach. */
  readonly lostIds: readonly string[];
  /** Nodes that are heard, and call themselves sick. */
  readonly sickIds: readonly string[];
}

/** The nodes in the table `nodes`, and calls to them. */
export class Members extends PeerCalls implements Peers {
  /** The members by node id, including those that have just left. Any change replaces the array. */
  all: readonly Member[] = [];
  private readonly nodeId: string;
  private readonly clock: Clock;
  private readonly links: PeerTransport;
  private readonly watched = new Map<string, Watched>();
  private readonly listeners = new Set<() => void>();
  private observedAtMs: number | undefined;
  private shown = '';
  private failedIds: readonly string[] = [];
  private contact: LinkView = { lostIds: [], sickIds: [] };

  /** @param onNudge another node has changed something in the database */
  constructor(nodeId: string, transport: PeerTransport, clock: Clock, onNudge: () => void) {
    super(transport);
    this.nodeId = nodeId;
    this.clock = clock;
    this.links = transport;
    this.handle(NUDGE_METHOD, () => {
      onNudge();
      return NO_BYTES;
    });
  }

  /** What the transport passes incoming calls to. */
  get receiver(): Omit<PeerHandlers, 'onFrame'> {
    return {
      onDisconnected: () => undefined,
      onCall: async (bytes, context) => await this.answer(callOf(bytes), context),
      onStream: (bytes, context) => this.answerStream(callOf(bytes), context),
    };
  }

  /** Whether the database's clock says that another node's lease has run out. `observe` has yet to confirm it. */
  get hasOverdueLease(): boolean {
    return this.otherNodeIds().some((nodeId) => this.watched.get(nodeId)!.row.ageMs >= LEASE_MS);
  }

  otherNodeIds(): string[] {
    return [...this.watched.keys()].filter((nodeId) => nodeId !== this.nodeId && this.isPresent(nodeId));
  }

  /** The other nodes that renew their leases. A node that has crashed keeps its lease for a while, but is left out. */
  aliveNodeIds(): string[] {
    return this.otherNodeIds().filter((nodeId) => this.healthOf(nodeId) === 'alive');
  }

  /** Whether the node has a lease, as far as this one knows. */
  isPresent(nodeId: string): boolean {
    return this.healthOf(nodeId) !== 'left';
  }

  healthOf(nodeId: string): MemberHealth {
    return this.watched.get(nodeId)?.health ?? 'left';
  }

  /** Returns undefined if the node has no lease. */
  rowOf(nodeId: string): NodeRow | undefined {
    return this.isPresent(nodeId) ? this.watched.get(nodeId)!.row : undefined;
  }

  isOutOfReach(nodeId: string): boolean {
    return this.contact.lostIds.includes(nodeId);
  }

  /** Whether the node has lost its lease, but still reports to this one. It stays listed, so that `status` can ask it. */
  runsWithoutLease(nodeId: string): boolean {
    return !this.isPresent(nodeId) && this.contact.sickIds.includes(nodeId);
  }

  setContact(contact: LinkView): void {
    if (JSON.stringify(contact) === JSON.stringify(this.contact)) return;
    this.contact = contact;
    this.announce();
  }

  seemsFailed(nodeId: string): boolean {
    return this.healthOf(nodeId) !== 'alive' || this.isOutOfReach(nodeId);
  }

  lastHeardMs(nodeId: string): number | undefined {
    return this.isPresent(nodeId) && !this.isOutOfReach(nodeId)
      ? this.watched.get(nodeId)!.sinceMs
      : undefined;
  }

  follow(listener: () => void): Cancel {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Fails at once for a node that is out of reach, so that the caller can try the partition's next owner. */
  override call(
    nodeId: string,
    method: string,
    request: Uint8Array,
    options: NodeCallOptions,
  ): Promise<Uint8Array> {
    if (!this.isOutOfReach(nodeId)) return super.call(nodeId, method, request, options);
    return Promise.reject(
      new RingfoldError('UNAVAILABLE', `node ${shortId(nodeId)} cannot be reached from this one; try again`),
    );
  }

  /** Asks the other nodes to read the database now. A node that misses the call polls soon anyway. */
  async nudge(): Promise<void> {
    const options = { principal: '', deadlineMs: this.clock.monotonicMs() + NUDGE_MS_MAX };
    // Unlike `call`, this also tries a node that is out of reach.
    await Promise.allSettled(
      this.otherNodeIds().map((id) => super.call(id, NUDGE_METHOD, NO_BYTES, options)),
    );
  }

  /**
   * Takes the table's rows, and returns those whose leases have run out. Only this node's monotonic clock measures that,
   * because the database's clock may jump.
   */
  observe(rows: readonly NodeRow[]): NodeRow[] {
    const nowMs = this.clock.monotonicMs();
    const excusedMs = Math.max(0, nowMs - (this.observedAtMs ?? nowMs) - COUNTED_GAP_MS_MAX);
    this.observedAtMs = nowMs;
    const present = new Set(rows.map(({ profile }) => profile.nodeId));
    for (const nodeId of this.watched.keys()) if (!present.has(nodeId)) this.markDeparted(nodeId);
    const expired: NodeRow[] = [];
    for (const row of rows) {
      const { nodeId } = row.profile;
      const known = this.watched.get(nodeId);
      const isUnchanged = known?.row.beat === row.beat && known.health !== 'left';
      const sinceMs = isUnchanged ? known.sinceMs + excusedMs : nowMs;
      const silentMs = nodeId === this.nodeId ? 0 : nowMs - sinceMs;
      this.watched.set(nodeId, { row, sinceMs, health: silentMs < SUSPECT_MS ? 'alive' : 'suspect' });
      if (silentMs >= LEASE_MS) expired.push(row);
    }
    return expired;
  }

  markDeparted(nodeId: string): void {
    const nowMs = this.clock.monotonicMs();
    const known = this.watched.get(nodeId)!;
    if (known.health !== 'left' || this.runsWithoutLease(nodeId))
      this.watched.set(nodeId, { ...known, sinceMs: nowMs, health: 'left' });
    else if (nowMs - known.sinceMs > DEPARTED_MS) this.watched.delete(nodeId);
  }

  /**
   * Rebuilds the list of members from the observed rows.
   * @param isLeaving whether this node is leaving. Its own row shows that only a moment later.
   */
  publish(isLeaving: boolean): void {
    const all = [...this.watched.values()]
      .map(({ row, health }): Member => {
        const isDraining = row.profile.nodeId === this.nodeId ? isLeaving : row.isLeaving;
        const status = health === 'left' ? 'removed' : isDraining ? 'draining' : 'active';
        return { ...row.profile, status, joinedAtIndex: 0 };
      })
      .sort((one, other) => (one.nodeId < other.nodeId ? -1 : 1));
    const shown = JSON.stringify(all.map(({ nodeId, status }) => [nodeId, status, this.healthOf(nodeId)]));
    if (shown === this.shown) return;
    this.shown = shown;
    this.all = all;
    this.announce();
  }

  private announce(): void {
    const others = this.all.filter(
      ({ nodeId, status }) =>
        nodeId !== this.nodeId && (status !== 'removed' || this.runsWithoutLease(nodeId)),
    );
    const addresses = new Map(others.map(({ nodeId, addresses }) => [nodeId, addresses.peer]));
    // Close the link to a node that has just failed, because that ends the calls which wait for it.
    const failedIds = [...addresses.keys()].filter((id) => this.isOutOfReach(id) || !this.isPresent(id));
    const isKept = (nodeId: string) => !failedIds.includes(nodeId) || this.failedIds.includes(nodeId);
    this.links.setPeers(new Map([...addresses].filter(([nodeId]) => isKept(nodeId))));
    this.links.setPeers(addresses);
    this.failedIds = failedIds;
    for (const listener of this.listeners) listener();
  }
}

function callOf(bytes: Uint8Array) {
  const request = decodePeerRequest(bytes);
  if (request.kind === 'customer_call') return request;
  throw new RingfoldError('INVALID_ARGUMENT', `a node on PostgreSQL does not answer \`${request.kind}\``);
}
