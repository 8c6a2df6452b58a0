/** Lists of three systems that give the same numbers to different people. */
import type { Client } from '../../../src/client/index.js';
import type { ConnectedShop } from '../../features/webhooks/connected-shop.js';

export const MODES = {
  plain: () => [],
  identify: () => ['--identify'],
  dated: (day: number) => ['--as-of', `2025-06-0${day}T00:00:00Z`],
  both: (day: number) => ['--identify', '--as-of', `2025-06-0${day}T00:00:00Z`],
} satisfies Record<string, (day: number) => string[]>;

let count = 0;

/** Each call has its own numbers, last names and domain, so that tests can share a node. The second row has no address. */
export function newLists() {
  const number = 100 + 2 * count++;
  const domain = `@${number}.test`;
  const table = (header: string, one: string, other: string, answer: string) =>
    `${header}\n${number},${one},L${number},${one.toLowerCase()}${domain},${answer}\n${number + 1},${other},L${number},,${answer}\n`;
  return {
    number,
    domain,
    table,
    till: table('ID,First Name,Last Name,Email,Accepts Marketing,Total Orders', 'Kai', 'Lou', 'yes,1'),
    club: JSON.stringify([
      { id: number, name: `Mia L${number}`, email: `mia${domain}`, orders_count: 1 },
      { id: number + 1, name: `Ned L${number}`, email: null, orders_count: 1 },
    ]),
    shopify: table('Customer ID,First Name,Last Name,Email,Accepts SMS Marketing', 'Oda', 'Pim', ''),
  };
}

/** Returns the first name of each person from the lists with this number. */
export async function namesOf(
  connected: Pick<ConnectedShop, 'person'> & { shop: { client: Client } },
  number: number,
): Promise<string[]> {
  const customers = await connected.shop.client.list().toArray();
  const persons = await Promise.all(customers.map(({ customerId }) => connected.person(customerId)));
  const names = new Map(persons.map((person) => [person?.id, person?.state?.profile.name ?? '']));
  return [...names.values()]
    .flatMap((name) => (name.endsWith(` L${number}`) ? name.split(' ')[0]! : []))
    .sort();
}
