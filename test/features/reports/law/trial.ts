/** What the laws share: trials, their inputs, and the rounds in which these arrive. */
import type { Client, NewEvent } from '../../../../src/client/index.js';
import type { VendorName } from '../../../../src/core/shop/vendors.js';
import type { Prng } from '../../../../src/lib/numbers/prng.js';
import type { TrackedShop } from '../../../support/tracked-shop.js';

/** How the inputs of each round arrive. The last round only repairs races, and repeats refused overlaps. */
export const ROUNDS = ['in turn', 'at once', 'in turn', 'in turn'] as const;
export const REPAIR_ROUND = ROUNDS.length - 1;

/** The rounds that follow a law's `intervene`. Their numbers continue those of `ROUNDS`. */
export const LATER_ROUNDS = ['in turn', 'at once'] as const;

/** Parts with the same vendor and options share a file. */
export interface FilePart {
  readonly kind: 'file';
  readonly vendor: string;
  readonly format: 'csv' | 'json';
  readonly options: readonly string[];
  readonly records: readonly object[];
}

/** `link` joins the customer whose id is the address, and `identify` the one who has it as an identifier. */
export interface Link {
  readonly kind: 'link' | 'identify';
  readonly accountId: string;
  readonly email: string;
}

export interface Webhook {
  readonly kind: 'webhook';
  readonly vendor: VendorName;
  readonly shop?: string | undefined;
  readonly topic: string;
  readonly payload: object;
  /** For a topic that Shopify dates only in a header. The default is the time of the delivery. */
  readonly triggeredAtMs?: number;
}

export type Input =
  | Webhook
  | FilePart
  | Link
  /** Links the guest who has the address, and leaves the address with that guest. */
  | { readonly kind: 'link-guest'; readonly accountId: string; readonly email: string }
  | { readonly kind: 'append'; readonly customerId: string; readonly events: readonly NewEvent[] }
  | { readonly kind: 'alias'; readonly userId: string; readonly previousId: string }
  | { readonly kind: 'report'; readonly report: Parameters<Client['report']>[0] }
  | {
      readonly kind: 'message';
      readonly route: 'track' | 'identify' | 'page';
      readonly message: object;
      readonly isFromBrowser?: boolean;
    };

export interface Delivery {
  readonly round: number;
  readonly input: Input;
}

/** A history with the plan of its delivery. It depends on the run's seed and its index, and not on other trials. */
export interface Trial {
  readonly index: number;
  /** Texts by which an import's complaint is traced to this trial. */
  readonly marks: readonly string[];
  /** What the description of a failure shows as the history. */
  readonly facts: readonly object[];
  /** Customer ids and email addresses that lead to all of its persons. */
  readonly names: readonly string[];
  readonly deliveries: Delivery[];
  /** The deliveries with their answers, in the order in which they ended. */
  readonly log: string[];
  /** The inputs whose warnings the law needs, with the codes that have come. Such a record gets a file of its own. */
  readonly warnings?: ReadonlyMap<Input, string[]>;
  readonly faults: string[];
}

export interface Law<OwnTrial extends Trial> {
  /** How its faults begin. A failure counts the histories that have each kind. */
  readonly faultKinds?: readonly string[];
  trialOf(index: number): OwnTrial;
  defineSegments?(shop: TrackedShop): Promise<void>;
  /** Compares what each reader says with the oracle, and adds the differences to the trials' faults. */
  check(shop: TrackedShop, trials: readonly OwnTrial[]): Promise<void>;
  /** Changes the store after the first check, and plans the deliveries of `LATER_ROUNDS`. A second check follows them. */
  intervene?(shop: TrackedShop, trials: readonly OwnTrial[]): Promise<void>;
}

/** A law that delivers and checks in rounds of its own. */
export interface PlayedLaw<OwnTrial extends Trial> extends Pick<Law<OwnTrial>, 'faultKinds' | 'trialOf'> {
  play(shop: TrackedShop, trials: readonly OwnTrial[]): Promise<void>;
}

/** Chooses the rounds that a trial uses. */
export function pickRounds(random: Prng): number[] {
  return random.pick([[1], [0, 2], [0, 1, 2], [0, 1, 2]]);
}

/** Chooses when one input arrives. Some arrive twice. */
export function roundsOf(rounds: readonly number[], random: Prng): number[] {
  return Array.from({ length: random.chance(0.2) ? 2 : 1 }, () => random.pick(rounds));
}
