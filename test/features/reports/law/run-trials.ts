import { expect } from 'vitest';
import type { StartNodeOptions } from '../../../../src/embedded.js';
import { RUN_SEED } from '../../../support/seeds.js';
import { times } from '../../../support/thorough.js';
import { TrackedShop } from '../../../support/tracked-shop.js';
import { connectVendors, deliver } from './deliver.js';
import { personsNamed } from './readers.js';
import { LATER_ROUNDS, type Law, type PlayedLaw, ROUNDS, type Trial } from './trial.js';

const TRIALS_PER_NODE = 100;
const DESCRIBED_TRIALS_MAX = 5;

/** The histories of this run. Each batch is one test, with a node of its own. */
export function batches(usualCount = 20): { first: number; last: number }[] {
  const { RINGFOLD_TEST_HISTORY: only, RINGFOLD_TEST_HISTORIES: count = times(usualCount, 2000) } =
    process.env;
  if (only !== undefined)
    return only.split(',').map((index) => ({ first: Number(index), last: Number(index) }));
  return Array.from({ length: Math.ceil(Number(count) / TRIALS_PER_NODE) }, (_, at) => ({
    first: at * TRIALS_PER_NODE + 1,
    last: Math.min(Number(count), (at + 1) * TRIALS_PER_NODE),
  }));
}

export async function runTrials<OwnTrial extends Trial>(
  law: Law<OwnTrial> | PlayedLaw<OwnTrial>,
  first: number,
  last: number,
  options: StartNodeOptions = {},
  checkAtEnd?: (shop: TrackedShop) => Promise<void>,
): Promise<void> {
  const trials = Array.from({ length: last - first + 1 }, (_, at) => law.trialOf(first + at));
  const shop = await TrackedShop.start(options);
  try {
    await ('play' in law ? law.play(shop, trials) : playRounds(law, shop, trials));
    const wrong = trials.filter(({ faults }) => faults.length > 0);
    if (wrong.length === 0) return await checkAtEnd?.(shop);
    const described = await Promise.all(
      wrong.slice(0, DESCRIBED_TRIALS_MAX).map((trial) => describeTrial(shop, trial)),
    );
    const summary = `${wrong.length} of ${trials.length} histories are wrong: ${wrong.map(({ index }) => index)}`;
    const kinds = (law.faultKinds ?? []).flatMap((kind) => {
      const having = wrong.filter(({ faults }) => faults.some((fault) => fault.startsWith(kind)));
      return having.length === 0 ? [] : `${kind} in ${having.length}: ${having.map(({ index }) => index)}`;
    });
    expect.fail([[summary, ...kinds].join('\n'), ...described].join('\n\n'));
  } finally {
    await shop.close();
  }
}

async function playRounds<OwnTrial extends Trial>(
  law: Law<OwnTrial>,
  shop: TrackedShop,
  trials: readonly OwnTrial[],
): Promise<void> {
  await connectVendors(shop, trials);
  for (const round of ROUNDS.keys()) {
    // A segment is built from the earlier rounds, and then has to follow the later ones.
    if (round === ROUNDS.length - 2) await law.defineSegments?.(shop);
    await deliver(shop, trials, round);
  }
  await law.check(shop, trials);
  if (law.intervene !== undefined) {
    await law.intervene(shop, trials);
    await connectVendors(shop, trials);
    for (const later of LATER_ROUNDS.keys()) await deliver(shop, trials, ROUNDS.length + later);
    await law.check(shop, trials);
  }
}

async function describeTrial(
  shop: TrackedShop,
  { index, facts, names, log, faults }: Trial,
): Promise<string> {
  const lines = [
    `To repeat it: RINGFOLD_SEED=${RUN_SEED} RINGFOLD_TEST_HISTORY=${index}. A race may take another course.`,
    ...faults,
    'The history:',
    ...facts.map((fact) => JSON.stringify(fact)),
    'The deliveries:',
    ...log,
  ];
  const persons = (await Promise.all(names.map((name) => personsNamed(shop, name)))).flat();
  for (const [id, customers] of new Map(persons.map((person) => [person.id, person.customers]))) {
    for (const { customerId, identifiers } of customers) {
      lines.push(
        `The events of ${customerId} (${identifiers.map(({ value }) => value)}) in the person ${id}:`,
      );
      for (const { revision, occurredAt, type, data, metadata } of await shop.events(customerId))
        lines.push(
          `${revision} ${occurredAt.toISOString()} ${type} ${JSON.stringify(data)} ${JSON.stringify(metadata)}`,
        );
    }
  }
  return lines.join('\n');
}
