import type { AccessChange } from '../../core/access/access-admin.js';
import { type Account, ALL, LISTED_RIGHTS, SWITCHED_RIGHTS } from '../../core/access/account.js';
import { includesName, widerAppendRight } from '../../core/access/fine-grained-rights.js';
import { findEntry } from '../../core/access/sign-in-lists.js';
import { RingfoldError } from '../../core/errors.js';

type Accounts = readonly Account[];
type Revocation = Extract<AccessChange, { kind: 'revoke' }>;

/** These calls retry, and share one deadline. */
export interface ChangeCalls {
  send(): Promise<Accounts>;
  /** @param token replaces the caller's own */
  list(token?: string): Promise<Accounts>;
}

/**
 * Sends a change. After a lost answer, the retry can be refused because the first attempt worked, so a refusal is
 * checked against the accounts.
 * @param token the token whose hash is in the change
 */
export async function changeAccess(
  change: AccessChange,
  token: string | undefined,
  calls: ChangeCalls,
): Promise<Accounts> {
  if (change.kind === 'revoke') return await revoke(change, calls);
  try {
    return await calls.send();
  } catch (thrown) {
    if (change.kind === 'turn_off' || RingfoldError.from(thrown).code !== 'UNAUTHENTICATED') throw thrown;
    // The first grant locks its caller out, as does rotating the caller's token without grace. Only the new token
    // works.
    const accounts = await calls.list(token).catch(() => []);
    if (accounts.some(({ tokens }) => tokens.some(({ hash }) => hash === change.token?.hash)))
      return accounts;
    throw thrown;
  }
}

async function revoke(change: Revocation, { send, list }: ChangeCalls): Promise<Accounts> {
  // Read the accounts before the change, because afterwards a mistyped name looks the same as a revoked one.
  const before = await list();
  const wasGranted = isGranted(change, before) && !areListed(change, before).includes(false);
  try {
    return await send();
  } catch (thrown) {
    if (!wasGranted || RingfoldError.from(thrown).code !== 'INVALID_ARGUMENT') throw thrown;
    const accounts = await list();
    if (isRevoked(change, accounts) && !areListed(change, accounts).includes(true)) return accounts;
    throw thrown;
  }
}

function areListed({ name, people = [] }: Revocation, accounts: Accounts): boolean[] {
  const listed = accounts.find((account) => account.name === name)?.people;
  return people.map((entry) => findEntry(listed, entry) !== undefined);
}

function isGranted({ name, rights }: Revocation, accounts: Accounts): boolean {
  const held = accounts.find((account) => account.name === name)?.rights;
  if (held === undefined || rights === undefined) return held !== undefined;
  return LISTED_RIGHTS.every((right) =>
    rights[right].every((one) => one === ALL || held[right].some((own) => includesName(right, one, own))),
  );
}

function isRevoked({ name, rights }: Revocation, accounts: Accounts): boolean {
  const held = accounts.find((account) => account.name === name)?.rights;
  // A deleted account has lost its rights, unless no account is left: then everybody has every right.
  if (held === undefined) return accounts.length > 0;
  if (rights === undefined || SWITCHED_RIGHTS.some((right) => rights[right] && held[right])) return false;
  if (widerAppendRight(held, rights) !== undefined) return false;
  return LISTED_RIGHTS.every(
    (right) =>
      rights[right].length === 0 ||
      !held[right].some(
        (one) => one === ALL || rights[right].some((revoked) => includesName(right, revoked, one)),
      ),
  );
}
