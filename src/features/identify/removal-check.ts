import type { CallContext } from '../../core/customer-store.js';
import { startedEarly } from '../../lib/async/started-early.js';
import { nameOf } from '../identity/identifiers.js';
import { isKnown } from '../identity/person-graph.js';
import type { IdentityServices } from '../identity/services.js';
import { TakeBack } from '../identity/undo-unguarded-writes.js';
import type { UsableName } from './name-reads.js';
import { isDevice } from './plan-identify.js';

/**
 * Undoes the writes of one attempt of `identify` if the person is removed meanwhile. A removal does not reach a customer
 * that is not linked to the person yet, so no guard protects those writes.
 */
export class RemovalCheck {
  /** Its steps get the names that were suppressed after the attempt had read them. */
  readonly takeBack = new TakeBack<ReadonlySet<string>>();
  readonly #services: IdentityServices;
  readonly #context: CallContext;
  #names: readonly UsableName[];
  #started: Promise<Set<string> | false> | undefined;

  /** @param names the strongest first */
  constructor(services: IdentityServices, names: readonly UsableName[], context: CallContext) {
    this.#services = services;
    this.#names = names;
    this.#context = context;
  }

  /** Leaves names out of the check, because the attempt does not use them, or a guard covers them. */
  omit(names: readonly UsableName[]): void {
    this.#names = this.#names.filter((one) => !names.includes(one));
  }

  /** Registers an identity that the attempt has created. */
  recordBegun(customerId: string): void {
    this.takeBack.add(async (suppressed) => {
      // As in `planIdentify`, a suppressed device alone does not suppress a customer that has a stronger name.
      const isOnlyDevice = this.#names.every(
        (one, at) => !suppressed.has(nameOf(one)) || (at > 0 && isDevice(one)),
      );
      const customer = await this.#services.identities.read(customerId, this.#context);
      if (!isOnlyDevice || !isKnown(customer)) await this.#services.claims.takeBack(customer, this.#context);
    });
  }

  /** Begins the check early. No write that needs it may follow. */
  start(): void {
    this.#started = startedEarly(this.#suppressedSince());
  }

  /** As `TakeBack.after`. */
  after<Result>(writing: Promise<Result>): Promise<Result | undefined> {
    return this.takeBack.after(writing, () => this.#started ?? this.#suppressedSince());
  }

  async #suppressedSince(): Promise<Set<string> | false> {
    const names = this.#names;
    const restrictions = await Promise.all(
      names.map((one) => this.#services.claims.restrictionAt(one.lookup.hiddenIds, this.#context)),
    );
    const suppressed = names.filter((one, at) => restrictions[at]!.removedAtMs > one.removedAtMs);
    return suppressed.length > 0 && new Set(suppressed.map(nameOf));
  }
}
