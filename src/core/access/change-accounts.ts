import { utf8Bytes } from '../../lib/binary/bytes.js';
import { byName } from '../../lib/collections/by-name.js';
import { shorten } from '../../lib/text/shorten.js';
import { invalidArgument, RingfoldError } from '../errors.js';
import type { AccessChange, AccessCommand, NewToken } from './access-admin.js';
import {
  ACCESS_LIMITS,
  type Account,
  ALL,
  covers,
  isExpired,
  LISTED_RIGHTS,
  RIGHT_FLAGS,
  type Rights,
  rightLists,
  rightOption,
  rightSwitches,
  type StoredToken,
} from './account.js';
import { ANONYMOUS } from './authentication-gate.js';
import { includesName, parseAppendRight, widerAppendRight } from './fine-grained-rights.js';
import { checkPeople, withoutPeople, withPeople } from './sign-in-lists.js';
import { TOKEN_PREFIX } from './token-text.js';

type Change<Kind> = Extract<AccessChange, { kind: Kind }>;

/** The longest lifetime of a token that expires: a hundred years, so that every expiry is a valid date. */
const DURATION_MS_MAX = 36_525 * 86_400_000;

/**
 * Returns the accounts after a change. Every member computes the same result when it applies the cluster's log.
 * @throws PERMISSION_DENIED, INVALID_ARGUMENT
 */
export function changedAccounts(accounts: readonly Account[], command: AccessCommand): readonly Account[] {
  const { change, by, atMs } = command;
  // Check the caller's right again. The node that took the call may not have known the latest accounts, such as a first
  // account that somebody else has just created.
  const isAllowed =
    accounts.length === 0 || by === '' || accounts.some((one) => one.name === by && one.rights.operate);
  if (!isAllowed)
    throw new RingfoldError('PERMISSION_DENIED', 'only an account with --operate may change accounts');
  if (change.kind === 'turn_off') return [];
  checkName(change.name);
  const before = accounts.find(({ name }) => name === change.name);
  const others = accounts.filter((one) => one !== before);
  const after = changedAccount(before, change, atMs);
  if (after !== undefined) checkAccount(after, others);
  const all = after === undefined ? others : [...others, after];
  if (all.some(canManageAccounts)) return all.sort(byName);
  if (all.some(({ rights }) => rights.operate))
    throw invalidArgument(
      'one account with --operate needs a token or a certificate, because the console cannot manage accounts',
    );
  throw invalidArgument(
    accounts.length === 0
      ? 'the first account needs --operate, to manage the others: `ringfold access grant ops --operate`'
      : `'${change.name}' is the last account with --operate. Grant that to another one first, or run \`ringfold access off\``,
  );
}

/**
 * Checks the accounts of a backup, and returns them sorted by name for the cluster record.
 * @throws INVALID_ARGUMENT if they break a rule that `changedAccounts` enforces
 */
export function restoredAccounts(given: readonly Account[]): readonly Account[] {
  const accounts: Account[] = [];
  for (const account of given) {
    checkName(account.name);
    if (accounts.some(({ name }) => name === account.name))
      throw invalidArgument(`there are two accounts '${account.name}'`);
    for (const { hash } of account.tokens) checkTokenHash(hash);
    checkAccount(account, accounts);
    accounts.push(account);
  }
  if (!accounts.some(canManageAccounts)) throw invalidArgument('none of the accounts has --operate');
  return accounts.sort(byName);
}

/**
 * Returns the accounts of a backup that fit beside a cluster's own. The cluster's account wins if both have a name, a
 * token, a certificate or a person. So the operator who restores keeps all rights, and no token gains any.
 */
export function addableAccounts(own: readonly Account[], given: readonly Account[]): Account[] {
  const added: Account[] = [];
  for (const account of restoredAccounts(given)) {
    if (own.some(({ name }) => name === account.name)) continue;
    try {
      checkAccount(account, [...own, ...added]);
      added.push(account);
    } catch (thrown) {
      if (!(thrown instanceof RingfoldError)) throw thrown;
    }
  }
  return added;
}

function canManageAccounts(account: Account): boolean {
  return account.rights.operate && hasOwnCredentials(account);
}

function hasOwnCredentials({ tokens, commonName }: Account): boolean {
  return tokens.length > 0 || commonName !== '';
}

function changedAccount(
  before: Account | undefined,
  change: Change<'grant' | 'revoke' | 'rotate'>,
  atMs: number,
): Account | undefined {
  if (change.kind === 'grant') return granted(before, change, atMs);
  if (before === undefined)
    throw invalidArgument(`there is no account '${change.name}'; see \`ringfold access list\``);
  if (change.kind === 'rotate') return rotated(before, change, atMs);
  const { rights, people = [] } = change;
  if (rights === undefined && people.length === 0) return undefined;
  return { ...withoutPeople(before, people), rights: rights ? withoutRights(before, rights) : before.rights };
}

function granted(before: Account | undefined, change: Change<'grant'>, atMs: number): Account {
  const { name, rights, token, commonName, unmasks } = change;
  const lists = rightLists((right) => {
    const names = new Set([...(before?.rights[right] ?? []), ...rights[right]]);
    if (names.has(ALL)) return [ALL];
    const isIncluded = (one: string) => {
      const { aggregateType, eventType } = parseAppendRight(one);
      return right === 'append' && eventType !== undefined && names.has(aggregateType);
    };
    return [...names].filter((one) => !isIncluded(one)).sort();
  });
  const switches = rightSwitches((right) => rights[right] || before?.rights[right] === true);
  const masked = rights.masked || (before?.rights.masked === true && !unmasks);
  const account: Account = {
    ...before,
    name,
    rights: { ...lists, ...switches, masked },
    tokens: before?.tokens ?? (token === undefined ? [] : [stored(token, atMs)]),
    commonName: commonName || (before?.commonName ?? ''),
  };
  const { people = [] } = change;
  if (before === undefined && !hasOwnCredentials(account) && people.length === 0)
    throw invalidArgument(`account '${name}' needs a token or a certificate, or must list people`);
  return withPeople(account, people, atMs);
}

/** Returns the rights that remain. Revoking a name that the account lacks fails, so a typo never looks like success. */
function withoutRights({ name, rights }: Account, revoked: Rights): Rights {
  const append = rights.append.filter((held) => !covers(revoked.append, held));
  const wider = widerAppendRight({ ...rights, append }, revoked);
  if (wider !== undefined)
    throw invalidArgument(
      `account '${name}' has ${rightOption('append', wider)}, which includes this right. Revoke that, then grant what it should keep`,
    );
  const lists = rightLists((right) => {
    if (revoked[right].includes(ALL)) return [];
    const missing = revoked[right].find(
      (one) => !rights[right].some((held) => includesName(right, one, held)),
    );
    if (missing === undefined)
      return rights[right].filter((held) => !revoked[right].some((one) => includesName(right, one, held)));
    const flag = `--${RIGHT_FLAGS[right]}`;
    throw invalidArgument(
      rights[right].includes(ALL)
        ? `account '${name}' has ${flag} '*'. Revoke that, then grant what it should keep`
        : `account '${name}' does not have ${flag} ${shorten(missing, 80)}`,
    );
  });
  return { ...lists, ...rightSwitches((right) => rights[right] && !revoked[right]), masked: rights.masked };
}

function rotated(before: Account, { token, graceMs }: Change<'rotate'>, atMs: number): Account {
  if (before.tokens.some(({ hash }) => hash === token.hash)) return before;
  const endMs = timeAfter(atMs, graceMs);
  const others = before.tokens
    .map(({ hash, expiresAtMs }) => ({ hash, expiresAtMs: Math.min(expiresAtMs || endMs, endMs) }))
    .filter((one) => !isExpired(one, atMs));
  return { ...before, tokens: [...others, stored(token, atMs)] };
}

function stored({ hash, validMs }: NewToken, atMs: number): StoredToken {
  checkTokenHash(hash);
  return { hash, expiresAtMs: validMs === 0 ? 0 : timeAfter(atMs, validMs) };
}

function checkTokenHash(hash: string): void {
  if (!/^[0-9a-f]{32}$/.test(hash))
    throw invalidArgument("a token's hash is the first 16 bytes of its SHA-256, in hex");
}

function timeAfter(atMs: number, durationMs: number): number {
  if (durationMs > DURATION_MS_MAX) throw invalidArgument('a token expires within 100 years, or never');
  return atMs + durationMs;
}

function checkName(name: string): void {
  const { accountNameBytesMax } = ACCESS_LIMITS;
  if (name.startsWith(TOKEN_PREFIX)) throw invalidArgument('give the name of the account, not a token');
  if (name === ANONYMOUS)
    throw invalidArgument(`the name '${ANONYMOUS}' stands for callers without an account; choose another`);
  if (name.length > accountNameBytesMax || !/^[a-z0-9][a-z0-9._@-]*$/.test(name))
    throw invalidArgument(
      `an account's name is 1 to ${accountNameBytesMax} of a-z 0-9 . _ @ - and begins with a letter or digit`,
    );
}

function checkAccount(
  { name, rights, tokens, commonName, people }: Account,
  others: readonly Account[],
): void {
  const { accountsMax, rightsBytesMax, tokensMax, commonNameBytesMax } = ACCESS_LIMITS;
  const names = LISTED_RIGHTS.flatMap((right) => rights[right]);
  if (others.length >= accountsMax)
    throw invalidArgument(`a cluster has at most ${accountsMax} accounts; revoke one first`);
  if (rights.operate && rights.masked)
    throw invalidArgument('an account with --operate can take backups, so it cannot be --masked');
  if (names.includes('')) throw invalidArgument("a right needs a name, or '*' for all");
  if (utf8Bytes(names.join('')).length > rightsBytesMax)
    throw invalidArgument(
      `the names in an account's rights have at most ${rightsBytesMax} bytes; grant '*', or use two accounts`,
    );
  if (tokens.length > tokensMax)
    throw invalidArgument(
      `an account has at most ${tokensMax} valid tokens; wait for one to expire, or use --grace 0`,
    );
  checkPeople({ name, people }, others);
  if (utf8Bytes(commonName).length > commonNameBytesMax)
    throw invalidArgument(`a common name has at most ${commonNameBytesMax} bytes`);
  const isOwn = ({ hash }: StoredToken) => tokens.some((own) => own.hash === hash);
  const duplicate = others.find(
    (other) => (commonName !== '' && other.commonName === commonName) || other.tokens.some(isOwn),
  );
  if (duplicate !== undefined)
    throw invalidArgument(`account '${duplicate.name}' already has this certificate or token`);
}
