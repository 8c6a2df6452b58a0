/**
 * Decides on the tags from dated lists and webhooks. Each list's latest statement says whether that list sets a tag. A
 * customer has the tag while any list or a program sets it. docs/reference/profiles.md states the rule.
 */
import type { FoldedEvent } from '../../model/aggregate.js';
import { UNDATED_AT_MS } from '../../undated-time.js';
import { eventFieldsOf } from '../event-fields.js';
import { type ProfileChange, type ProfileEvent, RESTATED } from './change.js';
import { hashedKey, isRedacted, type StatedTimes, type StoredProfile } from './facts.js';
import { LIST_FIELD } from './lists/list-row.js';
import { storedNumber } from './lists/shopify-ids.js';
import { listNameIn } from './lists/stored-list-name.js';
import { redactedAtMs } from './redaction-times.js';

export const TAG_EVENTS = ['tagged', 'untagged'];

/**
 * @limit shop Tags in one webhook, or in one row of a list. A webhook's further tags are left out, with the warning
 * `too-many-tags`. A list's row with more counts as undated for its tags.
 */
export const STATED_TAGS_MAX = 250;

/** The metadata field that marks a tag event as caused by a statement. `$profile` then has the tag's latest times. */
const STATED_AT_FIELD = 'statedAtMs';
/** `$profile` has this key if any statement has ever included the customer's tags. */
const TAGS_KEY = hashedKey('tags');
const NEVER = Number.NEGATIVE_INFINITY;

type Metadata = Readonly<Record<string, unknown>>;

export interface StatedTags {
  /**
   * How to read `names`.
   * - `all`: the list has these tags and no others.
   * - `some`: the list has at least these tags.
   * - `added`, `removed`: these tags changed at the statement's time.
   */
  readonly kind: 'all' | 'some' | 'added' | 'removed';
  readonly names: readonly string[];
  /** The metadata of the events. Its `list` and `customerNumber` say whose tags these are. */
  readonly metadata: Metadata;
  /** When the customer registered. A listed tag gets this time, because a list does not say when the tag was set. */
  readonly sinceMs?: number | undefined;
}

export interface TaggedProfile extends StoredProfile {
  /** The customer's events. Only `tagged` and `untagged` are needed. */
  readonly events: readonly (Pick<FoldedEvent, 'type' | 'data' | 'metadata' | 'occurredAtMs'> & {
    readonly appendId?: Uint8Array | string;
  })[];
}

/** A customer as one list knows them. Without a customer number, the profile at index `profileAt` identifies them. */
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
  /** The list and customer that the event came from. Undefined if a program has appended it. */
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

/**
 * Removes the mark that refers a tag event to `$profile`. A reader without that stream then goes by the event's own
 * time.
 */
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
    // Like a program's removal, a redaction holds until the tag is added again.
    const staysRedacted =
      redactedAtMs(profiles, { kind: 'tags', name: tag }) >= (stated.kind === 'added' ? asOfMs : 0);
    if (!isNew || staysRedacted || hasEvent || !after.statusIn(listing, tag).isSet)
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
    // Always write to `$profile` too. The model's rules skip a restated event only if the same write appends to
    // `$profile`.
    return { events, times: events.length === 0 ? {} : { [TAGS_KEY]: times[TAGS_KEY] ?? [null, 0] } };
  });
}

class TagHistory {
  readonly #profiles: readonly TaggedProfile[];
  /** The customer number in each list, for each profile. It fills in for exports of that list that lack numbers. */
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
            tag: String(eventFieldsOf(data).tag),
            isSet: type === 'tagged',
            occurredAtMs,
            metadata,
            profileAt,
            listing: this.listingOf(metadata, profileAt),
          })),
      )
      .sort((one, other) => one.occurredAtMs - other.occurredAtMs);
    this.#byTag = Map.groupBy(this.#events, ({ tag }) => tag);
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

  /** Returns the events about a tag from all of the person's profiles, oldest first. */
  eventsOf(tag: string): readonly TagEvent[] {
    return this.#byTag.get(tag) ?? [];
  }

  /** Returns the events that have set the tag since a program last removed it. */
  settersOf(tag: string): TagEvent[] {
    const events = this.eventsOf(tag);
    return events.slice(events.findLastIndex(isRemovalByProgram) + 1).filter(({ isSet }) => isSet);
  }

  /**
   * Returns whether a list currently sets a tag. In a tie, a removal beats listing the tag, and listing it beats
   * omitting it.
   */
  statusIn(listing: Listing, tag: string): { isSet: boolean; atMs: number; wasNamed: boolean } {
    // Undated lists and earlier releases write nothing to `$profile`, so take their times from their events.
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

  /** Returns the event that a profile needs if its stored events disagree with what the lists last said about a tag. */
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
    const { [LIST_FIELD]: list, customerNumber, localNumber } = cause.metadata;
    const metadata =
      stating && isSameListing(cause.listing, stating.listing)
        ? stating.metadata
        : { ...RESTATED, [LIST_FIELD]: list, customerNumber, localNumber, [STATED_AT_FIELD]: atMs };
    return [this.eventOf(tag, holder !== undefined, atMs, metadata)];
  }

  /** Creates a tag event. It is dated after the events that it overrides, or the fold would ignore it. */
  eventOf(tag: string, isSet: boolean, atMs: number, metadata: Metadata): ProfileEvent {
    const opposite = this.eventsOf(tag).findLast((event) => event.isSet !== isSet);
    const occurredAtMs = Math.max(atMs, (opposite?.occurredAtMs ?? NEVER) + 1);
    return { type: isSet ? 'tagged' : 'untagged', data: { tag }, occurredAtMs, metadata };
  }

  /**
   * Whether the source of a `tagged` event still sets the tag. If no statement names the tag, the list's last event
   * decides. That happens after a redaction, a stage's change, or when `$profile` has dropped the times.
   */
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
  const { name, source, repeat } = listNameIn(metadata);
  return name === undefined ? undefined : JSON.stringify([name, source, repeat]);
}

function exportDateOf({ metadata }: TagEvent): number | undefined {
  return listNameIn(metadata).asOfMs;
}

function isSameListing(one: Listing | undefined, other: Listing): boolean {
  if (one?.list !== other.list || one.number !== other.number) return false;
  return one.number !== undefined || one.profileAt === other.profileAt;
}

/** Whether a program has removed the tag. */
function isRemovalByProgram({ isSet, listing }: TagEvent): boolean {
  return !isSet && listing === undefined;
}
