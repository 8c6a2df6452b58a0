/** Delivers the inputs of many trials to one node. Their records share the files of each round. */
import { expect } from 'vitest';
import { groupBy } from '../../../../src/lib/group-by.js';
import { seededPrng } from '../../../support/seeds.js';
import type { TrackedShop } from '../../../support/tracked-shop.js';
import { WAIT_MS_MAX } from '../../../support/wait-until.js';
import { type FilePart, fileOf, type Input } from './render.js';
import { MENDING_ROUND, ROUNDS, type Trial } from './trial.js';

/** Imports, and trials with their calls, that run side by side. */
const LANES = 6;
const PATIENTLY = { deadlineMs: WAIT_MS_MAX };

type Task = () => Promise<unknown>;

export async function deliver(shop: TrackedShop, trials: readonly Trial[], round: number): Promise<void> {
  const manner = ROUNDS[round];
  const run = manner === 'at once' ? atOnce : inTurn;
  const inputsOf = ({ deliveries }: Trial) =>
    deliveries.filter((one) => one.round === round).map(({ input }) => input);
  for (const { log } of trials) log.push(`round ${round}, ${manner}:`);
  const parts = trials.flatMap((trial) => {
    const distinct = new Map(inputsOf(trial).map((input) => [JSON.stringify(input), input]));
    return [...distinct.values()].flatMap((part) => (part.kind === 'file' ? { trial, part } : []));
  });
  // A file's place in its round must not depend on the other files, or a trial could not be repeated alone.
  const files = groupBy(parts, ({ part }) =>
    seededPrng(round, ...Buffer.from(part.vendor + part.options)).float(),
  );
  const imports = [...files]
    .sort(([one], [other]) => one - other)
    .map(
      ([, file]) =>
        () =>
          importFile(shop, file, round),
    );
  const calls = trials.map(
    (trial) => () =>
      run(inputsOf(trial).flatMap((input) => (input.kind === 'file' ? [] : () => call(shop, trial, input)))),
  );
  await run([() => inLanes(imports, manner === 'at once' ? LANES : 1), () => inLanes(calls, LANES)]);
}

async function inLanes(tasks: readonly Task[], laneCount: number): Promise<void> {
  const waiting = tasks.values();
  await Promise.all(Array.from({ length: laneCount }, () => inTurn(waiting)));
}

async function atOnce(tasks: readonly Task[]): Promise<void> {
  await Promise.all(tasks.map((task) => task()));
}

async function inTurn(tasks: Iterable<Task>): Promise<void> {
  for (const task of tasks) await task();
}

async function importFile(
  shop: TrackedShop,
  file: readonly { trial: Trial; part: FilePart }[],
  round: number,
): Promise<void> {
  const parts = file.map(({ part }) => part);
  const { exitCode, output } = await shop.import(
    fileOf(parts),
    ...parts[0]!.options,
    '--on-change',
    'correct',
    '--keep-going',
  );
  for (const { trial, part } of file) trial.log.push(JSON.stringify(part));
  if (exitCode === 0) return;
  const badLines: string[] = output.split('\n').filter((line: string) => line.includes('badLine'));
  expect(badLines, output).not.toEqual([]);
  for (const line of badLines) {
    const named = file.filter(({ trial }) =>
      trial.history.orders.some(({ number }) => line.includes(number)),
    );
    // A provider's refund may equal a tracked one before the shop has supplied the proof. The import then refuses to guess.
    const mayLackProof =
      round < MENDING_ROUND && named.length > 0 && /its refund .* from tracking .*--on-overlap/.test(line);
    if (mayLackProof)
      for (const { trial, part } of named) trial.deliveries.push({ round: MENDING_ROUND, input: part });
    else (named[0] ?? file[0]!).trial.faults.push(`import failed: ${line}`);
  }
}

async function call(shop: TrackedShop, trial: Trial, input: Exclude<Input, FilePart>): Promise<void> {
  const answer = await send(shop, input).catch((error: unknown) => {
    trial.faults.push(`${input.kind} failed: ${error}`);
    return error;
  });
  trial.log.push(`${JSON.stringify(input)} -> ${answer}`);
}

async function send(shop: TrackedShop, input: Exclude<Input, FilePart>): Promise<string> {
  switch (input.kind) {
    case 'link':
      // Only customers that exist can be linked.
      for (const id of [input.accountId, input.email])
        await shop.client.append(id, [{ type: 'tagged', data: { tag: 'member' } }], PATIENTLY);
      await shop.client.link(input.accountId, input.email, PATIENTLY);
      return 'linked';
    case 'identify':
      return (await shop.client.identify({ customerId: input.accountId, email: input.email }, PATIENTLY))
        .status;
    case 'report': {
      const { status, customerId, warnings } = await shop.client.report(input.report, PATIENTLY);
      return [status, customerId, ...warnings.map(({ code }) => code)].join(' ');
    }
    case 'track': {
      const { status, body } = await shop.post('track', input.message);
      // A request can outlast the node's deadline on a busy machine. Every library then sends it again.
      if (status === 503) return await send(shop, input);
      if (status !== 200 || body.rejected?.length > 0) throw new Error(JSON.stringify(body));
      return 'accepted';
    }
  }
}
