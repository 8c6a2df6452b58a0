import type { GetResult } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { CallPort } from '../call-port.js';
import { checkClientError } from '../checkers/client-errors.js';
import { Violation } from '../checkers/violation.js';
import type { Role } from '../readings/client.js';
import { idBytes } from '../ringfold-requests.js';
import { FOLD_LETTERS, FORBIDDEN_TAG } from './facts.js';
import { deploymentsIn } from './oracle.js';
import type { Surroundings } from './surroundings.js';

const TIMEOUTS_MS = [500];
const WALLET = { customerId: 'payer', aggregateType: 'wallet' };

/**
 * Appends to a wallet whose fold changes with each deployment, under one `stateVersion`. Each fold adds its own letter
 * for an event, so a state must have one letter only. It also tries what the model's rule forbids.
 */
export class Payer implements Role {
  readonly thinkMsMean = 60;
  readonly #surroundings: Surroundings;
  readonly #random: Prng;
  readonly #port: CallPort;
  #paidCount = 0;
  /** The last append has failed, and may be stored. The next one repeats it. */
  #isInDoubt = false;
  #held: (GetResult & { status: 'found' }) | undefined;

  constructor(surroundings: Surroundings, random: Prng) {
    this.#surroundings = surroundings;
    this.#random = random;
    this.#port = new CallPort('payer', surroundings, random, TIMEOUTS_MS);
  }

  async step(): Promise<boolean> {
    const steps = [() => this.#pay(), () => this.#lookUp(), () => this.#lookUp(), () => this.#breakRule()];
    try {
      await this.#random.pick(steps)();
      return true;
    } catch (thrown) {
      if (!(thrown instanceof RingfoldError)) throw thrown;
      checkClientError(thrown, 'the payer', { hasLoneReplicas: false });
      return false;
    }
  }

  async #pay(): Promise<void> {
    this.#isInDoubt = true;
    await this.#append(WALLET.aggregateType, 'paid', {}, idBytes(`paid-${this.#paidCount}`));
    this.#isInDoubt = false;
    this.#paidCount++;
  }

  async #lookUp(): Promise<void> {
    const { facts, counts, network } = this.#surroundings;
    const beganAtMs = network.time.nowMs;
    const notModifiedSince = this.#random.chance(0.5) ? this.#held : undefined;
    const request = { ...WALLET, consistency: 'linearizable', sessionToken: '' } as const;
    const result = await this.#port.call('get', { ...request, notModifiedSince });
    if (result.status === 'found') this.#held = result;
    const state = this.#held === undefined ? '' : parseJsonBytes<string>(this.#held.state);
    const lengths = [this.#paidCount, this.#paidCount + Number(this.#isInDoubt)];
    const running = deploymentsIn(facts, { beganAtMs, endedAtMs: network.time.nowMs });
    const right = running.flatMap(({ fold }) => lengths.map((length) => FOLD_LETTERS[fold]!.repeat(length)));
    if (!right.includes(state))
      throw new Violation('views-right', `the wallet is '${state}' (${result.status}), not one of ${right}`);
    if (state !== '' && running.every(({ fold }) => fold > 0)) counts['lookup after a changed fold']++;
  }

  async #breakRule(): Promise<void> {
    const refusal = await this.#append('customer', 'tagged', { tag: FORBIDDEN_TAG }, NO_BYTES).then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    if (refusal === undefined) throw new Violation('views-right', 'an append has passed the rule against it');
    if (Object(refusal).code !== 'RULE_REFUSED') throw refusal;
  }

  #append(aggregateType: string, type: string, data: object, appendId: Uint8Array) {
    const events = [{ type, data: utf8Bytes(JSON.stringify(data)), metadata: NO_BYTES }];
    return this.#port.call('append', {
      ...WALLET,
      aggregateType,
      appendId,
      expected: { kind: 'any' },
      events,
    });
  }
}
