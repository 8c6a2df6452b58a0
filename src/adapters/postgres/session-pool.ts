import { setTimeout as sleep } from 'node:timers/promises';
import { databaseError } from './database-errors.js';
import { type PrimaryConnector, RETRY_PAUSE_MS } from './primary-connector.js';
import type { Session } from './session.js';
import { type SessionWatchdog, SUSPECT_AFTER_MS } from './session-watchdog.js';

const WAIT_MS_MAX = 3000;
/** An idle session is closed after this time. Regular queries come more often, so an idle node does not reconnect. */
const IDLE_MS_MAX = 90_000;

/**
 * A pool in which a session keeps its place until the server has finished with it. The driver's own pool frees a place
 * too early, when it closes the socket.
 */
export class SessionPool {
  readonly #connector: PrimaryConnector;
  readonly #watchdog: SessionWatchdog;
  readonly #sessionsMax: number;
  /** All sessions that are not known to be gone. */
  readonly #sessions = new Set<Session>();
  readonly #outdated = new WeakSet<Session>();
  readonly #abandoned = new WeakSet<Session>();
  readonly #waiters = new Set<() => void>();
  /** The idle sessions, with the most recently used one last. */
  readonly #idle: { session: Session; sinceMs: number }[] = [];
  readonly #idleTimer: NodeJS.Timeout;
  #connectingCount = 0;

  constructor(connector: PrimaryConnector, watchdog: SessionWatchdog, sessionsMax: number) {
    this.#connector = connector;
    this.#watchdog = watchdog;
    this.#sessionsMax = sessionsMax;
    this.#idleTimer = setInterval(() => this.#discardIdle(IDLE_MS_MAX), IDLE_MS_MAX / 10).unref();
  }

  get hasAbandoned(): boolean {
    return [...this.#sessions].some((session) => this.#abandoned.has(session));
  }

  /** Every place is held by a session that the watchdog could not free. */
  get isStalled(): boolean {
    for (const { problem } of this.#sessions) if (problem === undefined) return false;
    return this.#sessions.size === this.#sessionsMax;
  }

  /** Give the session back with `release`, `discard` or `abandon`. @throws DatabaseError */
  async acquire(): Promise<Session> {
    const endsAtMs = performance.now() + WAIT_MS_MAX;
    for (;;) {
      for (let idle = this.#idle.pop(); idle !== undefined; idle = this.#idle.pop()) {
        if (!idle.session.isDisconnected) return idle.session;
        this.discard(idle.session);
      }
      if (this.#sessions.size + this.#connectingCount < this.#sessionsMax) return await this.#connect();
      if (this.isStalled) {
        const [oldest] = this.#sessions;
        await sleep(RETRY_PAUSE_MS);
        throw oldest!.problem;
      }
      const remainingMs = endsAtMs - performance.now();
      if (remainingMs <= 0)
        throw databaseError("all of the node's connections are busy", this.#connector.location, false);
      await this.#changeWithin(remainingMs);
    }
  }

  release(session: Session): void {
    if (this.#outdated.has(session)) this.discard(session);
    else this.#idle.push({ session, sinceMs: performance.now() });
    this.#notify();
  }

  /** Ends the session. Its place becomes free when the server has closed it. */
  discard(session: Session): void {
    void session.end();
    this.#watchdog.watch(session, SUSPECT_AFTER_MS);
  }

  /** Ends a session whose statement may still run. Its place becomes free when the server has finished with it. */
  abandon(session: Session): void {
    this.#abandoned.add(session);
    setTimeout(() => void session.end(), RETRY_PAUSE_MS).unref();
    this.#watchdog.watch(session, RETRY_PAUSE_MS);
  }

  /** Ends the idle sessions now, and the others after their statements. */
  replaceAll(): void {
    for (const session of this.#sessions) this.#outdated.add(session);
    this.#discardIdle(0);
  }

  /** Ends the idle sessions. */
  async close(): Promise<void> {
    clearInterval(this.#idleTimer);
    const idle = this.#idle.splice(0);
    for (const session of this.#sessions) session.markGone();
    await Promise.all(idle.map(({ session }) => session.end()));
  }

  async #connect(): Promise<Session> {
    this.#connectingCount++;
    try {
      const session = await this.#connector.connect();
      this.#sessions.add(session);
      session.onChange = () => {
        if (session.isGone) this.#sessions.delete(session);
        this.#notify();
      };
      session.onChange();
      return session;
    } finally {
      this.#connectingCount--;
      this.#notify();
    }
  }

  #discardIdle(idleMsMin: number): void {
    while (this.#idle.length > 0 && performance.now() - this.#idle[0]!.sinceMs >= idleMsMin)
      this.discard(this.#idle.shift()!.session);
  }

  #changeWithin(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        this.#waiters.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, timeoutMs);
      this.#waiters.add(wake);
    });
  }

  #notify(): void {
    for (const wake of this.#waiters) wake();
  }
}
