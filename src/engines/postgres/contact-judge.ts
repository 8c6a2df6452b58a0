/**
 * Judges this node's contact with the database and with its peers, and decides whether it steps aside. It does that as a
 * stopping node does, so nodes of all releases agree on the owners. Time is counted in ticks, so a pause of the process
 * adds only one.
 *
 * A lease does not show that other nodes can reach its holder, so nodes also exchange health reports. A peer is lost if
 * it has renewed its lease twice without being heard. A dead node renews nothing, so it makes no other node sick. A
 * node steps aside if it has lost half of the nodes or must yield for a broken link, provided that another node still
 * has its peers (`lacksPeers`). It sets `is_leaving`, so safety rests on fences and leases alone.
 */

import { RingfoldError } from '../../core/errors.js';
import { counted } from '../../lib/text/printable.js';
import type { NodeHealth } from '../../ports/node-health.js';
import { Ticker } from '../../ports/ticker.js';
import { brokenLinksMessage, nodesToYieldTo } from '../health/broken-links.js';
import type { ClusterClock } from '../health/cluster-clock.js';
import { PeerHealth } from '../health/peer-health.js';
import type { Coordinator } from './coordinator.js';
import { DATABASE_VOTER_ID } from './database-health.js';
import { LEASE_MS, type Members } from './members.js';
import { type Contact, healthReport, INTERVAL_MS, type PeerContacts } from './peer-contacts.js';
import type { PostgresAdmin } from './postgres-admin.js';
import type { RowLoader } from './row-loader.js';

export interface ContactJudgeOptions {
  nodeId: string;
  /** The database's address, for messages. */
  location: string;
  clock: ClusterClock;
  admin: Pick<PostgresAdmin, 'readHealth'>;
  members: Members;
  contacts: PeerContacts;
  coordinator: Coordinator;
  loader: Pick<RowLoader, 'abandon'>;
  /** Receives the verdict. */
  health: NodeHealth;
}

const TICK_MS = 100;
/** Time for which a node fails to renew its own lease. Past this limit, the node is sick, and ends its feeds. */
const UNRENEWED_MS_MAX = 2500;
/** If all links fail together, this node reads within this time that the others lack their peers too. */
const SUCCESSOR_CONFIRMED_MS = 3 * INTERVAL_MS;

export class ContactJudge {
  readonly #options: ContactJudgeOptions;
  readonly #ticker: Ticker;
  /** This node as a peer would see it. It counts as sick while others have its partitions because of a fault here. */
  readonly #own: PeerHealth;
  #renewalCount = 0;
  #unrenewedMs = 0;
  /** For how long this node has lacked the database while another one had it. */
  #aloneWithoutDatabaseMs = 0;
  /** For how long this node has missed a peer while a well node could take over. */
  #successorMs = 0;

  constructor(options: ContactJudgeOptions) {
    this.#options = options;
    this.#own = new PeerHealth(options.nodeId, options.nodeId);
    this.#ticker = new Ticker(options.clock, TICK_MS, () => this.#tick());
  }

  get isUnsteady(): boolean {
    return this.#own.isUnsteady;
  }

  /** Why the node cannot use the database. A poll that gets no answer has not failed yet. */
  get databaseFailure(): RingfoldError | undefined {
    const { coordinator, location } = this.#options;
    if (coordinator.failure !== undefined || this.#unrenewedMs < UNRENEWED_MS_MAX) return coordinator.failure;
    return new RingfoldError(
      'UNAVAILABLE',
      `PostgreSQL at ${location}: no answer within ${UNRENEWED_MS_MAX / 1000} s. Check the server, and the network to it`,
    );
  }

  start(): void {
    this.#ticker.start();
  }

  stop(): void {
    this.#ticker.stop();
  }

  get #isCutOff(): boolean {
    return this.#options.health.messageOf('cut_off') !== undefined;
  }

  #tick(): void {
    const { contacts, coordinator, health, clock, admin } = this.#options;
    contacts.advance(TICK_MS / INTERVAL_MS);
    if (coordinator.hasStarted) this.#judge(contacts.present);
    clock.tick(TICK_MS);
    if (clock.awaits(DATABASE_VOTER_ID)) void admin.readHealth();
    contacts.report(health.isSick);
  }

  #judge(peers: readonly Contact[]): void {
    const { coordinator, health, members } = this.#options;
    this.#judgeDatabase(peers);
    // Nodes that are leaving own nothing, so this one does not need them.
    const active = peers.filter(({ nodeId }) => members.rowOf(nodeId)?.isLeaving === false);
    health.set('cut_off', this.#whyCutOff(active));
    const isAside = this.#decideAside(active);
    const lacksPeers = this.#isCutOff || isInMinority(active, ({ isReached }) => !isReached);
    coordinator.setContact({ lacksPeers, isAside });
  }

  #judgeDatabase(peers: readonly Contact[]): void {
    const { coordinator, health } = this.#options;
    this.#unrenewedMs = coordinator.renewalCount === this.#renewalCount ? this.#unrenewedMs + TICK_MS : 0;
    this.#renewalCount = coordinator.renewalCount;
    const failure = this.#unrenewedMs >= UNRENEWED_MS_MAX ? this.databaseFailure : undefined;
    health.set('database_unavailable', failure && `it cannot use ${failure.message}`);
    const isAlone = failure !== undefined && peers.some(({ isWitness }) => isWitness);
    this.#aloneWithoutDatabaseMs = isAlone ? this.#aloneWithoutDatabaseMs + TICK_MS : 0;
    health.hasOutdatedAccounts = this.#isReplaced;
    // If all nodes lack the database, they keep their caches, which still answer stale reads.
    if (!this.#isReplaced) return;
    coordinator.loseAll('other nodes reach the database, and this one does not');
    this.#options.loader.abandon(health.cutOffError()!);
  }

  /** Whether other nodes have had the time to end this node's lease. */
  get #isReplaced(): boolean {
    return this.#aloneWithoutDatabaseMs >= LEASE_MS;
  }

  #whyCutOff(active: readonly Contact[]): string | undefined {
    const { nodeId, coordinator } = this.#options;
    const lost = active.filter(({ isLost }) => isLost);
    if (lost.length === 0) return undefined;
    const others = nodesToYieldTo(active, nodeId, this.#isCutOff);
    if (others.length > 0) return brokenLinksMessage(others);
    if (!coordinator.isAside && !isInMinority(active, ({ isLost }) => isLost)) return undefined;
    return `it is cut off from ${counted(lost.length, 'running node')}. Check --advertise, and the network between the peer ports`;
  }

  #decideAside(active: readonly Contact[]): boolean {
    const { coordinator, members } = this.#options;
    const hasSuccessor = active.some(
      ({ nodeId }) => members.healthOf(nodeId) === 'alive' && !members.rowOf(nodeId)?.profile.lacksPeers,
    );
    const missesPeer = active.some(({ isReached }) => !isReached);
    this.#successorMs = missesPeer && hasSuccessor ? this.#successorMs + TICK_MS : 0;
    const yields = this.#isCutOff && (coordinator.isAside || this.#successorMs >= SUCCESSOR_CONFIRMED_MS);
    this.#own.recordFrame(healthReport(yields || this.#isReplaced, []));
    this.#own.advance(TICK_MS / INTERVAL_MS, false);
    // The last node that runs takes all partitions, however it is.
    return active.length > 0 && (yields || this.isUnsteady);
  }
}

/** Whether this node misses half of the nodes or more. A peer that is heard, and calls itself sick, takes the blame. */
function isInMinority(peers: readonly Contact[], isMissed: (peer: Contact) => boolean): boolean {
  const missed = peers.filter((peer) => isMissed(peer) && (peer.isSilent || !peer.isSick));
  return 2 * missed.length > peers.length;
}
