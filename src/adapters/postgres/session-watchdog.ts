import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { DatabaseError } from '../../ports/sql-database.js';
import { databaseError } from './database-errors.js';
import type { PrimaryConnector } from './primary-connector.js';
import { answerWithin } from './query-timeout.js';
import type { Session } from './session.js';

/** A session is watched when the server has not answered for this long. */
export const SUSPECT_AFTER_MS = 1000;
const INSPECTION_INTERVAL_MS = 1000;
const INSPECTION_MS_MAX = 3000;
/** An answer that the server has sent gets this long to begin arriving. */
const TRANSIT_MS = 400;
/** If the server hides its activity, a statement on an open connection is taken to run for this long. */
const HIDDEN_STATEMENT_MS_MAX = 60_000;

const WAITS: Readonly<Record<string, string>> = {
  SyncRep: 'commits wait for a synchronous standby. Start it, or change synchronous_standby_names',
  Lock: 'statements wait for a lock. Find its holder with pg_blocking_pids()',
};

/** A session that has not answered, and since when it is watched. */
interface Watch {
  readonly session: Session;
  readonly sinceMs: number;
}

/**
 * Asks the server about sessions that do not answer. A stalled statement keeps its session's place in the pool, because
 * a replacement would stall too. A silent connection is replaced. Each statement begins with a comment that identifies
 * its connection, and the watchdog looks for it in `pg_stat_activity`.
 *
 * A time limit ends the caller's wait, and not the session, because the usual ways to end a statement fail here:
 * - Closing the socket leaves the process waiting for its lock or standby.
 * - `statement_timeout` does not end a commit's wait for a standby, and pgbouncer refuses it as a startup parameter.
 * - A cancel request makes that commit visible and reports success, although no standby has it.
 */
export class SessionWatchdog {
  readonly #connector: PrimaryConnector;
  readonly #onSilent: () => void;
  readonly #watches = new Set<Watch>();
  #isRunning = false;
  #isClosed = false;

  /** @param onSilent called when a connection is found dead, since the idle ones may have died with it */
  constructor(connector: PrimaryConnector, onSilent: () => void) {
    this.#connector = connector;
    this.#onSilent = onSilent;
  }

  /** Watches the session after a delay, until it is gone or the returned function is called. */
  watch(session: Session, delayMs: number): () => void {
    const watch = { session, sinceMs: performance.now() };
    const timer = setTimeout(() => {
      this.#watches.add(watch);
      if (!this.#isRunning) void this.#run();
    }, delayMs).unref();
    return () => {
      clearTimeout(timer);
      this.#watches.delete(watch);
    };
  }

  close(): void {
    this.#isClosed = true;
  }

  #current(): Watch[] {
    for (const watch of this.#watches)
      if (watch.session.isGone || this.#isClosed) this.#watches.delete(watch);
    return [...this.#watches];
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#current().length > 0) {
      await this.#inspect().catch((thrown: unknown) => {
        for (const { session } of this.#current()) this.#markStalled(session, thrown);
      });
      if (this.#current().length > 0) await sleep(INSPECTION_INTERVAL_MS, undefined, { ref: false });
    }
    this.#isRunning = false;
  }

  /** Each inspection has a new connection, because the address may lead to another server by now. */
  async #inspect(): Promise<void> {
    const inspector = await this.#connector.connect();
    try {
      const quiet = await this.#findQuiet(inspector);
      if (quiet.length > 0) await this.#disconnectSilent(inspector, quiet);
      await answerWithin(INSPECTION_MS_MAX, inspector.end());
    } finally {
      inspector.disconnect();
    }
  }

  async #disconnectSilent(inspector: Session, quiet: readonly Watch[]): Promise<void> {
    const receivedBytes = new Map(quiet.map((watch) => [watch, watch.session.receivedBytes]));
    await sleep(TRANSIT_MS);
    const silent = (await this.#findQuiet(inspector)).filter(
      (watch) => receivedBytes.get(watch) === watch.session.receivedBytes,
    );
    if (silent.length === 0) return;
    this.#onSilent();
    for (const { session } of silent) session.disconnect(new Error('a connection has gone silent'));
    // Inspect again, because a statement may have reached the server just before the disconnect.
    await this.#findQuiet(inspector);
  }

  /** Marks sessions as stalled or gone. Returns the connected ones for which the server does nothing. */
  async #findQuiet(inspector: Session): Promise<Watch[]> {
    const watches = this.#current();
    if (watches.length === 0) return [];
    const wereDisconnected = watches.map(({ session }) => session.isDisconnected);
    const waits = await answerWithin(INSPECTION_MS_MAX, readWaits(inspector, watches));
    const quiet: Watch[] = [];
    for (const [at, watch] of watches.entries()) {
      const { session } = watch;
      const wait = waits.get(session.tag);
      // A server that waits for its client may be in a slow transfer. Treat it as working until the caller gives up.
      const isWorking = wait === 'Client' ? !session.isEnding && !wereDisconnected[at] : wait !== undefined;
      if (isWorking) this.#markStalled(session, WAITS[wait!] ?? 'earlier statements have not finished');
      else if (wereDisconnected[at]) session.markGone();
      else if (this.#watches.has(watch)) quiet.push(watch);
    }
    return quiet;
  }

  #markStalled(session: Session, reason: unknown): void {
    if (!session.isEnding) return;
    const { location } = this.#connector;
    const { message } = reason instanceof DatabaseError ? reason : databaseError(reason, location, true);
    // The error says "rolled back", because callers receive it before their statements are sent.
    const failure = { sqlState: '', isRolledBack: true, isMisconfigured: false };
    session.markStalled(new DatabaseError('UNAVAILABLE', message, failure));
  }
}

/**
 * Returns by tag what the running statements wait for. It also ends processes that wait for a disconnected session: they
 * would keep their places and locks for hours. A pooler's idle processes serve other clients, and are left alone.
 */
async function readWaits(inspector: Session, watches: readonly Watch[]): Promise<Map<string, string>> {
  const sessions = watches.map(
    ({ session }) => `('${session.tag}', ${session.processId}, ${session.isDisconnected})`,
  );
  const own = `pg_stat_activity, (values ${sessions.join()}) own (tag, process_id, is_disconnected)
    where usename = session_user and pid <> pg_backend_pid()`;
  // Reset the role, because a role that the session has switched to cannot see the user's processes.
  const prepare = `set local role none; set local lock_timeout = ${INSPECTION_INTERVAL_MS};`;
  if (watches.some(({ session }) => session.isDisconnected)) {
    await inspector
      .query(
        `${prepare} select pg_terminate_backend(pid) from ${own} and is_disconnected and starts_with(query, tag)
           and wait_event_type = 'Client' and (state <> 'idle' or pid = process_id)`,
      )
      .catch(ignoreRefusal);
  }
  // With track_activities off, there are no tags, and any waiting process of the user may be ours.
  const rows = await inspector
    .query<[string, string]>(
      `${prepare} select tag, coalesce(case wait_event when 'SyncRep' then wait_event end, wait_event_type, '') from ${own}
         and (starts_with(query, tag) and state <> 'idle'
           or state = 'disabled' and wait_event_type in ('Lock', 'LWLock', 'IPC', 'IO'))`,
    )
    .catch(ignoreRefusal);
  if (rows !== undefined) return new Map(rows);
  const recent = watches.filter(
    ({ session, sinceMs }) =>
      !session.isDisconnected && performance.now() - sinceMs < HIDDEN_STATEMENT_MS_MAX,
  );
  return new Map(recent.map(({ session }) => [session.tag, '']));
}

/** Ignores an error that says that the user lacks a right or the server lacks a feature. Rethrows any other. */
function ignoreRefusal(thrown: unknown): undefined {
  if (thrown instanceof pg.DatabaseError && /^(42|0A)/.test(thrown.code ?? '')) return undefined;
  throw thrown;
}
