import { LIMITS } from '../../src/core/limits.js';
import type { Census, CountedCustomer, CountedSegment, PeopleHistory } from './people-history.js';
import { FAMILY_PREFIX } from './people-messages.js';
import type { PeoplePort } from './people-port.js';

const AGGREGATE_TYPES = ['customer', 'activity', '$identity', '$segments'];
/** Tracking makes the ids of devices and guests. */
const ID_PREFIXES = [FAMILY_PREFIX, 'anon_', 'cus_'];

/** Reads all people and segments with public calls. It is not atomic, so a late write can make it inconsistent. */
export async function takeCensus(port: PeoplePort, history: PeopleHistory): Promise<Census> {
  const segments = await countSegments(port);
  const listed = await listCustomers(port);
  const customers = new Map<string, CountedCustomer>();
  // The list leaves out customers that have only reserved streams, such as a device without events.
  const uncounted = () =>
    [...new Set([...listed, ...history.personReads.flatMap(({ customerIds }) => customerIds)])].filter(
      (id) => !customers.has(id) && ID_PREFIXES.some((prefix) => id.startsWith(prefix)),
    );
  for (let ids = uncounted(); ids.length > 0; ids = uncounted())
    await Promise.all(ids.map(async (id) => customers.set(id, await countCustomer(port, id))));
  return { customers, segments };
}

function listCustomers(port: PeoplePort): Promise<string[]> {
  const request = { index: undefined, keys: {}, isDescending: false, limit: LIMITS.pageItemsMax };
  return allPages(port, async (pageToken) => {
    const { customers, nextPageToken } = await port.call('find', { ...request, pageToken });
    return { items: customers.map(({ customerId }) => customerId), nextPageToken };
  });
}

async function countCustomer(port: PeoplePort, customerId: string): Promise<CountedCustomer> {
  const [streams, { read }, { names: segmentNames }] = await Promise.all([
    Promise.all(AGGREGATE_TYPES.map((aggregateType) => port.events('read', customerId, aggregateType))),
    port.person(customerId, 'customer'),
    port.untilAnswered(() => port.call('getPersonSegments', { customerId })),
  ]);
  return { events: streams.flat(), person: read, segmentNames };
}

async function countSegments(port: PeoplePort): Promise<CountedSegment[]> {
  const segments = await port.untilAnswered(() => port.call('listSegments', { name: '' }));
  return await Promise.all(
    segments.map(async ({ name, condition, status, count }) => {
      const members = await allPages(port, async (pageToken) => {
        const page = await port.call('listSegmentMembers', { name, limit: LIMITS.pageItemsMax, pageToken });
        const items = page.members.map(({ customerIds }) => customerIds.toSorted());
        return { items, nextPageToken: page.nextPageToken };
      });
      return { name, condition, status, count, members };
    }),
  );
}

/** Begins again after a failure. */
function allPages<Item>(
  port: PeoplePort,
  readPage: (pageToken: string) => Promise<{ items: Item[]; nextPageToken: string }>,
): Promise<Item[]> {
  return port.untilAnswered(async () => {
    const all: Item[] = [];
    let pageToken = '';
    do {
      const { items, nextPageToken } = await readPage(pageToken);
      all.push(...items);
      pageToken = nextPageToken;
    } while (pageToken !== '');
    return all;
  });
}
