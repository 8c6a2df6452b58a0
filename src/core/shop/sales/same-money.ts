/** Decides which payments and refunds belong together, and to which orders. */
import { flatMap } from '../../../lib/flat-map.js';
import { groupBy } from '../../../lib/group-by.js';
import { sorted } from '../../../lib/sorted.js';
import { type Claim, isCharge, isLoose, referenceName, voiceOf } from './claim.js';
import { CLAIMS_PER_REFERENCE_MAX, momentKey } from './claim-index.js';
import { isUnique } from './evidence.js';
import { best, compareRanks } from './rank.js';
import { isMoney } from './report.js';
import { areOtherShops, isHead, type Order, Orders } from './same-order.js';

/** Orders with their money. A sale has several orders if one charge paid them all, and none if a charge names none. */
export interface Sale {
  readonly orders: readonly Order[];
  readonly claims: readonly Claim[];
}

/** Groups claims. The result depends on the set of claims, and not on their order. */
export function salesOf(unsorted: readonly Claim[]): Sale[] {
  const claims = sorted(unsorted, compareByTime);
  const orders = new Orders(claims);
  const charges: Claim[] = [];
  for (const claim of claims) {
    if (needsEvidence(claim)) charges.push(claim);
    else if (!isHead(claim)) orders.orderFor(claim, claim.numbers[0]).claims.push(claim);
  }
  if (charges.length === 0 && orders.all.length === 1) return [{ orders: orders.all, claims }];
  const sets = new DisjointSets();
  for (const order of orders.all) sets.join([order, ...order.claims]);
  joinCharges(charges, orders, sets);
  const byId = groupBy(claims, ({ id, customerId }) => id + customerId);
  for (const claim of claims)
    for (const id of claim.sameAs) sets.join([claim, ...(byId.get(id + claim.customerId) ?? [])]);
  const ordersBySet = groupBy(orders.all, (order) => sets.find(order));
  return Array.from(
    groupBy(claims, (claim) => sets.find(claim)),
    ([set, own]) => ({ orders: ordersBySet.get(set) ?? [], claims: own }),
  );
}

function compareByTime(one: Claim, other: Claim): number {
  const tie = ({ customerId, first, id }: Claim) => [customerId, first.revision, id];
  return one.seenAtMs - other.seenAtMs || compareRanks(tie(one), tie(other));
}

/** Whether references and mentions decide where a claim belongs, instead of its order id. */
function needsEvidence(claim: Claim): boolean {
  if (!isMoney(claim.fact)) return false;
  return claim.key === undefined || isCharge(claim) || (isLoose(claim) && claim.references.length > 0);
}

function joinCharges(charges: readonly Claim[], orders: Orders, sets: DisjointSets): void {
  for (const same of groupBy(charges, (one) =>
    isLoose(one) ? (momentKey(one) ?? one) : one.source + one.id,
  ).values())
    sets.join(same);
  // Programs may give unrelated payments one reference, so it joins loose claims only if they have no order id.
  for (const [reference, same] of byReference(charges)) {
    const nameOf = (one: Claim) =>
      `${referenceName(one, reference)}\0${isUnique(reference) ? '' : one.source}`;
    const [first = [], ...others] = groupBy(same.filter(isCharge), nameOf).values();
    sets.join([
      ...first,
      ...same.filter((one) => !isCharge(one) && (first.length > 0 || one.key === undefined)),
    ]);
    for (const other of others) sets.join(other);
  }
  const ofOrders = byReference(flatMap(orders.all, ({ claims }) => claims));
  const ofStream = groupBy(
    flatMap(orders.all, ({ claims }) => claims),
    ({ id, customerId }) => id + customerId,
  );
  for (const charge of groupBy(charges, (claim) => sets.find(claim)).values()) {
    const payment = charge.find(({ fact, move }) => fact === 'payment' && move !== 'out') ?? charge[0]!;
    const linked = charge.flatMap(({ sameAs, customerId }) =>
      sameAs.flatMap((id) => ofStream.get(id + customerId) ?? []),
    );
    const naming = charge
      .flatMap(({ references }) => references.flatMap((reference) => ofOrders.get(reference) ?? []))
      .filter((claim) => voiceOf(claim) !== voiceOf(payment) && mayPay(payment, claim));
    // A charge pays the orders of one shop.
    const nearest = best(naming, ({ seenAtMs }) => [-Math.abs(seenAtMs - payment.seenAtMs)]);
    const proven = [...linked, ...naming.filter((claim) => !areOtherShops(claim, nearest!))];
    const numbers = new Set(charge.flatMap(({ numbers }) => numbers));
    for (const claim of proven) numbers.delete(claim.numbers[0]!);
    sets.join([payment, ...proven, ...Array.from(numbers, (number) => orders.orderFor(payment, number))]);
  }
}

/** A provider's file may have a `--source` that names no shop, but the shop of a report is binding. */
export function mayPay(charge: Claim, ofOrder: Claim): boolean {
  return charge.entrance !== 'report' || !areOtherShops(charge, ofOrder);
}

function byReference(claims: readonly Claim[]): Map<string, Claim[]> {
  const pairs = flatMap(claims, (claim) => claim.references.map((reference) => ({ reference, claim })));
  const sharing = new Map<string, Claim[]>();
  for (const [reference, same] of groupBy(pairs, ({ reference }) => reference))
    if (same.length <= CLAIMS_PER_REFERENCE_MAX)
      sharing.set(
        reference,
        same.map(({ claim }) => claim),
      );
  return sharing;
}

class DisjointSets {
  readonly #parents = new Map<object, object>();

  /** Returns the same member for all members of a set. */
  find(member: object): object {
    const path: object[] = [];
    let root = member;
    for (; this.#parents.has(root); root = this.#parents.get(root)!) path.push(root);
    for (const passed of path) this.#parents.set(passed, root);
    return root;
  }

  join(members: readonly object[]): void {
    const [root, ...others] = new Set(members.map((member) => this.find(member)));
    for (const other of others) this.#parents.set(other, root!);
  }
}
