import { CompactMultimap } from '../../../lib/compact-multimap.js';
import { type Claim, isLoose, voiceOf } from './claim.js';
import { isMoney } from './report.js';
import { Timeline } from './timeline.js';

/** @limit write Payments of a person with one reference. A reference that more share is a placeholder, and proves nothing. */
export const CLAIMS_PER_REFERENCE_MAX = 200;

/** Finds the claims that may be about the same sale, so that the work for one order does not grow with the history. */
export class ClaimIndex {
  readonly all: Claim[] = [];
  readonly #byKey = new CompactMultimap<Claim>();
  /** By voice. Amounts are indexed only once another voice asks for them. */
  readonly #money = new Map<
    string,
    { readonly waiting: Claim[]; readonly byAmount: Map<string, Timeline<Claim>> }
  >();

  add(claim: Claim): Claim {
    this.all.push(claim);
    this.#enter(claim, keysOf(claim));
    return claim;
  }

  /** Changes a claim in place. */
  replace(claim: Claim, next: Claim): Claim {
    const known = keysOf(claim);
    const all = keysOf(next);
    const keys = all.filter((key) => !known.includes(key));
    for (const key of known.filter((one) => !all.includes(one))) this.#byKey.delete(key, claim);
    const knownAmount = amountKey(claim);
    this.#enter(Object.assign(claim, next), keys, knownAmount);
    return claim;
  }

  withId(id: string): Claim[] {
    return this.#byKey.get(id).filter((claim) => claim.id === id);
  }

  /** Returns the stored claims that ids, references and order numbers connect with these, or undefined if there are too many. */
  around(claims: readonly Claim[], countMax = Number.POSITIVE_INFINITY): Claim[] | undefined {
    return this.#connected(claims, new Set(), countMax);
  }

  /** All claims, in groups that have nothing in common. */
  *groups(): Generator<Claim[]> {
    const seen = new Set<Claim>();
    for (const claim of this.all)
      if (!seen.has(claim)) yield this.#connected([claim], seen, Number.POSITIVE_INFINITY)!;
  }

  /** Other voices' payments or refunds that have had the claim's amount. */
  withAmountOf(claim: Claim): Claim[] {
    const found: Claim[] = [];
    for (const [voice, { waiting, byAmount }] of this.#money) {
      if (voice === voiceOf(claim)) continue;
      for (const other of new Set(waiting.splice(0))) {
        const timeline = byAmount.get(amountKey(other)) ?? new Timeline();
        byAmount.set(amountKey(other), timeline);
        timeline.add(other.seenAtMs, other);
      }
      found.push(...(byAmount.get(amountKey(claim))?.nearest(claim.seenAtMs) ?? []));
    }
    return [...new Set(found)];
  }

  /** Leaves out the claims in `seen`, and adds the others to it. */
  #connected(claims: readonly Claim[], seen: Set<Claim>, countMax: number): Claim[] | undefined {
    const found: Claim[] = [];
    const keys = new Set<string>();
    for (const claim of claims) for (const key of keysOf(claim)) keys.add(key);
    for (const key of keys) {
      const sharing = this.#byKey.get(key);
      if (sharing.length > CLAIMS_PER_REFERENCE_MAX && key.startsWith('reference ')) continue;
      if (sharing.length > countMax) return undefined;
      for (const claim of sharing) {
        if (seen.has(claim)) continue;
        seen.add(claim);
        if (found.push(claim) > countMax) return undefined;
        if (claim !== claims[0]) for (const next of keysOf(claim)) keys.add(next);
      }
    }
    return found;
  }

  #enter(claim: Claim, keys: readonly string[], knownAmount?: string): void {
    for (const key of keys) this.#byKey.add(key, claim);
    if (!isMoney(claim.fact) || (knownAmount !== undefined && knownAmount === amountKey(claim))) return;
    const voice = voiceOf(claim);
    if (!this.#money.has(voice)) this.#money.set(voice, { waiting: [], byAmount: new Map() });
    this.#money.get(voice)!.waiting.push(claim);
  }
}

function keysOf(claim: Claim): string[] {
  const keys = [claim.id, ...claim.sameAs];
  for (const number of claim.numbers) keys.push(`order ${number}`);
  for (const reference of claim.references) keys.push(`reference ${reference}`);
  const moment = momentKey(claim);
  if (moment !== undefined) keys.push(moment);
  return keys;
}

/** A loose payment that names no order is recognised by its amount and its exact time. */
export function momentKey(claim: Claim): string | undefined {
  const isAnonymous = claim.key === undefined && claim.fact !== 'order' && isLoose(claim);
  return isAnonymous ? `${amountKey(claim)} ${claim.seenAtMs}` : undefined;
}

function amountKey({ fact, amount }: Claim): string {
  return `${fact} ${amount?.currency} ${amount?.amountMinor}`;
}
