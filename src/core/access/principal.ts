/** A principal is the name of an account, or `ana@example.com as support` for a user who has signed in as one. */

/** An address has no colon, so no name makes `consumer:NAME` or `write-key:NAME` match. */
const USER_AS_ACCOUNT = /^([^\s:]+) as (\S+)$/;

export function principalOf(account: string, user: string): string {
  return `${user} as ${account}`;
}

export function parsePrincipal(principal: string): { account: string; user?: string } {
  const [, user, account] = USER_AS_ACCOUNT.exec(principal) ?? [];
  return account === undefined ? { account: principal } : { account, user };
}
