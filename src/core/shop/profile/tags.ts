/**
 * Decides on the tags of dated lists and of webhooks. Each list has its own latest word on a tag, and a customer has the tag
 * while a list or a program has set it. docs/reference/profiles.md states the rule.
 */
import { groupBy } from '../../../lib/group-by.js';
import { UNDATED_AT_MS } from '../../../lib/undated.js';
import type { FoldedEvent } from '../../model/aggregate.js';
import { type ProfileChange, type ProfileEvent, RESTATED } from './change.js';
import { hashedKey, isRedacted, type StatedTimes, type StoredProfile } from './facts.js';
import { LIST_FIELD } from './lists/list-row.js';
import { storedNumber } from './lists/shopify-ids.js';

export const TAG_EVENTS = ['tagged', 'untagged'];

/** @limit write Tags in one statement. A webhook's further tags are left out, and a list's row with more counts as undated for its tags. */
export const STATED_TAGS_MAX = 250;

/** The metadata field of a tag's event that a statement has caused. The times of such tags are in `$profile`. */
const STATED_AT_FIELD = 'statedAtMs';
/** Its entry shows that a customer's tags were ever stated. */
const TAGS_KEY = hashedKey('tags');
const NEVER = Number.NEGATIVE_INFINITY;

type Metadata = Readonly<Record<string, unknown>>;

export interface StatedTags {
  /** `all`: the list has these tags and no others. `some`: it has at least these. The other two happened at the statement's time. */
  readonly kind: 'all' | 'some' | 'added' | 'removed';
  readonly names: readonly string[];
  /** The metadata of the events. Its `list` and `customerNumber` say whose tags these are. */
  readonly metadata: Metadata;
  /** The registration, which dates a tag that is only listed. */
  readonly sinceMs?: number | undefined;
}

export interface TaggedProfile extends StoredProfile {
  /** It needs only the events about tags. */
  readonly events: readonly Pick<FoldedEvent, 'type' | 'data' | 'metadata' | 'occurredAtMs'>[];
}

/** One customer of one list. Without a number, it is known only within the stream of one profile. */
interface Listing {
  readonly list: string;
  readonly number: unknown;
  readonly profileAt: number;
}

interface TagEvent {
  readonly tag: string;
  readonly isSet: boolean;
  readonly occurredAtMs: number;
  readonly metadata: Metadata;
  readonly profileAt: number;
  /** Undefined if a program has appended the event. */
  readonly listing: Listing | undefined;
}

export function hasTagEvents({ state }: StoredProfile): boolean {
  return (state?.tags?.length ?? 0) > 0 || state?.changedAtMs?.untagged !== undefined;
}

/** Whether a statement about one of a person's customers can matter to the tags of another. */
export function mayShareTags(profiles: readonly StoredProfile[]): boolean {
  const isStated = ({ times }: StoredProfile) => TAGS_KEY in times;
  return profiles.some(isStated) && profiles.filter((one) => isStated(one) || hasTagEvents(one)).length > 1;
}

export function isStatedTag({ metadata }: { readonly metadata: Metadata }): boolean {
  return STATED_AT_FIELD in metadata;
}

/** For a reader without `$profile`: the event then counts as its list's word, as those of earlier releases do. */
export function asUnstated<Event extends { readonly metadata: Metadata }>(event: Event): Event {
  const { [STATED_AT_FIELD]: _, ...metadata } = event.metadata;
  return { ...event, metadata };
}

/** Returns the change for the first of a person's profiles. `restatedTags` then finds the changes for the others. */
export function decideTags(
  profiles: readonly TaggedProfile[],
  stated: StatedTags,
  asOfMs: number,
): ProfileChange & { readonly outdated: readonly string[] } {
  const before = new TagHistory(profiles, stated.metadata);
  const listing = before.listingOf(stated.metadata, 0)!;
  const [own, ...others] = profiles as [TaggedProfile];
  const keys = [
    ...stated.names.map((tag) => keyOf(listing, stated.kind === 'removed' ? 'removed' : 'set', tag)),
    ...(stated.kind === 'all' ? [keyOf(listing, 'all')] : []),
    TAGS_KEY,
  ];
  const times: StatedTimes = Object.fromEntries(
    keys.filter((key) => asOfMs > (own.times[key]?.[1] ?? NEVER)).map((key) => [key, [null, asOfMs]]),
  );
  const after = new TagHistory([{ ...own, times: { ...own.times, ...times } }, ...others], stated.metadata);
  const tags = new Set([...stated.names, ...(stated.kind === 'all' ? after.tagsOf(listing) : [])]);
  const events = [...tags].flatMap((tag) => {
    const last = after.eventsOf(tag).at(-1);
    // A list goes on repeating a tag that a program has removed, so only a later addition brings it back.
    const wasRemovedByProgram = last !== undefined && isRemovalByProgram(last);
    const isNew = wasRemovedByProgram
      ? stated.kind === 'added' && asOfMs > last.occurredAtMs
      : // A tag that was listed before and has no event was redacted, or changed by a stage.
        !before.statusIn(listing, tag).isSet;
    const hasEvent = after.settersOf(tag).some((one) => isSameListing(one.listing, listing));
    const metadata = { ...stated.metadata, [STATED_AT_FIELD]: asOfMs };
    if (!isNew || hasEvent || !after.statusIn(listing, tag).isSet)
      return after.repairsOf(tag, 0, { listing, metadata });
    const isListed = stated.kind !== 'added' && last?.isSet !== false;
    const atMs = isListed ? (stated.sinceMs ?? UNDATED_AT_MS) : asOfMs;
    return [after.eventOf(tag, true, atMs, metadata)];
  });
  const hasLost = [...tags].some(
    (tag) => after.statusIn(listing, tag).isSet !== (stated.kind !== 'removed' && stated.names.includes(tag)),
  );
  return { events, times, outdated: hasLost ? ['tags'] : [] };
}

/** Returns the change that each of a person's profiles needs, so that the person's state has the right tags. */
export function restatedTags(profiles: readonly TaggedProfile[]): ProfileChange[] {
  const history = new TagHistory(profiles);
  return profiles.map(({ times }, at) => {
    const events = history.tags.flatMap((tag) => history.repairsOf(tag, at));
    // Rules let a restatement pass only if it writes to `$profile` too.
    return { events, times: events.length === 0 ? {} : { [TAGS_KEY]: times[TAGS_KEY] ?? [null, 0] } };
  });
}

class TagHistory {
  readonly #profiles: readonly TaggedProfile[];
  /** By profile and list. Some exports of a list have customer numbers and some do not. */
  readonly #numbers: Map<string | undefined, unknown>[];
  readonly #events: readonly TagEvent[];
  readonly #byTag: ReadonlyMap<string, TagEvent[]>;

  /** @param stating the metadata of a statement about the first profile */
  constructor(profiles: readonly TaggedProfile[], stating: Metadata = {}) {
    this.#profiles = profiles;
    this.#numbers = profiles.map(({ events }, at) => {
      const all = [...events.map(({ metadata }) => metadata), ...(at === 0 ? [stating] : [])];
      const numbered = all.filter((metadata) => storedNumber(metadata) !== undefined);
      return new Map(numbered.map((metadata) => [listOf(metadata), storedNumber(metadata)]));
    });
    this.#events = profiles
      .flatMap(({ events }, profileAt) =>
        events
          .filter(({ type }) => TAG_EVENTS.includes(type))
          .map(({ type, data, metadata, occurredAtMs }) => ({
            tag: String(Object(data).tag),
            isSet: type === 'tagged',
            occurredAtMs,
            metadata,
            profileAt,
            listing: this.listingOf(metadata, profileAt),
          })),
      )
      .sort((one, other) => one.occurredAtMs - other.occurredAtMs);
    this.#byTag = groupBy(this.#events, ({ tag }) => tag);
  }

  get tags(): string[] {
    return [...this.#byTag.keys()];
  }

  listingOf(metadata: Metadata, profileAt: number): Listing | undefined {
    const list = listOf(metadata);
    if (list === undefined) return undefined;
    return { list, number: storedNumber(metadata) ?? this.#numbers[profileAt]!.get(list), profileAt };
  }

  tagsOf(listing: Listing): string[] {
    return this.#events.filter((event) => isSameListing(event.listing, listing)).map(({ tag }) => tag);
  }

  /** Oldest first. */
  eventsOf(tag: string): readonly TagEvent[] {
    return this.#byTag.get(tag) ?? [];
  }

  /** Returns the events that have set the tag since a program last removed it. */
  settersOf(tag: string): TagEvent[] {
    const events = this.eventsOf(tag);
    return events.slice(events.findLastIndex(isRemovalByProgram) + 1).filter(({ isSet }) => isSet);
  }

  /** Returns a list's latest word on a tag. In a tie, a removal wins over a mention, and a mention over an omission. */
  statusIn(listing: Listing, tag: string): { isSet: boolean; atMs: number; wasNamed: boolean } {
    // Undated lists and earlier releases leave only events.
    const isUnstated = (event: TagEvent) => isSameListing(event.listing, listing) && !isStatedTag(event);
    const events = this.eventsOf(tag).filter(isUnstated);
    const timesOf = (isSet: boolean) =>
      events.filter((one) => one.isSet === isSet).map((one) => exportDateOf(one) ?? one.occurredAtMs);
    const setAtMs = Math.max(this.#statedAtMs(listing, 'set', tag), ...timesOf(true));
    const removedAtMs = Math.max(this.#statedAtMs(listing, 'removed', tag), ...timesOf(false));
    const exports = events.length > 0 ? [] : this.#events.filter(isUnstated);
    const listedAtMs = exports.reduce(
      (latestMs, event) => Math.max(latestMs, exportDateOf(event) ?? NEVER),
      this.#statedAtMs(listing, 'all'),
    );
    return {
      isSet: setAtMs > removedAtMs && setAtMs >= listedAtMs,
      atMs: Math.max(setAtMs, removedAtMs, listedAtMs),
      wasNamed: Math.max(setAtMs, removedAtMs) > NEVER,
    };
  }

  /** Returns the event that one profile needs if the stored events and the claims disagree. */
  repairsOf(
    tag: string,
    profileAt: number,
    stating?: { listing: Listing; metadata: Metadata },
  ): ProfileEvent[] {
    const events = this.eventsOf(tag);
    const holder = this.settersOf(tag).findLast((event) => this.#isInForce(event));
    const cause = holder ?? events.findLast((event) => event.profileAt === profileAt);
    if (cause?.profileAt !== profileAt) return [];
    const isRight = holder ? events.at(-1)!.isSet : !cause.isSet || this.#isInForce(cause);
    if (isRight) return [];
    if (cause.listing === undefined) return [this.eventOf(tag, true, cause.occurredAtMs, RESTATED)];
    const { atMs } = this.statusIn(cause.listing, tag);
    const { [LIST_FIELD]: list, customerNumber } = cause.metadata;
    const metadata =
      stating && isSameListing(cause.listing, stating.listing)
        ? stating.metadata
        : { ...RESTATED, [LIST_FIELD]: list, customerNumber, [STATED_AT_FIELD]: atMs };
    return [this.eventOf(tag, holder !== undefined, atMs, metadata)];
  }

  /** The new event is dated after the events that it overrides, or the fold would ignore it. */
  eventOf(tag: string, isSet: boolean, atMs: number, metadata: Metadata): ProfileEvent {
    const opposite = this.eventsOf(tag).findLast((event) => event.isSet !== isSet);
    const occurredAtMs = Math.max(atMs, (opposite?.occurredAtMs ?? NEVER) + 1);
    return { type: isSet ? 'tagged' : 'untagged', data: { tag }, occurredAtMs, metadata };
  }

  /** If no statement names a tag, it comes from a redaction or a stage, or its times are forgotten. Its last event then counts. */
  #isInForce({ listing, tag }: TagEvent): boolean {
    if (listing === undefined) return true;
    const { isSet, wasNamed } = this.statusIn(listing, tag);
    if (wasNamed && !isRedacted({ value: tag })) return isSet;
    return this.eventsOf(tag).findLast((event) => isSameListing(event.listing, listing))!.isSet;
  }

  #statedAtMs(listing: Listing, kind: TimeKind, tag?: string): number {
    const timesMs = this.#profiles.flatMap(({ times }, profileAt) => {
      const unnumbered = { ...listing, number: this.#numbers[profileAt]!.get(listing.list), profileAt };
      const keys = [
        ...(listing.number === undefined ? [] : [keyOf(listing, kind, tag)]),
        ...(isSameListing(unnumbered, listing) ? [keyOf({ ...listing, number: undefined }, kind, tag)] : []),
      ];
      return keys.map((key) => times[key]?.[1] ?? NEVER);
    });
    return Math.max(...timesMs);
  }
}

type TimeKind = 'set' | 'removed' | 'all';

function keyOf({ list, number }: Listing, kind: TimeKind, tag?: string): string {
  return hashedKey(JSON.stringify(['tags', list, number, kind, tag]));
}

function listOf(metadata: Metadata): string | undefined {
  const { name, source, repeat } = Object(metadata[LIST_FIELD]);
  return name === undefined ? undefined : JSON.stringify([name, source, repeat]);
}

function exportDateOf({ metadata }: TagEvent): number | undefined {
  return Object(metadata[LIST_FIELD]).asOfMs;
}

function isSameListing(one: Listing | undefined, other: Listing): boolean {
  if (one?.list !== other.list || one.number !== other.number) return false;
  return one.number !== undefined || one.profileAt === other.profileAt;
}

/** Whether a program has removed the tag. */
function isRemovalByProgram({ isSet, listing }: TagEvent): boolean {
  return !isSet && listing === undefined;
}
