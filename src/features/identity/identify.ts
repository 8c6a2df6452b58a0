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
import { asBuffer } from '../../lib/bytes.js';
import { shorten } from '../../lib/shorten.js';
import { unchanged, untilDecided } from '../own-streams.js';
import { identity } from './aggregates.js';
import type { CheckedRule } from './claims.js';
import {
  ANONYMOUS,
  byStrength,
  CUSTOMER_ID,
  isJunk,
  isSameIdentifier,
  nameOf,
  normalized,
} from './identifiers.js';
import { IDENTITY_LIMITS } from './limits.js';
import { areLinked, type Member } from './members.js';
import { redactMentions } from './mentions.js';
import type { IdentityParts } from './parts.js';
import { isKnown } from './person-graph.js';
import type { RemovalGuards } from './removal-guards.js';

/** An identifier that no guard has refused, with its rule. */
type Usable = Identifier & CheckedRule;

/** One attempt of `identify`. Every step can be repeated, so a retry finishes what a failure has left. */
export class Identification {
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
      for (const identifier of others) await this.attach(subject, identifier);
      if (visitor !== undefined) await this.join(subject, visitor, visitor.identifiers[0] ?? given[0]!);
    }
    if (given.length === 1 && naming.kind === CUSTOMER_ID && !request.isPassive)
      await parts.claims.restore(subject, context);
    await this.recordRefusals(subject);
    return this.result(isNew && isCreated ? 'created' : 'found', subject.customerId, removedAtMs);
  }

  /** Returns the identifiers that are neither junk nor blocked. @throws INVALID_ARGUMENT if there is none */
  private async screen(given: readonly Identifier[]): Promise<Usable[]> {
    const usable: Usable[] = [];
    for (const identifier of given) {
      const rule = isJunk(identifier) ? undefined : await this.parts.claims.ruleOf(identifier, this.context);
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
    const { members, claims } = this.parts;
    return identifier.kind === CUSTOMER_ID
      ? members.read(identifier.value, this.context)
      : claims.holder(identifier, this.context);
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
    const kind = isGuest ? 'guest' : isPassive && !isNew ? found.kind : 'account';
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
    const { kind, value, removedAtMs } = identifier;
    const { claims, clock, random } = this.parts;
    const isDevice = kind === ANONYMOUS;
    const customerId = `${isDevice ? 'anon' : 'cus'}_${asBuffer(random.uuid()).toString('hex')}`;
    const sinceMs = Math.max(1, clock.nowMs());
    const beginning = {
      kind: isDevice ? 'anonymous' : 'guest',
      sinceMs,
      removedAtMs,
      isIdentified: true,
    } as const;
    const subject = await claims.take({ kind, value }, identifier, { customerId, beginning }, this.context);
    if (subject.customerId === customerId) this.begunIds.push(customerId);
    return { subject, isCreated: subject.customerId === customerId };
  }

  /** Gives an identifier to the subject, or links the subject to the identifier's holder. */
  private async attach(subject: Member, identifier: Usable): Promise<void> {
    const { claims } = this.parts;
    const { kind, value, removedAtMs } = identifier;
    if (!this.isAfter(removedAtMs)) return;
    const staysFree = removedAtMs > subject.removedAtMs && this.request.isPassive;
    // A device always has a customer of its own, so that unlinking it takes its events along.
    if (kind === ANONYMOUS && !staysFree)
      return await this.join(subject, (await this.holderOrNew(identifier)).subject, identifier);
    let holder = await claims.holder(identifier, this.context);
    if (holder === undefined) {
      if (staysFree) return;
      if (subject.identifiers.length >= IDENTITY_LIMITS.identifiersMax)
        return this.refuse(identifier, 'too-many-identifiers');
      holder = await claims.take(
        { kind, value },
        identifier,
        { customerId: subject.customerId },
        this.context,
      );
    }
    if (holder.customerId !== subject.customerId) await this.join(subject, holder, identifier);
  }

  private async join(subject: Member, other: Member, evidence: Identifier): Promise<void> {
    if (areLinked(subject, other)) return;
    const grounds = { by: evidence.kind, evidence: '', isImported: this.request.isImported };
    const outcome = await this.parts.links.join(subject.customerId, other.customerId, grounds, this.context);
    if (outcome === 'linked') this.linked.push(other.customerId);
    else if (outcome !== 'unchanged') this.refuse(evidence, outcome);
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
