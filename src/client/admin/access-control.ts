import { createHash, randomBytes } from 'node:crypto';
import type { AccessChange, NewToken } from '../../core/access/access-admin.js';
import {
  type Account,
  LISTED_RIGHTS,
  PEOPLE_KINDS,
  type PeopleEntry,
  type Rights,
  rightLists,
  rightSwitches,
  SWITCHED_RIGHTS,
  type SwitchedRight,
} from '../../core/access/account.js';
import { normalEntry } from '../../core/access/sign-in-lists.js';
import { TOKEN_PREFIX } from '../../core/access/token-text.js';
import type { AccessControl } from '../access-types.js';
import { CALL_OPTIONS } from '../calls/check-request.js';
import { checkArray, checkOneOf, checkOptionNames, checkText, invalid, shown } from '../check-arguments.js';
import type { CallOptions } from '../types.js';

const TOKEN_BYTES = 32;
const HASH_HEX_LENGTH = 32;
const GRACE_MS_DEFAULT = 3_600_000;
const REVOCABLE = [...LISTED_RIGHTS, ...SWITCHED_RIGHTS];

export interface AccessCalls {
  list(options: CallOptions): Promise<readonly Account[]>;
  /**
   * @param known the allowed option names
   * @param token the token whose hash is in the change
   */
  change(
    change: () => AccessChange,
    options: CallOptions,
    known: readonly string[],
    token?: string,
  ): Promise<readonly Account[]>;
}

export function accessControl({ list, change }: AccessCalls): AccessControl {
  return {
    list: async (options = {}) => list(options),

    async grant(name, rights, options = {}) {
      const token = newToken();
      const request = (): AccessChange => {
        const { commonName = '', validMs } = options;
        checkText(name, 'name');
        checkText(commonName, 'commonName');
        const people = checkedPeople(options.people);
        return {
          kind: 'grant',
          name,
          commonName,
          rights: checkedRights(rights, [...REVOCABLE, 'masked']),
          unmasks: rights.masked === false,
          people,
          token: commonName === '' && people.length === 0 ? announced(token, validMs) : undefined,
        };
      };
      const accounts = await change(
        request,
        options,
        [...CALL_OPTIONS, 'commonName', 'validMs', 'people'],
        token,
      );
      const account = named(accounts, name);
      return {
        account,
        token: account.tokens.some(({ hash }) => hash === hashOf(token)) ? token : undefined,
      };
    },

    async rotate(name, options = {}) {
      const token = newToken();
      const request = (): AccessChange => {
        const { graceMs = GRACE_MS_DEFAULT, validMs } = options;
        checkText(name, 'name');
        checkDuration(graceMs, 'graceMs', 0);
        return { kind: 'rotate', name, token: announced(token, validMs), graceMs };
      };
      const accounts = await change(request, options, [...CALL_OPTIONS, 'graceMs', 'validMs'], token);
      return { account: named(accounts, name), token };
    },

    async revoke(name, rights, options = {}) {
      const request = (): AccessChange => {
        checkText(name, 'name');
        return {
          kind: 'revoke',
          name,
          // When only people are revoked, send empty rights. A request without `rights` means the whole account.
          rights:
            rights === undefined && options.people === undefined
              ? undefined
              : checkedRights(rights === undefined ? {} : rights, REVOCABLE),
          people: checkedPeople(options.people),
        };
      };
      await change(request, options, [...CALL_OPTIONS, 'people']);
    },

    async turnOff(options = {}) {
      await change(() => ({ kind: 'turn_off' }), options, CALL_OPTIONS);
    },
  };
}

function newToken(): string {
  return `${TOKEN_PREFIX}${randomBytes(TOKEN_BYTES).toString('base64url')}`;
}

/**
 * A token is fully random, so it needs neither a salt nor a slow hash. The caller makes the token and sends only its
 * hash, so a repeated grant yields the same token.
 */
function hashOf(token: string): string {
  return createHash('sha256').update(token).digest('hex').slice(0, HASH_HEX_LENGTH);
}

function announced(token: string, validMs: number | undefined): NewToken {
  if (validMs !== undefined) checkDuration(validMs, 'validMs', 1);
  return { hash: hashOf(token), validMs: validMs ?? 0 };
}

function checkDuration(durationMs: number, what: string, min: number): void {
  if (!Number.isSafeInteger(durationMs) || durationMs < min)
    throw invalid(`${what} must be a whole number of at least ${min}, not ${shown(durationMs)}`);
}

function checkedRights(rights: Partial<Rights>, known: readonly string[]): Rights {
  checkOptionNames(rights, known);
  const isOn = (name: SwitchedRight | 'masked') => {
    const { [name]: value = false } = rights;
    checkOneOf(value, [true, false], name);
    return value;
  };
  const lists = rightLists((right) => {
    const names = rights[right] ?? [];
    checkArray(names, right);
    for (const name of names) checkText(name, `a name in ${right}`);
    return names;
  });
  return { ...lists, ...rightSwitches(isOn), masked: isOn('masked') };
}

function checkedPeople(people: readonly PeopleEntry[] = []): PeopleEntry[] {
  checkArray(people, 'people');
  return people.map((entry) => {
    checkOneOf(entry?.kind, PEOPLE_KINDS, 'a kind in people');
    checkText(entry.name, 'a name in people');
    return normalEntry(entry);
  });
}

function named(accounts: readonly Account[], name: string): Account {
  const account = accounts.find((one) => one.name === name);
  if (account === undefined) throw invalid(`somebody else has just revoked the account '${name}'`);
  return account;
}
