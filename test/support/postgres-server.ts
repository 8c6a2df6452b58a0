import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  existsSync,
  openSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { freePorts } from '../../bench/free-ports.js';
import { findProgram } from '../../bench/server-process.js';
import { reportNotInstalled } from './not-tested.js';
import { waitUntil } from './wait-until.js';

/** Where `.ci/install-programs` puts it. The server's user may not enter root's home directory. */
const NEWEST_PROGRAMS = '/var/tmp/ringfold-postgresql/bin';

/** The directory with PostgreSQL's programs, such as Debian's. Undefined, and reported, if there is none. */
export function installedPostgres(): string | undefined {
  const initdb = findProgram('initdb');
  if (initdb === undefined) reportNotInstalled('postgresql');
  return initdb && dirname(realpathSync(initdb));
}

/** The same for conda-forge's newest version. */
export function newestPostgres(): string | undefined {
  if (existsSync(NEWEST_PROGRAMS)) return NEWEST_PROGRAMS;
  reportNotInstalled('the newest postgresql of conda-forge');
  return undefined;
}

/** The servers refuse to run as root. They then run as the user that Debian's package makes. */
export function serverUser(): { uid?: number; gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const idOf = (which: string) => Number(execFileSync('id', [which, 'postgres'], { encoding: 'utf8' }));
  return { uid: idOf('-u'), gid: idOf('-g') };
}

/** A new directory that belongs to `serverUser`. */
export async function serverDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'ringfold-postgres-'));
  giveToServer(directory);
  return directory;
}

export function giveToServer(path: string): void {
  const { uid, gid } = serverUser();
  if (uid !== undefined) chownSync(path, uid, gid!);
}

/** Runs one statement, or several without values, on a connection of its own. */
export async function sql<Row extends pg.QueryResultRow>(
  url: string,
  text: string,
  values?: unknown[],
): Promise<Row[]> {
  const client = new pg.Client(url);
  client.on('error', () => undefined);
  await client.connect();
  try {
    return (await client.query<Row>(text, values)).rows;
  } finally {
    await client.end();
  }
}

/** A server on loopback that trusts every user. */
export class PostgresServer {
  readonly directory: string;
  readonly port: number;
  readonly programs: string;
  private process: ChildProcess | undefined;

  private constructor(programs: string, directory: string, port: number) {
    this.programs = programs;
    this.directory = directory;
    this.port = port;
  }

  /** @param settings such as `max_connections=20` */
  static async start(programs: string, settings: readonly string[] = []): Promise<PostgresServer> {
    const server = await PostgresServer.create(programs);
    await server.run('initdb', [
      '-D',
      server.dataDirectory,
      '-U',
      'postgres',
      '-A',
      'trust',
      '-E',
      'UTF8',
      '--locale=C',
      '--no-sync',
    ]);
    await server.resume(settings);
    return server;
  }

  /** A server without data, for `run('pg_basebackup', …)` and then `resume`. */
  static async create(programs: string): Promise<PostgresServer> {
    return new PostgresServer(programs, await serverDirectory(), (await freePorts(1))[0]!);
  }

  get url(): string {
    return `postgres://postgres@127.0.0.1:${this.port}/postgres`;
  }

  get dataDirectory(): string {
    return join(this.directory, 'data');
  }

  /** Runs one of PostgreSQL's programs as the server's user. */
  async run(program: string, args: readonly string[]): Promise<void> {
    await promisify(execFile)(join(this.programs, program), args, { ...serverUser(), cwd: this.directory });
  }

  /** Starts the server on its data and its port, and waits until it answers. */
  async resume(settings: readonly string[] = []): Promise<void> {
    const all = [
      `port=${this.port}`,
      'listen_addresses=127.0.0.1',
      `unix_socket_directories=${this.directory}`,
      ...settings,
    ];
    const args = ['-D', this.dataDirectory, ...all.flatMap((setting) => ['-c', setting])];
    this.process = startLogged(join(this.programs, 'postgres'), args, this.directory);
    await untilAnswering(
      `postgres://postgres@${encodeURIComponent(this.directory)}:${this.port}/postgres`,
      this.directory,
    );
  }

  /** @param signal SIGINT is a fast shutdown. SIGQUIT ends all processes at once, and the next start replays the WAL. */
  async halt(signal: 'SIGINT' | 'SIGQUIT' = 'SIGQUIT'): Promise<void> {
    await end(this.process, signal);
  }

  /** Halts the server and deletes its data. */
  async stop(): Promise<void> {
    await this.halt();
    await rm(this.directory, { recursive: true, force: true });
  }
}

export interface TestDatabase {
  readonly url: string;
  stop(): Promise<void>;
}

/** Whether `testDatabase` can give one. A missing program is reported. */
export function hasTestDatabase(): boolean {
  return process.env.RINGFOLD_TEST_POSTGRES !== undefined || installedPostgres() !== undefined;
}

/** The database that RINGFOLD_TEST_POSTGRES names, or else a new server's. Tests leave their schemas in it. */
export async function testDatabase(): Promise<TestDatabase> {
  const url = process.env.RINGFOLD_TEST_POSTGRES;
  return url === undefined
    ? await PostgresServer.start(installedPostgres()!)
    : { url, stop: async () => undefined };
}

/** Runs pgbouncer in transaction mode in front of the server. Its Unix socket is in `directory`. */
export async function startPgbouncer(
  program: string,
  server: { port: number; user?: string },
  settings: readonly string[] = [],
): Promise<TestDatabase & { directory: string; port: number }> {
  const [directory, [port]] = await Promise.all([serverDirectory(), freePorts(1)]);
  const file = join(directory, 'pgbouncer.ini');
  writeFileSync(
    file,
    `[databases]
postgres = host=127.0.0.1 port=${server.port} user=${server.user ?? 'postgres'}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir = ${directory}
auth_type = any
pool_mode = transaction
server_round_robin = 1
admin_users = postgres
${settings.join('\n')}
`,
  );
  chmodSync(file, 0o644);
  const pooler = startLogged(program, [file], directory);
  const url = `postgres://postgres@127.0.0.1:${port}/postgres`;
  await untilAnswering(url, directory);
  const stop = async () => {
    await end(pooler, 'SIGKILL');
    await rm(directory, { recursive: true, force: true });
  };
  return { url, directory, port: port!, stop };
}

const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGQUIT');
});

function startLogged(program: string, args: readonly string[], directory: string): ChildProcess {
  const log = openSync(join(directory, 'log'), 'a');
  const child = spawn(program, args, { ...serverUser(), cwd: directory, stdio: ['ignore', log, log] });
  running.add(child);
  child.once('exit', () => running.delete(child));
  return child;
}

async function untilAnswering(url: string, directory: string): Promise<void> {
  const answers = () =>
    sql(url, 'select 1').then(
      () => true,
      () => false,
    );
  await waitUntil(answers, () => `${readFileSync(join(directory, 'log'), 'utf8')}\nAn answer`);
}

async function end(child: ChildProcess | undefined, signal: NodeJS.Signals): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  child.kill(signal);
  await once(child, 'exit');
}
