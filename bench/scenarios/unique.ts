/**
 * Each call registers a new customer with a new email address, under a unique index that ignores case.
 *
 * Ringfold appends one event. PostgreSQL inserts the event and a row with the address in one prepared statement, on a
 * pool of 32 connections. Both answer once the write is on disk. Beside three nodes, PostgreSQL has two standbys, and a
 * commit waits until one of them has flushed it. So both systems keep three copies, and acknowledge with two.
 *
 * Ids and addresses are scattered, and come from a fixed seed. At the end, each system must find every customer by
 * their address, and must refuse a taken one.
 *
 * The comparison has these limits:
 * - No two callers want the same address, so nobody waits for a rival.
 * - Both stores begin empty and fit in memory. The faster system ends with more customers.
 * - All servers share one machine, so three nodes show what replication costs, and not what more machines give.
 */
import { join } from 'node:path';
import type pg from 'pg';
import { type Client, connect } from '../../src/client/index.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import { compareRunning } from '../compare.js';
import { checkThat, packageRoot, SEED, withDirectory } from '../harness.js';
import type { Contender, Operation, Peer } from '../peers/peer.js';
import { poolOf } from '../peers/postgresql.js';
import { POSTGRESQL, PostgresqlServer } from '../peers/postgresql-server.js';
import { withCluster } from '../ringfold-cluster.js';
import { patiently } from '../ringfold-nodes.js';
import type { Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

const CALLERS = [1, 64];
const ID_BYTES = 16;
const UNIQUE_VIOLATION = '23505';

export const uniqueScenario = scenarioOf('unique', 1, 'one node');
export const uniqueOnThreeNodesScenario = scenarioOf('unique-three-nodes', 3, 'three nodes');

function scenarioOf(name: string, nodeCount: number, nodes: string): Scenario {
  const contest = {
    scenario: `registrations under a unique index, ${nodes}`,
    callers: CALLERS,
    operationsOf: ({ appends }: Contender) => appends,
  };
  return {
    name,
    about: `${contest.scenario}, beside PostgreSQL`,
    peers: [accountTables(nodeCount - 1)],

    conditions: ({ repetitions, comparison: { steady, durationMs } }) => ({
      nodes: [nodeCount],
      clients: 1,
      callers: CALLERS,
      data: 'a new customer with a new email address for each call',
      warmUp: warmUpText(steady),
      duration: `${durationMs} ms, alternating with the peer`,
      repetitions,
      seed: SEED,
    }),

    run: ({ scale, peers, note }) =>
      withDirectory((directory) => {
        const { partitions } = scale.comparison;
        const nodeArguments = ['--model', join(packageRoot(), 'bench', 'unique-model.ts')];
        return withCluster({ directory, nodeCount, partitions, nodeArguments }, async (cluster) => {
          await cluster.readyFor(scale);
          await using client = connect({ addresses: cluster.addresses });
          const ringfold = { ...(await onRingfold(client)), pids: cluster.pids, stop: () => cluster.stop() };
          return { comparison: await compareRunning(ringfold, { peers, contests: [contest], note }, scale) };
        });
      }),
  };
}

/** One system's accounts. */
interface Accounts {
  readonly how: string;
  register(customerId: string, email: string): Promise<unknown>;
  /** Every address in the index, with its customer. */
  holders(): Promise<readonly { key: unknown; customerId: string }[]>;
  /** The `code` of the error that refuses a taken address. */
  readonly takenCode: string;
}

function registering(accounts: Accounts): Omit<Contender, 'pids' | 'stop'> {
  const random = Prng.seeded(SEED);
  const emailOf = (customerId: string) => `${customerId.slice(-12)}@example.com`;
  let count = 0;
  const registration: Operation = {
    how: accounts.how,
    call() {
      const customerId = random.bytes(ID_BYTES).toHex();
      count++;
      return accounts.register(customerId, emailOf(customerId));
    },
  };
  return {
    lookups: [],
    appends: [registration],
    async check() {
      const holders = await accounts.holders();
      checkThat(holders.length === count, `the index has ${holders.length} of ${count} addresses`);
      checkThat(
        holders.every(({ key, customerId }) => key === emailOf(customerId)),
        'each address finds its customer',
      );
      const refusal = await accounts
        .register('latecomer', emailOf(holders[0]!.customerId).toUpperCase())
        .then(
          () => 'no error',
          (error) => error.code,
        );
      checkThat(refusal === accounts.takenCode, `a taken address gives ${refusal}`);
    },
  };
}

async function onRingfold(client: Client): Promise<Omit<Contender, 'pids' | 'stop'>> {
  const holders = () => client.find('login', {}, patiently).toArray();
  // The first search waits until the index is built.
  await holders();
  return registering({
    how: 'append',
    register: (customerId, email) =>
      client.append(customerId, { type: 'registered', data: { email } }, { aggregate: 'account' }),
    holders,
    takenCode: 'KEY_TAKEN',
  });
}

const TABLES = `
  create table events (
    customer text not null, revision int4 not null, type text not null, data json not null,
    recorded_at timestamptz not null default now(), primary key (customer, revision)
  );
  create table accounts (customer text primary key, email text not null);
  create unique index on accounts (lower(email))`;
const REGISTER = `
  with account as (insert into accounts values ($1, $2))
  insert into events (customer, revision, type, data) values ($1, 0, 'registered', $3)`;
const HOLDERS =
  'select lower(email) as key, customer as "customerId" from accounts join events using (customer)';

function accountTables(standbys: number): Peer {
  const isReplicated = standbys > 0;
  return {
    ...POSTGRESQL,
    programs: [...POSTGRESQL.programs, ...(isReplicated ? ['pg_basebackup'] : [])],

    async start({ directory }) {
      const settings = isReplicated ? ['synchronous_standby_names=any 1 (*)'] : [];
      const primary = await PostgresqlServer.start(directory, settings);
      const servers = [primary];
      const pool = poolOf(primary.url);
      const stop = async () => {
        await pool.end();
        for (const server of servers) await server.stop();
      };
      try {
        while (servers.length <= standbys)
          servers.push(await primary.startStandby(join(directory, `standby-${servers.length}`)));
        await primary.untilQuorumHas(standbys);
        await pool.query(TABLES);
        const how = `one statement for an event and a row${isReplicated ? ', flushed by one of two standbys' : ''}`;
        const pids = servers.flatMap((server) => server.pids);
        return { ...onPostgresql(pool, how), version: await primary.version(), pids, stop };
      } catch (error) {
        await stop();
        throw error;
      }
    },
  };
}

function onPostgresql(pool: pg.Pool, how: string): Omit<Contender, 'pids' | 'stop'> {
  return registering({
    how,
    register: (customerId, email) =>
      pool.query({
        name: 'register',
        text: REGISTER,
        values: [customerId, email, JSON.stringify({ email })],
      }),
    holders: async () => (await pool.query(HOLDERS)).rows,
    takenCode: UNIQUE_VIOLATION,
  });
}
