/** Reads the whole store through public calls, and sorts what it finds by the trials' marks. */
import { expect } from 'vitest';
import type { CustomerState } from '../../../../../src/core/model/index.js';
import { collect } from '../../../../support/collect.js';
import { runAt } from '../../../../support/real-node.js';
import type { TrackedShop } from '../../../../support/tracked-shop.js';
import { membersOf } from '../readers.js';
import type { HouseholdSight } from './household/oracle.js';
import { HIDDEN, type SeenEvent, type SeenPerson, type Sight } from './oracle.js';
import { markIn, wordsIn } from './population.js';

const MAILING_LIST = 'mailing-list';

type TrialSight = Sight & { readonly household: HouseholdSight };

export async function defineSegments({ client }: TrackedShop): Promise<void> {
  await client.segments.define(MAILING_LIST, { consent: 'email-marketing' });
}

interface Marked {
  readonly storyMarks: readonly string[];
  readonly householdMarks: readonly string[];
}

/** Returns one sight for each trial. */
export async function observe(shop: TrackedShop, trials: readonly Marked[]): Promise<TrialSight[]> {
  // The list goes first, so that it cannot profit from anything that `person` repairs.
  const listed = (await membersOf(shop, MAILING_LIST)).flatMap(({ personId, email, name }) =>
    email === undefined ? [] : { personId, address: email.toLowerCase(), name },
  );
  const review = await collect(shop.client.identifiers.review());
  const exported = await exportedEvents(shop);
  const markedBy = (marks: readonly string[]) => ({
    events: exported.filter(({ words }) => marks.some((mark) => words.has(mark))),
    members: listed.filter(({ address }) => marks.includes(markIn(address))),
  });
  const sights: TrialSight[] = [];
  for (const { storyMarks, householdMarks } of trials) {
    const { events, members } = markedBy(storyMarks);
    const persons = await personsOf(shop, new Set(events.map(({ customerId }) => customerId)));
    sights.push({
      events,
      persons: persons.map((one) => ({
        ...one,
        listed: listed.filter(({ personId }) => personId === one.id),
      })),
      review,
      mailingList: members.map(({ address }) => address),
      household: markedBy(householdMarks),
    });
  }
  return sights;
}

async function exportedEvents({ node }: TrackedShop): Promise<SeenEvent[]> {
  const { exitCode, stdout, stderr } = await runAt(node, ['export']);
  expect(exitCode, stderr).toBe(0);
  return stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const { customerId = '', aggregate, revision, metadata } = JSON.parse(line);
      const key = `${customerId} ${aggregate} ${revision}`;
      return { customerId, key, isTracked: metadata?.source === 'tracking', words: new Set(wordsIn(line)) };
    });
}

async function personsOf(
  { client }: TrackedShop,
  customerIds: ReadonlySet<string>,
): Promise<Omit<SeenPerson, 'listed'>[]> {
  const visible = [...customerIds].filter((id) => id !== '' && !id.startsWith(HIDDEN));
  const found = await Promise.all(visible.map((id) => client.person<CustomerState>(id)));
  const persons = new Map(found.flatMap((person) => (person === undefined ? [] : [[person.id, person]])));
  return [...persons.values()].map(({ id, customers, state }) => {
    const { placedMinor = 0, cancelledMinor = 0, paidMinor = 0 } = state?.spend.EUR ?? {};
    const ids = customers.map(({ customerId }) => customerId);
    const identifiers = customers.flatMap((customer) => customer.identifiers.map(({ value }) => value));
    const email = state?.profile.email;
    // An id that is an address names its owner only while the profile has no other: see docs/reference/people.md.
    const namingIds = ids.filter((one) => !one.includes('@') || one === (email ?? one));
    const names = [...namingIds, ...identifiers, ...(email === undefined ? [] : [email])];
    return {
      id,
      customerIds: ids,
      names,
      profile: state?.profile ?? {},
      placedMinor: placedMinor - cancelledMinor,
      paidMinor,
    };
  });
}
