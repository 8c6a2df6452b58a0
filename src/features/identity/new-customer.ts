import type { CallContext } from '../../core/customer-store.js';
import { NEVER_REMOVED, removalPositionOf } from '../../core/stream/removal-guard.js';
import { unchanged } from '../own-streams.js';
import { type Beginning, identity, type LinkHalf } from './aggregates.js';
import type { Member } from './members.js';
import type { IdentityParts } from './parts.js';

interface NewCustomer {
  readonly customerId: string;
  readonly beginning: Beginning;
  readonly links: readonly LinkHalf[];
}

/** Begins an identity with its halves of links. Returns undefined if the customer has events, or was ever removed. */
export async function createCustomer(
  { streams, model }: IdentityParts,
  { customerId, beginning, links }: NewCustomer,
  context: CallContext,
): Promise<Member | undefined> {
  const expected = unchanged(undefined);
  const events = [
    { type: 'began', data: beginning } as const,
    ...links.map((data) => ({ type: 'linked', data }) as const),
  ];
  const guards = model.aggregates.map(({ type }) => ({ aggregateType: type, expected }));
  const change = { events, expected, guards, notRemovedAfter: NEVER_REMOVED };
  const revision = await streams.append(customerId, identity, change, context).catch((thrown) => {
    if (removalPositionOf(thrown) === undefined) throw thrown;
    return undefined;
  });
  return revision === undefined
    ? undefined
    : { ...identity.initial, ...beginning, links, customerId, revision };
}
