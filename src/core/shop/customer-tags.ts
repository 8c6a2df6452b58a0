import type { FoldedEvent } from '../model/aggregate.js';
import { isOutdated } from '../model/is-outdated.js';
import { ownField, withoutOldest } from '../model/label-maps.js';
import { CUSTOMER_STATE_LIMITS, type CustomerState, changed, withLeftOut } from './customer-state.js';

interface TagEvent extends FoldedEvent {
  readonly data: { readonly tag: string };
}

const { tagsMax, removedTagsMax, tagTimesMax } = CUSTOMER_STATE_LIMITS;

/** A tag that is already set keeps its position. */
export function tagged(state: CustomerState, event: TagEvent): CustomerState {
  const { tag } = event.data;
  const { tags: times = [], untagged } = state.changedAtMs;
  if (untagged !== undefined && isOutdated(event, ownField(untagged, tag))) return state;
  if (state.tags.length >= tagsMax && !state.tags.includes(tag))
    return withLeftOut(state, 'tags', event.occurredAtMs);
  const knownAtMs = times[state.tags.indexOf(tag)] ?? [];
  // Remember each time at which the tag was set: an older event may still arrive that removes the tag between two of
  // them.
  const setAtMs = knownAtMs.toSpliced(placeOf(event, knownAtMs), 0, event.occurredAtMs);
  // If there are too many, drop the second. Keep the first time, which orders the tags, and the last, which decides
  // whether the tag is still set.
  return withTag(state, event, setAtMs.length > tagTimesMax ? setAtMs.toSpliced(1, 1) : setAtMs);
}

export function untagged(state: CustomerState, event: TagEvent): CustomerState {
  const { tag } = event.data;
  const { tags: times = [], untagged = {} } = state.changedAtMs;
  if (isOutdated(event, ownField(untagged, tag))) return state;
  const setAgainAtMs = (times[state.tags.indexOf(tag)] ?? []).filter((atMs) => isOutdated(event, atMs));
  const next = withTag(state, event, setAgainAtMs);
  const all = { ...untagged, [tag]: event.occurredAtMs };
  return changed(next, {
    changedAtMs: { ...next.changedAtMs, untagged: withoutOldest(all, removedTagsMax, (atMs) => atMs) },
  });
}

/** @param setAtMs the times at which the event's tag was set; empty removes the tag */
function withTag(state: CustomerState, event: TagEvent, setAtMs: readonly number[]): CustomerState {
  const { tag } = event.data;
  const { tags: knownTimes = [], ...otherTimes } = state.changedAtMs;
  const at = state.tags.indexOf(tag);
  let tags = at < 0 ? state.tags : state.tags.toSpliced(at, 1);
  let times = at < 0 ? knownTimes : knownTimes.toSpliced(at, 1);
  const sinceMs = setAtMs[0];
  if (sinceMs !== undefined) {
    const firstTimes = times.map(([firstMs]) => firstMs!);
    const staysThere = at >= 0 && knownTimes[at]![0] === sinceMs;
    const place = staysThere ? at : placeOf({ ...event, occurredAtMs: sinceMs }, firstTimes);
    tags = tags.toSpliced(place, 0, tag);
    times = times.toSpliced(place, 0, setAtMs);
  }
  return changed(state, {
    tags,
    changedAtMs: times.length > 0 ? { ...otherTimes, tags: times } : otherTimes,
  });
}

/** Returns the position of an event among these times, which are sorted oldest first. */
function placeOf(event: FoldedEvent, timesMs: readonly number[]): number {
  let place = timesMs.length;
  while (place > 0 && isOutdated(event, timesMs[place - 1])) place--;
  return place;
}
