/** Customers are listed in the order of their hashes, so the first ones are a random sample. */

import type { CallContext } from '../../core/customer-store.js';
import { customerHash, HASH_SPACE_SIZE } from '../../core/hash.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { SegmentPreview } from '../../core/segments.js';
import { batchesOf } from '../../lib/batches.js';
import { parseJsonBytes } from '../../lib/bytes.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { PersonMembers, storedPerson } from '../identity/person-reading.js';
import { evaluate } from './evaluate.js';
import { SEGMENT_LIMITS } from './limits.js';
import { type FactSources, isDataFailure, PersonFacts } from './person-facts.js';
import type { Rule } from './rule.js';

const PAGE_CUSTOMERS = 200;
/** Persons that one call evaluates at once. Other calls get their turn in between. */
const AT_ONCE = 16;

export async function inTurns<Item, Result>(
  { parts }: FactSources,
  items: readonly Item[],
  step: (item: Item) => Promise<Result>,
  context: CallContext,
): Promise<Result[]> {
  const slices = new TimeSlice(parts.clock, context);
  const results: Result[] = [];
  for (const batch of batchesOf(items, AT_ONCE)) {
    if (slices.isOver) await slices.next();
    results.push(...(await Promise.all(batch.map(step))));
  }
  return results;
}

export async function preview(
  sources: FactSources,
  rule: Rule,
  context: CallContext,
): Promise<SegmentPreview> {
  // A person counts under its first customer that has events, so its chance to be sampled is that of one customer.
  const counts = (customerId: string) =>
    sources.parts.readings.glance(context, async (reading) => {
      const { person, firstStream } = await storedPerson(sources.parts, customerId, reading);
      if (firstStream?.customerId !== customerId) return false;
      return (await evaluate(rule, new PersonFacts(sources, new PersonMembers(person.members), reading)))
        .holds;
    });
  let [sampled, matching, failed, share] = [0, 0, 0, 1];
  for await (const { customerIds, isLast } of samplePages(sources, context)) {
    const results = await inTurns(sources, customerIds, (id) => counts(id).catch(unlessDataFailure), context);
    sampled += results.length;
    matching += results.filter(Boolean).length;
    failed += results.filter((result) => result === undefined).length;
    share = isLast ? 1 : (customerHash('', customerIds.at(-1)!) + 1) / HASH_SPACE_SIZE;
  }
  const [customers, estimate] = [Math.round(sampled / share), Math.round(matching / share)];
  return { sampled, matching, customers, estimate, isExact: share === 1, failed };
}

export async function sampledStates(
  sources: FactSources,
  aggregate: Aggregate,
  context: CallContext,
): Promise<unknown[]> {
  const states: unknown[] = [];
  for await (const page of sampledStatePages(sources, aggregate, context)) states.push(...page);
  return states;
}

export async function* sampledStatePages(
  sources: FactSources,
  { type }: Aggregate,
  context: CallContext,
): AsyncIterable<unknown[]> {
  const stateOf = async (customerId: string) => {
    // During a rollout, an owner's state may still have a path that this node's model has lost.
    const found = await sources.parts.streams.calls.get(
      { customerId, aggregateType: type, needsOwnModel: true, consistency: 'linearizable', sessionToken: '' },
      context,
    );
    return found.status === 'found' ? parseJsonBytes(found.state) : undefined;
  };
  for await (const { customerIds } of samplePages(sources, context))
    yield await inTurns(sources, customerIds, (id) => stateOf(id).catch(unlessDataFailure), context);
}

async function* samplePages({ parts: { streams, clock } }: FactSources, context: CallContext) {
  const untilMs = clock.monotonicMs() + SEGMENT_LIMITS.previewMsMax;
  let pageToken = '';
  for (let count = 0; count < SEGMENT_LIMITS.sampledCustomersMax; count += PAGE_CUSTOMERS) {
    const request = { index: undefined, keys: {}, isDescending: false, limit: PAGE_CUSTOMERS, pageToken };
    const page = await streams.calls.find(request, context);
    pageToken = page.nextPageToken;
    yield { customerIds: page.customers.map(({ customerId }) => customerId), isLast: pageToken === '' };
    if (pageToken === '' || clock.monotonicMs() >= untilMs) return;
  }
}

/** An export leaves such a person out too. */
function unlessDataFailure(thrown: unknown): undefined {
  if (!isDataFailure(thrown)) throw thrown;
}
