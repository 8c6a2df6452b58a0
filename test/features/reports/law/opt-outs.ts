/**
 * The law of opt-outs: a person's last decision ends the mail, whichever way it came in, and however fast a sender's clock
 * is. The user's address may have been appended, so that a guest with the same address is not linked yet.
 */

import type { Prng } from '../../../../src/lib/numbers/prng.js';
import { seededPrng } from '../../../support/seeds.js';
import type { TrackedShop } from '../../../support/tracked-shop.js';
import { waitUntil } from '../../../support/wait-until.js';
import { deliver } from './deliver.js';
import { comparer, membersOf } from './readers.js';
import type { Input, PlayedLaw, Trial } from './trial.js';

const PURPOSE = 'email-marketing';
const MINUTE_MS = 60_000;
const SKEWS_MS = { right: 0, minutes: 3 * MINUTE_MS, hours: 180 * MINUTE_MS, years: (1e8 * MINUTE_MS) / 2 };
const ENTRANCES = ['append', 'import', 'report', 'report by address'] as const;
const STEPS_MAX = 4;

interface Decision {
  readonly isGiven: boolean;
  readonly entrance: (typeof ENTRANCES)[number];
  readonly clock: keyof typeof SKEWS_MS;
  /** How long before the trial it was really made. Undefined: when it is sent. */
  readonly agoMs?: number;
}

interface OptOutTrial extends Trial {
  readonly customerId: string;
  readonly email: string;
  readonly isAppended: boolean;
  /** In the order of arrival. */
  readonly decisions: readonly Decision[];
  /** Undefined if the dates cannot show that the last decision is a consent. */
  readonly isListed: boolean | undefined;
}

export const OPT_OUTS: PlayedLaw<OptOutTrial> = { trialOf, play };

function trialOf(index: number): OptOutTrial {
  const random = seededPrng(9, index);
  const [customerId, email] = [`user-${index}-`, `user-${index}-@example.com`];
  const course = index % 2 === 0 ? ofOneSender(random) : ofFastConsent(random);
  const own = { customerId, email, isAppended: random.chance(0.6), ...course };
  return {
    ...own,
    index,
    marks: [customerId],
    facts: [own],
    names: [customerId, email],
    deliveries: [],
    log: [],
    faults: [],
  };
}

/** One sender's decisions arrive in any order. */
function ofOneSender(random: Prng): Pick<OptOutTrial, 'decisions' | 'isListed'> {
  const clock = random.pick(['right', 'minutes', 'hours', 'hours', 'years'] as const);
  const only = clock === 'years' || random.chance(0.4) ? random.pick(ENTRANCES) : undefined;
  const made = Array.from({ length: random.between(2, STEPS_MAX - 1) }, (_, at) => ({
    isGiven: random.chance(0.5),
    entrance: only ?? random.pick(ENTRANCES),
    clock,
    agoMs: (STEPS_MAX - at) * 1000,
  }));
  const isInOrder = random.chance(0.4);
  const decisions = isInOrder ? made : random.shuffled(made);
  if (!made.at(-1)!.isGiven) return { decisions, isListed: false };
  const isOrderKnown = isInOrder && clock === 'hours' && (only === 'append' || only === 'report');
  return { decisions, isListed: clock === 'right' || clock === 'minutes' || isOrderKnown ? true : undefined };
}

/** A sender with a fast clock has the consent, and others have the later decisions. */
function ofFastConsent(random: Prng): Pick<OptOutTrial, 'decisions' | 'isListed'> {
  const clock = random.pick(['minutes', 'hours', 'years'] as const);
  const decision = (isGiven: boolean) =>
    ({ isGiven, entrance: random.pick(ENTRANCES), clock: 'right' }) as const;
  // Within five minutes, a date is believed, except against an opt-out of the same customer.
  const entrance = clock === 'minutes' ? random.pick(['append', 'report'] as const) : random.pick(ENTRANCES);
  const consent = { isGiven: true, entrance, clock };
  const decisions = [consent, { ...decision(false), ...(clock === 'minutes' && { entrance }) }];
  if (clock !== 'minutes' && random.chance(0.4))
    return { decisions: [...decisions, decision(true)], isListed: true };
  // A sync repeats the record with its wrong date.
  const repeats = clock !== 'minutes' && entrance.startsWith('report') ? [consent] : [];
  return {
    decisions: [...decisions, ...repeats],
    isListed: false,
  };
}

async function play(shop: TrackedShop, trials: readonly OptOutTrial[]): Promise<void> {
  await shop.client.segments.define('mailing-list', { consent: PURPOSE });
  const beganAtMs = Date.now();
  for (let round = 0; round < STEPS_MAX; round++) {
    const endedAtMs = Date.now();
    // A decision of this round must be later than every recording of the last one.
    await waitUntil(() => Date.now() > endedAtMs + 1, 'the clock goes on');
    for (const trial of trials) {
      const decision = trial.decisions[round - 1];
      const input = round === 0 ? registration(trial) : decision && render(trial, decision, beganAtMs);
      if (input !== undefined) trial.deliveries.push({ round, input });
    }
    await deliver(shop, trials, round);
  }
  const listed = new Set((await membersOf(shop, 'mailing-list')).map(({ email }) => email));
  for (const { email, isListed, faults } of trials)
    if (isListed !== undefined) comparer(email, faults)('on the mailing list', listed.has(email), isListed);
}

function registration({ customerId, email, isAppended }: OptOutTrial): Input {
  return isAppended
    ? { kind: 'append', customerId, events: [{ type: 'registered', data: { email } }] }
    : { kind: 'report', report: { source: 'app', customerId, profile: { email } } };
}

function render({ customerId, email }: OptOutTrial, decision: Decision, beganAtMs: number): Input {
  const { isGiven, entrance, clock, agoMs } = decision;
  const at = new Date((agoMs === undefined ? Date.now() : beganAtMs - agoMs) + SKEWS_MS[clock]);
  const event = {
    type: isGiven ? 'consent-given' : 'consent-withdrawn',
    data: { purpose: PURPOSE },
    occurredAt: at,
  };
  if (entrance === 'append') return { kind: 'append', customerId, events: [event] };
  if (entrance === 'import')
    return { kind: 'file', vendor: 'own', format: 'json', options: [], records: [{ customerId, ...event }] };
  const profile = { consents: { [PURPOSE]: { given: isGiven, at } } };
  return {
    kind: 'report',
    report: { source: 'app', ...(entrance === 'report' ? { customerId } : { email }), profile },
  };
}
