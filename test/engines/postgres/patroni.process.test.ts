/**
 * Kills the primary of three Patroni members with synchronous replication, and brings it back as a standby. The load
 * and the checks are those of faults.process.test.ts. `npm run test:thorough` adds a primary that freezes.
 */

import { expect, it } from 'vitest';
import { hasProgram } from '../../support/not-tested.js';
import { installedPostgres } from '../../support/postgres-server.js';
import { isThorough } from '../../support/thorough.js';
import type { Fault } from '../raft/faults/fault.js';
import { PatroniCluster } from './patroni.js';
import { judgeUnderFaults } from './under-faults.js';

const programs = installedPostgres();
const canRun = programs !== undefined && hasProgram('patroni') && hasProgram('etcd');
const TIMEOUT_MS = 1_200_000;
const APPENDS_AROUND_A_FAILOVER = 50;

it.skipIf(!canRun)(
  'nothing is lost, doubled or stale when the primary of three Patroni members is killed',
  async () => {
    const patroni = await PatroniCluster.start(programs!);
    const killed = failover('SIGKILL of the primary', patroni, 'kill', 'start');
    // It wakes up as a second primary. Nodes take long to give up on its connections.
    const frozen = failover('SIGSTOP of the primary', patroni, 'freeze', 'thaw');
    const addresses = patroni.members.map(({ address }) => address);
    // Each node names another member first.
    const hostsOf = (number: number) => [...addresses.slice(number), ...addresses.slice(0, number)].join(',');
    await judgeUnderFaults(
      isThorough ? [frozen, killed] : [killed],
      (number) => `postgres://postgres@${hostsOf(number)}/postgres`,
    );
  },
  TIMEOUT_MS,
);

function failover(
  name: string,
  patroni: PatroniCluster,
  fail: 'kill' | 'freeze',
  heal: 'start' | 'thaw',
): Fault {
  return {
    name,
    isOfOneNode: false,
    inject: async ({ acknowledged }) => {
      await acknowledged(APPENDS_AROUND_A_FAILOVER);
      const primary = await patroni.primaryWith(2);
      primary[fail]();
      expect(await patroni.primaryWith(1)).not.toBe(primary);
      await acknowledged(APPENDS_AROUND_A_FAILOVER);
      // It comes back as a standby, which the nodes must pass over.
      return async () => {
        primary[heal]();
        await patroni.primaryWith(2);
      };
    },
  };
}
