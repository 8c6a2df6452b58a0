import { RingfoldError } from '../../../core/errors.js';
import { Queue } from '../../../lib/queue.js';
import type { Clock } from '../../../ports/clock.js';
import type { ProposeOptions } from '../../../ports/partition-log.js';
import { RETRY_WHEN_FULL_MS } from '../../../ports/partition-log.js';
import type { Command } from './command.js';

export interface Proposal<Value, Outcome> {
  command: Command<Value>;
  options: ProposeOptions;
  resolve: (outcome: Outcome) => void;
  reject: (error: RingfoldError) => void;
}

interface Placed<Value, Outcome> {
  index: number;
  term: number;
  proposal: Proposal<Value, Outcome>;
}

/** A group's mailbox of proposals, and the proposals that are in the log and wait for their outcome. */
export class Proposals<Value, Outcome> {
  private readonly clock: Clock;
  private readonly waitingMax: number;
  private readonly waiting: Queue<Proposal<Value, Outcome>>;
  /** In log order. */
  private readonly placed = new Queue<Placed<Value, Outcome>>();

  constructor(clock: Clock, waitingMax: number) {
    this.clock = clock;
    this.waitingMax = waitingMax;
    this.waiting = new Queue(waitingMax);
  }

  get waitingCount(): number {
    return this.waiting.size;
  }

  add(command: Command<Value>, options: ProposeOptions): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      if (!this.waiting.push({ command, options, resolve, reject })) reject(this.mailboxFull());
    });
  }

  /** Takes proposals from the mailbox up to a size, and rejects cancelled and expired ones. */
  take(sizeBytesMax: number): Proposal<Value, Outcome>[] {
    const taken: Proposal<Value, Outcome>[] = [];
    const nowMs = this.clock.monotonicMs();
    let sizeBytes = 0;
    while (sizeBytes < sizeBytesMax) {
      const proposal = this.waiting.shift();
      if (proposal === undefined) break;
      const reason = whyNotToExecute(proposal.options, nowMs);
      if (reason !== undefined) {
        proposal.reject(reason);
        continue;
      }
      taken.push(proposal);
      sizeBytes += proposal.command.sizeBytes;
    }
    return taken;
  }

  /** Records that these proposals are in the log from this index on. */
  place(proposals: readonly Proposal<Value, Outcome>[], index: number, term: number): void {
    for (let at = 0; at < proposals.length; at++)
      this.placed.push({ index: index + at, term, proposal: proposals[at]! });
  }

  /** Returns the proposal of a committed entry, if it came from here. Rejects proposals whose entries were replaced. */
  committed(index: number, term: number): Proposal<Value, Outcome> | undefined {
    for (let placed = this.placed.first; placed !== undefined; placed = this.placed.first) {
      if (placed.index > index) return undefined;
      this.placed.shift();
      if (placed.index === index && placed.term === term) return placed.proposal;
      placed.proposal.reject(superseded());
    }
    return undefined;
  }

  rejectAll(error: RingfoldError): void {
    const placed = this.placed.slice();
    this.placed.replace([]);
    for (const { proposal } of placed) proposal.reject(error);
    this.rejectWaiting(error);
  }

  /** Rejects the proposals that are not in the log yet. */
  rejectWaiting(error: RingfoldError): void {
    for (let next = this.waiting.shift(); next !== undefined; next = this.waiting.shift()) next.reject(error);
  }

  private mailboxFull(): RingfoldError {
    return new RingfoldError(
      'RESOURCE_EXHAUSTED',
      `the partition has ${this.waitingMax} requests waiting; try again in ${RETRY_WHEN_FULL_MS} ms`,
      { retryAfterMs: RETRY_WHEN_FULL_MS },
    );
  }
}

function whyNotToExecute(options: ProposeOptions, nowMs: number): RingfoldError | undefined {
  if (options.isCancelled ?? options.signal?.aborted)
    return new RingfoldError('CANCELLED', 'the caller cancelled before the request was started');
  if (options.deadlineMs > nowMs) return undefined;
  return new RingfoldError(
    'DEADLINE_EXCEEDED',
    'the deadline passed before the request was started; nothing was done',
  );
}

function superseded(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'another node took over before the request was committed; nothing was done; try again',
  );
}
