/** Takes a household through a trial: plans its deliveries, performs its act, and asks the oracle at each check. */
import type { Prng } from '../../../../../../src/lib/numbers/prng.js';
import { runAt } from '../../../../../support/real-node.js';
import type { TrackedShop } from '../../../../../support/tracked-shop.js';
import { type Delivery, type Input, LATER_ROUNDS, ROUNDS, type Trial } from '../../trial.js';
import { Household } from './household.js';
import {
  HOUSEHOLD_FAULTS,
  type HouseholdSight,
  mailFaults,
  optOutWarningFaults,
  profileWarningFaults,
  removalFaults,
} from './oracle.js';
import type { OptOut, Profile, Records } from './records.js';
import { renderOptOut, renderProfile } from './render.js';

const ROUND_COUNT = ROUNDS.length + LATER_ROUNDS.length;

export class Course {
  readonly household: Household;
  readonly deliveries: Delivery[];
  readonly warnings = new Map<Input, string[]>();
  /** They judge the warnings of single records. */
  readonly #warningChecks: (() => string[])[] = [];

  constructor(index: number, random: Prng) {
    const household = new Household(index, random);
    this.household = household;
    const profiles = household.profiles.map((one) => ({ round: one.round, input: this.#profileInput(one) }));
    const optOuts = household.optOuts.map((one) => ({ round: one.round, input: this.#optOutInput(one) }));
    // Reports and webhooks of consents come again at the end. Only `remove --person` keeps a removed account out.
    const repeats = profiles
      .filter(({ input }) => input.kind === 'report' || input.kind === 'webhook')
      .filter(() => household.act?.kind !== 'remove' && random.chance(0.3))
      .map(({ input }) => ({ round: ROUND_COUNT - 1, input }));
    this.deliveries = [...profiles, ...optOuts, ...repeats];
  }

  #profileInput(profile: Profile): Input {
    const input = renderProfile(profile, this.household);
    if (profile.round < ROUNDS.length && (input.kind === 'report' || input.kind === 'append'))
      this.#watch(input, (codes) => profileWarningFaults(this.#before(profile.round), profile, codes));
    return input;
  }

  #optOutInput(optOut: OptOut): Input {
    const input = renderOptOut(optOut);
    if (optOut.by === 'id')
      this.#watch(input, (codes) => optOutWarningFaults(this.#before(optOut.round), optOut, codes));
    return input;
  }

  #watch(input: Input, faultsOf: (codes: readonly string[]) => string[]): void {
    const codes: string[] = [];
    this.warnings.set(input, codes);
    this.#warningChecks.push(() => faultsOf(codes));
  }

  faultsBeforeAct(sight: HouseholdSight): string[] {
    return [
      ...mailFaults(this.#before(ROUNDS.length), sight),
      ...this.#warningChecks.flatMap((check) => check()),
    ];
  }

  async act({ node }: TrackedShop, { log, faults }: Trial): Promise<void> {
    const { act, address } = this.household;
    if (act === undefined) return;
    let words = ['identifiers', 'release', `email=${address}`];
    if (act.kind !== 'release') {
      const { system, id } = act.account;
      const scope = act.kind === 'remove person' ? ['--person', '--alone'] : ['--alone'];
      words = ['remove', ...scope, system === 'app' ? id : `shopify=${id}`, '--yes'];
    }
    const { exitCode, stdout, stderr } = await runAt(node, [...words, '--json']);
    log.push(`${words.join(' ')} -> ${exitCode} ${stdout.trim()}`);
    if (exitCode !== 0) faults.push(`${HOUSEHOLD_FAULTS.actFailed}: exit code ${exitCode} ${stderr.trim()}`);
  }

  faultsOfAct(sight: HouseholdSight): string[] {
    const records = this.#before(ROUNDS.length);
    return [...removalFaults(records, sight), ...mailFaults(withoutRemoved(records), sight)];
  }

  faultsAtEnd(sight: HouseholdSight): string[] {
    return mailFaults(withoutRemoved(this.#before(ROUND_COUNT)), sight);
  }

  /** What has arrived before that round. */
  #before(end: number): Records {
    const { address, accounts, act } = this.household;
    const profiles = this.household.profiles.filter(({ round }) => round < end);
    return {
      address,
      act,
      profiles,
      accounts: accounts.filter((account) => profiles.some((one) => one.account === account)),
      optOuts: this.household.optOuts.filter(({ round }) => round < end),
    };
  }
}

function withoutRemoved(records: Records): Records {
  const { act, accounts } = records;
  if (act === undefined || act.kind === 'release') return records;
  return { ...records, accounts: accounts.filter((account) => account !== act.account) };
}
