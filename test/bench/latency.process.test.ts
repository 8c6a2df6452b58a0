import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { SMALL } from '../../bench/harness.js';
import { BULK_KINDS, type BulkPlan, type BulkWorks, besideTitle } from '../../bench/latency/bulk-work.js';
import { LoadGenerator } from '../../bench/latency/load-generator.js';
import { postgresqlBulkWorks } from '../../bench/latency/postgresql-bulk-work.js';
import { ringfoldBulkWorks } from '../../bench/latency/ringfold-bulk-work.js';
import { type Peer, whyNotHere } from '../../bench/peers/peer.js';
import { poolOf, postgresql } from '../../bench/peers/postgresql.js';
import { startRingfold } from '../../bench/ringfold-nodes.js';
import type { Scenario } from '../../bench/scenario.js';
import { besideWorkScenario } from '../../bench/scenarios/beside-work.js';
import { openLoopScenario } from '../../bench/scenarios/open-loop.js';
import { reportNotInstalled } from '../support/not-tested.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { buildPrograms } from './build-programs.js';

const HOLDING = { customers: 10, eventCount: 4 };

beforeAll(buildPrograms);

describe('latency', () => {
  it('is measured at the same rates for all systems, in alternating rounds', async () => {
    const { latencies, systems, notes } = await runSmall(openLoopScenario);
    expect(latencies.map(({ system, ratePerSecond }) => [system.split(' ')[0], ratePerSecond])).toEqual(
      [1000, 7000, 500, 2000].flatMap((rate) => systems.map((system) => [system, rate])),
    );
    expect(notes.flatMap((note) => /^7,000\/s, round (\d: \w+)/.exec(note)?.[1] ?? [])).toEqual(
      [1, 2].flatMap((round) => systems.map((system) => `${round}: ${system}`)),
    );
    for (const { p99Ms, latenessP99Ms, warmUps } of latencies) {
      expect(p99Ms.values).toHaveLength(2);
      expect(latenessP99Ms.min).toBeGreaterThan(0);
      expect(warmUps, "the servers' and the generator's").toHaveLength(2);
    }
  });

  it('is measured beside each kind of bulk work, with the duration of that work', async () => {
    const { latencies, systems } = await runSmall(besideWorkScenario);
    for (const kind of BULK_KINDS) {
      const rows = latencies.filter(({ scenario }) => scenario === besideTitle(kind));
      expect(rows.map(({ system }) => system.split(' ')[0])).toEqual(systems);
      for (const { workSeconds, calls, ratePerSecond } of rows) {
        expect(workSeconds?.values).toHaveLength(2);
        expect(workSeconds?.min).toBeGreaterThan(0);
        expect(calls.max).toBeGreaterThanOrEqual(Math.floor(workSeconds!.max * ratePerSecond));
      }
    }
  });
});

describe('a load generator', () => {
  it('fails on a wrong answer', async () => {
    const { target, pids } = await aNode();
    await using generator = new LoadGenerator(SMALL);
    const prepared = generator.prepare({ ...HOLDING, target, pids, operation: 'lookup', eventCount: 6 });
    await expect(prepared).rejects.toThrow('benchmark result is wrong');
  });

  it('fails if its process ends before the answer', async () => {
    const generator = new LoadGenerator(SMALL);
    await Promise.all([
      expect(generator.check()).rejects.toThrow('its process ended'),
      generator[Symbol.asyncDispose](),
    ]);
  });
});

describe('bulk work notices a missing customer or event', () => {
  const plan: BulkPlan = {
    ...HOLDING,
    customers: 11,
    readBatches: [['customer-9', 'customer-10']],
    writers: ['writer-0'],
    writeBatches: 1,
  };

  async function expectFailures(works: BulkWorks): Promise<void> {
    await expect(works['a bulk read'].run()).rejects.toThrow('the state of customer-10');
    await works['an index build'].run();
    await expect(works['an index build'].check?.()).rejects.toThrow('10 of 11 customers');
    await expect(works['a bulk write'].check?.()).rejects.toThrow('0 of 1 appended events');
  }

  it('on Ringfold', async () => {
    await expectFailures(ringfoldBulkWorks(await aNode(), plan));
  });

  it.runIf(isInstalled(postgresql))('on PostgreSQL', async () => {
    const server = await postgresql.start({ ...HOLDING, directory: await temporaryDirectory() });
    onTestFinished(() => server.stop());
    const pool = poolOf(server.url);
    await expectFailures(postgresqlBulkWorks(pool, plan)).finally(() => pool.end());
  });
});

async function aNode() {
  const directory = await temporaryDirectory();
  const ringfold = await startRingfold({ ...HOLDING, directory, nodeCount: 1, partitions: 2 });
  onTestFinished(() => ringfold.stop());
  return ringfold;
}

async function runSmall({ run, peers }: Scenario) {
  const notes: string[] = [];
  const { latencies = [] } = await run({ scale: SMALL, peers, note: (what) => notes.push(what) });
  return { latencies, notes, systems: ['Ringfold', ...peers.filter(isInstalled).map(({ name }) => name)] };
}

function isInstalled(peer: Peer): boolean {
  const isMissing = whyNotHere(peer) !== undefined;
  if (isMissing) reportNotInstalled(peer.debianPackage);
  return !isMissing;
}
