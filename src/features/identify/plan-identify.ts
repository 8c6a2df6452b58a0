/**
 * Decides whom a request to `identify` is about, and whether a removal keeps its data out. It is pure: `identify.ts` reads
 * the facts and carries out the plan. Most requests need few facts, so the decision asks for each when it gets that far.
 */
import type { CustomerKind, Identifier, IdentifyRequest, IdentifyResult } from '../../core/shop/people.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { ANONYMOUS, CUSTOMER_ID, EMAIL, isAddressId } from '../identity/identifiers.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { isDeviceId } from '../identity/visitors.js';
import type { AddressUse, Ownership } from './address-handover.js';

/** A customer id or an identifier that is neither junk nor blocked. */
export interface Name extends Identifier {
  /** When a person with this name was removed. 0: never. */
  readonly removedAtMs: number;
}

/** What the decision asks for. "The customer" is the one that the strongest name leads to. */
export interface Answers {
  /** The customer that the first name leads to. An id always leads to one, although it may have no events. */
  readonly holder: CustomerIdentity | null;
  /** The same for the second name. It is asked for if the first is a visitor's id. */
  readonly nextHolder: CustomerIdentity | null;
  /** Whether a device's id had an identity that is now removed. */
  readonly hadIdentity: boolean;
  /** Whose the request's email address is at the time of its data. */
  readonly ownership: Ownership;
  /** Whether the customer never had an event. Null if its owner cannot tell. */
  readonly isBlank: boolean | null;
  /** Whether the name that a new customer would begin with has neither a claim nor a holder. */
  readonly isFree: boolean;
  /** Whether the customer has events or was identified. */
  readonly exists: boolean;
  /** Whether the customer has nothing but its name, as after a call that failed before it could link the customer. */
  readonly isBare: boolean;
  readonly hasOwnAddress: boolean;
  readonly isContactHeld: boolean;
}

export interface Facts<N extends Name> extends Partial<Answers> {
  readonly request: Omit<IdentifyRequest, 'identifiers'>;
  /** The strongest first. There is at least one. */
  readonly names: readonly N[];
  /** The contact address of the request's sale, which may be somebody else's. A request with an own address has none. */
  readonly contact?: N | undefined;
  /**
   * Whether a customer may be created in one entry. That needs a guard which has met no removal, and is tried only once.
   */
  readonly mayCreate: boolean;
}

export type Question<N extends Name> =
  | { readonly step: 'holder' | 'nextHolder' | 'isFree' | 'isContactHeld'; readonly name: N }
  | { readonly step: 'hadIdentity' | 'exists' | 'hasOwnAddress'; readonly customer: CustomerIdentity }
  | { readonly step: 'isBare'; readonly customer: CustomerIdentity; readonly name: N }
  | { readonly step: 'isBlank' }
  | ({ readonly step: 'ownership' } & AddressUse<N>);

/** The customer that a request is about, and the names that it may get. */
export interface Choice<N extends Name> {
  /** The name that has chosen the customer. */
  readonly naming: N;
  readonly found: CustomerIdentity | undefined;
  readonly others: readonly N[];
  readonly contact: N | undefined;
  /** The device whose id the caller has given as the customer's. */
  readonly visitor: CustomerIdentity | undefined;
}

/** Begins a customer with one entry, which also has an identifier and its half of a link. */
export interface Creation<N extends Name> extends Choice<N> {
  readonly step: 'create';
  /** The identifier for that entry. */
  readonly claimed: N | undefined;
  /** The device or contact to link in that entry, unless it has a link already. */
  readonly partner: N | undefined;
}

/** Makes sure that the customer has an identity, and then gives it the other names one by one. */
export interface Admission<N extends Name> extends Choice<N> {
  readonly step: 'admit';
  readonly isNew: boolean;
  /** The removal after which the customer begins anew, or has. 0: none. */
  readonly removedAtMs: number;
  /** Set if `found` must begin, or begin anew, with this kind. */
  readonly beginsAs: CustomerKind | undefined;
}

export type Plan<N extends Name> =
  | Creation<N>
  | Admission<N>
  /** Nothing is written. */
  | ({ readonly step: 'answer' } & Pick<IdentifyResult, 'status' | 'customerId' | 'removedAtMs'>)
  /**
   * Begins a removed device's customer again, and then decides anew. A caller may have kept an expired visitor's id, which
   * would otherwise become an account and take its user's identifiers.
   */
  | { readonly step: 'revive'; readonly customer: CustomerIdentity }
  /** The address has passed on, so the facts are out of date. */
  | { readonly step: 'restart' };

export type Step<N extends Name> = Question<N> | Plan<N>;

/** Returns the plan, or the next fact that it depends on. */
export function planIdentify<N extends Name>(facts: Facts<N>): Step<N> {
  const byName = chooseByName(facts);
  if ('step' in byName) return byName;
  const choice = reviseByAddress(facts, byName);
  if ('step' in choice) return choice;
  return planCreation(facts, choice) ?? planAdmission(facts, choice);
}

function chooseByName<N extends Name>(facts: Facts<N>): Choice<N> | Step<N> {
  const { request, names, contact, holder, hadIdentity, nextHolder } = facts;
  const first = names[0]!;
  if (holder === undefined) return { step: 'holder', name: first };
  let found = holder ?? undefined;
  if (first.removedAtMs === 0 && found && found.revision === undefined && isDeviceId(found.customerId)) {
    if (hadIdentity === undefined) return { step: 'hadIdentity', customer: found };
    if (hadIdentity && !request.isDryRun) return { step: 'revive', customer: found };
    if (hadIdentity) found = { ...found, kind: 'anonymous' };
  }
  const others = names.slice(1);
  // A caller may pass the id that it got for a visitor, together with what the visitor has revealed since.
  const visitor = first.kind === CUSTOMER_ID && found?.kind === 'anonymous' ? found : undefined;
  if (visitor === undefined || others.every(isDevice))
    return { naming: first, found, others, contact, visitor };
  if (nextHolder === undefined) return { step: 'nextHolder', name: others[0]! };
  return { naming: others[0]!, found: nextHolder ?? undefined, others: others.slice(1), contact, visitor };
}

/** Leads data to the former holder of its address, and leaves out an address that is not the account's at that time. */
function reviseByAddress<N extends Name>(
  { request, ownership }: Facts<N>,
  choice: Choice<N>,
): Choice<N> | Step<N> {
  const { naming, found, others, contact } = choice;
  const address = naming.kind === EMAIL ? naming : (others.find(({ kind }) => kind === EMAIL) ?? contact);
  const staysRemoved = !mayBringBack(request) && naming.removedAtMs > (found?.removedAtMs ?? 0);
  if (!address || staysRemoved || !isAfter(request, Math.max(naming.removedAtMs, address.removedAtMs)))
    return choice;
  const role = address === naming ? 'name' : address === contact ? 'contact' : 'own';
  if (ownership === undefined)
    return { step: 'ownership', address, role, account: role === 'name' ? undefined : found };
  if (ownership.kind === 'passed') {
    const { successor } = ownership;
    return request.isDryRun
      ? answer(successor ? 'found' : 'created', successor, naming.removedAtMs)
      : { step: 'restart' };
  }
  if (role === 'name') {
    if (ownership.kind === 'removed') return suppressed(ownership.untilMs);
    return ownership.kind === 'former' ? { ...choice, found: ownership.holder } : choice;
  }
  return ownership.kind === 'lost' || ownership.kind === 'removed'
    ? { ...choice, others: others.filter((one) => one !== address), contact: undefined }
    : choice;
}

/** Returns undefined if the customer is not new, or needs more care than one entry allows. */
function planCreation<N extends Name>(facts: Facts<N>, choice: Choice<N>): Step<N> | undefined {
  const { isDryRun, isImported, namedSale } = facts.request;
  const { naming, found, others, contact, visitor } = choice;
  // Imports often name customers that have events, and must mark their links.
  if (!facts.mayCreate || isDryRun || isImported || namedSale || visitor || isDevice(naming))
    return undefined;
  if (naming.removedAtMs > 0 || contact?.removedAtMs || others.some((one) => one.removedAtMs > 0))
    return undefined;
  const isNamed = naming.kind === CUSTOMER_ID;
  if (isNamed ? found!.revision !== undefined : found !== undefined) return undefined;
  const isBlank = !isNamed || facts.isBlank;
  if (isBlank === undefined) return { step: 'isBlank' };
  if (isBlank === false) return undefined;
  // Any caller can complete a claim. So a claim may create a named customer only if that never had an event.
  const name = isNamed ? others.find((one) => isBlank && !isDevice(one)) : naming;
  if (name && facts.isFree === undefined) return { step: 'isFree', name };
  const claimed = facts.isFree ? name : undefined;
  if (!isNamed && claimed === undefined) return undefined;
  const rest = others.filter((one) => one !== claimed);
  // The partner is the name that would be attached next. A contact counts only for a customer without an own address.
  const lacksAddress = isBlank && !(isNamed && isAddressId(naming.value));
  const next = contact === undefined ? rest[0] : lacksAddress ? contact : undefined;
  return { step: 'create', ...choice, claimed, partner: rest.every(isDevice) ? next : undefined };
}

function planAdmission<N extends Name>(facts: Facts<N>, choice: Choice<N>): Step<N> {
  const { request, exists, isBare } = facts;
  const { naming, found, others } = choice;
  if (found && !found.isIdentified && exists === undefined) return { step: 'exists', customer: found };
  const isNew = !found || !(found.isIdentified || exists);
  // An existing customer who shares a removed person's address or device is somebody else. A new one may be that person.
  const shared = others.filter((one) => !isDevice(one) && one.removedAtMs > 0);
  if (shared.length > 0 && !isNew && isBare === undefined)
    return { step: 'isBare', customer: found, name: naming };
  const deciding = isNew || isBare ? [naming, ...shared] : [naming];
  const removedAtMs = Math.max(found?.removedAtMs ?? 0, ...deciding.map((one) => one.removedAtMs));
  const hasBegunAnew = (found?.removedAtMs ?? 0) === removedAtMs;
  if (!isAfter(request, removedAtMs) || !(hasBegunAnew || mayBringBack(request)))
    return suppressed(removedAtMs);
  const byContact = suppressionByContact(facts, choice);
  if (byContact !== undefined) return byContact;
  if (request.isDryRun) return answer(isNew ? 'created' : 'found', found, removedAtMs);
  if (!found || (found.isIdentified && hasBegunAnew))
    return { step: 'admit', ...choice, isNew, removedAtMs, beginsAs: undefined };
  // Anybody can send a page view, so that must not turn an imported guest into an account.
  const keepsKind = naming.kind !== CUSTOMER_ID || (request.isPassive && !isNew);
  const beginsAs = request.isGuest ? 'guest' : keepsKind ? found.kind : 'account';
  return { step: 'admit', ...choice, isNew, removedAtMs, beginsAs };
}

/** A suppressed contact keeps the data out, but only while the account has no own address. */
function suppressionByContact<N extends Name>(
  { request, hasOwnAddress, isContactHeld }: Facts<N>,
  { found, contact }: Choice<N>,
): Step<N> | undefined {
  if (!contact?.removedAtMs) return undefined;
  if (found && hasOwnAddress === undefined) return { step: 'hasOwnAddress', customer: found };
  if (found && hasOwnAddress) return undefined;
  if (!isAfter(request, contact.removedAtMs)) return suppressed(contact.removedAtMs);
  if (mayBringBack(request)) return undefined;
  if (isContactHeld === undefined) return { step: 'isContactHeld', name: contact };
  return isContactHeld ? undefined : suppressed(contact.removedAtMs);
}

/**
 * Decides what becomes of a further name, once the data is known to be from after the name's removal. Each name's holder
 * is read in its turn, because the links of the names before it may change the holder.
 */
export function planName(
  request: Pick<IdentifyRequest, 'isPassive'>,
  subject: CustomerIdentity,
  name: Name,
  holder: CustomerIdentity | undefined,
): 'skip' | 'refuse' | 'claim' | 'create-device' | 'link' {
  if (holder !== undefined) return 'link';
  // Passive data must not take a removed person's name.
  if (request.isPassive && name.removedAtMs > subject.removedAtMs) return 'skip';
  // A device always has a customer of its own, so that unlinking it takes its events along.
  if (isDevice(name)) return 'create-device';
  return subject.identifiers.length >= IDENTITY_LIMITS.identifiersMax ? 'refuse' : 'claim';
}

/** Only an order, a payment or a registration undoes a removal. Without a time, any of them may be a repeat. */
function mayBringBack({
  isPassive,
  isRepeatable,
  occurredAtMs,
}: Omit<IdentifyRequest, 'identifiers'>): boolean {
  return !isPassive && !isRepeatable && occurredAtMs !== undefined;
}

/** Whether the request's data is from after a removal. */
export function isAfter(
  { occurredAtMs }: Pick<IdentifyRequest, 'occurredAtMs'>,
  removedAtMs: number,
): boolean {
  return removedAtMs === 0 || occurredAtMs === undefined || occurredAtMs > removedAtMs;
}

export function isDevice({ kind }: Identifier): boolean {
  return kind === ANONYMOUS;
}

function answer(
  status: IdentifyResult['status'],
  customer: CustomerIdentity | undefined,
  removedAtMs: number,
) {
  return { step: 'answer', status, customerId: customer?.customerId ?? '', removedAtMs } as const;
}

function suppressed(removedAtMs: number) {
  return answer('suppressed', undefined, removedAtMs);
}
