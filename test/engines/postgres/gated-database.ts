import {
  DatabaseError,
  type SqlDatabase,
  type SqlQueries,
  type SqlRow,
} from '../../../src/ports/sql-database.js';
import { waitUntil } from '../../support/wait-until.js';

/** A query that a gate has stopped on its way to the database. */
export class HeldQuery {
  /** What the node waits for. */
  readonly answer: Promise<SqlRow[]>;
  private readonly send: () => Promise<SqlRow[]>;
  private settle: (answer: Promise<SqlRow[]>) => void = () => undefined;
  private executed: Promise<SqlRow[]> | undefined;

  constructor(send: () => Promise<SqlRow[]>) {
    this.send = send;
    this.answer = new Promise((resolve) => {
      this.settle = resolve;
    });
  }

  /** Runs it in the database, once. The node learns nothing yet. */
  execute(): Promise<SqlRow[]> {
    this.executed ??= this.send();
    return this.executed;
  }

  /** Executes it if that was not done, and answers the node. */
  pass(): void {
    this.settle(this.execute());
  }

  /** Tells the node that the connection broke. The query can still be executed later. */
  breakConnection(): void {
    const failure = { sqlState: '', isRolledBack: false, isMisconfigured: false };
    this.settle(Promise.reject(new DatabaseError('UNAVAILABLE', 'the connection broke', failure)));
  }

  /** Tells the node that the database has rolled it back. */
  rollBack(): void {
    const failure = { sqlState: '55P03', isRolledBack: true, isMisconfigured: false };
    this.settle(Promise.reject(new DatabaseError('UNAVAILABLE', 'a lock has timed out', failure)));
  }
}

/** Stands in front of a node's connections of one purpose. */
export class Gate {
  queryCount = 0;
  /** The size of each answer's binary values. */
  readonly answerSizes: number[] = [];
  private readonly held: HeldQuery[] = [];
  private pattern: RegExp | undefined;

  /** From now on it stops the queries that match. */
  close(pattern = /./): void {
    this.pattern = pattern;
  }

  /** Passes all queries, except those that `next` has returned. */
  open(): void {
    this.pattern = undefined;
    for (const query of this.held.splice(0)) query.pass();
  }

  /** Resolves when it has stopped a query. */
  reached(): Promise<void> {
    return waitUntil(() => this.held.length > 0, 'a query at the gate');
  }

  /** Waits for a stopped query, and leaves it to the caller. */
  async next(): Promise<HeldQuery> {
    await this.reached();
    return this.held.shift()!;
  }

  before(queries: SqlQueries): SqlQueries {
    return {
      query: <Row extends SqlRow>(...statement: Parameters<SqlQueries['query']>) => {
        this.queryCount++;
        if (!this.pattern?.test(statement[0]))
          return queries.query<Row>(...statement).then((rows) => this.measured(rows));
        const query = new HeldQuery(() => queries.query(...statement));
        this.held.push(query);
        return query.answer as Promise<Row[]>;
      },
    };
  }

  private measured<Row extends SqlRow>(rows: Row[]): Row[] {
    const sizes = rows.flat().map((value) => (value instanceof Uint8Array ? value.length : 0));
    this.answerSizes.push(sizes.reduce((sum, size) => sum + size, 0));
    return rows;
  }
}

/** The gates of one node. */
export class Gates {
  readonly leases = new Gate();
  readonly writes = new Gate();
  readonly reads = new Gate();

  /** For `PostgresNodeOptions`. */
  readonly wrap = (database: SqlDatabase): SqlDatabase => ({
    location: database.location,
    leases: this.leases.before(database.leases),
    writes: this.writes.before(database.writes),
    reads: this.reads.before(database.reads),
    openSnapshot: () => database.openSnapshot(),
    reconnect: () => database.reconnect(),
    close: () => database.close(),
  });

  open(): void {
    for (const gate of [this.leases, this.writes, this.reads]) gate.open();
  }
}
