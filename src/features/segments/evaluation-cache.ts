/** Remembers that a person's stored memberships are right, so that most events cost a check instead of an evaluation. */
import { segmentEvents } from '../../core/model/segment-events.js';
import type { Derivation, Reading } from '../base/reading/reading.js';
import type { Readings } from '../base/reading/readings.js';
import type { Dependency } from '../base/reading/result-cache.js';
import { type KnownVerdict, standsAt, VERDICT_BYTES, withEvents } from './cached-verdicts.js';
import type { Definitions } from './definitions.js';
import { isDataFailure } from './person-facts.js';
import type { LeafPredicate } from './predicate.js';

/** Roughly the memory of a customer in a cached evaluation. */
const CUSTOMER_BYTES = 100;

/** The result of an evaluation. It is cached with the heads of the links and the facts that it was derived from. */
export interface CachedEvaluation {
  readonly definitions: Definitions;
  /** The customer whose partition evaluates the person. */
  readonly homeId: string;
  /** By customer: the revision of `$segments` after the evaluation's appends. The first customer names the person. */
  readonly revisions: ReadonlyMap<string, number | undefined>;
  /** The single conditions that have decided the segments. */
  readonly verdicts: ReadonlyMap<LeafPredicate, KnownVerdict>;
  /** The stored time of the next evaluation. */
  readonly dueAtMs: number;
  /** The latest evaluation or check began at this tick. */
  checkedAtTick: number;
}

/** Returns the id that the customer's person had in its last evaluation on this node. Without one, it is the customer's. */
export function lastPersonIdOf({ cache }: Readings, customerId: string): string {
  return (cache.get(personKey(customerId))?.value as string | undefined) ?? customerId;
}

/** Returns the last evaluation of the customer's person on this node. It may be out of date. */
export function lastEvaluationOf(readings: Readings, customerId: string): CachedEvaluation | undefined {
  const key = evaluationKey(lastPersonIdOf(readings, customerId));
  return readings.cache.get(key)?.value as CachedEvaluation | undefined;
}

/** Whether an evaluation or a check of the customer's person has begun after the tick, and has succeeded. */
export function wasEvaluatedAfter(readings: Readings, customerId: string, tick: number): boolean {
  const cachedEvaluation = lastEvaluationOf(readings, customerId);
  return (
    cachedEvaluation !== undefined &&
    cachedEvaluation.checkedAtTick > tick &&
    cachedEvaluation.revisions.has(customerId)
  );
}

/**
 * Returns the person's cached evaluation if it is still valid for this reading. Returns undefined if a new evaluation
 * could change something.
 */
export async function validEvaluation(
  readings: Readings,
  customerId: string,
  { definitions, nowMs }: { definitions: Definitions; nowMs: number },
  reading: Reading,
): Promise<CachedEvaluation | undefined> {
  const how: Derivation<CachedEvaluation> = {
    key: evaluationKey(lastPersonIdOf(readings, customerId)),
    bytesOf,
    fits: (one) => one.definitions === definitions && one.revisions.has(customerId) && isInTime(one, nowMs),
    growth: {
      aggregateTypes: definitions.additiveTypes,
      add(cachedEvaluation, events) {
        const verdicts = new Map<LeafPredicate, KnownVerdict>();
        for (const [leaf, earlier] of cachedEvaluation.verdicts) {
          const known = withEvents(leaf, earlier, events, nowMs);
          if (known === undefined) return undefined;
          verdicts.set(leaf, known);
        }
        return { ...cachedEvaluation, verdicts };
      },
    },
  };
  let cachedEvaluation: CachedEvaluation | undefined;
  try {
    cachedEvaluation = await reading.part().cached(how);
  } catch (thrown) {
    // Treat a failure in the person's data as a cache miss. The full evaluation then records it.
    if (!isDataFailure(thrown)) throw thrown;
  }
  for (const [linkedId, revision] of cachedEvaluation?.revisions ?? [])
    if ((await reading.head(linkedId, segmentEvents.type))?.lastRevision !== revision) return undefined;
  return cachedEvaluation;
}

/** @param dependencies the person's links and the streams of the verdicts, but not `$segments` */
export function cacheEvaluation(
  { cache }: Readings,
  cachedEvaluation: CachedEvaluation,
  dependencies: readonly Dependency[],
): void {
  const [personId = '', ...otherIds] = cachedEvaluation.revisions.keys();
  cache.set(evaluationKey(personId), { value: cachedEvaluation, dependencies }, bytesOf(cachedEvaluation));
  cache.delete(personKey(personId));
  for (const id of otherIds) cache.set(personKey(id), { value: personId, dependencies: [] }, 0);
}

function isInTime({ dueAtMs, verdicts }: CachedEvaluation, nowMs: number): boolean {
  for (const known of verdicts.values()) if (!standsAt(known, nowMs)) return false;
  return nowMs < dueAtMs;
}

function bytesOf({ revisions, verdicts }: CachedEvaluation): number {
  return revisions.size * CUSTOMER_BYTES + verdicts.size * VERDICT_BYTES;
}

const evaluationKey = (personId: string) => `settlement ${personId}`;
const personKey = (customerId: string) => `settled with ${customerId}`;
