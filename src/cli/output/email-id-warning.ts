import type { AdminClient } from '../../client/admin-types.js';
import { RingfoldError } from '../../core/errors.js';
import type { Session } from '../../tools/terminal/session.js';
import { quickCall } from '../control-session.js';
import type { Connect } from '../program-dependencies.js';

/** Customers are listed in the order of their hashes, so the first ones are a fair sample. */
const SAMPLE_CUSTOMERS = 1000;
const DEADLINE_MS = 3000;
const EMAIL = /[^\s@]@[^\s@]+\.[^\s@]/;
const ADVICE = 'See docs/guides/choose-customer-ids.md.';

/** Warns a user who grants a masked account that it will see email addresses. Undefined if no id in a sample is one. */
export async function emailIdWarning(
  session: Session,
  admin: AdminClient,
  connect: Connect,
): Promise<string | undefined> {
  try {
    const ids = await sampleIds(session, admin, connect);
    const count = ids.filter((id) => EMAIL.test(id)).length;
    if (count === 0) return undefined;
    const all = ids.length < SAMPLE_CUSTOMERS ? ids.length : `a sample of ${ids.length}`;
    return `Masks do not hide customer ids, so this account sees email addresses: they are in ${count} of ${all} ids. ${ADVICE}`;
  } catch (thrown) {
    const { code } = RingfoldError.from(thrown);
    if (code === 'CANCELLED') throw thrown;
    return `Masks do not hide customer ids. Whether they are email addresses could not be checked (${code}). ${ADVICE}`;
  }
}

/**
 * Lists some customer ids. It asks the control port for a client address, because `--address` may lead to another
 * cluster.
 */
async function sampleIds(session: Session, admin: AdminClient, connect: Connect): Promise<string[]> {
  const callOptions = quickCall(session, DEADLINE_MS);
  const member = (await admin.listMembers(callOptions)).members.find(({ health }) => health === 'alive');
  if (member === undefined) throw new RingfoldError('UNAVAILABLE', 'no node is alive');
  const client = await connect({
    ...(await session.connectOptions(member.addresses.client)),
    discover: false,
  });
  try {
    const customers = await client.list({ ...callOptions, limit: SAMPLE_CUSTOMERS }).toArray();
    return customers.map(({ customerId }) => customerId);
  } finally {
    await client.close();
  }
}
