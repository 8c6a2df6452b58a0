import { RingfoldError } from '../../../core/errors.js';
import type { Position } from '../../../core/raft/types.js';
import { NOT_DONE } from '../../../core/write-outcome.js';
import { Queue } from '../../../lib/collections/queue.js';
import type { Clock } from '../../../ports/clock.js';
import type { ProposeOptions } from '../../../ports/partition-log.js';
import { hasGone, mailboxFull, whyNotToExecute } from '../../log-errors.js';
import type { Command } from './command.js';

export type Results<Outcome> = readonly (Outcome | RingfoldError)[];

/** Commands that were proposed together. Their proposer is called once, when each has a result. */
export class Run<Value, Outcome> {
  readonly commands: readonly Command<Value>[];
  readonly options: readonly ProposeOptions[];
  readonly results: (Outcome | RingfoldError)[];
  private readonly onDone: (results: Results<Outcome>) => void;
  private openCount: number;

  constructor(
    commands: readonly Command<Value>[],
    options: readonly ProposeOptions[],
    onDone: (results: Results<Outcome>) => void,
  ) {
    this.commands = commands;
    this.options = options;
    this.results = new Array(commands.length);
    this.onDone = onDone;
    this.openCount = commands.length;
  }

  /** Makes this many of the results final. */
  confirm(count: number): void {
    this.openCount -= count;
    if (this.openCount === 0) this.onDone(this.results);
  }

  reject(from: number, to: number, error: RingfoldError): void {
    this.results.fill(error, from, to);
    this.confirm(to - from);
  }
}

/** The commands of a run from `from` up to, but not including, `to`. */
export interface Span<Value, Outcome> {
  readonly run: Run<Value, Outcome>;
  from: number;
  to: number;
}

/** A span in the log. `index` is that of the command at `from`. */
interface Placed<Value, Outcome> extends Span<Value, Outcome> {
  index: number;
  readonly term: number;
}

/** A group's proposals on their way: in the mailbox, in the log, and applied but not yet durable. */
export class Proposals<Value, Outcome> {
  private readonly clock: Clock;
  private readonly waitingMax: number;
  private readonly waiting = new Queue<Span<Value, Outcome>>();
  /** The proposals that are in the log but not applied yet, in log order. */
  private readonly placed = new Queue<Placed<Value, Outcome>>();
  /** Applied proposals whose answers wait until the next batch is durable, because the group has only one voter. */
  private held: Span<Value, Outcome>[] = [];
  private takenRun: Run<Value, Outcome> | undefined;
  private takenAt = 0;
  /** The number of commands in the mailbox. */
  waitingCount = 0;

  constructor(clock: Clock, waitingMax: number) {
    this.clock = clock;
    this.waitingMax = waitingMax;
  }

  /** Puts a run into the mailbox, and rejects the commands that do not fit. */
  add(run: Run<Value, Outcome>): void {
    const { length } = run.commands;
    const to = Math.min(length, this.waitingMax - this.waitingCount);
    if (to > 0) this.waiting.push({ run, from: 0, to });
    this.waitingCount += to;
    if (to < length) run.reject(to, length, mailboxFull(this.waitingMax));
  }

  /** Rejects the runs in the mailbox whose callers have all gone. One caller would keep its whole run in memory. */
  dropUnwanted(): void {
    if (this.waitingCount === 0) return;
    const nowMs = this.clock.monotonicMs();
    const spans = this.waiting.slice();
    this.waiting.replace([]);
    for (const span of spans) {
      const { run, from, to } = span;
      if (!run.options.slice(from, to).every((options) => hasGone(options, nowMs))) {
        this.waiting.push(span);
        continue;
      }
      this.waitingCount -= to - from;
      for (let at = from; at < to; at++) run.reject(at, at + 1, whyNotToExecute(run.options[at]!, nowMs)!);
    }
  }

  /**
   * Takes commands from the mailbox up to a size, and rejects cancelled and expired ones. The caller must append the
   * commands to the log from this position on.
   */
  place(first: Position, sizeBytesMax: number): Command<Value>[] {
    const commands: Command<Value>[] = [];
    const nowMs = this.clock.monotonicMs();
    let sizeBytes = 0;
    let placed: Placed<Value, Outcome> | undefined;
    while (sizeBytes < sizeBytesMax && this.waitingCount > 0) {
      const span = this.waiting.first!;
      const { run } = span;
      const at = span.from++;
      this.waitingCount--;
      if (span.from === span.to) this.waiting.shift();
      const reason = whyNotToExecute(run.options[at]!, nowMs);
      if (reason !== undefined) {
        run.reject(at, at + 1, reason);
        continue;
      }
      if (placed?.run !== run || placed.to !== at) {
        placed = { run, from: at, to: at, index: first.index + commands.length, term: first.term };
        this.placed.push(placed);
      }
      placed.to++;
      commands.push(run.commands[at]!);
      sizeBytes += run.commands[at]!.sizeBytes;
    }
    return commands;
  }

  /**
   * Takes the proposal of a committed entry, and returns false if it was not proposed here. Only `answer` or `hold` then
   * ends it, even if applying the entry stops the log. Rejects proposals whose entries were replaced.
   */
  takeCommitted({ index, term }: Position): boolean {
    for (let placed = this.placed.first; placed !== undefined; placed = this.placed.first) {
      if (placed.index > index) return false;
      const isThisEntry = placed.index === index && placed.term === term;
      this.takenRun = placed.run;
      this.takenAt = placed.from++;
      placed.index++;
      if (placed.from === placed.to) this.placed.shift();
      if (isThisEntry) return true;
      this.answer(superseded());
    }
    return false;
  }

  /** Gives the proposal from the last `takeCommitted` its result. */
  answer(result: Outcome | RingfoldError): void {
    this.decide(result).confirm(1);
  }

  /** Like `answer`, but the outcome becomes final only when the span that `takeHeld` returns is confirmed. */
  hold(outcome: Outcome): void {
    const at = this.takenAt;
    const run = this.decide(outcome);
    const last = this.held.at(-1);
    if (last?.run === run && last.to === at) last.to++;
    else this.held.push({ run, from: at, to: at + 1 });
  }

  get hasHeld(): boolean {
    return this.held.length > 0;
  }

  takeHeld(): readonly Span<Value, Outcome>[] {
    const { held } = this;
    this.held = [];
    return held;
  }

  /** Rejects the proposals that are not applied yet. */
  rejectAll(error: RingfoldError): void {
    const placed = this.placed.slice();
    this.placed.replace([]);
    rejectSpans(placed, error);
    this.rejectWaiting(error);
  }

  /** Rejects the proposals that are not in the log yet. */
  rejectWaiting(error: RingfoldError): void {
    const waiting = this.waiting.slice();
    this.waiting.replace([]);
    this.waitingCount = 0;
    rejectSpans(waiting, error);
  }

  private decide(result: Outcome | RingfoldError): Run<Value, Outcome> {
    const run = this.takenRun!;
    this.takenRun = undefined;
    run.results[this.takenAt] = result;
    return run;
  }
}

export function confirmSpans<Value, Outcome>(spans: readonly Span<Value, Outcome>[]): void {
  for (const { run, from, to } of spans) run.confirm(to - from);
}

export function rejectSpans<Value, Outcome>(
  spans: readonly Span<Value, Outcome>[],
  error: RingfoldError,
): void {
  for (const { run, from, to } of spans) run.reject(from, to, error);
}

function superseded(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'another node took over before the request was committed; nothing was done; try again',
    { details: NOT_DONE },
  );
}
