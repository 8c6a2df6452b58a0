import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { times } from '../../support/thorough.js';
import { finishConsumers } from './random-use/consumers.js';
import { type Answers, askEverything, retryEverything } from './random-use/questions.js';
import { retain, STEPS, type Step } from './random-use/steps.js';
import { Cluster, World } from './random-use/world.js';

const SEEDS = Array.from({ length: times(1, 30) }, (_, at) => at + 1);
const CUSTOMERS = 8;
const GENERATIONS = 2;

/** Runs all steps in a random order, with backups between them. Returns the last backup, which has everything. */
async function useAndBackUp(cluster: Cluster, world: World): Promise<string> {
  const repository = await temporaryDirectory();
  const backups: string[] = [];
  const backUp: Step = async () => {
    const since = backups.length > 0 && world.random.chance(0.75) ? ['--since', backups.at(-1)!] : [];
    backups.push(join(repository, `backup-${backups.length}`));
    await cluster.command(['backup', backups.at(-1)!, ...since]);
  };
  const steps = [...STEPS, [backUp, 3] as const].flatMap(([step, count]) => Array<Step>(count).fill(step));
  for (const step of [...world.random.shuffled(steps), retain, backUp]) {
    world.nowMs += world.random.between(1, 1000);
    await step(cluster, world);
  }
  return backups.at(-1)!;
}

async function restored(source: Cluster, backup: string): Promise<Cluster> {
  const { length } = (await source.admin.listPartitions()).partitions;
  const copy = await Cluster.start(
    source.world,
    source.world.random.pick([1, 2, 3, 5].filter((count) => count !== length)),
  );
  await copy.command(['restore', backup], '');
  return copy;
}

/** Shows only the answers that differ, since there are hundreds. */
function expectSame(atSource: Answers, atCopy: Answers, when: string): void {
  const names = Object.keys({ ...atSource, ...atCopy });
  const differing = names.filter((name) => !isDeepStrictEqual(atSource[name], atCopy[name]));
  const only = (answers: Answers) => Object.fromEntries(differing.map((name) => [name, answers[name]]));
  expect(only(atCopy), `${when}: ${differing.join(', ')}`).toEqual(only(atSource));
}

async function expectAlike(source: Cluster, copy: Cluster): Promise<void> {
  const answers = await askEverything(source);
  expectSame(answers, await askEverything(copy), 'after the restore');

  expectSame(await retryEverything(source), await retryEverything(copy), 'retries');
  expectSame(answers, await askEverything(copy), 'after the retries');

  const [atSource, atCopy] = await finishConsumers([source, copy]);
  expect(atCopy!.repeated, 'events that were handled twice').toEqual([]);
  expectSame(atSource!.calls, atCopy!.calls, 'calls of the consumers');
  // New values get versions of their own, and a timer that was due may have fired before the clock moved on.
  const ignored = [
    'version',
    'valueVersion',
    'recordedAt',
    'recordedAtMs',
    'occurredAt',
    'occurredAtMs',
    'firstAtMs',
    'lastAtMs',
  ];
  expectSame(await askEverything(source, ignored), await askEverything(copy, ignored), 'after the consumers');
}

it.each(SEEDS)(
  'a restored cluster, and one restored from that, answer like their sources: seed %i',
  async (seed) => {
    const world = new World(seed, CUSTOMERS);
    let cluster = await Cluster.start(world, world.random.between(1, 4));
    for (let generation = 0; generation < GENERATIONS; generation++) {
      const copy = await restored(cluster, await useAndBackUp(cluster, world));
      await expectAlike(cluster, copy);
      await cluster.stop();
      cluster = copy;
    }
  },
);
