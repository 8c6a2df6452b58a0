import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { checkCustomerId } from '../../core/names.js';
import type {
  Identifier,
  IdentifyRequest,
  IdentifyResult,
  Refusal,
  RefusalReason,
} from '../../core/people.js';
import { checkOrdinary } from '../../core/reserved.js';
import { NEVER_REMOVED } from '../../core/stream/removal-guard.js';
import { asBuffer } from '../../lib/bytes.js';
import { shorten } from '../../lib/shorten.js';
import { unchanged, untilDecided } from '../own-streams.js';
import { type Beginning, type Claim, identity } from './aggregates.js';
import type { ClaimLookup } from './claim-lookup.js';
import type { CheckedRule, Claimant } from './claims.js';
import {
  ANONYMOUS,
  byStrength,
  CUSTOMER_ID,
  EMAIL,
  isJunk,
  isSameIdentifier,
  nameOf,
  normalized,
} from './identifiers.js';
import { IDENTITY_LIMITS } from './limits.js';
import { areLinked, halfOf, type Member } from './members.js';
import { redactMentions } from './mentions.js';
import { createCustomer } from './new-customer.js';
import type { IdentityParts } from './parts.js';
import { isKnown } from './person-graph.js';
import type { RemovalGuards } from './removal-guards.js';
import {
  BROWSER_EVIDENCE,
  CONTEXT_EVIDENCE,
  confirms,
  isByBrowser,
  isByContext,
} from './unconfirmed-links.js';

/** An identifier that no guard has refused, with its rule. */
type Usable = Identifier & CheckedRule;

/** One attempt of `identify`. Every step can be repeated, so a retry finishes what a failure has left. */
export class Identification {
  /** A customer of each person in which a link of this call, or of an earlier try, may have brought profiles together. */
  readonly joinedIds = new Set<string>();
  private readonly parts: IdentityParts;
  private readonly guards: RemovalGuards;
  private readonly request: IdentifyRequest;
  private readonly context: CallContext;
  private readonly refusals: Refusal[] = [];
  private readonly linked: string[] = [];
  /** The customers whose identities this call has begun. */
  private readonly begunIds: string[] = [];
  /** The customer in whose stream this attempt has listed refusals. */
  private refusedId: string | undefined;
  private usable: readonly Usable[] = [];
  private hasKeys = true;
  /** By kind of identifier. */
  private readonly lookups = new Map<string, ClaimLookup>();
  private named: Promise<Member> | undefined;

  constructor(parts: IdentityParts, request: IdentifyRequest, guards: RemovalGuards, context: CallContext) {
    this.guards = guards;
    this.parts = parts;
    this.request = request;
    this.context = context;
  }

  /** Returns undefined if a removal has overtaken the attempt. The next attempt then sees its suppression. */
  async run(): Promise<IdentifyResult | undefined> {
    const attempt = this.attempt().catch((thrown) => {
      if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
      return undefined;
    });
    await attempt.catch(() => undefined);
    // A removal does not reach a customer that is not linked to the person yet, so no guard protects these writes.
    if (this.begunIds.length === 0 && this.refusedId === undefined) return await attempt;
    const suppressed = await this.suppressedSince();
    if (suppressed.size === 0) return await attempt;
    // As in `attempt`, a removed person's device says nothing about a customer that has another name.
    const isOnlyDevice = this.usable.every(
      (one, at) => !suppressed.has(nameOf(one)) || (at > 0 && one.kind === ANONYMOUS),
    );
    for (const customerId of this.begunIds) await this.takeBack(customerId, isOnlyDevice);
    if (this.refusedId !== undefined)
      await redactMentions(this.parts, this.refusedId, suppressed, this.context);
    return undefined;
  }

  /** Returns the names that were suppressed after this attempt had checked them. */
  private async suppressedSince(): Promise<Set<string>> {
    const rules = await Promise.all(this.usable.map((one) => this.parts.claims.ruleOf(one, this.context)));
    return new Set(this.usable.filter((one, at) => rules[at]!.removedAtMs > one.removedAtMs).map(nameOf));
  }

  private async takeBack(customerId: string, isOnlyDevice: boolean): Promise<void> {
    const { members, claims, streams } = this.parts;
    const member = await members.read(customerId, this.context);
    if (member.revision === undefined || (isOnlyDevice && isKnown(member))) return;
    // Another call may have stored events since. Without the identity, no retry and no removal would find them.
    // From feature level 8, the removal checks that again in its own entry.
    if ((await members.presence({ ...member, isIdentified: false }, this.context)) === 'found') return;
    try {
      await streams.remove(customerId, identity, member.revision, this.context);
    } finally {
      // A removal whose answer is lost may have taken effect, and no retry would find the claims.
      const { revision } = await members.read(customerId, this.context);
      if (revision === undefined) await claims.erase(member, this.context);
    }
  }

  private async attempt(): Promise<IdentifyResult | undefined> {
    const { parts, request, context } = this;
    const given = givenIdentifiers(request);
    if (request.isDryRun) this.hasKeys = await parts.hiddenIds.load(context);
    else await parts.hiddenIds.loadOrCreate(context);
    this.prefetch(request.isDryRun ? given.slice(0, 1) : given);
    let usable = await this.screen(given);
    this.usable = usable;
    let found = await this.find(usable[0]!);
    // A caller may pass the id that it got for a visitor, together with what the visitor has revealed since.
    const visitor = usable[0]!.kind === CUSTOMER_ID && found?.kind === 'anonymous' ? found : undefined;
    if (visitor !== undefined && usable.slice(1).some(({ kind }) => kind !== ANONYMOUS)) {
      usable = usable.slice(1);
      found = await this.find(usable[0]!);
    }
    const [naming, ...others] = usable as [Usable, ...Usable[]];
    if (found !== undefined && this.mayBeNew(found)) {
      const created = await this.create(found.customerId, others);
      if (created !== undefined) return created;
      found = await parts.members.read(found.customerId, context);
    }
    const isNew = found === undefined || (await parts.members.presence(found, context)) !== 'found';
    // A stranger who shares a removed person's address or device is not that person. A new customer may be.
    const shared = others.filter((one) => one.kind !== ANONYMOUS && one.removedAtMs > 0);
    const mayBeRemoved = shared.length > 0 && (isNew || (await this.isBare(found!, naming)));
    const deciding = mayBeRemoved ? [naming, ...shared] : [naming];
    const removedAtMs = Math.max(found?.removedAtMs ?? 0, ...deciding.map((one) => one.removedAtMs));
    const hasBegunAnew = (found?.removedAtMs ?? 0) === removedAtMs;
    if (!this.isAfter(removedAtMs) || (request.isPassive && !hasBegunAnew))
      return this.result('suppressed', '', removedAtMs);
    if (request.isDryRun)
      return this.result(isNew ? 'created' : 'found', found?.customerId ?? '', removedAtMs);

    const { subject, isCreated } = await this.establish(naming, found, removedAtMs, isNew);
    if (subject === undefined) return undefined;
    if (isKnown(subject)) {
      await this.attachAll(subject, others);
      if (visitor !== undefined) await this.join(subject, visitor, visitor.identifiers[0] ?? given[0]!);
    }
    if (given.length === 1 && naming.kind === CUSTOMER_ID && !request.isPassive)
      await parts.claims.restore(subject, context);
    await this.recordRefusals(subject);
    return this.result(isNew && isCreated ? 'created' : 'found', subject.customerId, removedAtMs);
  }

  /** These reads travel together with those of the rules. A failure counts only in a step that needs the answer. */
  private prefetch(given: readonly Identifier[]): void {
    for (const one of given.filter((identifier) => !isJunk(identifier)))
      (one.kind === CUSTOMER_ID ? this.find(one) : this.lookUp(one).claim()).catch(() => undefined);
  }

  private lookUp(identifier: Identifier): ClaimLookup {
    const lookup = this.lookups.get(identifier.kind) ?? this.parts.claims.lookUp(identifier, this.context);
    this.lookups.set(identifier.kind, lookup);
    return lookup;
  }

  /** Whether to try `create`. Imports often name customers that have events, and must mark their links. */
  private mayBeNew({ customerId, revision }: Member): boolean {
    const { isDryRun, isImported } = this.request;
    if (revision !== undefined || isDryRun || isImported) return false;
    return (
      this.guards.of(customerId) === NEVER_REMOVED &&
      this.usable[0]!.kind === CUSTOMER_ID &&
      this.usable.every((one) => one.removedAtMs === 0)
    );
  }

  /**
   * Begins a customer, and links a new device with one entry for each of the two. Returns undefined if the customer is not
   * new. The order of the writes is that of any claim and any link: docs/internals/decisions/0043-links-have-two-halves.md.
   */
  private async create(customerId: string, others: readonly Usable[]): Promise<IdentifyResult | undefined> {
    const { parts, context } = this;
    const device = others.length === 1 ? await this.stakeDevice(others[0]!) : undefined;
    const record = parts.links.recordOf({ by: ANONYMOUS, evidence: this.markOf({ links: [] }) }, context);
    const links = device ? [{ customerId: device.customerId, isAnonymous: true, ...record }] : [];
    const beginning = this.beginningOf(this.request.isGuest ? 'guest' : 'account', 0);
    let subject = await createCustomer(parts, { customerId, beginning, links }, context);
    if (subject === undefined) {
      // If the attempt ends early, `takeBack` finds only a finished claim.
      if (device !== undefined) await this.holderOrNew(others[0]!);
      return undefined;
    }
    this.begunIds.push(customerId);
    const half = { customerId, isAnonymous: false, ...record };
    if (device && (await parts.claims.completeLinked(others[0]!, device, half, context))) {
      this.linked.push(device.customerId);
      // The device was never without its link, so a removal that has suppressed it has suppressed the customer too.
      this.usable = this.usable.slice(0, 1);
    } else {
      if (device !== undefined) await parts.links.withdraw(subject, device.customerId, context);
      subject = { ...subject, links: [] };
      await this.attachAll(subject, others);
    }
    await this.recordRefusals(subject);
    return this.result('created', customerId, 0);
  }

  /** Returns an unfinished claim if the identifier is a device that nobody has claimed. */
  private async stakeDevice(identifier: Usable): Promise<Claim | undefined> {
    const lookup = this.lookUp(identifier);
    if (identifier.kind !== ANONYMOUS || (await lookup.claim()) !== undefined) return undefined;
    lookup.invalidate();
    const staked = await this.parts.claims.stake(
      identifier,
      identifier,
      this.newClaimant(identifier),
      this.context,
    );
    if (staked !== undefined) this.begunIds.push(staked.state.customerId);
    return staked?.state;
  }

  /** Returns the identifiers that are neither junk nor blocked. @throws INVALID_ARGUMENT if there is none */
  private async screen(given: readonly Identifier[]): Promise<Usable[]> {
    const usable: Usable[] = [];
    const rules = await Promise.all(
      given.map((one) => (isJunk(one) ? undefined : this.parts.claims.ruleOf(one, this.context))),
    );
    for (const [at, identifier] of given.entries()) {
      const rule = rules[at];
      if (rule === undefined || rule.isBlocked)
        this.refuse(identifier, rule === undefined ? 'junk' : 'blocked');
      else usable.push({ kind: identifier.kind, value: identifier.value, ...rule });
    }
    if (usable.length > 0) return usable;
    const [first] = this.refusals;
    if (first === undefined) throw invalid('identify needs a customerId, or an identifier such as email');
    const { kind, value, reason } = first;
    const what = `the ${kind === CUSTOMER_ID ? 'customer id' : `${kind} identifier`} ${JSON.stringify(shorten(value, 80))}`;
    const why = reason === 'junk' ? 'is a placeholder or malformed' : 'is on the block list';
    throw new RingfoldError('INVALID_ARGUMENT', `${what} ${why}, and nothing else names the customer`, {
      details: { reason },
    });
  }

  private find(identifier: Identifier): Promise<Member | undefined> {
    const { members, addresses } = this.parts;
    if (identifier.kind !== CUSTOMER_ID)
      return addresses.holder(identifier, this.context, this.lookUp(identifier));
    this.named ??= members.read(identifier.value, this.context);
    return this.named;
  }

  /** Whether the customer has nothing but its name, as after a call that failed before it could link the customer. */
  private async isBare(member: Member, naming: Identifier): Promise<boolean> {
    const { members } = this.parts;
    return (
      member.refusals.length + member.apart.length === 0 &&
      member.identifiers.every((one) => isSameIdentifier(one, naming)) &&
      (await members.walk(member, this.context)).length === 1 &&
      (await members.presence({ ...member, isIdentified: false }, this.context)) !== 'found'
    );
  }

  /** Makes sure that the customer which `naming` names has an identity. There is no subject if its guard has refused. */
  private async establish(naming: Usable, found: Member | undefined, removedAtMs: number, isNew: boolean) {
    if (found === undefined) return await this.holderOrNew({ ...naming, removedAtMs });
    if (found.isIdentified && found.removedAtMs === removedAtMs) return { subject: found, isCreated: false };
    const { isGuest, isPassive } = this.request;
    // Anybody can send a page view, so that must not turn an imported guest into an account.
    const keepsKind = naming.kind !== CUSTOMER_ID || (isPassive && !isNew);
    const kind = isGuest ? 'guest' : keepsKind ? found.kind : 'account';
    const subject = await this.parts.members.begin(
      found,
      { kind, removedAtMs, isIdentified: true, sinceMs: isNew ? this.parts.clock.nowMs() : undefined },
      this.guards,
      this.context,
    );
    if (subject !== undefined && found.revision === undefined) this.begunIds.push(found.customerId);
    return { subject, isCreated: true };
  }

  private async holderOrNew(identifier: Usable) {
    const holder = await this.lookUp(identifier).holder();
    if (holder !== undefined) return { subject: holder, isCreated: false };
    const claimant = this.newClaimant(identifier);
    const subject = await this.take(identifier, claimant);
    const isCreated = subject.customerId === claimant.customerId;
    if (isCreated) this.begunIds.push(subject.customerId);
    return { subject, isCreated };
  }

  private newClaimant({ kind, removedAtMs }: Usable): Claimant {
    const isDevice = kind === ANONYMOUS;
    const customerId = `${isDevice ? 'anon' : 'cus'}_${asBuffer(this.parts.random.uuid()).toString('hex')}`;
    return { customerId, beginning: this.beginningOf(isDevice ? 'anonymous' : 'guest', removedAtMs) };
  }

  private beginningOf(kind: Beginning['kind'], removedAtMs: number): Beginning {
    return { kind, sinceMs: Math.max(1, this.parts.clock.nowMs()), removedAtMs, isIdentified: true };
  }

  private take(identifier: Usable, claimant: Claimant): Promise<Member> {
    const { kind, value } = identifier;
    return this.parts.claims.take(
      { kind, value },
      identifier,
      claimant,
      this.context,
      this.lookUp(identifier),
    );
  }

  private async attachAll(subject: Member, identifiers: readonly Usable[]): Promise<void> {
    await this.settleAddress(subject);
    for (const identifier of identifiers) await this.attach(subject, identifier);
  }

  /** The customer whose id is the address gets it before any link, so that it keeps the address after an unlink. */
  private async settleAddress(subject: Member): Promise<void> {
    const { customerId } = subject;
    const address = this.usable.find(({ kind }) => kind === EMAIL);
    if (address === undefined || !this.isAfter(address.removedAtMs)) return;
    const pair = await this.parts.addresses.settle(address, this.guards, this.context, this.lookUp(address));
    if (pair.length > 0) this.joinedIds.add(pair[0]!);
    else if (halfOf(subject, address.value) !== undefined) this.joinedIds.add(customerId);
    if (pair.includes(customerId)) this.linked.push(...pair.filter((id) => id !== customerId));
  }

  /** Gives an identifier to the subject, or links the subject to the identifier's holder. */
  private async attach(subject: Member, identifier: Usable): Promise<void> {
    const { kind, removedAtMs } = identifier;
    if (!this.isAfter(removedAtMs)) return;
    const staysFree = removedAtMs > subject.removedAtMs && this.request.isPassive;
    // A device always has a customer of its own, so that unlinking it takes its events along.
    if (kind === ANONYMOUS && !staysFree)
      return await this.join(subject, (await this.holderOrNew(identifier)).subject, identifier);
    let holder = await this.lookUp(identifier).holder();
    if (holder === undefined) {
      if (staysFree) return;
      if (subject.identifiers.length >= IDENTITY_LIMITS.identifiersMax)
        return this.refuse(identifier, 'too-many-identifiers');
      holder = await this.take(identifier, { customerId: subject.customerId });
    }
    if (holder.customerId !== subject.customerId) await this.join(subject, holder, identifier);
  }

  private async join(subject: Member, other: Member, evidence: Identifier): Promise<void> {
    const { isImported } = this.request;
    const grounds = { by: evidence.kind, evidence: this.markOf(other), isImported };
    const isSettled = areLinked(subject, other) && !confirms(grounds, halfOf(other, subject.customerId)!);
    const outcome = isSettled
      ? 'unchanged'
      : await this.parts.links.join(subject.customerId, other.customerId, grounds, this.context);
    const guest = outcome === 'shared-device' ? await this.guestBehind(other, subject) : undefined;
    if (guest !== undefined) return await this.join(subject, guest, evidence);
    if (outcome === 'linked') this.linked.push(other.customerId);
    // An earlier try may have failed after the link. Devices are named too often to check for that.
    const mayBeRetry = outcome === 'unchanged' && isKnown(other);
    if (outcome === 'linked' || outcome === 'confirmed' || mayBeRetry) {
      if (await this.mayHaveProfile(other)) this.joinedIds.add(subject.customerId);
    } else if (outcome !== 'unchanged') this.refuse(evidence, outcome);
  }

  private markOf(other: Pick<Member, 'links'>): string {
    if (this.request.isFromBrowser) return BROWSER_EVIDENCE;
    // Whoever was logged in on the device before the guest came is somebody else.
    return this.request.isFromContext && !other.links.some(isByBrowser) ? CONTEXT_EVIDENCE : '';
  }

  /** Returns the guest who was the first to use the device, if nothing says that the account is somebody else. */
  private async guestBehind(device: Member, account: Member): Promise<Member | undefined> {
    const { members, addresses } = this.parts;
    if (account.kind !== 'account' || this.request.isFromBrowser || !device.links.some(isByContext))
      return undefined;
    if (this.usable.some(({ kind }) => kind === EMAIL)) return undefined;
    const [, ...owners] = await members.walkKnown(device, this.context);
    if (owners.some(({ kind }) => kind === 'account')) return undefined;
    const person = await members.walkKnown(account, this.context);
    return (await addresses.isAnyKnown(person, this.context)) ? undefined : owners[0];
  }

  /** Few devices have a profile, and restating a person's reads all of its devices. */
  private async mayHaveProfile(member: Member): Promise<boolean> {
    if (isKnown(member)) return true;
    if (this.request.isFromBrowser) return false;
    return (await this.parts.members.statusOf(member.customerId, 'customer', this.context)) === 'found';
  }

  private isAfter(removedAtMs: number): boolean {
    const { occurredAtMs } = this.request;
    return removedAtMs === 0 || occurredAtMs === undefined || occurredAtMs > removedAtMs;
  }

  private refuse({ kind, value }: Identifier, reason: RefusalReason): void {
    this.refusals.push({ kind, value, reason });
  }

  /** Refusals are kept in the customer's own stream, so that they are removed with it. */
  private async recordRefusals(subject: Member): Promise<void> {
    const { members, streams } = this.parts;
    const unlisted = (member: Member) => this.refusals.filter((refusal) => needsListing(refusal, member));
    if (unlisted(subject).length === 0) return;
    this.refusedId = subject.customerId;
    await untilDecided('the customer', async () => {
      const member = await members.read(subject.customerId, this.context);
      const events = unlisted(member).map((data) => ({ type: 'refused' as const, data }));
      if (events.length === 0 || member.revision === undefined) return true;
      return await streams.append(
        member.customerId,
        identity,
        { events, expected: unchanged(member) },
        this.context,
      );
    });
  }

  private result(status: IdentifyResult['status'], customerId: string, removedAtMs: number): IdentifyResult {
    const { linked, refusals, hasKeys: hasIdentities } = this;
    return { status, customerId, linked, refusals, removedAtMs, hasIdentities };
  }
}

/** In their normal forms: the customer id first, then the strongest. Empty ones are left out. */
function givenIdentifiers({ customerId, identifiers }: IdentifyRequest): Identifier[] {
  if (identifiers.length > IDENTITY_LIMITS.identifiersPerCallMax)
    throw invalid(
      `identify takes at most ${IDENTITY_LIMITS.identifiersPerCallMax} identifiers, not ${identifiers.length}`,
    );
  const given = identifiers
    .filter(({ value }) => value !== '')
    .map(normalized)
    .sort(byStrength);
  for (const [at, { kind }] of given.entries()) {
    if (kind === CUSTOMER_ID) throw invalid("a customer's id is given as customerId, not as an identifier");
    if (given[at - 1]?.kind === kind)
      throw invalid(`identify takes one identifier of each kind, but got two of ${kind}`);
  }
  if (customerId === undefined) return given;
  checkCustomerId(customerId);
  checkOrdinary(customerId);
  return [{ kind: CUSTOMER_ID, value: customerId }, ...given];
}

/** An unlink was somebody's decision, and needs no review. A limit is listed once, not for each of a bot's ids. */
function needsListing(refusal: Refusal, { refusals: listed }: Member): boolean {
  const { reason } = refusal;
  if (reason === 'unlinked' || listed.length >= IDENTITY_LIMITS.refusalsMax) return false;
  return !listed.some(
    (one) => one.reason === reason && (reason.startsWith('too-many') || isSameIdentifier(one, refusal)),
  );
}

function invalid(message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message);
}
