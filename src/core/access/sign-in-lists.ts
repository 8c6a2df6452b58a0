/** The people who may sign in as an account (docs/reference/sign-in.md). */

import { utf8Bytes } from '../../lib/binary/bytes.js';
import { shorten } from '../../lib/text/shorten.js';
import { invalidArgument, RingfoldError } from '../errors.js';
import { type Account, type ListedPeople, PEOPLE_KINDS, type PeopleEntry } from './account.js';

/**
 * Total size of the addresses, groups and domains that an account lists. Past this limit, the error is
 * `INVALID_ARGUMENT`. List a group instead of its members.
 */
export const PEOPLE_BYTES_MAX = 2048;
/** The length of the longest email address (RFC 5321, section 4.5.3.1.3, without the angle brackets). */
const NAME_LENGTH_MAX = 254;

/**
 * The valid form of each kind of entry. Addresses and domains must be ASCII, because other letters can become ASCII in
 * lower case, and would then match somebody else's address.
 */
const FORMS = {
  email: { pattern: /^[\w.!#$%&'+/=?^`{|}~-]+@[a-z\d-]+(\.[a-z\d-]+)*$/i, example: 'ana@example.com' },
  group: { pattern: /^\P{Cc}+$/u, example: 'support' },
  domain: { pattern: /^[a-z\d-]+(\.[a-z\d-]+)*$/i, example: 'example.com' },
};

/** @throws INVALID_ARGUMENT */
export function normalEntry({ kind, name }: PeopleEntry): PeopleEntry {
  const { pattern, example } = FORMS[kind];
  if (name.length > NAME_LENGTH_MAX || name === '*' || !pattern.test(name))
    throw invalidArgument(
      `${JSON.stringify(shorten(name, 80))} is not a valid ${kind}; it must be like ${example}`,
    );
  return { kind, name: kind === 'group' ? name : name.toLowerCase() };
}

export function findEntry<Entry extends PeopleEntry>(
  entries: readonly Entry[] | undefined,
  { kind, name }: PeopleEntry,
): Entry | undefined {
  return entries?.find((entry) => entry.kind === kind && entry.name === name);
}

type Listing = Pick<Account, 'name' | 'people'>;

/** Adds entries to an account's list. One that is already listed keeps `grantedAtMs`, so its sessions stay valid. */
export function withPeople(account: Account, added: readonly PeopleEntry[], grantedAtMs: number): Account {
  const people = [...(account.people ?? [])];
  for (const entry of added.map(normalEntry)) {
    if (findEntry(people, entry) === undefined) people.push({ ...entry, grantedAtMs });
    checkSize(people);
  }
  return people.length === 0 ? account : { ...account, people };
}

/** @throws INVALID_ARGUMENT for an entry that is not listed: a mistyped address must not look like success */
export function withoutPeople(
  { people: before = [], ...account }: Account,
  removed: readonly PeopleEntry[],
): Account {
  const entries = removed.map(normalEntry);
  const missing = entries.find((entry) => findEntry(before, entry) === undefined);
  if (missing !== undefined)
    throw invalidArgument(
      `account '${account.name}' does not list ${flagOf(missing)}; see \`ringfold access list\``,
    );
  const people = before.filter((entry) => findEntry(entries, entry) === undefined);
  return people.length === 0 ? account : { ...account, people };
}

/** @throws INVALID_ARGUMENT */
export function checkPeople({ people = [] }: Listing, others: readonly Listing[]): void {
  checkSize(people);
  for (const entry of people.map(normalEntry)) {
    const duplicate = others.find((other) => findEntry(other.people, entry));
    if (duplicate !== undefined)
      throw invalidArgument(
        `account '${duplicate.name}' already lists ${flagOf(entry)}; revoke it there first`,
      );
  }
}

/** What an identity provider vouches for. */
export interface VerifiedUser {
  readonly email: string;
  readonly groups: readonly string[];
  /** The organisation that owns the address's domain does not manage this user. */
  readonly isOutsideDomain?: boolean;
  /** No groups came, perhaps for lack of this scope. The domain does not count then: a group's account may have masks. */
  readonly forbiddenScope?: string | undefined;
}

/**
 * Finds the one account that lists a user, and its narrowest entry that does.
 * @throws PERMISSION_DENIED; INVALID_ARGUMENT for a malformed address
 */
export function accountListing(
  accounts: readonly Listing[],
  user: VerifiedUser,
): { account: string; email: string; entry: ListedPeople } {
  const email = normalEntry({ kind: 'email', name: user.email }).name;
  const names = {
    email: [email],
    group: user.groups,
    domain: user.isOutsideDomain || user.forbiddenScope ? [] : [email.split('@')[1]],
  };
  const found = accounts.flatMap(({ name: account, people = [] }) => {
    const [entry] = PEOPLE_KINDS.flatMap((kind) =>
      people.filter((one) => one.kind === kind && names[kind].includes(one.name)),
    );
    return entry === undefined ? [] : { account, email, entry };
  });
  if (found.length === 1) return found[0]!;
  const orScope = user.forbiddenScope
    ? `, or to allow Ringfold the scope \`${user.forbiddenScope}\` at the provider`
    : '';
  const matches = found.map(({ account, entry }) => `'${account}' by ${flagOf(entry)}`).join(', ');
  throw new RingfoldError(
    'PERMISSION_DENIED',
    found.length === 0
      ? `no account lists ${email}. Ask an operator to add your address${orScope}`
      : `several accounts list ${email}: ${matches}. Ask an operator to revoke all but one of these entries`,
  );
}

function checkSize(people: readonly PeopleEntry[]): void {
  if (utf8Bytes(people.map(({ name }) => name).join('')).length > PEOPLE_BYTES_MAX)
    throw invalidArgument(
      `an account lists at most ${PEOPLE_BYTES_MAX} bytes of addresses, groups and domains; use a --group instead of its members`,
    );
}

function flagOf({ kind, name }: PeopleEntry): string {
  return `--${kind} ${name}`;
}
