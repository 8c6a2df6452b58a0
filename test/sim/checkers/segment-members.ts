import {
  type Census,
  type CountedSegment,
  type PeopleHistory,
  placeText,
  type ShownEvent,
} from '../people-history.js';
import { NAIVE_SEGMENTS } from '../people-segments.js';
import { eventsOf } from './same-person.js';
import { Violation } from './violation.js';

/** In every stream that was read, a segment is entered first, and then left and entered in turn. */
export function checkChangesAlternate({ eventReads }: PeopleHistory): void {
  for (const { events } of eventReads) {
    const entered = new Set<unknown>();
    for (const event of events.filter(isChange)) {
      const { segment } = event.data;
      if (isEntry(event) === entered.has(segment))
        violated(`${placeText(event)} is ${event.type} ${segment}, which is out of turn`);
      if (isEntry(event)) entered.add(segment);
      else entered.delete(segment);
    }
  }
}

/**
 * In the end a segment's list, its count and each person's own answer agree with a naive evaluation of the stored events.
 * A member has exactly one entry that it has not left, and any other person has none.
 */
export function checkSegmentMembers(census: Census, nowMs: number): void {
  // A customer that has only reserved streams is nobody's person, and must be in no segment either.
  const persons = new Map<string, readonly string[]>();
  for (const [customerId, { person }] of census.customers) {
    const customerIds = person.customerIds.length === 0 ? [customerId] : person.customerIds;
    persons.set(customerIds.join('+'), customerIds);
  }
  for (const segment of census.segments) {
    const { name, condition, status, count } = segment;
    if (status !== 'live') violated(`${name} is ${status}`);
    const naive = NAIVE_SEGMENTS.find((one) => JSON.stringify(one.condition) === condition);
    if (naive === undefined) violated(`nobody defined ${name} as ${condition}`);
    const expected: string[] = [];
    for (const [text, customerIds] of persons) {
      const isIn = naive.holds(eventsOf(customerIds, census), nowMs);
      checkPerson(customerIds, segment, isIn, census);
      if (isIn) expected.push(text);
    }
    const listed = segment.members.map((customerIds) => customerIds.join('+')).sort();
    if (listed.join() !== expected.sort().join())
      violated(`${name} lists [${listed}] instead of [${expected}]`);
    if (count !== expected.length) violated(`${name} counts ${count} members instead of ${expected.length}`);
  }
}

function checkPerson(
  customerIds: readonly string[],
  segment: CountedSegment,
  isIn: boolean,
  census: Census,
): void {
  const { name, condition } = segment;
  const fact = `[${customerIds}] ${isIn ? 'meets' : 'does not meet'} ${name}, ${condition}`;
  for (const customerId of customerIds) {
    if (census.customers.get(customerId)?.segmentNames.includes(name) !== isIn)
      violated(`${fact}, but the segments of ${customerId} say otherwise`);
  }
  const changes = eventsOf(customerIds, census).filter(
    (event) => isChange(event) && event.data.segment === name,
  );
  const open = changes.reduce((sum, event) => sum + (isEntry(event) ? 1 : -1), 0);
  if (open !== Number(isIn)) violated(`${fact}, and has ${open} entries that it has not left`);
}

function isChange({ aggregateType, data }: ShownEvent): boolean {
  return aggregateType === '$segments' && data.segment !== undefined;
}

function isEntry({ type }: ShownEvent): boolean {
  return type.endsWith('entered');
}

function violated(message: string): never {
  throw new Violation('segment-members', message);
}
