import type { AccessChange, NewToken } from '../../core/access/access-admin.js';
import {
  type Account,
  type ListedPeople,
  PEOPLE_KINDS,
  type PeopleEntry,
  type Rights,
  rightLists,
  rightSwitches,
} from '../../core/access/account.js';
import { RingfoldError } from '../../core/errors.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { EMPTY } from '../plain.js';

export function accountsToWire(accounts: readonly Account[]): ringfold.v1.IAccountList {
  return {
    accounts: accounts.map((one) => ({
      ...one,
      rights: copyOfRights(one.rights),
      tokens: [...one.tokens],
      people: one.people?.map(entryToWire),
    })),
  };
}

export function accountsFromWire({ accounts }: ringfold.v1.IAccountList): readonly Account[] {
  return (accounts ?? []).map(({ name, rights, tokens, commonName, people }) => ({
    name: name ?? '',
    rights: copyOfRights(rights ?? {}),
    tokens: (tokens ?? []).map(({ hash, expiresAtMs }) => ({
      hash: hash ?? '',
      expiresAtMs: expiresAtMs ?? 0,
    })),
    commonName: commonName ?? '',
    ...peopleFromWire(people),
  }));
}

export function accessChangeToWire(change: AccessChange): ringfold.v1.IChangeAccessRequest {
  switch (change.kind) {
    case 'grant':
      return {
        grant: { ...change, rights: copyOfRights(change.rights), people: change.people?.map(entryToWire) },
      };
    case 'revoke':
      return {
        revoke: {
          ...change,
          rights: change.rights && copyOfRights(change.rights),
          people: change.people?.map(entryToWire),
        },
      };
    case 'rotate':
      return { rotate: change };
    case 'turn_off':
      return { turnOff: {} };
  }
}

/** @throws INVALID_ARGUMENT */
export function accessChangeFromWire({
  grant,
  revoke,
  rotate,
  turnOff,
}: ringfold.v1.IChangeAccessRequest): AccessChange {
  const name = (grant ?? revoke ?? rotate)?.name ?? '';
  if (grant != null) {
    return {
      kind: 'grant',
      name,
      rights: copyOfRights(grant.rights ?? {}),
      unmasks: grant.unmasks ?? false,
      token: grant.token == null ? undefined : tokenFromWire(grant.token),
      commonName: grant.commonName ?? '',
      ...peopleFromWire(grant.people),
    };
  }
  if (revoke != null)
    return {
      kind: 'revoke',
      name,
      rights: revoke.rights == null ? undefined : copyOfRights(revoke.rights),
      ...peopleFromWire(revoke.people),
    };
  if (rotate != null)
    return { kind: 'rotate', name, token: tokenFromWire(rotate.token ?? {}), graceMs: rotate.graceMs ?? 0 };
  if (turnOff != null) return { kind: 'turn_off' };
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    'the request must have one of grant, revoke, rotate and turn_off',
  );
}

function entryToWire({ kind, name, ...time }: PeopleEntry | ListedPeople): ringfold.v1.IPeopleEntry {
  return { [kind]: name, ...time };
}

function peopleFromWire(entries: ringfold.v1.IPeopleEntry[] | null | undefined): Pick<Account, 'people'> {
  const people = (entries ?? []).map((entry) => {
    const kind = PEOPLE_KINDS.find((one) => entry[one] != null);
    if (kind === undefined)
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        'each entry of people must have one of email, group and domain',
      );
    return { kind, name: entry[kind]!, grantedAtMs: entry.grantedAtMs ?? 0 };
  });
  return people.length === 0 ? {} : { people };
}

function tokenFromWire({ hash, validMs }: ringfold.v1.INewToken): NewToken {
  return { hash: hash ?? '', validMs: validMs ?? 0 };
}

/** The message and the domain type have the same fields, so this converts both ways. */
function copyOfRights(rights: Rights | ringfold.v1.IRights) {
  return {
    ...rightLists((right) => rights[right] ?? []),
    ...rightSwitches((right) => rights[right] ?? false),
    masked: rights.masked ?? false,
  };
}

export const listAccountsCodec = {
  request: EMPTY,
  response: coding(ringfold.v1.AccountList, accountsToWire, accountsFromWire),
};

export const changeAccessCodec = {
  request: coding(ringfold.v1.ChangeAccessRequest, accessChangeToWire, accessChangeFromWire),
  response: coding(ringfold.v1.AccountList, accountsToWire, accountsFromWire),
};
