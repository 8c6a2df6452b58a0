import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { ANONYMOUS } from '../identity/identifiers.js';
import { ALIAS_EVIDENCE } from '../identity/link-evidence.js';
import type { NodePeople } from '../people/node-people.js';
import { Rejection } from '../write-keys/rejections.js';
import type { Message } from './message.js';

interface Alias {
  readonly customerId: string;
  readonly message: Message;
  /** Names the customer with this id if there is one, and otherwise a device. */
  readonly previousId: string;
}

/** Makes the link that a server's alias asks for. @throws Rejection, and as `link` and `identify` */
export async function linkAlias(
  people: NodePeople,
  { customerId, message: { userId, occurredAtMs }, previousId }: Alias,
  context: CallContext,
): Promise<void> {
  if (previousId === userId || previousId === customerId) return;
  const passive = { occurredAtMs, isPassive: true };
  const probe = { ...passive, customerId: previousId, identifiers: [], isDryRun: true };
  if ((await people.identify(probe, context)).status === 'suppressed')
    throw new Rejection('link-refused', 'previousId belongs to a person that was removed');
  const { personId } = await people.person(
    { who: previousId, aggregateType: CUSTOMER, needsEvents: true },
    context,
  );
  if (personId === '') {
    const identifiers = [{ kind: ANONYMOUS, value: previousId }];
    await people.identify({ ...passive, customerId: userId, identifiers }, context);
  } else {
    await people.link(
      { customerId, otherId: previousId, evidence: ALIAS_EVIDENCE, yieldsToUnlink: true },
      context,
    );
  }
}
