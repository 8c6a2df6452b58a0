import type { CustomerState, Profile } from '../../../src/core/shop/customer-state.js';
import { contactIn } from '../../../src/core/shop/person-contact.js';
import {
  ApiError,
  ask,
  type Customer,
  type Person,
  personPath,
  streamPath,
  unlessMissing,
} from '../../api.js';
import { withQuery } from '../../route.js';
import { hasBuiltInCustomer, may, readableAggregates, type Session } from '../../session.js';
import type { Holdings } from './profile-changes.js';

/** Each stream of a shown customer costs a request. docs/reference/console.md names this limit. */
const SHOWN_CUSTOMERS_MAX = 25;

export interface LoadedPerson {
  /** The customer whose page is open. */
  readonly customerId: string;
  /** Undefined if the person is too large to read. */
  readonly linked?: Person;
  /** The customers whose events and values are shown. */
  readonly shownIds: readonly string[];
  /** The state of the aggregate `customer`. Undefined without events, or without the right. */
  readonly state?: unknown;
  /** The same state, if the model has the built-in customer. */
  readonly builtIn?: CustomerState;
  /** The state covers all linked customers. */
  readonly isMerged: boolean;
  /** Why the state covers one customer only. */
  readonly problem?: ApiError;
}

/** Null: there is no such customer. */
export async function loadPerson(customerId: string, session: Session): Promise<LoadedPerson | null> {
  const { linked, problem } = await loadLinked(customerId, session);
  if (linked === undefined && problem === undefined) return null;
  const merged = linked?.aggregate === 'customer' ? linked.state : undefined;
  const state = merged ?? (may(session, 'read', 'customer') ? await loadOwnState(customerId) : undefined);
  const ids = linked?.customers.map((customer) => customer.customerId) ?? [];
  return {
    customerId,
    linked,
    state,
    problem,
    shownIds: [...new Set([customerId, ...ids])].slice(0, SHOWN_CUSTOMERS_MAX),
    builtIn: hasBuiltInCustomer(session) ? (state as CustomerState | undefined) : undefined,
    isMerged: merged !== undefined,
  };
}

/**
 * Loads the person before a change. The page may be hours old: links may have changed, and an append would bring an erased
 * customer back.
 */
export async function loadAgain({ customerId, state }: LoadedPerson, session: Session) {
  const now = await loadPerson(customerId, session);
  if (now === null || (now.linked === undefined && now.state === undefined && state !== undefined))
    throw new Error('this customer was erased meanwhile, so nothing was saved');
  const ids = knownIds(now);
  return { now, ids, mainId: ids.includes(customerId) ? customerId : ids[0]! };
}

export function profileOf(state: unknown): Profile {
  return (state as CustomerState | undefined)?.profile ?? {};
}

/** Returns the person's profile, with the name, email address and phone number that the lists have. */
export function shownProfile({ state, linked }: LoadedPerson, { rights }: Session): Profile {
  // A mask may hide the value for which an id would substitute.
  return { ...profileOf(state), ...contactIn(state, rights?.masked ? [] : linked?.customers) };
}

export async function loadHoldings(person: LoadedPerson, session: Session): Promise<Holdings> {
  const { now, ids, mainId } = await loadAgain(person, session);
  const isAccount = (id: string) =>
    now.linked?.customers.some(({ customerId, kind }) => customerId === id && kind === 'account') === true;
  const [customers, devices] = await Promise.all([
    loadOwnProfiles(ids.toSorted((one, other) => Number(isAccount(other)) - Number(isAccount(one)))),
    loadOwnProfiles(now.shownIds.filter((id) => !ids.includes(id))),
  ]);
  return { person: shownProfile(now, session), customers, devices, mainId };
}

async function loadOwnProfiles(ids: readonly string[]): Promise<Map<string, Profile>> {
  const states = await Promise.all(ids.map((id) => loadOwnState(id)));
  return new Map(ids.map((id, at) => [id, profileOf(states[at])]));
}

export async function loadOwnState(customerId: string, aggregate = 'customer'): Promise<unknown> {
  const path = streamPath({ customerId, aggregate }, '');
  return (await ask<Customer>(path).catch(unlessMissing))?.state;
}

/** If one aggregate has too many events to merge, the next one still names the linked customers. */
async function loadLinked(id: string, session: Session): Promise<Pick<LoadedPerson, 'linked' | 'problem'>> {
  const others = readableAggregates(session).filter((name) => name !== 'customer');
  // An account that may read nothing asks for `customer`, and the node names the missing right.
  const aggregates =
    may(session, 'read', 'customer') || others.length === 0 ? ['customer', ...others] : others;
  let problem: ApiError | undefined;
  for (const aggregate of aggregates) {
    try {
      const linked = await ask<Person>(withQuery(personPath(id), { aggregate })).catch(unlessMissing);
      return { linked, problem };
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 413)) throw error;
      problem ??= error;
    }
  }
  return { problem };
}

/** The customers that can have a profile, consents and tags. */
export function knownIds({ linked, customerId }: LoadedPerson): string[] {
  const known = linked?.customers.filter(({ kind }) => kind !== 'anonymous');
  return known?.length ? known.map((customer) => customer.customerId) : [customerId];
}
