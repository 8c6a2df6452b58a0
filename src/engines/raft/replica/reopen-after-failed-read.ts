import type { Cancel, Clock } from '../../../ports/clock.js';

/** Delay before a replica is reopened after a failed read, which may be temporary. */
export const READ_AGAIN_MS = 2000;

/** After this many failed attempts a replica is reported as lost, so that the others replace it. */
export const READ_TRIES_MAX = 5;
/** The count of attempts restarts after this long without a failure. */
const FORGOTTEN_AFTER_MS = 60_000;

/**
 * Reopens replicas that stopped on a failed read. Unlike a failed write, a failed read loses nothing, so each replica
 * is reopened from disk until that succeeds. Several replicas of a group may have stopped, and then no other can
 * replace them. A replica keeps its vote meanwhile, because another one may be lost permanently.
 */
export class FailedReads {
  private readonly clock: Clock;
  private readonly open: (group: number) => Promise<void>;
  private readonly onFailed: (group: number, error: unknown) => void;
  private readonly waiting = new Map<number, Cancel>();
  private readonly tries = new Map<number, { count: number; atMs: number }>();
  private isClosed = false;

  /** @param open if it throws, `onFailed` receives the error and the attempt is repeated */
  constructor(
    clock: Clock,
    open: (group: number) => Promise<void>,
    onFailed: (group: number, error: unknown) => void,
  ) {
    this.clock = clock;
    this.open = open;
    this.onFailed = onFailed;
  }

  retryLater(group: number): void {
    if (this.isClosed) return;
    this.waiting.get(group)?.();
    this.count(group);
    const cancel = this.clock.schedule(READ_AGAIN_MS, () => {
      this.open(group).then(
        () => this.waiting.get(group) === cancel && this.waiting.delete(group),
        (error: unknown) => {
          this.onFailed(group, error);
          this.retryLater(group);
        },
      );
    });
    this.waiting.set(group, cancel);
  }

  /** Whether another attempt is scheduled. */
  has(group: number): boolean {
    return this.waiting.has(group);
  }

  /** Whether the replica has stopped but may recover soon. */
  mayPass(group: number): boolean {
    return this.has(group) && !this.isLasting(group);
  }

  /** Whether the others should stop waiting for the replica. Attempts continue. */
  isLasting(group: number): boolean {
    return this.has(group) && this.tries.get(group)!.count > READ_TRIES_MAX;
  }

  /** Forgets a removed replica, so that its failures do not count against its successor. */
  forget(group: number): void {
    this.waiting.get(group)?.();
    this.waiting.delete(group);
    this.tries.delete(group);
  }

  close(): void {
    this.isClosed = true;
    for (const cancel of this.waiting.values()) cancel();
  }

  private count(group: number): void {
    const atMs = this.clock.monotonicMs();
    const known = this.tries.get(group);
    const isAgain = known !== undefined && atMs - known.atMs < FORGOTTEN_AFTER_MS;
    this.tries.set(group, { count: isAgain ? known.count + 1 : 1, atMs });
  }
}
