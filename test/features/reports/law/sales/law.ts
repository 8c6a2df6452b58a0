import { seededPrng } from '../../../../support/seeds.js';
import { type Law, pickRounds, REPAIR_ROUND, ROUNDS, roundsOf } from '../trial.js';
import { check, defineSegments, personsOf, type SalesTrial } from './check.js';
import { generateHistory } from './generate-history.js';
import { END_MS, type History, isPaidByStranger } from './history.js';
import { isOfUnlinked, withOtherNames } from './other-names.js';
import { render } from './render.js';
import { generateStatements, generateWebhooks, guestLinksOf, linksOf } from './statements.js';

export const SALES: Law<SalesTrial> = { trialOf, defineSegments, check };

function trialOf(index: number): SalesTrial {
  const random = seededPrng(1, index);
  const history = generateHistory(index, random);
  // Of four histories, one has webhooks beside the other entrances, and one has them instead.
  const others = index % 4 === 0 ? [] : generateStatements(history, random);
  const connected = index % 2 === 0 ? history.orders : [];
  const webhooks = connected.flatMap((order) => generateWebhooks(order, history, others, random));
  const statements = withOtherNames(history, [...others, ...webhooks], random);
  const rounds = pickRounds(random);
  const planned = statements.flatMap((statement) =>
    // Two plain appends are two orders, or two payments.
    roundsOf(rounds, random)
      .slice(0, statement.kind.startsWith('append') ? 1 : undefined)
      .map((round) => ({ round, statement })),
  );
  // Writers who race for unlinked customers may miss each other. The next report of the order repairs that.
  for (const order of history.orders.filter(isPaidByStranger)) {
    const own = planned.filter(({ statement }) => statement.order === order);
    const racing = own.filter(({ round }) => ROUNDS[round] === 'at once').map(({ round }) => round);
    const last =
      own.find(({ statement }) => statement.asOfMs === END_MS && !('charge' in statement)) ??
      own.findLast(({ statement }) => statement.kind === 'shop-webhook');
    if (last && new Set(racing).size < racing.length) planned.push({ ...last, round: REPAIR_ROUND });
  }
  // An import does not search again after it has written, so it may miss a copy that arrives at the same moment.
  for (const order of new Set(statements.filter(isOfUnlinked).map(({ order }) => order))) {
    const racing = planned.find(
      ({ round, statement }) =>
        ROUNDS[round] === 'at once' && statement.order === order && statement.kind === 'shop-row',
    );
    if (racing) planned.push({ ...racing, round: REPAIR_ROUND });
  }
  const importOptions = canIdentify(history) && random.chance(0.5) ? ['--identify'] : [];
  const deliveries = random.shuffled([
    ...planned.map(({ round, statement }) => ({ round, input: render(statement, importOptions) })),
    ...linksOf(history).flatMap((input) =>
      roundsOf([...rounds, 2], random).map((round) => ({ round, input })),
    ),
    ...guestLinksOf(history, statements).map((input) => ({ round: REPAIR_ROUND, input })),
  ]);
  return {
    index,
    marks: history.orders.map(({ number }) => number),
    facts: history.orders,
    names: personsOf(history),
    history,
    statements,
    deliveries,
    log: [],
    faults: [],
  };
}

/** Such an import makes up customer ids. Only an account's links lead to them, and they cannot tell two orders apart. */
function canIdentify({ buyers, orders }: History): boolean {
  const numbers = new Set(orders.map(({ number }) => number));
  return numbers.size === orders.length && buyers.every(({ accountId }) => accountId !== undefined);
}
