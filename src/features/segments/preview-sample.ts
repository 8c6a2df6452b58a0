/** Customers are listed in the order of their hashes, so the first ones are a random sample. */

import type { ResponseOf } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { customerHash, HASH_SPACE_SIZE } from '../../core/hash.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { SAMPLED_CUSTOMERS_MAX } from '../../core/shop/segments.js';
import { batchesOf } from '../../lib/async/batches.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { withFacts } from '../base/reading/missing-fact.js';
import { LinkedCustomers, storedPerson } from '../person-reads/person-reading.js';
import { evaluate } from './evaluate.js';
import { SEGMENT_LIMITS } from './limits.js';
import { type FactSources, isDataFailure } from './person-facts.js';
import type { Predicate } from './predicate.js';
import { ReadingFacts } from './reading-facts.js';

const BATCH_CUSTOMERS = 200;
/** Persons that one call evaluates at once. Other calls get their turn in between. */
const AT_ONCE = 16;

export async function inTimeSlices<Item, Result>(
  { services }: FactSources,
  items: readonly Item[],
  step: (item: Item) => Promise<Result>,
  context: CallContext,
): Promise<Result[]> {
  const slices = new TimeSlice(services.clock, 'segmentFacts', context);
  const results: Result[] = [];
  for (const batch of batchesOf(items, AT_ONCE)) {
    if (slices.isOver) await slices.next();
    results.push(...(await slices.map(batch, step)));
  }
  return results;
}

export async function preview(
  sources: FactSources,
  predicate: Predicate,
  context: CallContext,
): Promise<ResponseOf<'previewSegment'>> {
  // A person counts under its first customer that has events, so its chance to be sampled is that of one customer.
  const counts = (customerId: string) =>
    sources.services.readings.glance(context, async (reading) => {
      const { person, firstStream } = await storedPerson(sources.services, customerId, reading);
      if (firstStream?.customerId !== customerId) return false;
      const facts = new ReadingFacts(sources, new LinkedCustomers(person.customers), reading);
      return await withFacts(() => evaluate(predicate, facts).holds);
    });
  const { clock } = sources.services;
  const startMs = clock.monotonicMs();
  const { customerIds, isEverybody } = await drawSample(sources, context);
  // If the sample has every customer, allow half of the call's time for an exact count. The other half is for finishing
  // the last batch.
  const exactMs = isEverybody ? (context.deadlineMs - startMs) / 2 : 0;
  const results: (boolean | undefined)[] = [];
  for (const batch of batchesUntil(
    clock,
    customerIds,
    startMs + Math.max(SEGMENT_LIMITS.previewMsMax, exactMs),
  ))
    results.push(
      ...(await inTimeSlices(sources, batch, (id) => counts(id).catch(unlessDataFailure), context)),
    );
  const sampled = results.length;
  const matching = results.filter(Boolean).length;
  const failed = results.filter((result) => result === undefined).length;
  const isExact = isEverybody && sampled === customerIds.length;
  const scale = isExact
    ? 1
    : isEverybody
      ? customerIds.length / sampled
      : HASH_SPACE_SIZE / (customerHash('', customerIds[sampled - 1]!) + 1);
  const [customers, estimate] = [Math.round(sampled * scale), Math.round(matching * scale)];
  return { sampled, matching, customers, estimate, isExact, failed };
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
    // Ask for this node's model: during a rollout, the owner's state may still have a path that this model has lost.
    const found = await sources.services.streams.calls.get(
      { customerId, aggregateType: type, needsOwnModel: true, consistency: 'linearizable', sessionToken: '' },
      context,
    );
    return found.status === 'found' ? parseJsonBytes(found.state) : undefined;
  };
  const { clock } = sources.services;
  const untilMs = clock.monotonicMs() + SEGMENT_LIMITS.previewMsMax;
  for (const batch of batchesUntil(clock, (await drawSample(sources, context)).customerIds, untilMs))
    yield await inTimeSlices(sources, batch, (id) => stateOf(id).catch(unlessDataFailure), context);
}

async function drawSample({ services: { streams } }: FactSources, context: CallContext) {
  const customerIds: string[] = [];
  let pageToken = '';
  do {
    // A full page may have a token although nobody follows, so only one more customer proves that there are more.
    const limit = Math.min(SAMPLED_CUSTOMERS_MAX + 1 - customerIds.length, LIMITS.pageItemsMax);
    const page = await streams.calls.find(
      { index: undefined, keys: {}, isDescending: false, limit, pageToken },
      context,
    );
    customerIds.push(...page.customers.map(({ customerId }) => customerId));
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && customerIds.length <= SAMPLED_CUSTOMERS_MAX);
  return {
    customerIds: customerIds.slice(0, SAMPLED_CUSTOMERS_MAX),
    isEverybody: customerIds.length <= SAMPLED_CUSTOMERS_MAX,
  };
}

/** Yields batches of ids until the time is up, but always the first one. */
function* batchesUntil(clock: Clock, customerIds: readonly string[], untilMs: number) {
  for (const batch of batchesOf(customerIds, BATCH_CUSTOMERS)) {
    yield batch;
    if (clock.monotonicMs() >= untilMs) return;
  }
}

/** Ignores a failure in one person's data. The sample leaves that person out, as an export does. */
function unlessDataFailure(thrown: unknown): undefined {
  if (!isDataFailure(thrown)) throw thrown;
}
