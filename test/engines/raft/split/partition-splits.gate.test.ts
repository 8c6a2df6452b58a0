import { afterEach, expect, it } from 'vitest';
import { customerHash } from '../../../../src/core/hash.js';
import { sleep } from '../../../../src/ports/clock.js';
import { MemoryCluster } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { ALL_KEYS, drain } from '../../../support/rows.js';
import { seededPrng } from '../../../support/seeds.js';
import {
  anAppend,
  anOrder,
  appendIdOf,
  aRemove,
  eventsOf,
  orderIdsOf,
} from '../../../support/store-requests.js';

const CUSTOMERS = 60;
const CALLERS = 16;
const PAUSE_MS_MAX = 40;

let cluster: MemoryCluster;
afterEach(() => cluster[Symbol.asyncDispose]());

/** Appends all the time, to any node, and remembers what was acknowledged. */
class Callers {
  readonly acknowledged = new Map<string, string[]>();
  count = 0;
  private isOver = false;
  private readonly running: Promise<void>[];

  constructor() {
    const random = seededPrng(1);
    this.running = Array.from({ length: CALLERS }, async (_, caller) => {
      for (let number = caller; !this.isOver; number += CALLERS) {
        const customerId = `c${number % CUSTOMERS}`;
        const append = anAppend(customerId, [anOrder(`o${number}`)], { appendId: appendIdOf(number) });
        await cluster.patiently(() => {
          const { running } = cluster;
          return random.pick(running).node.store.append(append, anyCall);
        });
        this.acknowledged.set(customerId, [...(this.acknowledged.get(customerId) ?? []), `o${number}`]);
        this.count++;
        await sleep(cluster.clock, random.below(PAUSE_MS_MAX));
      }
    });
  }

  async end(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.running);
  }
}

async function split(partition: number): Promise<number> {
  const [first] = cluster.running;
  const { child } = await cluster.patiently(() =>
    first!.node.admin.splitPartition({ partition, atHash: undefined }),
  );
  await cluster.until(
    () =>
      cluster.running.every(
        ({ node }) => node.record!.partitions[child] !== undefined && node.record!.splits.length === 0,
      ),
    `partition ${partition} is split`,
  );
  return child;
}

async function expectAllOnce({ acknowledged }: Callers): Promise<void> {
  for (const [customerId, orderIds] of acknowledged) {
    const events = await cluster.patiently(() => eventsOf(cluster.running[0]!.node.store, customerId));
    expect(orderIdsOf(events).sort()).toEqual(orderIds.sort());
  }
}

it('a removed customer leaves the disks, though a split waits for a node that is away', async () => {
  cluster = await MemoryCluster.start({ nodes: 3, settings: { partitions: 1, eraseWithinMs: 400 } });
  const secret = 'Zq8Xw3Kv7Bn2Lr5Tj';
  const leader = cluster.leaderOf(0)!;
  const away = cluster.running.find((one) => one !== leader)!;
  const who = Array.from({ length: 20 }, (_, at) => `c${at}`).find((id) => customerHash('', id) >= 2 ** 31)!;
  await cluster.patiently(() => leader.node.store.append(anAppend(who, [anOrder(secret)]), anyCall));
  await cluster.crash(away);
  await cluster.patiently(() => leader.node.admin.splitPartition({ partition: 0, atHash: undefined }));
  const { splitting } = leader.node.partitions[0]!;
  await cluster.until(() => splitting.copy?.isComplete === true, 'the copy is complete');
  await cluster.patiently(() => leader.node.store.remove(aRemove(who), anyCall));
  const isGone = async () => {
    const rows = await drain(leader.storage.scan(ALL_KEYS), 1000);
    return !rows.some(({ value }) => Buffer.from(value).includes(secret));
  };
  await cluster.until(isGone, 'no row has what was removed');
});

it('partitions are split under load: nothing is lost or doubled, and the replicas of each agree', async () => {
  cluster = await MemoryCluster.start({ nodes: 3, settings: { partitions: 1 } });
  const callers = new Callers();
  await cluster.until(() => callers.count > 100);
  for (const partition of [0, 0, 1]) {
    const before = callers.count;
    await split(partition);
    await cluster.until(() => callers.count > before + 50);
  }
  await callers.end();
  await expectAllOnce(callers);
  await cluster.settled();
  await cluster.replicasAgree();
});
