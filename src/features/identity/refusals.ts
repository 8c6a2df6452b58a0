import { untilDecided } from '../../core/attempts.js';
import type { CallContext } from '../../core/customer-store.js';
import type { Identifier, Refusal, RefusalReason } from '../../core/people.js';
import { unchanged } from '../own-streams.js';
import { identity } from './aggregates.js';
import { isSameIdentifier } from './identifiers.js';
import { IDENTITY_LIMITS } from './limits.js';
import type { Member } from './members.js';
import { redactMentions } from './mentions.js';
import type { IdentityParts } from './parts.js';
import type { TakeBack } from './take-back.js';

/** The identifiers that one attempt of `identify` has refused. */
export class Refusals {
  readonly all: Refusal[] = [];
  readonly #parts: IdentityParts;
  readonly #takeBack: TakeBack<ReadonlySet<string>>;
  readonly #context: CallContext;

  /** @param takeBack gets a step that redacts stored refusals, because one may name a person who is being removed */
  constructor(parts: IdentityParts, takeBack: TakeBack<ReadonlySet<string>>, context: CallContext) {
    this.#parts = parts;
    this.#takeBack = takeBack;
    this.#context = context;
  }

  add({ kind, value }: Identifier, reason: RefusalReason): void {
    this.all.push({ kind, value, reason });
  }

  /** Refusals are kept in the customer's own stream, so that they are removed with it. */
  async store(subject: Member): Promise<void> {
    const { members, streams } = this.#parts;
    const context = this.#context;
    const unlisted = (member: Member) => this.all.filter((refusal) => needsListing(refusal, member));
    if (unlisted(subject).length === 0) return;
    this.#takeBack.add((names) => redactMentions(this.#parts, subject.customerId, names, context));
    await untilDecided('the customer', context, async () => {
      const member = await members.read(subject.customerId, context);
      const events = unlisted(member).map((data) => ({ type: 'refused' as const, data }));
      if (events.length === 0 || member.revision === undefined) return true;
      return await streams.append(
        member.customerId,
        identity,
        { events, expected: unchanged(member) },
        context,
      );
    });
  }
}

/** An unlink was somebody's decision, and needs no review. A limit is listed once, not for each of a bot's ids. */
function needsListing(refusal: Refusal, { refusals: listed }: Member): boolean {
  const { reason } = refusal;
  if (reason === 'unlinked' || listed.length >= IDENTITY_LIMITS.refusalsMax) return false;
  return !listed.some(
    (one) => one.reason === reason && (reason.startsWith('too-many') || isSameIdentifier(one, refusal)),
  );
}
