/**
 * The law about a shared address, judged by the household's records. This file imports nothing of the product.
 *
 * An opt-out by address belongs to the address. It defeats each consent of whoever has the address, unless that
 * consent has a later date of its own. Only a later handover ends it. An opt-out by id concerns its account alone.
 * A vendor's customer number is not an id in this sense, except beside a plain no.
 */
import type { SeenEvent, SeenMember } from '../oracle.js';
import { lastNameOf, markIn } from '../population.js';
import { type Account, addressOf, type OptOut, type Profile, type Records } from './records.js';

export const HOUSEHOLD_FAULTS = {
  notReached: 'Clause 5, an opt-out by address has not reached a holder',
  notKept: 'Clause 5, an older or undated yes has come after an opt-out by address, and counts',
  notWithdrawn: 'Clause 5, an opt-out has not reached the account that it names',
  notWarned: 'Clause 5, an opt-out by id has not warned that the address stays listed',
  notExplained: 'Clause 5, a yes that does not count has got no warning',
  addressLeft: "Clause 3, an erased person's address or account is still stored",
  erasedOther: 'Clause 3, a removal has erased another account with the address',
  notMailed: 'Converse of 5, an account whose consent counts is not listed',
  actFailed: 'Converse of 3, a removal or release at a shared address has failed',
} as const;

export interface HouseholdSight {
  readonly members: readonly SeenMember[];
  readonly events: readonly SeenEvent[];
}

/** Whether an account's present address belongs on the list, and otherwise the fault if it is there. */
type Verdict = 'listed' | 'in doubt' | { readonly fault: string };

// Exceptions

/** Accounts of two systems with one address are one person. The list then shows one of their names, so only the address can be judged. */
function mayBeJoined({ accounts }: Records): boolean {
  return new Set(accounts.map(({ system }) => system)).size > 1;
}

/** An opt-out may reach a former owner who had the address at its date, but no longer at its arrival. */
function mayReachFormerOwner(records: Records, account: Account, { address, atMs }: OptOut): boolean {
  return atMs !== undefined && addressOf(records, account, (one) => one.asOfMs <= atMs) === address;
}

// The law

/** @param records those that have arrived, without the accounts that are removed */
export function mailFaults(records: Records, { members }: HouseholdSight): string[] {
  const addresses = new Set([...records.profiles, ...members].map(({ address }) => address));
  return [...addresses].flatMap((address) => {
    const holders = records.accounts.filter((account) => addressOf(records, account) === address);
    const rows = members.filter((member) => member.address === address);
    const verdicts = holders.map((account) => verdictOn(records, account));
    const faults = verdicts.flatMap((verdict) => (typeof verdict === 'string' ? [] : verdict.fault));
    if (mayBeJoined(records) || holders.length === 0) {
      if (rows.length === 0)
        return verdicts.includes('listed') ? `${HOUSEHOLD_FAULTS.notMailed}: ${address}` : [];
      return faults.length === holders.length
        ? `${faults.at(-1) ?? HOUSEHOLD_FAULTS.notKept}: ${address}`
        : [];
    }
    const strangers = rows.filter((row) => !holders.some((account) => isRowOf(account, row)));
    return [
      ...strangers.map(({ name }) => `${HOUSEHOLD_FAULTS.notKept}: ${address} for ${name}, who lacks it`),
      ...holders.flatMap((account, at) => {
        const verdict = verdicts[at]!;
        const details = `${address} for ${account.tag}`;
        if (rows.some((row) => isRowOf(account, row)))
          return typeof verdict === 'string' ? [] : `${verdict.fault}: ${details}`;
        return verdict === 'listed' ? `${HOUSEHOLD_FAULTS.notMailed}: ${details}` : [];
      }),
    ];
  });
}

/** Judges the export right after the act. A plain `remove` leaves linked customers, who may have the address. */
export function removalFaults({ address, accounts, act }: Records, { events }: HouseholdSight): string[] {
  if (act === undefined || act.kind === 'release') return [];
  const holdersOf = (mark: string) => [
    ...new Set(events.filter(({ words }) => words.has(mark)).map(({ customerId }) => customerId)),
  ];
  const others = accounts.filter((account) => account !== act.account);
  const isPerson = act.kind === 'remove person';
  const erased = [
    lastNameOf(act.account.tag),
    ...(isPerson ? [act.account.id] : []),
    ...(isPerson && others.length === 0 ? [markIn(address)] : []),
  ];
  return [
    ...erased.flatMap((mark) =>
      holdersOf(mark).map((id) => `${HOUSEHOLD_FAULTS.addressLeft}: ${id} has ${mark}`),
    ),
    ...others
      .filter(({ tag }) => !events.some(({ words }) => words.has(lastNameOf(tag))))
      .map(({ tag }) => `${HOUSEHOLD_FAULTS.erasedOther}: ${tag}`),
  ];
}

/** @param codes the warnings of an opt-out by id */
export function optOutWarningFaults(
  records: Records,
  { account, address }: OptOut,
  codes: readonly string[],
): string[] {
  const isShared = records.accounts.some((one) => one !== account && addressOf(records, one) === address);
  return isShared && !codes.includes('address-stays-listed')
    ? [`${HOUSEHOLD_FAULTS.notWarned}: [${codes}]`]
    : [];
}

/**
 * @param records those of the rounds before the profile
 * @param codes the warnings of its report or append
 */
export function profileWarningFaults(records: Records, profile: Profile, codes: readonly string[]): string[] {
  const verdict = verdictOn({ ...records, profiles: [...records.profiles, profile] }, profile.account);
  // An account that the opt-out has reached earlier only repeats its consent.
  const isDue = typeof verdict !== 'string' && verdict.fault === HOUSEHOLD_FAULTS.notKept;
  return isDue && !codes.includes('withdrawal-stands')
    ? [`${HOUSEHOLD_FAULTS.notExplained}: [${codes}]`]
    : [];
}

function verdictOn(records: Records, account: Account): Verdict {
  const own = records.profiles.filter((one) => one.account === account);
  const address = addressOf(records, account);
  let verdict: Verdict = 'listed';
  for (const optOut of records.optOuts) {
    const { atMs = Infinity } = optOut;
    if (own.some(({ yes }) => typeof yes === 'number' && yes > atMs)) continue;
    const hadAddress = addressOf(records, account, ({ round }) => round < optOut.round) === optOut.address;
    if (optOut.account === account) return { fault: HOUSEHOLD_FAULTS.notWithdrawn };
    if (optOut.by === 'id') continue;
    if (address === optOut.address) {
      if (records.profiles.some((one) => one.asOfMs > atMs && isHandover(records, one, address))) continue;
      return { fault: hadAddress ? HOUSEHOLD_FAULTS.notReached : HOUSEHOLD_FAULTS.notKept };
    } else if (hadAddress) return { fault: HOUSEHOLD_FAULTS.notReached };
    else if (mayReachFormerOwner(records, account, optOut)) verdict = 'in doubt';
  }
  return verdict;
}

/** An account takes an address that others have had, and that all of them have left. */
function isHandover(records: Records, taking: Profile, address: string): boolean {
  const isEarlier = ({ asOfMs }: Profile) => asOfMs < taking.asOfMs;
  const formers = records.profiles.filter((one) => one.address === address && isEarlier(one));
  return (
    taking.address === address &&
    formers.length > 0 &&
    formers.every(
      ({ account }) => account !== taking.account && addressOf(records, account, isEarlier) !== address,
    )
  );
}

function isRowOf({ tag }: Account, { name }: SeenMember): boolean {
  return name?.endsWith(` ${lastNameOf(tag)}`) === true;
}
