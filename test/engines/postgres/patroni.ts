import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { freePorts } from '../../../bench/free-ports.js';
import { serverDirectory, serverUser, sql } from '../../support/postgres-server.js';
import { WAIT_MS_MAX } from '../../support/wait-until.js';

const MEMBER_COUNT = 3;
const POLL_INTERVAL_MS = 250;

/** A Patroni process and the PostgreSQL server that it runs. */
export class PatroniMember {
  readonly name: string;
  readonly address: string;
  private readonly directory: string;
  private patroni: ChildProcess | undefined;
  private frozen: number[] = [];

  constructor(name: string, address: string, directory: string) {
    this.name = name;
    this.address = address;
    this.directory = directory;
  }

  start(): void {
    this.patroni = startLogged('patroni', [`${this.name}.json`], this.directory, this.name);
  }

  /** Kills all of its processes at once. The kernel closes their connections. */
  kill(): void {
    this.freeze();
    for (const pid of this.frozen.splice(0)) trySignal(pid, 'SIGKILL');
    this.patroni = undefined;
  }

  /** Stops all of its processes until `thaw`. Their connections fall silent. */
  freeze(): void {
    if (this.patroni === undefined) return;
    // The server is no child of Patroni.
    const pidFile = join(this.directory, this.name, 'postmaster.pid');
    const server = existsSync(pidFile) ? [Number.parseInt(readFileSync(pidFile, 'utf8'), 10)] : [];
    this.frozen = [this.patroni.pid!, ...server.filter((pid) => pid > 0)].flatMap(frozenTree);
  }

  thaw(): void {
    for (const pid of this.frozen.splice(0)) trySignal(pid, 'SIGCONT');
  }

  /** The `sync_state` of each standby that streams from this member. Empty if it is not the primary, or is down. */
  async standbyStates(): Promise<string[]> {
    if (this.frozen.length > 0) return [];
    const rows = await sql<{ sync_state: string }>(
      `postgres://postgres@${this.address}/postgres`,
      "select sync_state from pg_stat_replication where state = 'streaming'",
    ).catch(() => []);
    return rows.map(({ sync_state }) => sync_state);
  }
}

/** Three members and etcd on loopback. Every commit waits for one standby. All of it ends with the test. */
export class PatroniCluster {
  readonly members: readonly PatroniMember[];
  private readonly directory: string;
  private readonly etcdAddress: string;

  /** @param programs the directory with PostgreSQL's programs */
  static async start(programs: string): Promise<PatroniCluster> {
    const directory = await serverDirectory();
    const [etcdAddress, etcdPeerAddress, ...addresses] = (await freePorts(2 + 2 * MEMBER_COUNT)).map(
      (port) => `127.0.0.1:${port}`,
    );
    const etcd = startLogged('etcd', etcdArgs(etcdAddress!, etcdPeerAddress!), directory, 'etcd');
    const members = Array.from({ length: MEMBER_COUNT }, (_, at) => {
      const member = new PatroniMember(`member${at}`, addresses[at]!, directory);
      const place = {
        directory,
        programs,
        etcdAddress: etcdAddress!,
        apiAddress: addresses[MEMBER_COUNT + at]!,
      };
      writeFileSync(join(directory, `${member.name}.json`), JSON.stringify(configurationOf(member, place)));
      member.start();
      return member;
    });
    onTestFinished(async () => {
      for (const member of members) member.kill();
      etcd.kill('SIGKILL');
      await rm(directory, { recursive: true, force: true, maxRetries: 5 });
    });
    const cluster = new PatroniCluster(members, directory, etcdAddress!);
    await cluster.primaryWith(MEMBER_COUNT - 1);
    return cluster;
  }

  private constructor(members: readonly PatroniMember[], directory: string, etcdAddress: string) {
    this.members = members;
    this.directory = directory;
    this.etcdAddress = etcdAddress;
  }

  /** Waits for a primary with this many standbys, one of which is synchronous and may succeed it. */
  async primaryWith(standbyCount: number): Promise<PatroniMember> {
    const endsAtMs = performance.now() + WAIT_MS_MAX;
    while (performance.now() < endsAtMs) {
      for (const member of this.members) {
        const states = await member.standbyStates();
        if (states.length === standbyCount && states.includes('sync') && (await this.hasSuccessor(member)))
          return member;
      }
      await pause(POLL_INTERVAL_MS);
    }
    const logs = this.members.map(({ name }) =>
      readFileSync(join(this.directory, `${name}.log`), 'utf8').slice(-3000),
    );
    throw new Error(
      `no primary with ${standbyCount} standbys after ${WAIT_MS_MAX} ms:\n${logs.join('\n\n')}`,
    );
  }

  /** Patroni promotes only a standby that it has recorded in etcd, which it does after PostgreSQL waits for it. */
  private async hasSuccessor({ name }: PatroniMember): Promise<boolean> {
    const body = JSON.stringify({ key: btoa('/service/ringfold/sync') });
    const response = await fetch(`http://${this.etcdAddress}/v3/kv/range`, { method: 'POST', body });
    const { kvs = [] } = (await response.json()) as { kvs?: { value: string }[] };
    return kvs
      .map(({ value }) => JSON.parse(atob(value)))
      .some((sync) => sync.leader === name && sync.sync_standby);
  }
}

function etcdArgs(address: string, peerAddress: string): string[] {
  return [
    ...['--data-dir', 'etcd', '--initial-cluster', `default=http://${peerAddress}`],
    ...['--listen-client-urls', `http://${address}`, '--advertise-client-urls', `http://${address}`],
    ...[
      '--listen-peer-urls',
      `http://${peerAddress}`,
      '--initial-advertise-peer-urls',
      `http://${peerAddress}`,
    ],
  ];
}

/** Patroni reads YAML, of which JSON is a part. */
function configurationOf(
  { name, address }: PatroniMember,
  place: { directory: string; programs: string; etcdAddress: string; apiAddress: string },
): object {
  const { directory, programs, etcdAddress, apiAddress } = place;
  return {
    name,
    scope: 'ringfold',
    restapi: { listen: apiAddress, connect_address: apiAddress },
    etcd3: { host: etcdAddress },
    watchdog: { mode: 'off' },
    bootstrap: {
      dcs: {
        ttl: 10,
        loop_wait: 1,
        retry_timeout: 4,
        synchronous_mode: true,
        synchronous_mode_strict: true,
        postgresql: { use_pg_rewind: true },
      },
      initdb: ['no-sync', { encoding: 'UTF8' }, { locale: 'C' }, { auth: 'trust' }],
    },
    postgresql: {
      listen: address,
      connect_address: address,
      bin_dir: programs,
      data_dir: join(directory, name),
      pgpass: join(directory, `${name}.pgpass`),
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
      parameters: { unix_socket_directories: directory },
      basebackup: ['no-sync', { checkpoint: 'fast' }],
    },
  };
}

function startLogged(
  program: string,
  args: readonly string[],
  directory: string,
  name: string,
): ChildProcess {
  const log = openSync(join(directory, `${name}.log`), 'a');
  const env = { PATH: process.env.PATH, HOME: directory };
  return spawn(program, args, { ...serverUser(), cwd: directory, env, stdio: ['ignore', log, log] });
}

/** Stops a process and its descendants, so that none can start another, and returns their ids. */
function frozenTree(pid: number): number[] {
  if (!trySignal(pid, 'SIGSTOP')) return [];
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return [pid, ...children.map(Number).flatMap(frozenTree)];
}

/** Returns false if the process has ended. */
function trySignal(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}
