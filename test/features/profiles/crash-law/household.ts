import type { CallContext } from '../../../../src/core/customer-store.js';
import { RingfoldError } from '../../../../src/core/errors.js';
import type { CustomerState } from '../../../../src/core/model/index.js';
import {
  type Answer,
  consentRecordOf,
  inForce,
  isWithdrawal,
  latestMs,
} from '../../../../src/core/shop/profile/consent-answers.js';
import type { ShopNode } from '../../../../src/service/shop/shop.js';
import { anyCall } from '../../../support/open-node.js';
import { onDay, peopleOf } from '../../../support/people.js';
import { DAY_MS } from '../../../support/segments.js';
import { anAppend } from '../../../support/store-requests.js';
import { type Action, ADDRESS_COUNT, CUSTOMERS } from './history.js';

export const NEWS = 'email-marketing';

const BASES = {
  yes: 'dated',
  no: 'dated',
  'listed-yes': 'undated',
  'listed-no': 'undated',
  unasked: 'unasked',
};
/** The day on which the histories begin, in days since 1970. */
const FIRST_DAY = 19_000;

/** The customers of one run of a history. */
export class Household {
  readonly ids: readonly string[];
  readonly #node: ShopNode;
  readonly #name: string;
  /** The latest withdrawal that each id had when it was removed. */
  readonly #keptAtMs = new Map<string, number>();

  constructor(node: ShopNode, name: string) {
    this.#node = node;
    this.#name = name;
    this.ids = CUSTOMERS.map((who) => `${name}-${who}`);
  }

  /** Returns the call for an action. Calling it again is a sender's repeat. */
  callOf(action: Action): (context: CallContext) => Promise<unknown> {
    const call = this.#callOf(action);
    // A link or an unlink may name a customer that does not exist.
    const refusals = action.type.endsWith('link') ? ['INVALID_ARGUMENT', 'CUSTOMER_REMOVED'] : [];
    return async (context) => {
      try {
        return await call(context);
      } catch (thrown) {
        if (!refusals.includes(RingfoldError.from(thrown).code)) throw thrown;
      }
    };
  }

  #callOf(action: Action): (context: CallContext) => unknown {
    const { store } = this.#node;
    const customerId = 'who' in action ? this.ids[action.who]! : `${this.#name}-nobody`;
    const day = FIRST_DAY + ('day' in action ? action.day : 0);
    const at = new Date(day * DAY_MS).toISOString();
    const report = (source: string, profile: object, imported: object) => (context: CallContext) => {
      const row = { source, customerId, asOf: at, profile, import: { metadata: { source }, ...imported } };
      return store.report({ report: row }, context);
    };
    switch (action.type) {
      case 'answer': {
        const consents = { [NEWS]: { given: action.kind.endsWith('yes'), at } };
        const profile = { email: this.#address(action.who), consents };
        return report(action.source, profile, { consents: { [NEWS]: BASES[action.kind] } });
      }
      case 'opt-out': {
        const address = { kind: 'email', value: this.#address(action.address) };
        return report('mailer', { consents: { [NEWS]: { given: false, at } } }, { address });
      }
      case 'append': {
        const type = action.isGiven ? 'consent-given' : 'consent-withdrawn';
        const request = anAppend(customerId, [onDay(day, type, { purpose: NEWS })]);
        return (context) => store.append(request, context);
      }
      case 'remove':
        return (context) => store.remove({ customerId }, context);
      default:
        return (context) =>
          store[action.type]({ customerId, otherId: this.ids[action.other]!, evidence: '' }, context);
    }
  }

  #address(at: number): string {
    return `${this.#name}.${at % ADDRESS_COUNT}@example.com`;
  }

  /** Returns what records the removal of a customer for the oracle, once it has happened. */
  async beforeRemoval(who: number): Promise<() => void> {
    const customerId = this.ids[who]!;
    const atMs = latestMs((await this.#stored(customerId)).answers.filter(isWithdrawal));
    return () => this.#keptAtMs.set(customerId, Math.max(atMs, this.#keptAtMs.get(customerId) ?? atMs));
  }

  /** The oracle. Returns the addresses of the person's customers with a yes in force, and '' for one without an address. */
  async allowedAddresses(customerId: string): Promise<string[]> {
    const { ids } = await peopleOf(() => this.#node.store).person(customerId);
    const customers = await Promise.all(ids.map((id) => this.#stored(id)));
    const all = customers.flatMap(({ answers, optOuts }) => [...answers, ...optOuts]);
    return customers.filter(({ answers }) => inForce(answers, all).length > 0).map(({ email }) => email);
  }

  async #stored(customerId: string) {
    const stateOf = async (aggregateType: string) => {
      const request = { customerId, aggregateType, consistency: 'linearizable', sessionToken: '' } as const;
      const found = await this.#node.ownCalls.get(request, anyCall);
      return found.status === 'found' ? JSON.parse(Buffer.from(found.state).toString()) : undefined;
    };
    const state: CustomerState | undefined = await stateOf('customer');
    const { answers } = consentRecordOf({ state, times: (await stateOf('$profile')) ?? {} }, NEWS);
    const email = state?.profile.email ?? '';
    const { optOuts } = this.#node.features.people.services;
    const hasRule = email !== '' && (await optOuts.mayExist(anyCall));
    const ofAddress = hasRule ? await optOuts.inForce([{ kind: 'email', value: email }], anyCall) : [];
    const keptAtMs = (state && this.#keptAtMs.get(customerId)) ?? [];
    const timesMs = [ofAddress.map(({ atMs }) => atMs), keptAtMs].flat().filter(Number.isFinite);
    return {
      email,
      consent: state?.consents[NEWS],
      answers,
      optOuts: timesMs.map((atMs): Answer => ({ source: '', account: '', kind: 'no', atMs })),
    };
  }

  async ownConsent(customerId: string) {
    return (await this.#stored(customerId)).consent;
  }

  async addressOf(customerId: string): Promise<string | undefined> {
    return (await peopleOf(() => this.#node.store).person(customerId)).state?.profile.email;
  }

  /** Whether the state of a customer's person has the consent. */
  async hasConsent(customerId: string): Promise<boolean> {
    const { state } = await peopleOf(() => this.#node.store).person(customerId);
    return state?.consents[NEWS] !== undefined && state.consents[NEWS].withdrawnAtMs === undefined;
  }

  /** Returns a value without the household's name, so that two runs can be compared. */
  anonymous(value: unknown): string {
    return JSON.stringify(value).replaceAll(this.#name, '');
  }
}
