import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';
import { expect, type TestContext } from 'vitest';
import { findProgram } from '../../../bench/server-process.js';
import { connect, connectAdmin } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import type { RunningNode } from '../../../src/embedded.js';
import { reportNotInstalled } from '../../support/not-tested.js';
import { installedPostgres, PostgresServer, sql, startPgbouncer } from '../../support/postgres-server.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { TcpProxy } from '../../support/tcp-proxy.js';
import { patiently, waitUntil } from '../../support/wait-until.js';

const programs = installedPostgres();
const pgbouncer = findProgram('pgbouncer');
if (pgbouncer === undefined) reportNotInstalled('pgbouncer');

export const canRunScenes = programs !== undefined && pgbouncer !== undefined;
export const ROUTES = ['directly', 'through pgbouncer'] as const;
export const NODE_COUNT = 2;
const CUSTOMERS = Array.from({ length: 30 }, (_, at) => `c${at}`);
const PATIENCE_MS = 90_000;
const SAMPLE_INTERVAL_MS = 200;
const NODES_SESSIONS =
  "pg_stat_activity where backend_type = 'client backend' and application_name <> 'operator'";

/** Polls at a pace that leaves the processors to the other scenes. */
export async function until(
  condition: () => boolean | Promise<boolean>,
  what: string | (() => string),
): Promise<void> {
  await waitUntil(async () => (await condition()) || (await pause(SAMPLE_INTERVAL_MS, false)), what);
}

/** Two nodes without special rights on a server of their own, and what its operator sees. It ends with the test. */
export class OutageScene {
  readonly nodes: RunningNode[] = [];
  /** The server that the database's address leads to. */
  server!: PostgresServer;
  /** The database's address. pgbouncer stands in front of it. */
  address!: TcpProxy;
  /** The nodes' own connections. */
  wire!: TcpProxy;
  client!: Client;
  /** A session on the first server. */
  operator!: pg.Client;
  /** The most sessions that one server has had, apart from the operator's. */
  peakSessions = 0;
  readonly #logger = new RecordingLogger();
  readonly #onEnd: TestContext['onTestFinished'];
  #poolerPort = 0;
  #roundCount = 0;

  constructor({ onTestFinished }: TestContext) {
    this.#onEnd = onTestFinished;
  }

  async start(
    route: (typeof ROUTES)[number],
    { partitions = 8, server = [] as string[], pooler = [] as string[] } = {},
  ): Promise<this> {
    const first = await PostgresServer.start(programs!, ['shared_buffers=16MB', ...server]);
    this.#onEnd(() => first.stop());
    this.server = first;
    this.operator = await this.connectTo(first);
    await this.operator.query('create user shop; grant create on database postgres to shop');
    await this.#countSessions(first);
    this.address = await this.#proxyTo(() => this.server.port);
    this.wire = this.address;
    if (route === 'through pgbouncer') {
      const started = await startPgbouncer(
        pgbouncer!,
        { port: Number(this.address.address.split(':')[1]), user: 'shop' },
        pooler,
      );
      this.#onEnd(() => started.stop());
      this.#poolerPort = started.port;
      this.wire = await this.#proxyTo(() => started.port);
    }
    const postgres = `postgres://shop@${this.wire.address}/postgres?connect_timeout=10`;
    this.#onEnd(async () => void (await Promise.all(this.nodes.map((node) => node.stop()))));
    // On a busy machine, the scenes that start side by side can exceed a statement's time limit.
    while (this.nodes.length < NODE_COUNT)
      this.nodes.push(await patiently(() => startRealNode({ postgres, partitions, logger: this.#logger })));
    this.client = connect({ addresses: this.nodes.map(({ address }) => address), deadlineMs: PATIENCE_MS });
    this.#onEnd(() => this.client.close());
    await this.appendToAll();
    this.#logger.lines.length = 0;
    return this;
  }

  /** What both nodes have logged since the start, at the default level. */
  get logLines(): string[] {
    return this.#logger.lines.filter((line) => !line.startsWith('debug'));
  }

  async connectTo(server: PostgresServer): Promise<pg.Client> {
    const client = new pg.Client(`${server.url}?application_name=operator`);
    client.on('error', () => undefined);
    await client.connect();
    this.#onEnd(() => client.end());
    return client;
  }

  /** Changes a setting of the first server. */
  async set(name: string, value: string): Promise<void> {
    await this.operator.query(`alter system set ${name} = '${value}'`);
    await this.operator.query('select pg_reload_conf()');
  }

  /** @param setting such as `query_timeout = 2` */
  async setInPooler(setting: string): Promise<void> {
    await sql(`postgres://postgres@127.0.0.1:${this.#poolerPort}/pgbouncer`, `set ${setting}`);
  }

  /** Returns the process ids of the nodes' sessions on the first server. */
  async sessions(condition = 'true'): Promise<number[]> {
    const { rows } = await this.operator.query(`select pid from ${NODES_SESSIONS} and ${condition}`);
    return rows.map(({ pid }) => pid);
  }

  async addSynchronousStandby(): Promise<PostgresServer> {
    const standby = await PostgresServer.create(programs!);
    this.#onEnd(() => standby.stop());
    const flags = ['--write-recovery-conf', '--no-sync', '--checkpoint=fast'];
    await standby.run('pg_basebackup', ['-d', this.server.url, '-D', standby.dataDirectory, ...flags]);
    await standby.resume();
    await this.#countSessions(standby);
    await this.set('synchronous_standby_names', '*');
    const inSync = "select from pg_stat_replication where sync_state = 'sync' and state = 'streaming'";
    await until(async () => (await this.operator.query(inSync)).rowCount === 1, 'the standby');
    await this.appendToAll();
    return standby;
  }

  async status(): Promise<string> {
    const node = this.nodes[0]!;
    const { exitCode, stdout } = await runAt(node, ['status'], {
      adminAt: () => connectAdmin(node.controlAddress),
    });
    return `${exitCode} ${stdout.replace(/\s+/g, ' ')}`;
  }

  async untilStatus(pattern: RegExp): Promise<void> {
    let status = '';
    const matches = async () => {
      status = await this.status();
      return pattern.test(status);
    };
    await until(matches, () => `${pattern} in ${status}`);
  }

  /** Appends an event to each customer and reads it back, with the client's retries. Returns the seconds taken. */
  async appendToAll(outageMs = 0): Promise<number> {
    const startedAtMs = performance.now();
    const tag = `round-${this.#roundCount++}`;
    const options = { deadlineMs: outageMs + PATIENCE_MS };
    await Promise.all(
      CUSTOMERS.map(async (id) => {
        await this.client.append(id, { type: 'tagged', data: { tag } }, options);
        expect(await this.client.get(id, options)).toMatchObject({
          state: { tags: expect.arrayContaining([tag]) },
        });
        // This read is not cached.
        expect(await this.client.get(`${id}-${tag}`, options)).toMatchObject({ status: 'not_found' });
      }),
    );
    return (performance.now() - startedAtMs) / 1000;
  }

  async expectEachAppendStoredOnce(): Promise<void> {
    const { rows } = await (await this.connectTo(this.server)).query(
      'select count(*)::int as stored, count(distinct (customer_id, data::text))::int as different from ringfold.events where customer_id = any ($1)',
      [CUSTOMERS],
    );
    const count = this.#roundCount * CUSTOMERS.length;
    expect(rows).toEqual([{ stored: count, different: count }]);
  }

  async #proxyTo(port: () => number): Promise<TcpProxy> {
    const proxy = await TcpProxy.open(() => `127.0.0.1:${port()}`);
    this.#onEnd(() => proxy.close());
    return proxy;
  }

  async #countSessions(server: PostgresServer): Promise<void> {
    const counter = await this.connectTo(server);
    let isOver = false;
    const count = async () => {
      for (; !isOver; await pause(SAMPLE_INTERVAL_MS)) {
        const { rowCount } = await counter.query(`select from ${NODES_SESSIONS}`);
        this.peakSessions = Math.max(this.peakSessions, rowCount!);
      }
    };
    const counting = count();
    this.#onEnd(() => {
      isOver = true;
      return counting;
    });
  }
}
