/** Who may do what (docs/reference/access.md). */

/** The wildcard in a list of rights. It stands for all names, present and future. */
export const ALL = '*';

export const ACCESS_LIMITS = {
  /** Accounts in a cluster. A further grant fails with `INVALID_ARGUMENT`. */
  accountsMax: 256,
  /** Size of an account name. Past this limit, the error is `INVALID_ARGUMENT`. */
  accountNameBytesMax: 64,
  /**
   * Total size of the names in an account's rights. Past this limit, the error is `INVALID_ARGUMENT`. Grant `'*'`, or
   * use two accounts.
   */
  rightsBytesMax: 2048,
  /**
   * Valid tokens per account. Past this limit, the error is `INVALID_ARGUMENT`. Wait for one to expire, or rotate
   * with `--grace 0`.
   */
  tokensMax: 4,
  /** Size of the certificate common name of an account. Past this limit, the error is `INVALID_ARGUMENT`. */
  commonNameBytesMax: 256,
} as const;

export interface Rights {
  /** Aggregates whose states and events the account may read. */
  readonly read: readonly string[];
  /**
   * What the account may append to: aggregates, or single event types as `AGGREGATE:TYPE`. The right for the aggregate
   * `customer` also includes the rights `writeValues`, `links` and `segments`.
   */
  readonly append: readonly string[];
  readonly remove: readonly string[];
  /** The account may use the control plane, and so grant itself everything else. */
  readonly operate: boolean;
  /** The account does not see the fields that models list under `mask`. */
  readonly masked: boolean;
  /** Indexes, projections and values that the account may read although the rights above do not cover them. */
  readonly indexes: readonly string[];
  readonly projections: readonly string[];
  readonly values: readonly string[];
  /**
   * Consumers whose events the account may take. The right to read is not enough, because an event that one process
   * takes is withheld from the consumer's other processes.
   */
  readonly consumers: readonly string[];
  /** Values that the account may write and delete. */
  readonly writeValues: readonly string[];
  /** The account may identify, link and unlink customers, and release and block identifiers. */
  readonly links: boolean;
  /** The account may define and delete segments. */
  readonly segments: boolean;
}

/** The rights that list names, with the option of `ringfold access grant` for each. */
export const RIGHT_FLAGS = {
  read: 'read',
  append: 'append',
  remove: 'remove',
  indexes: 'index',
  projections: 'projection',
  values: 'value',
  writeValues: 'write-value',
  consumers: 'consumer',
} as const;

export type ListedRight = keyof typeof RIGHT_FLAGS;
export const LISTED_RIGHTS = Object.keys(RIGHT_FLAGS) as readonly ListedRight[];

/** Builds the fields of `Rights` that are lists, by calling `namesOf` for each. */
export function rightLists(
  namesOf: (right: ListedRight) => readonly string[],
): Record<ListedRight, string[]> {
  const lists = LISTED_RIGHTS.map((right) => [right, [...namesOf(right)]]);
  return Object.fromEntries(lists);
}

/** The rights that are on or off, with their options. `masked` is not among them, because it allows nothing. */
export const SWITCH_FLAGS = { links: 'link', segments: 'define-segments', operate: 'operate' } as const;

export type SwitchedRight = keyof typeof SWITCH_FLAGS;
export const SWITCHED_RIGHTS = Object.keys(SWITCH_FLAGS) as readonly SwitchedRight[];

export function rightSwitches(isOn: (right: SwitchedRight) => boolean): Record<SwitchedRight, boolean> {
  const switches = SWITCHED_RIGHTS.map((right) => [right, isOn(right)]);
  return Object.fromEntries(switches);
}

export const NO_RIGHTS: Rights = { ...rightLists(() => []), ...rightSwitches(() => false), masked: false };

/** Writes a right as an option of `ringfold access grant`, for pasting into a shell. */
export function rightOption(right: ListedRight, names: string): string {
  const word = /^[\w./:@,-]+$/.test(names) ? names : `'${names.replaceAll("'", "'\\''")}'`;
  return `--${RIGHT_FLAGS[right]} ${word}`;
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

/**
 * The ways in which an account can list the people who may sign in, narrowest first. Each is also an option of
 * `ringfold access grant`.
 */
export const PEOPLE_KINDS = ['email', 'group', 'domain'] as const;

/** One address, the members of a group, or all addresses of a domain. */
export interface PeopleEntry {
  readonly kind: (typeof PEOPLE_KINDS)[number];
  readonly name: string;
}

export interface ListedPeople extends PeopleEntry {
  /** Distinguishes the entry from an earlier one of the same name, whose sessions must stay ended. */
  readonly grantedAtMs: number;
}

export interface Account {
  readonly name: string;
  readonly rights: Rights;
  /** Oldest first. */
  readonly tokens: readonly StoredToken[];
  /** The common name of the client certificates that authenticate as the account. Empty for none. */
  readonly commonName: string;
  /** The people who may sign in to the console as the account. Absent for none. */
  readonly people?: readonly ListedPeople[];
}
