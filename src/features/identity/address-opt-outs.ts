import type { CallContext } from '../../core/customer-store.js';
import { ownField } from '../../core/model/label-maps.js';
import { CUSTOMER_STATE_LIMITS } from '../../core/shop/customer-state.js';
import type { Identifier } from '../../core/shop/people.js';
import { ofPresentOwner } from '../../core/shop/profile/address-opt-outs.js';
import { latestWithdrawals, type Withdrawal } from '../../core/shop/suppression.js';
import type { LimitDrops } from '../base/limit-drops.js';
import { ANY, type ReservedStreams } from '../base/reserved-streams.js';
import { type Restriction, restriction } from './aggregates.js';
import type { HiddenIds } from './hidden-customer-ids.js';
import { isJunk } from './identifiers.js';

interface Services {
  readonly streams: ReservedStreams;
  readonly hiddenIds: HiddenIds;
  readonly drops: LimitDrops;
}

/**
 * Keeps the opt-outs of email addresses and phone numbers in their `$rule`, which has no name and outlasts releases and
 * removals. Addresses are in their normal form.
 */
export class AddressOptOuts {
  readonly #services: Services;

  constructor(services: Services) {
    this.#services = services;
  }

  /** False if no address can have an opt-out. */
  mayExist(context: CallContext): Promise<boolean> {
    return this.#services.hiddenIds.load(context);
  }

  /** Returns the latest opt-out of each purpose, unless the address has passed on since. Call `mayExist` first. */
  async inForce(addresses: readonly Identifier[], context: CallContext): Promise<Withdrawal[]> {
    const all: Withdrawal[] = [];
    for (const address of addresses) {
      const rules = await this.#rulesAt(this.#services.hiddenIds.of(address), context);
      for (const { optOuts } of rules) {
        if (optOuts === undefined) continue;
        const own = Object.entries(optOuts).map(([purpose, atMs]) => ({ purpose, atMs }));
        all.push(...ofPresentOwner(own, handoversIn(rules)));
      }
    }
    return all.length === 0 ? all : latestWithdrawals(all);
  }

  /**
   * Stores opt-outs. Call it before searching for the customers with the address.
   * @returns the times of the address's handovers
   */
  async keep(
    address: Identifier,
    optOuts: readonly Withdrawal[],
    context: CallContext,
    isDryRun = false,
  ): Promise<number[]> {
    const { streams, hiddenIds, drops } = this.#services;
    const stores = !isDryRun && !isJunk(address);
    await (stores ? hiddenIds.loadOrCreate(context) : hiddenIds.load(context));
    const ids = hiddenIds.of(address);
    const rules = await this.#rulesAt(ids, context);
    if (!stores) return handoversIn(rules);
    const id = hiddenIds.toRestrict(address);
    const kept = rules[ids.indexOf(id)]?.optOuts ?? {};
    const events = optOuts
      .filter(({ purpose, atMs }) => atMs > (ownField(kept, purpose) ?? Number.NEGATIVE_INFINITY))
      .map(({ purpose, atMs }) => ({ type: 'opted-out', data: { purpose, atMs } }) as const);
    if (events.length > 0) {
      await streams.append(id, restriction, { events, expected: ANY }, context);
      const purposes = new Set([...Object.keys(kept), ...optOuts.map(({ purpose }) => purpose)]);
      if (purposes.size > CUSTOMER_STATE_LIMITS.purposesMax) drops.record('withdrawals');
    }
    return handoversIn(rules);
  }

  /** A mailing list asks for each member, and there is mostly one id, so this spares the promises of parallel reads. */
  async #rulesAt(ids: readonly string[], context: CallContext): Promise<Restriction[]> {
    const rules: Restriction[] = [];
    for (const id of ids)
      rules.push((await this.#services.streams.get(id, restriction, context))?.state ?? restriction.initial);
    return rules;
  }
}

function handoversIn(rules: readonly Restriction[]): number[] {
  return rules.flatMap(({ handoversMs = [] }) => handoversMs);
}
