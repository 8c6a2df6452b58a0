import { isDeepStrictEqual } from 'node:util';
import type { RecordedEvent } from '../../client/types.js';
import { CUSTOMER } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import {
  type DestinationChoices,
  excludesDestination,
  excludesSomeDestination,
  NO_CHOICES,
  refusesCategory,
  refusesSomeCategory,
  storedChoices,
} from '../../core/shop/destination-choices.js';
import { PROFILE_TYPES } from '../../core/shop/profile/lists/list-history.js';
import type { ForwardParts, ForwardSettings } from './forward-dependencies.js';

/** Earlier events that are searched for the cause of an event that Ringfold has added. Past this limit, it is sent. */
const CAUSE_DISTANCE_MAX = 32;
/** Earlier events that are searched for the original of a restated value. Past this limit, it is sent. */
const ORIGINAL_DISTANCE_MAX = 1000;
/** These warnings describe a lasting state, so they are repeated rarely. */
const WARNING_INTERVAL_MS = 60 * 60_000;
/** Consents and tags are not among these, because no tracked message changes them. */
const ADDED_TYPES = [...PROFILE_TYPES, 'traits-changed'];

/** Skips the events of tracked messages that exclude the receiver, and warns if it cannot tell. */
export class DestinationFilter {
  readonly #parts: ForwardParts;
  readonly #settings: ForwardSettings;
  #skippedCount = 0;

  /** @throws INVALID_ARGUMENT if a mask hides the choices that the forwarder is to obey */
  static async open(parts: ForwardParts, settings: ForwardSettings): Promise<DestinationFilter> {
    const filter = new DestinationFilter(parts, settings);
    if (settings.aggregates.includes(CUSTOMER)) await filter.#refuseMask(CUSTOMER);
    return filter;
  }

  private constructor(parts: ForwardParts, settings: ForwardSettings) {
    this.#parts = parts;
    this.#settings = settings;
  }

  /** @throws INVALID_ARGUMENT if a mask hides the event's choices, or the cluster's error */
  async allows(event: RecordedEvent): Promise<boolean> {
    const originals = isRestatedProfile(event) ? await this.#originalsOf(event) : [event];
    for (const original of originals) if (!this.#obey(await this.#choicesOf(original))) return false;
    return true;
  }

  /** Returns whether the choices allow the receiver. */
  #obey(choices: DestinationChoices): boolean {
    const { destination, categories } = this.#settings;
    if (choices === NO_CHOICES) return true;
    const excluding =
      destination !== undefined && excludesDestination(choices, destination)
        ? destination
        : categories.find((category) => refusesCategory(choices, category));
    if (excluding !== undefined) {
      // A misspelt name or category would otherwise skip everything in silence.
      const count = ++this.#skippedCount;
      this.#warn('skip', `a tracked message does not allow '${excluding}', and is skipped (${count} so far)`);
      return false;
    }
    if (destination === undefined && excludesSomeDestination(choices))
      this.#warn(
        'destination',
        "a tracked message excludes destinations in its integrations, and is sent anyway. To obey that, give the receiver's name with --destination",
      );
    if (categories.length === 0 && refusesSomeCategory(choices))
      this.#warn(
        'category',
        "a tracked message refuses consent categories, and is sent anyway. To obey that, give the receiver's category with --category",
      );
    return true;
  }

  #warn(topic: 'skip' | 'destination' | 'category', text: string): void {
    this.#parts.log.warn(topic, text, WARNING_INTERVAL_MS);
  }

  async #choicesOf(event: RecordedEvent): Promise<DestinationChoices> {
    const { aggregate, type, metadata, actor } = event;
    if (metadata.source !== undefined || !actor?.startsWith('write-key:')) return storedChoices(metadata);
    // The account may have been masked since the start, or a model's own `activity` may mask all metadata.
    await this.#refuseMask(aggregate);
    return aggregate === CUSTOMER && ADDED_TYPES.includes(type)
      ? await this.#choicesOfCause(event)
      : NO_CHOICES;
  }

  /**
   * Ringfold adds some profile events without a source, such as the address of a guest after the guest's order. They
   * follow the last event that has a source.
   */
  async #choicesOfCause({ customerId, aggregate, revision }: RecordedEvent): Promise<DestinationChoices> {
    const { client, callOptions } = this.#parts;
    const range = { direction: 'backwards', fromRevision: revision, limit: CAUSE_DISTANCE_MAX + 1 } as const;
    for await (const { metadata } of client.read(customerId, { ...callOptions, aggregate, ...range }))
      if (metadata.source !== undefined) return storedChoices(metadata);
    return NO_CHOICES;
  }

  /** Returns the events that stated the values of a restated event. Other messages may have come since. */
  async #originalsOf(restated: RecordedEvent): Promise<RecordedEvent[]> {
    const { client, callOptions } = this.#parts;
    const { customerId, aggregate, revision } = restated;
    const range = {
      direction: 'backwards',
      fromRevision: revision,
      limit: ORIGINAL_DISTANCE_MAX + 1,
    } as const;
    const wanted = valuesIn(restated);
    const originals = new Map<string, RecordedEvent>();
    for await (const event of client.read(customerId, { ...callOptions, aggregate, ...range })) {
      if (!ADDED_TYPES.includes(event.type) || event.metadata.restated === true) continue;
      for (const [path, value] of valuesIn(event)) {
        if (!wanted.has(path)) continue;
        // The state may have the value in another form. Then the field's latest event counts.
        const isSame = isDeepStrictEqual(value, wanted.get(path));
        if (isSame || !originals.has(path)) originals.set(path, event);
        if (isSame) wanted.delete(path);
      }
      if (wanted.size === 0) break;
    }
    return [...new Set(originals.values())];
  }

  /** Call it for an aggregate whose metadata a masked account cannot see. */
  async #refuseMask(aggregate: string): Promise<void> {
    const { client, callOptions } = this.#parts;
    const { destination, categories } = this.#settings;
    if (destination === undefined && categories.length === 0) return;
    if ((await client.readableModel(callOptions)).masked)
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `a mask hides which destinations an event of '${aggregate}' allows: --destination and --category need an unmasked account for it`,
      );
  }
}

function isRestatedProfile({ aggregate, type, metadata }: RecordedEvent): boolean {
  return aggregate === CUSTOMER && metadata.restated === true && ADDED_TYPES.includes(type);
}

/** Returns the contact fields and traits in a profile event, by their paths. */
function valuesIn({ data }: RecordedEvent): Map<string, unknown> {
  const { traits, ...contact } = Object(data);
  const ofTraits = Object.entries(Object(traits)).map(([name, value]) => [`traits.${name}`, value] as const);
  return new Map([...Object.entries(contact), ...ofTraits]);
}
