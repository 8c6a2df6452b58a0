/**
 * A source's latest statement replaces its earlier ones. Each history runs twice under different names: one copy gets
 * statements from all of its states, in any order, and the other only its final state.
 */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { seededPrng } from '../../../../support/seeds.js';
import { type Delivery, type Law, pickRounds, REPAIR_ROUND, ROUNDS, roundsOf } from '../trial.js';
import { type ChangesTrial, type Copy, check, FAULT_KINDS } from './check.js';
import {
  csvHidesItems,
  hasAmbiguousItems,
  importNeedsStoredOrder,
  isUndated,
  lacksProof,
  mayMissEachOther,
  outdatesRestoration,
} from './exceptions.js';
import { generateHistory } from './generate-history.js';
import { type Sale, stateOf } from './history.js';
import { finalCharge, finalOrder, type Statement, wholeCharge, wholeOrder } from './statements.js';

export const CHANGES: Law<ChangesTrial> = { faultKinds: FAULT_KINDS, trialOf, check };

const COPIES = [
  { name: 'whole history', ofOrder: wholeOrder, ofCharge: wholeCharge },
  { name: 'final state', ofOrder: finalOrder, ofCharge: finalCharge },
] as const;
/** The round that an undated deletion ends. */
const DELETION_ROUND = REPAIR_ROUND - 1;

function trialOf(index: number): ChangesTrial {
  const random = seededPrng(4, index);
  const importOptions = random.chance(0.5) ? ['--identify'] : [];
  const deliveries: Delivery[] = [];
  const copies = COPIES.map(({ name, ofOrder, ofCharge }, at): Copy => {
    const history = generateHistory(index, (100_000 + index) * 10 + at, seededPrng(5, index));
    const withUnknownItems: Sale[] = [];
    for (const sale of history.sales) {
      if (lacksProof(sale)) delete sale.charge;
      const telling = { sale, importOptions, random };
      const ofShop = sale.order ? ofOrder(telling) : [];
      deliveries.push(...plan(sale, ofShop, sale.charge ? ofCharge(telling) : [], random));
      if (hasUnknownItems(sale, ofShop)) withUnknownItems.push(sale);
    }
    return { ...history, name, withUnknownItems };
  });
  const names = copies.flatMap(({ buyers }) => buyers.flatMap((buyer) => Object.values(buyer)));
  const shuffled = random.shuffled(deliveries);
  return {
    index,
    marks: [...names, ...copies.flatMap(({ sales }) => sales.map(({ number }) => number))],
    facts: copies[0]!.sales.flatMap(factsOf),
    names,
    copies,
    deliveries: [...shuffled.filter((one) => !isDeletion(one)), ...shuffled.filter(isDeletion)],
    log: [],
    faults: [],
  };
}

function plan(sale: Sale, all: Statement[], ofProvider: Statement[], random: Prng): Delivery[] {
  const rounds = pickRounds(random);
  const ofShop = all.filter((one) => !isDeletion(one) || !outdatesRestoration(sale.order!, all));
  const deletion = ofShop.find(isDeletion);
  const isAfterDeletion = ({ asOfMs }: Statement) =>
    deletion !== undefined && stateOf(sale.order!, asOfMs).atMs > deletion.asOfMs;
  const roundsFor = (statement: Statement) => {
    if (statement === deletion) return roundsOf([DELETION_ROUND], random);
    const comesLast = isAfterDeletion(statement) || isOnlyExported(sale, statement, ofShop);
    return roundsOf(comesLast ? [REPAIR_ROUND] : rounds, random);
  };
  const planned = [
    ...ofShop.flatMap((statement) => roundsFor(statement).map((round) => ({ ...statement, round }))),
    ...ofProvider.flatMap((statement) => roundsOf(rounds, random).map((round) => ({ ...statement, round }))),
  ];
  if (
    mayMissEachOther(
      sale,
      planned.filter(({ round }) => ROUNDS[round] === 'at once'),
    )
  ) {
    const naming = (sale.order ? ofShop : ofProvider).filter(
      (one) => namesBuyer(one) && !isAfterDeletion(one),
    );
    const latest = latestOf(naming);
    if (latest) planned.push({ ...latest, round: deletion ? DELETION_ROUND : REPAIR_ROUND });
  }
  return planned.map(({ round, input }) => ({ round, input }));
}

function isDeletion({ input }: Statement | Delivery): boolean {
  return input.kind === 'webhook' && isUndated(input.topic);
}

function namesBuyer({ input }: Statement): boolean {
  return input.kind !== 'webhook' || !/delete|dispute|refund\./.test(input.topic);
}

/** Whether only files say that the order has ended as failed or trashed. They then have to come after the order. */
function isOnlyExported({ order }: Sale, statement: Statement, ofShop: readonly Statement[]): boolean {
  const final = stateOf(order!);
  const ofFinalState = ofShop.filter(({ asOfMs }) => asOfMs >= final.atMs);
  return (
    importNeedsStoredOrder(final) &&
    ofFinalState.includes(statement) &&
    ofFinalState.every(({ input }) => input.kind === 'file')
  );
}

function hasUnknownItems({ order }: Sale, ofShop: readonly Statement[]): boolean {
  if (order?.vendor !== 'shopify') return false;
  const { input } = latestOf(ofShop)!;
  const endsWithCsv = input.kind === 'file' && input.format === 'csv';
  return hasAmbiguousItems(stateOf(order)) || (endsWithCsv && csvHidesItems(stateOf(order)));
}

function latestOf(statements: readonly Statement[]): Statement | undefined {
  return statements.toSorted((one, other) => one.asOfMs - other.asOfMs).at(-1);
}

/** One line for the sale, and one for each state. */
function factsOf({ order, charge, ...sale }: Sale): object[] {
  const parts = [order, charge].filter((part) => part !== undefined);
  return [sale, ...parts.flatMap(({ states, ...part }) => [part, ...states])];
}
