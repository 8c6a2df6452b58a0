/** A history with the plan of its delivery. It depends on the run's seed and its index, and not on other trials. */
import type { Prng } from '../../../../src/lib/prng.js';
import { seededPrng } from '../../../support/seeds.js';
import { generateHistory } from './generate-history.js';
import { END_MS, type History, isPaidByStranger } from './history.js';
import { type Input, render } from './render.js';
import { generateStatements, linksOf, type Statement } from './statements.js';

/** How the inputs of each round arrive. The last round only mends races, and repeats refused overlaps. */
export const ROUNDS = ['in turn', 'at once', 'in turn', 'in turn'] as const;
export const MENDING_ROUND = ROUNDS.length - 1;

export interface Delivery {
  readonly round: number;
  readonly input: Input;
}

export interface Trial {
  readonly index: number;
  readonly history: History;
  readonly statements: readonly Statement[];
  readonly deliveries: Delivery[];
  /** The deliveries with their answers, in the order in which they ended. */
  readonly log: string[];
  readonly faults: string[];
}

export function trialOf(index: number): Trial {
  const random = seededPrng(1, index);
  const history = generateHistory(index, random);
  const statements = generateStatements(history, random);
  const rounds = random.pick([[1], [0, 2], [0, 1, 2], [0, 1, 2]]);
  const planned = statements.flatMap((statement) =>
    roundsOf(rounds, random).map((round) => ({ round, statement })),
  );
  // Writers who race for unlinked customers may miss each other. The next report of the order mends that.
  for (const order of history.orders.filter(isPaidByStranger)) {
    const own = planned.filter(({ statement }) => statement.order === order);
    const racing = own.filter(({ round }) => ROUNDS[round] === 'at once').map(({ round }) => round);
    const last = own.find(({ statement }) => statement.asOfMs === END_MS && !('charge' in statement));
    if (last && new Set(racing).size < racing.length) planned.push({ ...last, round: MENDING_ROUND });
  }
  const importOptions = canIdentify(history) && random.chance(0.5) ? ['--identify'] : [];
  const deliveries = random.shuffled([
    ...planned.map(({ round, statement }) => ({ round, input: render(statement, importOptions) })),
    ...linksOf(history).flatMap((input) =>
      roundsOf([...rounds, 2], random).map((round) => ({ round, input })),
    ),
  ]);
  return { index, history, statements, deliveries, log: [], faults: [] };
}

/** Such an import makes up customer ids. Only an account's links lead to them, and they cannot tell two orders apart. */
function canIdentify({ buyers, orders }: History): boolean {
  const numbers = new Set(orders.map(({ number }) => number));
  return numbers.size === orders.length && buyers.every(({ accountId }) => accountId !== undefined);
}

function roundsOf(rounds: readonly number[], random: Prng): number[] {
  return Array.from({ length: random.chance(0.2) ? 2 : 1 }, () => random.pick(rounds));
}
