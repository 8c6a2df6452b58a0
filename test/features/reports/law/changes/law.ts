/**
 * A source's latest statement replaces its earlier ones. Each history runs several times under different names.
 * One copy gets statements from all of its states, in any order and form. The others get only its final state: as
 * webhooks, and as each kind of file that the shop writes.
 *
 * The shop reverses items, refunds, disputes and whole orders, and changes buyers. Its orders have included or added
 * taxes, shipping, kept fees, exchanges and late discounts. Some are replaced, renumbered or redated, or share a name.
 * Some are trashed or deleted before an older webhook arrives. Only one copy's file names its shop. Each order has one currency.
 *
 * Shopify's files are CSV, REST and GraphQL, and WooCommerce's are REST. The records are generated, and those for a
 * late discount in the REST API are inferred. The oracle adds up what was paid, refunded and is still owed, and sees no
 * price or total.
 *
 * If a record of Shopify fits two histories, a sum may be off by the amount in doubt, but only if the record's warning
 * came. Two records are excused without a warning, because they equal those of ordinary orders: a CSV row of an
 * unsettled edit, and a WooCommerce order that was edited after its payment. doubts.ts and exceptions.ts have one
 * function for each excuse, and for each record that the law does not send.
 */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { seededPrng } from '../../../../support/seeds.js';
import { END_MS } from '../sales/history.js';
import { type Delivery, type Law, pickRounds, REPAIR_ROUND, ROUNDS, roundsOf } from '../trial.js';
import { type ChangesTrial, type Copy, check, FAULT_KINDS } from './check.js';
import { type Doubt, doubtsAbout } from './doubts.js';
import { hidesItems, isUndated, lacksProof, mayMissEachOther, outdatesRestoration } from './exceptions.js';
import { generateHistory } from './generate-history.js';
import { isVoid, type Sale, stateOf } from './history.js';
import {
  finalCharge,
  finalDeletion,
  finalOrder,
  finalOrderAndNamedFile,
  formsOf,
  olderWebhooks,
  orderFile,
  type Statement,
  type Telling,
  wholeCharge,
  wholeOrder,
} from './statements.js';

export const CHANGES: Law<ChangesTrial> = { faultKinds: FAULT_KINDS, trialOf, check };

interface Teller {
  readonly name: string;
  ofOrder(telling: Telling): Statement[];
  ofCharge?(telling: Telling): Statement[];
}

const COPIES: readonly Teller[] = [
  { name: 'whole history', ofOrder: wholeOrder, ofCharge: wholeCharge },
  { name: 'final state', ofOrder: finalOrder, ofCharge: finalCharge },
];
/** The round that an undated deletion ends, unless it comes before all else. */
const DELETION_ROUND = REPAIR_ROUND - 1;

function trialOf(index: number): ChangesTrial {
  const random = seededPrng(4, index);
  const importOptions = random.chance(0.5) ? ['--identify'] : [];
  const deliveries: Delivery[] = [];
  const historyOf = (copy: number) =>
    generateHistory(index, (100_000 + index) * 10 + copy, seededPrng(5, index));
  const copies = [...COPIES, ...shopCopiesOf(historyOf(0).sales[0]!)].map(
    ({ name, ofOrder, ofCharge }, at): Copy => {
      const history = historyOf(at);
      const withUnknownItems: Sale[] = [];
      const doubts: Doubt[] = [];
      for (const sale of history.sales) {
        if (ofCharge === undefined || lacksProof(sale)) delete sale.charge;
        const telling = { sale, importOptions, random };
        const ofShop = sale.order ? ofOrder(telling) : [];
        if (ofCharge === undefined) deliveries.push(...planLastWordFirst(telling, ofShop));
        else deliveries.push(...plan(sale, ofShop, sale.charge ? ofCharge(telling) : [], random));
        const { form, asOfMs } = latestOf(ofShop) ?? {};
        if (sale.order?.vendor !== 'shopify') continue;
        if (hidesItems(form ?? 'REST', stateOf(sale.order))) withUnknownItems.push(sale);
        const lastWords = ofShop.filter((one) => one.asOfMs === asOfMs).map(({ input }) => input);
        if (form !== undefined) doubts.push(...doubtsAbout(sale, form, lastWords));
      }
      return { ...history, name, withUnknownItems, doubts };
    },
  );
  const watched = copies.flatMap(({ doubts }) =>
    doubts.flatMap(({ warning, inputs }) => (warning ? inputs : [])),
  );
  const names = copies.flatMap(({ buyers }) => buyers.flatMap((buyer) => Object.values(buyer)));
  const shuffled = random.shuffled(deliveries);
  return {
    index,
    marks: [...names, ...copies.flatMap(({ sales }) => sales.map(({ number }) => number))],
    facts: copies[0]!.sales.flatMap(factsOf),
    names,
    copies,
    deliveries: [...shuffled.filter((one) => !isDeletion(one)), ...shuffled.filter(isDeletion)],
    warnings: new Map(watched.map((input) => [input, []])),
    log: [],
    faults: [],
  };
}

/** In these copies, only the shop speaks. */
function shopCopiesOf(sale: Sale): Teller[] {
  const files = formsOf(sale).map((form) => ({
    name: `final ${form} file`,
    ofOrder: (telling: Telling) => orderFile(telling, END_MS, form),
  }));
  if (sale.order === undefined) return files;
  return isVoid(stateOf(sale.order))
    ? [...files, { name: 'deletion first', ofOrder: finalDeletion }]
    : [...files, { name: 'shop named only in the file', ofOrder: finalOrderAndNamedFile }];
}

/** If the order has failed, or is trashed or deleted, an older webhook follows. It must not bring the order back. */
function planLastWordFirst(telling: Telling, lastWords: readonly Statement[]): Delivery[] {
  const late = lastWords.length > 0 && isVoid(stateOf(telling.sale.order!)) ? olderWebhooks(telling) : [];
  return [lastWords, late].flatMap((statements, round) => statements.map(({ input }) => ({ round, input })));
}

function plan(sale: Sale, all: Statement[], ofProvider: Statement[], random: Prng): Delivery[] {
  const ofShop = all.filter((one) => !isDeletion(one) || !outdatesRestoration(sale.order!, all));
  const deletion = ofShop.find(isDeletion);
  // A report lacks the id that the deletion names.
  const mayLead =
    deletion !== undefined &&
    stateOf(sale.order!).status === 'trashed' &&
    ofShop.every(({ form }) => form !== undefined);
  const isDeletionFirst = mayLead && random.chance(0.6);
  const rounds = isDeletionFirst ? [1, 2] : pickRounds(random);
  const isAfterDeletion = ({ asOfMs }: Statement) =>
    deletion !== undefined && stateOf(sale.order!, asOfMs).atMs > deletion.asOfMs;
  const roundsFor = (statement: Statement) => {
    if (statement === deletion) return roundsOf([isDeletionFirst ? 0 : DELETION_ROUND], random);
    return roundsOf(isAfterDeletion(statement) ? [REPAIR_ROUND] : rounds, random);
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

function latestOf(statements: readonly Statement[]): Statement | undefined {
  return statements.toSorted((one, other) => one.asOfMs - other.asOfMs).at(-1);
}

/** One line for the sale, and one for each state. */
function factsOf({ order, charge, ...sale }: Sale): object[] {
  const parts = [order, charge].filter((part) => part !== undefined);
  return [sale, ...parts.flatMap(({ states, ...part }) => [part, ...states])];
}
