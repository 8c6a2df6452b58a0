import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { seededPrng } from '../../../../support/seeds.js';
import { type Input, type Law, pickRounds, roundsOf } from '../trial.js';
import { check, defineSegments, type ProfileTrial } from './check.js';
import { generateHousehold, namesOf, type Resident } from './household.js';
import { browserMessage, render, rowOfCaller } from './render.js';
import {
  generateStatements,
  generateStripeHistory,
  generateTagChanges,
  type Statement,
  usesFormerAddress,
} from './statements.js';

export const PROFILES: Law<ProfileTrial> = { trialOf, defineSegments, check };

function trialOf(index: number): ProfileTrial {
  const random = seededPrng(2, index);
  const household = generateHousehold(index, random);
  const { residents, persons, sharedPhone } = household;
  const statements = residents.flatMap((resident) => {
    const all = generateStatements(resident, random);
    const usable = all.filter((one) => !usesFormerAddress(one, all));
    // The first statement states an address, if the resident has one.
    const own = usable.some(({ contact }) => contact.email !== undefined)
      ? usable
      : all.slice(0, resident.emails.length === 0 ? undefined : 1);
    return [...own, ...generateTagChanges(resident, own, random)];
  });
  // The updates of two customers of Stripe in one second have no order, so a household has at most one.
  const ofStripe = random.chance(0.5) ? generateStripeHistory(random.pick(residents), random) : [];
  // Stripe's customer can be a second one of its resident. Without a number, a list's tags then go to either.
  const splitsTags = ({ resident }: Statement) =>
    resident.number === undefined &&
    statements.some(
      (one) => one.resident === resident && one.entrance !== 'account-list' && one.tags?.names.length,
    );
  if (!ofStripe.some((one) => usesFormerAddress(one, statements) || splitsTags(one)))
    statements.push(...ofStripe);
  const inputs = [
    ...statements.map((statement) => render(statement, random)),
    ...residents.flatMap((resident) => linksOf(resident, statements, random)),
    ...persons.flatMap(([one, other]) => (other ? linksBetween(one!, other) : [])),
    ...residents.filter(() => random.chance(0.4)).map((resident) => browserMessage(resident, random)),
    ...(sharedPhone !== undefined && random.chance(0.4) ? [rowOfCaller(sharedPhone)] : []),
  ];
  const rounds = pickRounds(random);
  // A shop that has begun to import with `--identify` keeps to it.
  const firstIdentifyingRound = random.pick([0, 0, 1, 2, Infinity, Infinity]);
  const inRound = (input: Input, round: number): Input =>
    input.kind === 'file' && round >= firstIdentifyingRound
      ? { ...input, options: [...input.options, '--identify'] }
      : input;
  const deliveries = random.shuffled(
    inputs.flatMap((input) =>
      roundsOf(rounds, random).map((round) => ({ round, input: inRound(input, round) })),
    ),
  );
  return {
    index,
    marks: residents.flatMap(({ mark, phones }) => [mark, ...phones]),
    facts: persons,
    names: residents.flatMap(namesOf),
    household,
    statements,
    deliveries,
    log: [],
    faults: [],
  };
}

/** Joins an account with its addresses. A statement that names both needs no further call. */
function linksOf({ accountId, emails }: Resident, statements: readonly Statement[], random: Prng): Input[] {
  if (accountId === undefined) return [];
  return emails.flatMap((email) => {
    const isJoined = statements.some(
      ({ who, contact }) =>
        who.customerId === accountId && (who.email ?? contact.email?.toLowerCase()) === email,
    );
    const links: Input[] = [];
    if (!isJoined || random.chance(0.2)) links.push({ kind: 'identify', accountId, email });
    if (random.chance(0.2)) links.push({ kind: 'link', accountId, email });
    return links;
  });
}

function linksBetween(one: Resident, other: Resident): Input[] {
  const accountId = one.accountId!;
  return other.accountId === undefined
    ? [{ kind: 'link-guest', accountId, email: other.emails[0]! }]
    : [{ kind: 'alias', userId: accountId, previousId: other.accountId }];
}
