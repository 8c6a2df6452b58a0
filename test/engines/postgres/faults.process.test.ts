/**
 * Runs three node processes on a real server, under the load and the checkers of test/engines/raft/faults. Nodes are
 * killed, stopped, added, paused beyond their lease and cut off from the database. Connections are delayed, lose
 * answers and break. The database refuses writes, restarts and crashes.
 *
 * The test also checks a consumer's effects, an index, and that no row of a removed event is left. `npm run
 * test:thorough` repeats each fault four times, and adds connections that fall silent.
 *
 * patroni.process.test.ts tests a failover. tenures.gate.process.test.ts holds back or loses one query or answer at a
 * time, around a takeover or a loss of commits.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { installedPostgres, PostgresServer, sql } from '../../support/postgres-server.js';
import { TcpProxy } from '../../support/tcp-proxy.js';
import { isThorough } from '../../support/thorough.js';
import { aFollower, type Fault } from '../raft/faults/fault.js';
import { PROCESS_FAULTS } from '../raft/faults/process-faults.js';
import { judgeUnderFaults, NODE_COUNT } from './under-faults.js';

const programs = installedPostgres();
const TIMEOUT_MS = 1_200_000;
const APPENDS_DURING_A_FAULT = 100;
const BREAK_COUNT = 4;
const APPENDS_BETWEEN_BREAKS = 16;
const LOSING_MS = 200;

it.skipIf(programs === undefined)(
  'nothing is lost, doubled or stale, whatever becomes of nodes, connections and the database',
  async () => {
    const server = await PostgresServer.start(programs!);
    onTestFinished(() => server.stop());
    const wires = await Promise.all(
      Array.from({ length: NODE_COUNT }, () => TcpProxy.open(() => `127.0.0.1:${server.port}`)),
    );
    for (const wire of wires) onTestFinished(() => wire.close());
    const faults = [
      // All nodes are alike. A pause of one node lasts until the others have taken over, and so outlasts its lease.
      ...PROCESS_FAULTS.filter(({ name }) => isThorough || !/follower|SIGSTOP of all/.test(name)),
      ...[CLEAN_STOP, ADDED_NODE],
      ...connectionFaults(wires),
      refusedWrites(server),
      databaseRestart('fast shutdown of the database', server, 'SIGINT'),
      databaseRestart('crash of the database', server, 'SIGQUIT'),
    ];
    await judgeUnderFaults(
      faults,
      (number) => `postgres://postgres@${wires[number % NODE_COUNT]!.address}/postgres`,
    );
  },
  TIMEOUT_MS,
);

const CLEAN_STOP: Fault = {
  name: 'SIGTERM of a node',
  isOfOneNode: true,
  inject: async (scene) => {
    const node = await aFollower(scene);
    scene.strike();
    expect(await node.kill('SIGTERM')).toMatchObject({ exitCode: 0 });
    return () => node.restart();
  },
};

const ADDED_NODE: Fault = {
  name: 'a fourth node for a while',
  isOfOneNode: true,
  inject: async ({ cluster, strike }) => {
    const added = await cluster.add();
    strike();
    await cluster.settled({ isLedAsPlaced: true });
    return async () => void expect(await added.kill('SIGTERM')).toMatchObject({ exitCode: 0 });
  },
};

/** @param wires between each node and the database */
function connectionFaults(wires: readonly TcpProxy[]): Fault[] {
  const cutOff: Fault = {
    name: 'a node is cut off from the database, and its queries arrive late',
    isOfOneNode: true,
    inject: async ({ cluster, strike }) => {
      const wire = wires[(await cluster.busiest()).number]!;
      strike();
      wire.stall();
      return async () => wire.resume();
    },
  };
  const breaking: Fault = {
    name: 'connections lose their answers and break',
    isOfOneNode: false,
    inject: async ({ random, acknowledged }) => {
      for (let count = 0; count < BREAK_COUNT; count++) {
        await acknowledged(APPENDS_BETWEEN_BREAKS);
        for (const wire of wires) wire.loseAnswers(() => random.below(LOSING_MS));
        await pause(LOSING_MS);
        for (const wire of wires) wire.quicken();
      }
      return async () => undefined;
    },
  };
  const overtaking: Fault = {
    name: 'queries overtake each other, and all connections are cut',
    isOfOneNode: false,
    inject: async ({ random, acknowledged }) => {
      for (const wire of wires) wire.slow(() => random.below(30));
      await acknowledged(APPENDS_DURING_A_FAULT);
      return async () => {
        for (const wire of wires) {
          wire.cut();
          wire.quicken();
        }
      };
    },
  };
  // A node gives up on such a connection only after 15 s.
  const forgotten: Fault = {
    name: "a node's connections fall silent, while new ones work",
    isOfOneNode: false,
    inject: async ({ cluster }) => {
      wires[(await cluster.busiest()).number]!.forget();
      return async () => undefined;
    },
  };
  return [cutOff, breaking, overtaking, ...(isThorough ? [forgotten] : [])];
}

/** An owner keeps its partitions after these, and must forget exactly what it had decided. */
function refusedWrites({ url }: PostgresServer): Fault {
  return {
    name: 'the database rolls back some of the writes',
    isOfOneNode: false,
    inject: async ({ acknowledged }) => {
      await sql(url, 'alter table ringfold.partitions add constraint flaky check (random() > 0.1) not valid');
      await acknowledged(APPENDS_DURING_A_FAULT);
      return async () => void (await sql(url, 'alter table ringfold.partitions drop constraint flaky'));
    },
  };
}

function databaseRestart(name: string, server: PostgresServer, signal: 'SIGINT' | 'SIGQUIT'): Fault {
  return {
    name,
    isOfOneNode: false,
    inject: async () => {
      await server.halt(signal);
      return () => server.resume();
    },
  };
}
