/**
 * One attempt of `identify`. It reads the facts that `planIdentify` asks for, and then carries out the plan, with
 * `createCustomer` or `admitCustomer`. Every write can be repeated, so a retry finishes what a failure has left.
 */
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Recipient, RemovalGuards } from '../../core/shop/guarded-write.js';
import type { Identifier, IdentifyRequest, IdentifyResult } from '../../core/shop/people.js';
import { NEVER_REMOVED } from '../../core/stream/removal-guard.js';
import { identity } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { CUSTOMER_ID, EMAIL, isSameIdentifier } from '../identity/identifiers.js';
import { claimedAddresses } from '../identity/own-email-addresses.js';
import type { IdentityServices } from '../identity/services.js';
import { likelyReadsOf } from '../person-reads/person-reading.js';
import { AddressHandover, type AddressUse, formerAddressOf } from './address-handover.js';
import { type Attempt, admitCustomer, beginningOf, type Written } from './admit-customer.js';
import { NameReads, screened, type UsableName } from './name-reads.js';
import { createCustomer, isFree } from './new-customer.js';
import {
  type Answers,
  type Choice,
  type Facts,
  isDevice,
  planIdentify,
  type Question,
} from './plan-identify.js';
import { Refusals } from './refused-identifiers.js';
import { RemovalCheck } from './removal-check.js';
import { givenNames, namesNobody } from './requested-identifiers.js';
import { SubjectLinks } from './subject-links.js';

export interface Identified extends Pick<Recipient, 'aloneAt' | 'likelyReads'> {
  readonly identified: IdentifyResult;
  /** Whether the person has every name in the request, apart from junk and blocked ones. */
  readonly hasAllNames?: boolean;
  /**
   * The names that may have a removed person's withdrawals. After a lifting, the restored customer has them, unless a full
   * restore has left that customer out.
   */
  readonly namesWithWithdrawals?: readonly Identifier[];
}

export interface AttemptOutcome {
  /** `passed-on`: the attempt has transferred the address. `overtaken`: the next attempt will see a removal's suppression. */
  readonly end: Identified | 'passed-on' | 'overtaken';
  /** As `SubjectLinks.joinedIds`. An attempt that was overtaken may have some too. */
  readonly joinedIds: ReadonlySet<string>;
}

interface Identifying extends Attempt {
  readonly reads: NameReads;
  /** Whether the cluster has the keys of `HiddenIds`. Only a dry run does not create them. */
  readonly hasKeys: boolean;
  /** The request has no identifier, not even a refused one. */
  readonly isIdOnly: boolean;
}

/** The facts so far, with what the result says about how they were found. */
interface Findings extends Facts<UsableName>, Pick<IdentifyResult, 'formerAddress'> {
  /** Another caller has completed the claim by which this attempt has created the subject. */
  readonly isCreator?: boolean;
}

export async function attemptIdentify(
  services: IdentityServices,
  request: IdentifyRequest,
  { guards, early }: { guards: RemovalGuards; early: NameReads | undefined },
  context: CallContext,
): Promise<AttemptOutcome> {
  const { hiddenIds } = services;
  const given = givenNames(request);
  if (!request.isDryRun) await hiddenIds.loadOrCreate(context);
  const hasKeys = !request.isDryRun || (await hiddenIds.load(context));
  const reads = early ?? new NameReads(services, request, given, context);
  const { usable: names, refused } = screened(await reads.given);
  if (names.length === 0) throw namesNobody(refused[0]);
  const contacts = screened(reads.contact ? [await reads.contact] : []);

  const removalCheck = new RemovalCheck(services, [...names, ...contacts.usable], context);
  const refusals = new Refusals(services, [...refused, ...contacts.refused], removalCheck.takeBack, context);
  const hasAddress = names.some(({ kind }) => kind === EMAIL);
  const links = new SubjectLinks(services, request, { refusals, hasAddress }, context);
  const isIdOnly = given.given.length === 1 && request.customerId !== undefined;
  const attempt = {
    services,
    request,
    guards,
    context,
    reads,
    hasKeys,
    isIdOnly,
    links,
    refusals,
    removalCheck,
  };
  const ending = followPlan(attempt, {
    request,
    names,
    contact: contacts.usable[0],
    mayCreate: guards.of(names[0]!.value) === NEVER_REMOVED,
  }).catch((thrown) => {
    if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
    return 'overtaken' as const;
  });
  return { end: (await removalCheck.after(ending)) ?? 'overtaken', joinedIds: links.joinedIds };
}

/** The loop ends, because no fact is asked for twice, except the holder after the only try to create a customer. */
async function followPlan(attempt: Identifying, first: Findings): Promise<AttemptOutcome['end']> {
  for (let facts = first; ;) {
    const plan = planIdentify(facts);
    switch (plan.step) {
      case 'answer':
        return { identified: resultOf(attempt, facts, plan) };
      case 'restart':
        return 'passed-on';
      case 'revive': {
        const holder = await reviveDevice(attempt, plan.customer);
        if (holder === undefined) return 'overtaken';
        facts = { ...facts, holder, hadIdentity: false };
        break;
      }
      case 'create': {
        omitUnused(attempt, facts, plan);
        const written = await createCustomer(attempt, plan);
        if (written.subject !== undefined) return identifiedBy(attempt, facts, plan, written);
        attempt.reads.forgetNamed();
        facts = { ...facts, holder: undefined, mayCreate: false, isCreator: written.isCreated };
        break;
      }
      case 'admit': {
        omitUnused(attempt, facts, plan);
        const written = await admitCustomer(attempt, plan, attempt.isIdOnly);
        return written === undefined ? 'overtaken' : identifiedBy(attempt, facts, plan, written);
      }
      case 'ownership':
        facts = { ...facts, ...(await settleOwnership(attempt, plan)) };
        break;
      default:
        facts = { ...facts, [plan.step]: await readFact(attempt, plan) };
    }
  }
}

async function readFact(
  attempt: Identifying,
  question: Exclude<Question<UsableName>, { step: 'ownership' }>,
): Promise<Answers[typeof question.step]> {
  const { services, context, reads, links } = attempt;
  const { identities, addresses } = services;
  switch (question.step) {
    case 'holder':
    case 'nextHolder': {
      const { name } = question;
      if (name.kind === CUSTOMER_ID) return (await reads.named()).customer;
      return (await addresses.holder(name, context, name.lookup)) ?? null;
    }
    case 'isContactHeld':
      return (await addresses.holder(question.name, context, question.name.lookup)) !== undefined;
    case 'isFree':
      return await isFree(attempt, question.name);
    case 'isBlank':
      return (await reads.named()).isBlank ?? null;
    case 'hadIdentity':
      return (
        (await identities.statusOf(question.customer.customerId, identity.type, context)) !== 'not_found'
      );
    case 'exists':
      return (await identities.presence(question.customer, context)) === 'found';
    case 'hasOwnAddress':
      return await links.hasOwnAddress(question.customer);
    case 'isBare': {
      const { customer, name } = question;
      return (
        customer.refusals.length + customer.apart.length === 0 &&
        customer.identifiers.every((one) => isSameIdentifier(one, name)) &&
        (await identities.walk(customer, context)).length === 1 &&
        (await identities.presence({ ...customer, isIdentified: false }, context)) !== 'found'
      );
    }
  }
}

/** Finds out whose the address is, and stores a handover that is due. */
async function settleOwnership({ services, request, context, refusals }: Attempt, use: AddressUse) {
  const ownership = await new AddressHandover(services, request, use, context).settle();
  if (ownership.kind === 'former') use.address.lookup.record(ownership.holder);
  if (ownership.kind === 'lost') refusals.add(use.address, 'shared-identifier');
  return { ownership, formerAddress: formerAddressOf(ownership, use) };
}

/** Returns undefined if the guard has refused the write. */
async function reviveDevice(attempt: Identifying, device: CustomerIdentity) {
  const { services, guards, context } = attempt;
  const begun = await services.identities.begin(device, beginningOf(services, 'anonymous'), guards, context);
  if (begun !== undefined) attempt.removalCheck.recordBegun(device.customerId);
  attempt.reads.forgetNamed();
  return begun;
}

/** A removal of somebody else's address does not concern the attempt. */
function omitUnused({ removalCheck }: Attempt, facts: Findings, choice: Choice<UsableName>): void {
  const used = usedNames(facts, choice);
  removalCheck.omit(facts.names.filter((one) => !used.includes(one)));
  if (facts.contact !== choice.contact) removalCheck.omit([facts.contact!]);
}

/** Returns the request's names, including a visitor's id, but not an address that is somebody else's. */
function usedNames({ names }: Findings, { naming, others }: Choice<UsableName>): UsableName[] {
  return names.filter((one, at) => at === 0 || one === naming || others.includes(one));
}

function identifiedBy(
  attempt: Identifying,
  facts: Findings,
  plan: Choice<UsableName> & { readonly removedAtMs?: number },
  { subject, isCreated, usesContact, hasSkippedName }: Written,
): Identified {
  const status = isCreated || facts.isCreator ? 'created' : 'found';
  const contacts = usesContact ? [plan.contact!] : [];
  const removedAtMs = Math.max(plan.removedAtMs ?? 0, ...contacts.map((one) => one.removedAtMs));
  const result = resultOf(attempt, facts, { status, customerId: subject.customerId, removedAtMs });
  return {
    identified: usesContact ? { ...result, usesContact } : result,
    aloneAt: attempt.links.aloneAt,
    likelyReads: () =>
      likelyReadsOf(attempt.services.model, subject, [
        ...claimedAddresses(subject),
        ...contacts.map(({ value }) => value),
      ]),
    hasAllNames:
      !hasSkippedName &&
      facts.formerAddress === undefined &&
      result.refusals.every(({ reason }) => reason === 'junk' || reason === 'blocked'),
    namesWithWithdrawals: usedNames(facts, plan).filter(
      (one) => !isDevice(one) && (one.removedAtMs > 0 || one.hasWithdrawals),
    ),
  };
}

function resultOf(
  { services, request, links, refusals, hasKeys }: Identifying,
  { names, formerAddress }: Findings,
  { status, customerId, removedAtMs }: Pick<IdentifyResult, 'status' | 'customerId' | 'removedAtMs'>,
): IdentifyResult {
  const { tombstones } = names[0]!;
  const isForeseen = request.isImported && status === 'created' && customerId === '';
  return {
    status,
    customerId: isForeseen ? services.hiddenIds.importedCustomerId(names[0]!) : customerId,
    linked: links.linked,
    refusals: refusals.all,
    removedAtMs,
    hasIdentities: hasKeys,
    ...(tombstones.length > 0 && { tombstones }),
    ...(formerAddress && { formerAddress }),
  };
}
