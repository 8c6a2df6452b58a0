/** A principal is the name of an account, or `ana@example.com as support` for a user who has signed in as one. */

/**
 * Matches `ADDRESS as ACCOUNT`. It allows no colon in the address, so the principals `consumer:NAME` and
 * `write-key:NAME` never match, whatever their names.
 */
const USER_AS_ACCOUNT = /^([^\s:]+) as (\S+)$/;

export function principalOf(account: string, user: string): string {
  return `${user} as ${account}`;
}

export function parsePrincipal(principal: string): { account: string; user?: string } {
  const [, user, account] = USER_AS_ACCOUNT.exec(principal) ?? [];
  return account === undefined ? { account: principal } : { account, user };
}
