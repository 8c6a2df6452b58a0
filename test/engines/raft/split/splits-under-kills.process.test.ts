import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { type Client, connect } from '../../../../src/client/index.js';
import { percentile } from '../../../support/append-load.js';
import { judgeThrough } from '../../../support/judge-history.js';
import { LocalCluster } from '../../../support/local-cluster.js';
import { CALLS, MixedLoad } from '../../../support/mixed-load.js';
import { Release } from '../../../support/releases.js';
import { isThorough, times } from '../../../support/thorough.js';
import { patiently, waitUntil } from '../../../support/wait-until.js';

/** In thorough runs a quarter of them has a client of the first release. */
const CALLERS = 64;
const CUSTOMERS = times(100, 1_000);
/** Split without a node being killed, and then while they are. */
const PARTITIONS_CALM = times(2, 4);
const PARTITIONS = times(4, 16);
const BEFORE_MS = times(3_000, 20_000);
const KILLS_APART_MS = 5_000;
/** Of every call: no error may surface within it. */
const DEADLINE_MS = 10_000;
const LOOKS_APART_MS = 100;
const HASHES = 2 ** 32;

function loadOf(client: Client, name: string, callers: number): MixedLoad {
  const customerIds = Array.from({ length: CUSTOMERS }, (_, at) => `${name} ${at}`);
  return new MixedLoad({ client, customerIds, callers, deadlineMs: DEADLINE_MS, seed: 1 });
}

/** Splits all that there are until there are so many. */
async function splitInto(cluster: LocalCluster, count: number): Promise<void> {
  for (let width = HASHES / 2; width >= HASHES / count; width /= 2) {
    const boundaries = Array.from({ length: HASHES / width / 2 }, (_, at) => (2 * at + 1) * width);
    await Promise.all(boundaries.map((atHash) => splitAt(cluster, atHash)));
  }
}

/** Asks until it is done: whoever has agreed to it may die before it says so. */
async function splitAt(cluster: LocalCluster, atHash: number): Promise<void> {
  let refusal: unknown;
  const isDone = async () => {
    try {
      const { admin } = cluster.running[0]!;
      const { partitions } = await admin.listPartitions();
      if (partitions.some(({ start }) => start === atHash)) return true;
      const { partition } = partitions.find(({ start, end }) => start < atHash && atHash < end)!;
      await admin.splitPartition({ partition, atHash });
    } catch (error) {
      refusal = error;
    }
    await pause(LOOKS_APART_MS);
    return false;
  };
  await waitUntil(isDone, () => `a partition begins at hash ${atHash}: ${refusal}`);
}

/** Of the calls since it was asked last. */
class Latencies {
  private readonly loads: readonly MixedLoad[];
  private readonly told = new Map<readonly number[], number>();

  constructor(loads: readonly MixedLoad[]) {
    this.loads = loads;
  }

  tell(phase: string): void {
    const latencies = this.loads
      .flatMap(({ latenciesMs }) => CALLS.map((call) => latenciesMs.get(call)!))
      .flatMap((all) => {
        const from = this.told.get(all) ?? 0;
        this.told.set(all, all.length);
        return all.slice(from);
      });
    const [p50, p99, slowest] = [0.5, 0.99, 1].map((share) => percentile(latencies, share).toFixed(0));
    console.log(`${phase}: ${latencies.length} calls, p50 ${p50} ms, p99 ${p99} ms, slowest ${slowest} ms`);
  }
}

it(`${CALLERS} callers notice nothing but a delay while 1 partition becomes ${PARTITIONS} and nodes are killed`, async () => {
  const cluster = await LocalCluster.start(3, { partitionCount: 1 });
  const addresses = cluster.nodes.map(({ process }) => process.address);
  // Its build takes a while; another test has these clients on nodes that nobody kills.
  const release = isThorough ? await Release.build() : undefined;
  await using client = connect({ addresses });
  await using earlier = ((await release?.client())?.connect ?? connect)({ addresses });
  const loads = [loadOf(client, 'new', (CALLERS * 3) / 4), loadOf(earlier, 'earlier', CALLERS / 4)];
  const latencies = new Latencies(loads);

  await pause(BEFORE_MS);
  latencies.tell('before');
  await splitInto(cluster, PARTITIONS_CALM);
  latencies.tell(`1 to ${PARTITIONS_CALM} partitions`);

  let isSplit = false;
  const splitting = splitInto(cluster, PARTITIONS).finally(() => {
    isSplit = true;
  });
  let kills = 0;
  do {
    const victim = await patiently(() => cluster.busiest());
    await victim.kill('SIGKILL');
    kills++;
    await victim.restart();
    await pause(KILLS_APART_MS);
  } while (!isSplit);
  await splitting;
  latencies.tell(`${PARTITIONS_CALM} to ${PARTITIONS} partitions, ${kills} kills`);

  for (const load of loads) {
    await load.stop();
    expect(load.failures).toEqual([]);
    expect(load.nonsense).toEqual([]);
    expect(await judgeThrough(load.history, [client])).toEqual([]);
  }
});
