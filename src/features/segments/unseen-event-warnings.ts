/** `activity` takes events of any name, so only the stored data can show that a condition has misspelt one. */

import type { Aggregate } from '../../core/model/aggregate.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import type { ActivityState } from '../../core/shop/activity.js';
import { shorten } from '../../lib/text/shorten.js';
import { similarName } from '../../lib/text/similar-name.js';
import { activityTypeOf } from './activity-type-overflow.js';
import { type LeafPredicate, leavesOf, type Predicate } from './predicate.js';

const SHOWN_NAME_LENGTH_MAX = 128;

/** Returns a warning for each event that the predicate names and no sampled customer has. A rare event may still exist. */
export async function unseenEventWarnings(
  predicate: Predicate,
  sampleOf: (aggregate: Aggregate) => AsyncIterable<readonly unknown[]>,
): Promise<string[]> {
  let unseen = leavesOf(predicate).flatMap((leaf) => {
    const type = uncheckedTypeOf(leaf);
    return type === undefined ? [] : { leaf, type };
  });
  if (unseen.length === 0) return [];
  const seen = new Set<string>();
  for await (const states of sampleOf(unseen[0]!.leaf.aggregate)) {
    for (const state of states)
      for (const type of Object.keys((state as ActivityState | undefined)?.types ?? {})) seen.add(type);
    unseen = unseen.filter(({ type }) => !seen.has(type));
    if (unseen.length === 0) break;
  }
  return unseen.map(({ leaf, type }) => {
    const meant = similarName(type, seen);
    const advice = meant === undefined ? 'Check its name' : `Did you mean '${meant}'?`;
    return `${leaf.place}: no sampled customer has the event '${shorten(type, SHOWN_NAME_LENGTH_MAX)}'. ${advice}`;
  });
}

/**
 * Returns the `activity` event type that the condition names. It needs the built-in aggregate, because only that state
 * lists the types of its events.
 */
function uncheckedTypeOf(leaf: LeafPredicate): string | undefined {
  if (leaf.kind === 'state') return activityTypeOf(leaf);
  const { aggregate } = leaf;
  return leaf.kind === 'did' && aggregate.type === ACTIVITY && hasBuiltInFields(aggregate)
    ? leaf.type
    : undefined;
}
