import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import pg from 'pg';
import type { DatabaseError, QueryOptions, SqlRow } from '../../ports/sql-database.js';

/** The server's function that warns when a commit stops waiting for its standby. The warning's text depends on the locale. */
const STANDBY_WAIT_ROUTINE = 'SyncRepWaitForLSN';
const TAG_BYTES = 6;
/** A plan for a small table is slow on a large one, so plans are renewed after they have run for this long. */
const PLAN_USE_MS_MAX = 1000;
/**
 * Discards the cached plans. Without `force_generic_plan`, the server would plan each execution again, because it
 * overestimates the arrays.
 */
const RENEW_PLANS = 'set plan_cache_mode = force_generic_plan; set jit = off; discard plans';
const UNKNOWN_STATEMENT = '26000';

/** A connection, and the process that serves it at the server. The process can outlive the connection. */
export class Session {
  /** A comment that begins each statement. It identifies the session in `pg_stat_activity`, also behind a pooler. */
  readonly tag = `/*${randomBytes(TAG_BYTES).toString('base64url')}*/`;
  /** Called when `isGone` or `problem` changes. */
  onChange: () => void = () => undefined;
  /** One process of the server runs all statements, so it can keep prepared ones. False behind a pooler. */
  isDirect = false;
  readonly #client: pg.Client;
  /** The names of the prepared statements, by text. */
  readonly #names = new Map<string, string>();
  #planUseMs = PLAN_USE_MS_MAX;
  #answer: Promise<unknown> = Promise.resolve();
  #mayBeRunning = false;
  #hasSkippedStandby = false;
  #isEnding = false;
  #isDisconnected = false;
  #isGone = false;
  #problem: DatabaseError | undefined;

  constructor(client: pg.Client) {
    this.#client = client;
    client.on('notice', ({ routine }) => {
      if (routine === STANDBY_WAIT_ROUTINE) this.#hasSkippedStandby = true;
    });
    // The error need not be reported, because a statement in progress fails with it too.
    client.on('error', () => this.#closeSocket());
    client.on('end', () => {
      this.#isDisconnected = true;
      if (!this.#mayBeRunning) this.markGone();
    });
  }

  /** The server's process id. A pooler makes one up. */
  get processId(): number {
    return (this.#client as pg.Client & { processID: number }).processID;
  }

  get receivedBytes(): number {
    return (this.#client.connection.stream as Socket).bytesRead;
  }

  /** No caller waits for the session any more. */
  get isEnding(): boolean {
    return this.#isEnding;
  }

  get isDisconnected(): boolean {
    return this.#isDisconnected;
  }

  /** The session takes up no place at the server. */
  get isGone(): boolean {
    return this.#isGone;
  }

  /** Why an ending session is not gone yet. */
  get problem(): DatabaseError | undefined {
    return this.#problem;
  }

  /** Returns the rows of the last statement in the text. It has no time limit, and throws the driver's errors. */
  query<Row extends SqlRow>(
    text: string,
    values: readonly unknown[] = [],
    options?: QueryOptions,
  ): Promise<Row[]> {
    const isPrepared = this.isDirect && options?.isReusable;
    const answer = isPrepared ? this.#sendPrepared<Row>(text, values) : this.#send<Row>(text, values);
    this.#answer = answer;
    return answer;
  }

  /** Waits for the statement in progress, and then until the server has closed the connection. Never rejects. */
  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#answer.catch(() => undefined);
    await this.#client.end();
  }

  /** Closes the connection at once. The server may not notice. */
  disconnect(reason?: Error): void {
    this.#mayBeRunning = true;
    this.#closeSocket(reason);
  }

  markStalled(problem: DatabaseError): void {
    this.#problem = problem;
    this.onChange();
  }

  markGone(): void {
    this.#isGone = true;
    this.onChange();
  }

  #closeSocket(reason?: Error): void {
    this.#isDisconnected = true;
    this.#client.connection.stream.destroy(reason);
  }

  async #sendPrepared<Row extends SqlRow>(text: string, values: readonly unknown[]): Promise<Row[]> {
    if (this.#planUseMs >= PLAN_USE_MS_MAX) {
      await this.#send(RENEW_PLANS, []);
      this.#planUseMs = 0;
    }
    const name = this.#names.get(text) ?? this.tag + this.#names.size;
    this.#names.set(text, name);
    const startedAtMs = performance.now();
    try {
      return await this.#send<Row>(text, values, name);
    } catch (thrown) {
      if (!(thrown instanceof pg.DatabaseError && thrown.code === UNKNOWN_STATEMENT)) throw thrown;
      // A proxy has changed or reset the server process. The statement has not run, so send it again unprepared.
      this.isDirect = false;
      return await this.#send<Row>(text, values);
    } finally {
      this.#planUseMs += performance.now() - startedAtMs;
    }
  }

  async #send<Row extends SqlRow>(text: string, values: readonly unknown[], name?: string): Promise<Row[]> {
    this.#mayBeRunning = true;
    try {
      const results = await this.#client.query({
        name,
        text: this.tag + text,
        values: values as unknown[],
        rowMode: 'array',
      });
      this.#mayBeRunning = false;
      if (!this.#hasSkippedStandby) return [results].flat().at(-1)!.rows as unknown as Row[];
    } catch (thrown) {
      // An error from the server ends the statement. SQLSTATE class 08 comes from a pooler, which leaves it running.
      if (thrown instanceof pg.DatabaseError && !thrown.code?.startsWith('08')) this.#mayBeRunning = false;
      if (!this.#hasSkippedStandby) throw thrown;
    }
    // PostgreSQL reports success, and the rows are visible, but a failover would lose them.
    throw new Error('a commit was cancelled before the synchronous standby had confirmed it');
  }
}
