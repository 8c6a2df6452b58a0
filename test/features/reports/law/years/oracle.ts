/** Compares what the store shows with what the humans did. It imports nothing from the product. */
import { nameOf, PRICE_MINOR, streetOf } from './render.js';
import type { Human, Town } from './town.js';

export const FAULTS = {
  mailed: 'mailed after a no',
  notMailed: 'not mailed after a yes',
  name: 'wrong name',
  orders: 'wrong orders',
  joined: 'joined with another',
  erased: 'erased with another',
  notErased: 'not erased',
  redacted: 'redacted value is back',
  entered: 'history has set off entered',
  command: 'command failed',
} as const;

export interface SeenPerson {
  readonly id: string;
  readonly name: string | undefined;
  readonly placedMinor: number;
  readonly street: string | undefined;
}

export interface Sight {
  readonly mailingList: readonly {
    readonly name?: string | undefined;
    readonly email?: string | undefined;
  }[];
  /** By tag: the person who answers to the human's present address. */
  readonly persons: ReadonlyMap<string, SeenPerson | undefined>;
}

/** What the operator has done, and has been told. The sets hold tags. */
export interface Journal {
  readonly redacted: Set<string>;
  /** A message about these humans has arrived late. */
  readonly delayed: Set<string>;
  /** The warnings that messages have caused on arrival. */
  readonly warnings: { readonly tag: string; readonly code: string }[];
}

export function faultsOf(town: Town, journal: Journal, sight: Sight): string[] {
  return town.humans
    .filter((human) => !isAnnouncedMixUp(town, journal, human))
    .flatMap((human) => [
      ...consentFaults(town, human, sight),
      ...identityFaults(town, journal, human, sight),
    ]);
}

/** The exception: an address went to somebody else before the store heard of the change, and the store said so. */
export function isAnnouncedMixUp({ handovers }: Town, { delayed, warnings }: Journal, human: Human): boolean {
  return handovers.some(
    ({ from, to }) =>
      (from === human || to === human) &&
      delayed.has(from.tag) &&
      warnings.some(({ tag, code }) => tag === from.tag && code === 'address-reused'),
  );
}

function consentFaults(town: Town, human: Human, { mailingList }: Sight): string[] {
  const { tag, address, decision, accounts } = human;
  if (!decision?.isYes) {
    const isListed = mailingList.some(({ name, email }) => email === address || name === nameOf(tag));
    return isListed ? [`${FAULTS.mailed}: ${tag}`] : [];
  }
  // An empty list must not satisfy the law. A yes is beyond doubt if it has a time, was given for the present address,
  // and no system still says otherwise of the human or of that address.
  const atAddress = town.humans
    .flatMap((one) => Object.values(one.accounts))
    .filter((one) => one.address === address);
  const isBeyondDoubt =
    decision.isDated &&
    decision.address === address &&
    [...Object.values(accounts), ...atAddress].every((one) => one.decision?.isYes && one.address === address);
  return isBeyondDoubt && !mailingList.some(({ email }) => email === address)
    ? [`${FAULTS.notMailed}: ${tag}`]
    : [];
}

function identityFaults(town: Town, journal: Journal, human: Human, { persons }: Sight): string[] {
  const { tag, orderIds } = human;
  const person = persons.get(tag);
  if (person === undefined) return [`${FAULTS.erased}: nobody has the address of ${tag}`];
  const faults: string[] = [];
  if (person.name !== nameOf(tag)) faults.push(`${FAULTS.name}: ${tag} is called ${person.name}`);
  if (person.placedMinor !== orderIds.length * PRICE_MINOR)
    faults.push(
      `${FAULTS.orders}: ${tag} has ${person.placedMinor / PRICE_MINOR}, and placed ${orderIds.length}`,
    );
  for (const other of town.humans)
    if (other.tag > tag && persons.get(other.tag)?.id === person.id)
      faults.push(`${FAULTS.joined}: ${tag} and ${other.tag}`);
  if (journal.redacted.has(tag) && person.street === streetOf(tag)) faults.push(`${FAULTS.redacted}: ${tag}`);
  return faults;
}
