/** Who may do what (docs/reference/access.md). */

/** In a list of names, it stands for all names, present and future. */
export const ALL = '*';

export const ACCESS_LIMITS = {
  /** @limit access Accounts. `INVALID_ARGUMENT`. Revoke one first. */
  accountsMax: 256,
  /** @limit access Size of an account name. `INVALID_ARGUMENT`. */
  accountNameBytesMax: 64,
  /**
   * @limit access Total size of the names in an account's rights. `INVALID_ARGUMENT`. Grant `'*'`, or use two accounts.
   */
  rightsBytesMax: 2048,
  /** @limit access Valid tokens per account. `INVALID_ARGUMENT`. Wait for one to expire, or rotate with `--grace 0`. */
  tokensMax: 4,
  /** @limit access Size of the certificate common name of an account. `INVALID_ARGUMENT`. */
  commonNameBytesMax: 256,
} as const;

export interface Rights {
  /** Aggregates whose states and events it may read. */
  readonly read: readonly string[];
  readonly append: readonly string[];
  readonly remove: readonly string[];
  /** It may use the control plane, and so grant itself everything else. */
  readonly operate: boolean;
  /** It does not see the fields that models list under `mask`. */
  readonly masked: boolean;
  /** Indexes, projections and values that it may read although the rights above do not cover them. */
  readonly indexes: readonly string[];
  readonly projections: readonly string[];
  readonly values: readonly string[];
  /** Consumers whose events it may take. Reading is not enough: what one process takes, no other gets. */
  readonly consumers: readonly string[];
}

/** The rights that list names, with the option of `ringfold access grant` for each. */
export const RIGHT_FLAGS = {
  read: 'read',
  append: 'append',
  remove: 'remove',
  indexes: 'index',
  projections: 'projection',
  values: 'value',
  consumers: 'consumer',
} as const;

export type ListedRight = keyof typeof RIGHT_FLAGS;
export const LISTED_RIGHTS = Object.keys(RIGHT_FLAGS) as readonly ListedRight[];

/** Makes each list of `Rights`. */
export function rightLists(
  namesOf: (right: ListedRight) => readonly string[],
): Record<ListedRight, string[]> {
  const lists = LISTED_RIGHTS.map((right) => [right, [...namesOf(right)]]);
  return Object.fromEntries(lists);
}

export function covers(names: readonly string[], name: string): boolean {
  return names.includes(name) || names.includes(ALL);
}

export interface StoredToken {
  /** The first 16 bytes of the token's SHA-256, in hex. */
  readonly hash: string;
  /** 0: never. */
  readonly expiresAtMs: number;
}

export function isExpired({ expiresAtMs }: Pick<StoredToken, 'expiresAtMs'>, nowMs: number): boolean {
  return expiresAtMs !== 0 && expiresAtMs <= nowMs;
}

export interface Account {
  readonly name: string;
  readonly rights: Rights;
  /** Oldest first. */
  readonly tokens: readonly StoredToken[];
  /** The common name of the client certificates that authenticate as the account. Empty for none. */
  readonly commonName: string;
}
