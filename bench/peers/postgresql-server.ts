import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { freePorts } from '../free-ports.js';
import { pidsOf, type ServerOptions, ServerProcess } from '../server-process.js';
import { type Installable, programOf } from './peer.js';

export const POSTGRESQL: Installable = {
  name: 'PostgreSQL',
  programs: ['postgres', 'initdb'],
  debianPackage: 'postgresql',
};

/** As shipped but for its memory; commits wait for the disk. */
export class PostgresqlServer {
  readonly url: string;
  readonly #process: ServerProcess;

  private constructor(url: string, server: ServerProcess) {
    this.url = url;
    this.#process = server;
  }

  /**
   * Creates a database in the directory unless it has one, and resolves when the server answers.
   * @param moreSettings such as `max_connections=20`
   */
  static async start(directory: string, moreSettings: readonly string[] = []): Promise<PostgresqlServer> {
    const files = join(directory, 'data');
    const isNew = !existsSync(files);
    const owner = ownerOf(directory, files);
    if (isNew) {
      const args = ['-D', files, '-U', 'bench', '--auth=trust', '--encoding=UTF8', '--locale=C', '--no-sync'];
      await new ServerProcess(programOf(POSTGRESQL, 'initdb'), args, owner).finished();
    }
    const [port] = await freePorts(1);
    const settings = [
      `port=${port}`,
      'listen_addresses=127.0.0.1',
      'unix_socket_directories=',
      'synchronous_commit=on',
      'fsync=on',
      'shared_buffers=512MB',
      'max_wal_size=4GB',
      ...moreSettings,
    ];
    const args = ['-D', files, ...settings.flatMap((setting) => ['-c', setting])];
    const started = new ServerProcess(programOf(POSTGRESQL, 'postgres'), args, owner);
    const server = new PostgresqlServer(`postgres://bench@127.0.0.1:${port}/postgres`, started);
    try {
      await started.answers(() => server.version());
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  /** Copies this server into the directory, and starts the copy as a standby that streams the write-ahead log. */
  async startStandby(directory: string): Promise<PostgresqlServer> {
    const files = join(directory, 'data');
    const args = ['-d', this.url, '-D', files, '--write-recovery-conf', '--checkpoint=fast', '--no-sync'];
    await new ServerProcess(
      programOf(POSTGRESQL, 'pg_basebackup'),
      args,
      ownerOf(directory, files),
    ).finished();
    return await PostgresqlServer.start(directory);
  }

  /** Resolves when this many standbys can acknowledge a commit. */
  async untilQuorumHas(standbys: number): Promise<void> {
    await this.#process.answers(async () => {
      const found = await this.#valueOf(
        "(select count(*) from pg_stat_replication where sync_state = 'quorum')",
      );
      if (Number(found) !== standbys) throw new Error(`${found} of ${standbys} standbys are synchronous`);
    });
  }

  get pids(): number[] {
    return pidsOf([this.#process]);
  }

  async version(): Promise<string> {
    return (await this.#valueOf("current_setting('server_version')")).split(' ')[0]!;
  }

  /** The size of the tables and indexes, without the write-ahead log. */
  async sizeBytes(): Promise<number> {
    return Number(await this.#valueOf('pg_database_size(current_database())'));
  }

  /** A fast shutdown, which waits for no client. */
  stop(): Promise<void> {
    return this.#process.stop('SIGINT');
  }

  async #valueOf(expression: string): Promise<string> {
    const client = new pg.Client(this.url).on('error', () => undefined);
    await client.connect();
    try {
      return (await client.query(`select ${expression} as value`)).rows[0].value;
    } finally {
      await client.end();
    }
  }
}

/** PostgreSQL refuses to run as root. It then runs as the user that its package creates. */
function ownerOf(directory: string, files: string): ServerOptions {
  mkdirSync(directory, { recursive: true });
  mkdirSync(files, { recursive: true, mode: 0o700 });
  if (process.getuid?.() !== 0) return { cwd: directory };
  const [uid, gid] = ['-u', '-g'].map((which) =>
    Number(execFileSync('id', [which, 'postgres'], { encoding: 'utf8' })),
  ) as [number, number];
  for (const path of [directory, files]) chownSync(path, uid, gid);
  return { cwd: directory, uid, gid };
}
