/** An import gives opaque ids, so tests name its customers by email address or phone number. */
import type { Client, RecordedEvent } from '../../src/client/types.js';

/**
 * Returns the id of the customer with an email address or a phone number, also after that customer's removal.
 * Returns the text itself if it is a stored customer's id, or if nobody has it.
 */
export async function customerIdOf(client: Client, who: string): Promise<string> {
  const kind = who.includes('@') ? 'email' : /^\+\d/.test(who) ? 'phone' : undefined;
  const isKnown = async (id: string) => id !== '' && (await client.get(id)).status !== 'not_found';
  if (kind === undefined || (await client.get(who)).status === 'found') return who;
  const options = { dryRun: true, passive: true, imported: true };
  const answer = await client.identify({ [kind]: who }, options).catch(() => undefined);
  if (answer === undefined) return who;
  return answer.status === 'found' || (await isKnown(answer.customerId)) ? answer.customerId : who;
}

const ID_COUNTS = { get: 1, append: 1, remove: 1, redact: 1, person: 1, orders: 1, link: 2, unlink: 2 };

export type ClientByAddress = Pick<Client, keyof typeof ID_COUNTS> & {
  read(...given: Parameters<Client['read']>): AsyncIterable<RecordedEvent>;
};

/** Returns the calls of a client that take customer ids, with `customerIdOf` applied to those. */
export function byAddress(client: Client): ClientByAddress {
  const calls = Object.entries(ID_COUNTS).map(([name, count]) => [
    name,
    async (...given: unknown[]) => {
      const resolved = given.map((one, at) =>
        at < count && typeof one === 'string' ? customerIdOf(client, one) : one,
      );
      return await Object(client)[name](...(await Promise.all(resolved)));
    },
  ]);
  const read: ClientByAddress['read'] = async function* (who, options) {
    yield* client.read(await customerIdOf(client, who), options);
  };
  return { ...Object.fromEntries(calls), read };
}

/** Stores guests whose ids are their email addresses, as an earlier release's import did. They have no events yet. */
export async function withAddressIds(client: Client, ...addresses: string[]): Promise<void> {
  for (const email of addresses) await client.identify({ customerId: email, email }, { guest: true });
}
