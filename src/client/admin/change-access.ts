import type { AccessChange } from '../../core/access/access-admin.js';
import { type Account, ALL, covers, LISTED_RIGHTS } from '../../core/access/account.js';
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
  // Afterwards, a mistyped name looks the same as a revoked one.
  const wasGranted = isGranted(change, await list());
  try {
    return await send();
  } catch (thrown) {
    if (!wasGranted || RingfoldError.from(thrown).code !== 'INVALID_ARGUMENT') throw thrown;
    const accounts = await list();
    if (isRevoked(change, accounts)) return accounts;
    throw thrown;
  }
}

function isGranted({ name, rights }: Revocation, accounts: Accounts): boolean {
  const held = accounts.find((account) => account.name === name)?.rights;
  if (held === undefined || rights === undefined) return held !== undefined;
  return LISTED_RIGHTS.every((right) =>
    rights[right].every((one) => one === ALL || held[right].includes(one)),
  );
}

function isRevoked({ name, rights }: Revocation, accounts: Accounts): boolean {
  const held = accounts.find((account) => account.name === name)?.rights;
  // Without any accounts, everybody has every right.
  if (held === undefined) return accounts.length > 0;
  if (rights === undefined || (rights.operate && held.operate)) return false;
  return LISTED_RIGHTS.every(
    (right) =>
      rights[right].length === 0 || !held[right].some((one) => one === ALL || covers(rights[right], one)),
  );
}
