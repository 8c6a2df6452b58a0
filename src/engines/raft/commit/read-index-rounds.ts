import { RingfoldError } from '../../../core/errors.js';
import type { ReadConfirmation, ReadProbe } from '../../../core/raft/frame.js';
import type { ReplicaId } from '../../../core/raft/types.js';
import type { Clock } from '../../../ports/clock.js';
import type { ProposeOptions } from '../../../ports/partition-log.js';
import { whyReaderLeft } from '../../log-errors.js';
import type { Raft } from '../consensus/raft.js';
import type { OutgoingFrames } from './outgoing-frames.js';
import { type LeaseHolder, type Moment, ReadLeases } from './read-leases.js';

/** The part of a replica's Raft state that a round uses. */
export type ReadGroup = LeaseHolder &
  Pick<Raft<unknown>, 'replicaId' | 'role' | 'configuration' | 'isQuorum' | 'promiseNoElection'>;

/** How long a replica promises not to vote, and the number of ticks that take at least that long. */
export interface PromiseLength {
  readonly durationMs: number;
  readonly ticks: number;
}

export interface ReadRoundsOptions {
  clock: Clock;
  frames: Pick<OutgoingFrames, 'readProbe'>;
  /** The open replicas of this node, by group. */
  replicas: ReadonlyMap<number, { readonly activeLog: { readonly raft: ReadGroup } | undefined }>;
  /** A round without enough answers is abandoned after this long, and its reads join the next round. */
  roundTimeoutMs: number;
  /** A read fails after waiting this long. */
  waitMaxMs: number;
  /**
   * Must differ from the round numbers of this node's earlier processes. A node that was unreachable can answer one of
   * their probes when it reconnects, and that answer proves nothing about the current term.
   */
  firstRound: number;
  /** Returns what this node promises, or undefined while it neither supports nor holds leases. */
  promise: () => PromiseLength | undefined;
}

interface Waiter {
  readonly sinceMs: number;
  readonly caller: ProposeOptions | undefined;
  readonly resolve: () => void;
  readonly reject: (error: RingfoldError) => void;
}

interface Pending {
  readonly term: number;
  readonly waiters: Waiter[];
  readonly confirmedBy: Set<ReplicaId>;
  /** The shortest promise among this node's own and the confirmations so far. */
  promiseMs: number;
  asked: readonly string[];
  /** Nodes that are asked only if the others do not answer soon. */
  spared: readonly string[];
}

interface Round {
  readonly groups: Map<number, Pending>;
  readonly sentAt: Moment;
  /** The round is recent, and its answers are expected at any moment. */
  isQuick: boolean;
  cancelTimer: () => void;
}

/** Rounds in flight at once. */
const ROUNDS_MAX = 4;
/** With fewer waiting reads than this, a new round waits for the previous one, because a round is costly. */
const READS_PER_ROUND_MIN = 16;
/** If a round takes longer than this, it also asks the voters that it left out at first. */
const SPARED_MS = 20;
/** A node that answered slowly is asked last for this long. */
const SLOW_MS = 30_000;

/**
 * Raft's read index, for all groups of a node together. A round asks other nodes whether they are still in the given
 * term of each group. A read that arrives after a round was sent waits for the next one, because only a later probe
 * proves that no other leader was elected before the read. A round asks just enough nodes for a quorum, and the rest if
 * those are slow. If the answers carry promises, the round also yields a lease.
 */
export class ReadRounds {
  readonly leases: ReadLeases;
  private readonly options: ReadRoundsOptions;
  private readonly rounds = new Map<number, Round>();
  private next = new Map<number, Pending>();
  private nextReads = 0;
  private readonly slowUntilMs = new Map<string, number>();
  private isScheduled = false;
  private lastRound: number;

  constructor(options: ReadRoundsOptions) {
    this.options = options;
    this.lastRound = options.firstRound - 1;
    this.leases = new ReadLeases(options.clock, (group, term) => {
      this.pendingOf(group, term);
      this.schedule();
    });
  }

  /** The number of rounds since the node started. */
  get begun(): number {
    return this.lastRound - this.options.firstRound + 1;
  }

  /** Resolves when a quorum has confirmed, after this call, that this node's replica leads the group in the term. */
  confirm(group: number, term: number, caller?: ProposeOptions): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const sinceMs = this.options.clock.monotonicMs();
    this.pendingOf(group, term).waiters.push({ sinceMs, caller, resolve, reject });
    this.nextReads++;
    this.schedule();
    return promise;
  }

  /** Confirms the groups of another node's probe whose term matches here, and binds them by this node's promise. */
  answer(probe: ReadProbe): ReadConfirmation {
    const promise = this.options.promise();
    const groups: { group: number; replica: ReplicaId }[] = [];
    for (const { group, term } of probe.groups) {
      const own = this.groupOf(group);
      if (own?.term !== term) continue;
      if (promise !== undefined) own.promiseNoElection(promise.ticks);
      groups.push({ group, replica: own.replicaId });
    }
    return { round: probe.round, groups, promiseMs: promise?.durationMs ?? 0 };
  }

  onConfirmation({ round: number, groups, promiseMs }: ReadConfirmation): void {
    const round = this.rounds.get(number);
    if (round === undefined) return;
    for (const { group, replica } of groups) {
      const pending = round.groups.get(group);
      const own = this.groupOf(group);
      if (pending === undefined || own === undefined) continue;
      pending.confirmedBy.add(replica);
      pending.promiseMs = Math.min(pending.promiseMs, promiseMs);
      if (!own.isQuorum(pending.confirmedBy)) continue;
      round.groups.delete(group);
      if (own.role !== 'leader' || own.term !== pending.term) {
        giveUp(pending.waiters, leaderChanged());
        continue;
      }
      if (pending.promiseMs > 0) this.leases.grant(group, own, round.sentAt, pending.promiseMs);
      for (const { resolve } of pending.waiters) resolve();
    }
    if (round.groups.size === 0) this.end(number, round);
  }

  close(error: RingfoldError): void {
    for (const [number, round] of this.rounds) {
      this.end(number, round);
      for (const { waiters } of round.groups.values()) giveUp(waiters, error);
    }
    for (const { waiters } of this.next.values()) giveUp(waiters, error);
    this.next.clear();
  }

  private groupOf(group: number): ReadGroup | undefined {
    return this.options.replicas.get(group)?.activeLog?.raft;
  }

  private pendingOf(group: number, term: number): Pending {
    const known = this.next.get(group);
    if (known?.term === term) return known;
    if (known !== undefined) giveUp(known.waiters, leaderChanged());
    const pending: Pending = {
      term,
      waiters: [],
      confirmedBy: new Set(),
      promiseMs: this.options.promise()?.durationMs ?? 0,
      asked: [],
      spared: [],
    };
    this.next.set(group, pending);
    return pending;
  }

  private schedule(): void {
    if (this.isScheduled || this.next.size === 0) return;
    if (this.rounds.size >= ROUNDS_MAX) return;
    if (this.nextReads < READS_PER_ROUND_MIN && [...this.rounds.values()].some(({ isQuick }) => isQuick))
      return;
    this.isScheduled = true;
    this.options.clock.defer(() => {
      this.isScheduled = false;
      this.begin();
    });
  }

  private begin(): void {
    const groups = this.next;
    this.next = new Map();
    this.nextReads = 0;
    const probes: Probes = new Map();
    for (const [group, pending] of groups) {
      const own = this.groupOf(group);
      if (own === undefined || own.role !== 'leader' || own.term !== pending.term) {
        groups.delete(group);
        giveUp(pending.waiters, leaderChanged());
        continue;
      }
      pending.confirmedBy.add(own.replicaId);
      // The last other voter may have left meanwhile, and then no answer would come.
      if (own.isQuorum(pending.confirmedBy)) {
        groups.delete(group);
        for (const { resolve } of pending.waiters) resolve();
        continue;
      }
      const others = this.bestFirst(otherVoterNodeIds(own), probes);
      // Ask just enough other voters to make a majority together with this node.
      pending.asked = others.splice(0, Math.ceil(others.length / 2));
      pending.spared = others;
      for (const nodeId of pending.asked) askAbout(probes, nodeId, group, pending.term);
    }
    if (groups.size === 0) return;
    this.lastRound++;
    const number = this.lastRound;
    const { clock } = this.options;
    // Defer once more, because answers may be queued in the event loop behind this timer.
    const cancelTimer = clock.schedule(SPARED_MS, () => clock.defer(() => this.askSpared(number)));
    this.rounds.set(number, { groups, sentAt: this.leases.now(), isQuick: true, cancelTimer });
    this.send(number, probes);
  }

  /** Prefers fast nodes, then nodes that this round already asks. Rotates among equals. */
  private bestFirst(nodeIds: string[], probes: Probes): string[] {
    const nowMs = this.options.clock.monotonicMs();
    const rankOf = (nodeId: string) =>
      ((this.slowUntilMs.get(nodeId) ?? 0) > nowMs ? 2 : 0) + (probes.has(nodeId) ? 0 : 1);
    const first = this.lastRound % Math.max(1, nodeIds.length);
    return [...nodeIds.slice(first), ...nodeIds.slice(0, first)].sort((a, b) => rankOf(a) - rankOf(b));
  }

  private askSpared(number: number): void {
    const round = this.rounds.get(number);
    if (round === undefined) return;
    const { clock, roundTimeoutMs } = this.options;
    const slowUntilMs = clock.monotonicMs() + SLOW_MS;
    const probes: Probes = new Map();
    for (const [group, { term, asked, spared }] of round.groups) {
      for (const nodeId of asked) this.slowUntilMs.set(nodeId, slowUntilMs);
      for (const nodeId of spared) askAbout(probes, nodeId, group, term);
    }
    round.cancelTimer = clock.schedule(roundTimeoutMs - SPARED_MS, () => this.retry(number));
    this.send(number, probes);
    round.isQuick = false;
    this.schedule();
  }

  private send(round: number, probes: Probes): void {
    for (const [nodeId, groups] of probes) this.options.frames.readProbe(nodeId, { round, groups });
  }

  /**
   * Abandons a round that timed out, perhaps over a lost frame. Its reads join the next round, unless they are too old
   * or their callers have gone.
   */
  private retry(number: number): void {
    const round = this.rounds.get(number);
    if (round === undefined) return;
    this.rounds.delete(number);
    const nowMs = this.options.clock.monotonicMs();
    const tooOld = noQuorum();
    for (const [group, { term, waiters }] of round.groups)
      for (const waiter of waiters) {
        const isTooOld = waiter.sinceMs <= nowMs - this.options.waitMaxMs;
        const error = isTooOld ? tooOld : whyReaderLeft(waiter.caller, nowMs);
        if (error === undefined) this.pendingOf(group, term).waiters.push(waiter);
        else waiter.reject(error);
      }
    this.schedule();
  }

  private end(number: number, round: Round): void {
    round.cancelTimer();
    this.rounds.delete(number);
    this.schedule();
  }
}

/** The groups to ask about, by node. */
type Probes = Map<string, { group: number; term: number }[]>;

function otherVoterNodeIds({ configuration, replicaId }: ReadGroup): string[] {
  return configuration.replicas
    .filter(({ id, role }) => role === 'voter' && id !== replicaId)
    .map(({ nodeId }) => nodeId);
}

function askAbout(probes: Probes, nodeId: string, group: number, term: number): void {
  const groups = probes.get(nodeId);
  if (groups === undefined) probes.set(nodeId, [{ group, term }]);
  else groups.push({ group, term });
}

function giveUp(waiters: readonly Waiter[], error: RingfoldError): void {
  for (const { reject } of waiters) reject(error);
}

function leaderChanged(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the partition has changed its leader; try again');
}

function noQuorum(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'no majority of the partition’s replicas has answered: a linearizable read has to wait until they are back ' +
      '(consistency eventual reads what is here)',
  );
}
