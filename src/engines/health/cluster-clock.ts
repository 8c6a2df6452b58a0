/**
 * The clock that a node's services and jobs read. It follows the machine's clock, unless a majority of the voters
 * contradicts that (docs/internals/decisions/0095-the-majority-keeps-the-time.md).
 *
 * - Nodes report only their raw clocks, so a correction never spreads from one node to the next.
 * - A time that is not the machine's is carried on by the monotonic clock, so further steps do not move it.
 * - A node in doubt prefers to be late: it waits after a start, and keeps the earlier time after a step.
 * - Waits are counted in ticks, so a pause of the process does not use them up.
 *
 * A node that could be outvoted asks for votes at once, and waits up to three seconds for them. After its start, it
 * meanwhile runs no jobs and holds calls other than lookups. A machine's sleep looks like a step of the clock, so
 * leases read the raw clock, `Clock.wallMs`.
 */

import { type ClockOffset, clockOffsetText } from '../../core/clock-offset.js';
import {
  agreeOnTime,
  CLOCK_TOLERANCE_MS,
  CLOCK_WARNING_MS,
  type ClockVotes,
} from '../../core/cluster/agree-on-time.js';
import type { ClockReport } from '../../core/raft/frame.js';
import { type Cancel, type Clock, cpuMsOf, idleMsOf, wallMsOf } from '../../ports/clock.js';
import type { ClusterTime } from '../../ports/cluster-time.js';
import type { Logger } from '../../ports/logger.js';
import { ClockExchange } from './clock-exchange.js';

/**
 * Time that a node waits for the clocks of the others, after its start or a step of its clock. Past this limit, it
 * follows its own clock until a majority answers.
 */
export const CLOCK_WAIT_MS = 3000;
/** The wall clock has stepped if it has moved this far against the monotonic clock between two readings. */
const STEP_MS_MIN = 1000;
/** Fewer voters cannot outvote a node. */
const VOTERS_MIN = 3;

export interface ClusterClockOptions {
  /** The machine's clock. */
  clock: Clock;
  logger: Logger;
  /** Returns the other voters, or undefined while the node does not know its cluster. */
  voterIds(): readonly string[] | undefined;
  /** Time for which the reading of another clock counts. It must span several reports. */
  readingLifetimeMs: number;
}

export class ClusterClock implements ClusterTime {
  readonly #options: ClusterClockOptions;
  readonly #machine: Clock;
  readonly #exchanges = new Map<string, ClockExchange>();
  /** The wall clock when it was last checked for a step, and its lead over the monotonic clock then. */
  #checkedAtMs: number;
  #leadMs: number;
  #steadySinceMs: number;
  /** Added to the monotonic clock, it gives the time. Undefined while the node follows the machine's clock. */
  #originMs: number | undefined;
  #offset: ClockOffset = { aheadMs: 0, isOutvoted: false };
  /** What is left of the wait for votes. */
  #waitMs = CLOCK_WAIT_MS;
  /** Undefined once the wait after the start is over. */
  #startTasks: (() => void)[] | undefined = [];
  #logged: 'right' | 'off' | 'outvoted' = 'right';

  constructor(options: ClusterClockOptions) {
    this.#options = options;
    this.#machine = options.clock;
    this.#checkedAtMs = wallMsOf(options.clock);
    this.#leadMs = this.#checkedAtMs - options.clock.monotonicMs();
    this.#steadySinceMs = Math.floor(this.#checkedAtMs);
  }

  // ---- the clock

  nowMs(): number {
    const wallMs = this.wallMs();
    // A step shows as a gap since the last check, so most calls need not read the monotonic clock.
    if (Math.abs(wallMs - this.#checkedAtMs) >= STEP_MS_MIN) this.#checkForStep(wallMs);
    return this.#originMs === undefined ? wallMs : Math.floor(this.#originMs + this.monotonicMs());
  }

  wallMs(): number {
    return wallMsOf(this.#machine);
  }

  monotonicMs(): number {
    return this.#machine.monotonicMs();
  }

  cpuMs(): number {
    return cpuMsOf(this.#machine);
  }

  idleMs(): number {
    return idleMsOf(this.#machine);
  }

  schedule(delayMs: number, task: () => void): Cancel {
    return this.#machine.schedule(delayMs, task);
  }

  defer(task: () => void): void {
    this.#machine.defer(task);
  }

  get scheduler(): Clock['scheduler'] {
    return this.#machine.scheduler;
  }

  // ---- the verdict

  get offset(): ClockOffset {
    return this.#offset;
  }

  get isStarting(): boolean {
    return this.#startTasks !== undefined && this.#canBeOutvoted;
  }

  afterStart(task: () => void): void {
    if (this.#startTasks === undefined) task();
    else this.#startTasks.push(task);
  }

  /** Judges the votes. Call it periodically, and with 0 when the voters have changed. */
  tick(tickMs: number): void {
    const voterIds = this.#options.voterIds();
    const wallMs = this.#steadyWallMs();
    if (voterIds === undefined) return;
    for (const [voterId, { receivedAtMs }] of this.#exchanges)
      if (!voterIds.includes(voterId) && wallMs - receivedAtMs > this.#options.readingLifetimeMs)
        this.#exchanges.delete(voterId);
    const carriedMs = this.#originMs === undefined ? 0 : this.#originMs + this.monotonicMs() - wallMs;
    const verdict = agreeOnTime(this.#votesOf(voterIds), this.#offset.isOutvoted ? carriedMs : 0);
    this.#waitMs = verdict.isFinal || !this.#canBeOutvoted ? 0 : Math.max(0, this.#waitMs - tickMs);
    if (this.#waitMs > 0) return;
    const { correctionMs, aheadMs } = verdict;
    // Readings vary a little, and the time should not follow each of them back and forth.
    if (correctionMs === 0) this.#originMs = undefined;
    else if (Math.abs(correctionMs - carriedMs) >= STEP_MS_MIN) this.#originMs = this.#leadMs + correctionMs;
    this.#offset = { aheadMs: Math.round(aheadMs), isOutvoted: correctionMs !== 0 };
    this.#log();
    this.close();
  }

  /** Ends the wait after the start. */
  close(): void {
    const tasks = this.#startTasks ?? [];
    this.#startTasks = undefined;
    for (const task of tasks) task();
  }

  // ---- the exchange

  /** Whether the node is waiting for votes, and lacks this one. */
  awaits(voterId: string): boolean {
    return this.#waitMs > 0 && !this.#hasVoted(voterId);
  }

  /** Whether one side needs a reading, so that a report should not wait for its usual time. */
  isReportDue(nodeId: string): boolean {
    return this.awaits(nodeId) || this.#exchanges.get(nodeId)?.isAsking === true;
  }

  reportTo(nodeId: string): ClockReport {
    const wallMs = this.#steadyWallMs();
    return this.#exchangeWith(nodeId).report(wallMs, !this.#hasVoted(nodeId));
  }

  receive(nodeId: string, report: ClockReport): void {
    const wallMs = this.#steadyWallMs();
    this.#exchangeWith(nodeId).receive(wallMs, report);
  }

  /** Reads the clock of a voter that answers questions, as a database does. @throws as `ask` */
  async read<Answer extends { readonly wallMs: number }>(
    voterId: string,
    ask: () => Promise<Answer>,
  ): Promise<Answer> {
    const askedAtMs = this.#steadyWallMs();
    const answer = await ask();
    const wallMs = this.#steadyWallMs();
    this.#exchangeWith(voterId).read(askedAtMs, answer.wallMs, wallMs);
    return answer;
  }

  get #canBeOutvoted(): boolean {
    return 1 + (this.#options.voterIds()?.length ?? 0) >= VOTERS_MIN;
  }

  #exchangeWith(voterId: string): ClockExchange {
    if (!this.#exchanges.has(voterId)) this.#exchanges.set(voterId, new ClockExchange(this.#steadySinceMs));
    return this.#exchanges.get(voterId)!;
  }

  #offsetMsOf(voterId: string): number | undefined {
    return this.#exchanges.get(voterId)?.offsetMsSince(this.#checkedAtMs - this.#options.readingLifetimeMs);
  }

  #hasVoted(voterId: string): boolean {
    return this.#offsetMsOf(voterId) !== undefined;
  }

  #votesOf(voterIds: readonly string[]): ClockVotes {
    const offsetsMs = voterIds.flatMap((voterId) => this.#offsetMsOf(voterId) ?? []);
    return { offsetsMs, silentCount: voterIds.length - offsetsMs.length };
  }

  /** Returns the wall clock, after a step of it has been dealt with. */
  #steadyWallMs(): number {
    const wallMs = this.wallMs();
    this.#checkForStep(wallMs);
    return Math.floor(wallMs);
  }

  /** A machine that wakes from sleep has a step too, because its monotonic clock has stood still. */
  #checkForStep(wallMs: number): void {
    const earlierLeadMs = this.#leadMs;
    this.#checkedAtMs = wallMs;
    this.#leadMs = wallMs - this.monotonicMs();
    if (Math.abs(this.#leadMs - earlierLeadMs) < STEP_MS_MIN) return;
    // The readings were relative to the clock before the step.
    this.#exchanges.clear();
    this.#steadySinceMs = Math.floor(wallMs);
    if (!this.#canBeOutvoted) return;
    // A clock that keeps stepping must not prolong the wait for ever.
    if (this.#waitMs === 0) this.#waitMs = CLOCK_WAIT_MS;
    const originMs = this.#originMs ?? earlierLeadMs;
    const isFar = Math.abs(originMs - this.#leadMs) > CLOCK_TOLERANCE_MS;
    this.#originMs = isFar || this.#offset.isOutvoted ? originMs : undefined;
  }

  #log(): void {
    const { logger } = this.#options;
    const { aheadMs, isOutvoted } = this.#offset;
    // A warning ends only well below its limit, so that a clock near the limit does not fill the log.
    const limitMs = this.#logged === 'right' ? CLOCK_WARNING_MS : CLOCK_WARNING_MS / 2;
    const state = isOutvoted ? 'outvoted' : Math.abs(aheadMs) >= limitMs ? 'off' : 'right';
    if (state === this.#logged) return;
    this.#logged = state;
    if (state === 'right') logger.info({}, "this node's clock is no longer in doubt");
    else logger.warn({ aheadMs }, clockOffsetText('this node', this.#offset));
  }
}
