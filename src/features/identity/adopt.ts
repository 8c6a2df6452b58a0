import type { CallContext } from '../../core/customer-store.js';
import { hasGuards, writeGuarded } from '../../core/guarded-write.js';
import type { Catalog } from '../../ports/engine.js';
import type { Claims } from './claims.js';
import { type Member, type Members, wasRemoved } from './members.js';
import { TakeBack } from './take-back.js';

export interface AdoptionParts {
  readonly members: Members;
  readonly claims: Claims;
  readonly catalog: Pick<Catalog, 'featureLevel'>;
}

/**
 * Gives a customer with events an identity, whose revision then protects a link or a claim against a removal. A removal
 * that came just before must not be undone by the new stream. A cluster without guards relies on the check afterwards.
 * @throws CUSTOMER_REMOVED
 */
export async function adopt(
  { members, claims, catalog }: AdoptionParts,
  member: Member,
  context: CallContext,
): Promise<Member> {
  if (member.revision !== undefined) return member;
  const isGone = async (one: Member) => (await members.presence(one, context)) !== 'found';
  const beginning = { kind: member.kind, removedAtMs: 0, isIdentified: false };
  const takeBack = new TakeBack<true>();
  const adopting = writeGuarded(hasGuards(catalog), context, async (guards) => {
    const begun = await members.begin(member, beginning, guards, context);
    if (begun !== undefined) takeBack.add(() => claims.takeBack(begun, context));
    else if (await isGone(member)) throw wasRemoved(member.customerId);
    return begun;
  });
  const adopted = await takeBack.after(adopting, async () => isGone(await adopting));
  if (adopted === undefined) throw wasRemoved(member.customerId);
  return adopted;
}
