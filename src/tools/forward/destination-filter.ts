import { isDeepStrictEqual } from 'node:util';
import type { RecordedEvent } from '../../client/types.js';
import { CUSTOMER } from '../../core/access/caller.js';
import { undecidedReason } from '../../core/forwarder-state.js';
import {
  type DestinationChoices,
  excludesDestination,
  NO_CHOICES,
  refusedCategories,
  refusedDestinations,
  refusesCategory,
  storedChoices,
} from '../../core/shop/destination-choices.js';
import { PROFILE_TYPES } from '../../core/shop/profile/lists/list-history.js';
import type { ForwardParts, ForwardSettings } from './forward-dependencies.js';

/** Earlier events that are searched for the cause of an event that Ringfold has added. Past this limit, it is sent. */
const CAUSE_DISTANCE_MAX = 32;
/** Earlier events that are searched for the original of a restated value. Past this limit, it is sent. */
const ORIGINAL_DISTANCE_MAX = 1000;
/** Skipping is a lasting state, so its warning is repeated rarely. */
const WARNING_INTERVAL_MS = 60 * 60_000;
/** Consents and tags are not among these, because no tracked message changes them. */
const ADDED_TYPES = [...PROFILE_TYPES, 'traits-changed'];

/** Skips the events of tracked messages that exclude the receiver, and holds an event back if it cannot tell. */
export class DestinationFilter {
  readonly #parts: ForwardParts;
  readonly #settings: ForwardSettings;
  #skippedCount = 0;

  constructor(parts: ForwardParts, settings: ForwardSettings) {
    this.#parts = parts;
    this.#settings = settings;
  }

  /** @throws an error that names the options which would decide, or the cluster's error */
  async allows(event: RecordedEvent): Promise<boolean> {
    const originals = isRestatedProfile(event) ? await this.#originalsOf(event) : [event];
    const all: DestinationChoices[] = [];
    for (const original of originals) all.push(await this.#choicesOf(original));
    const refused = all.map((choices) => this.#refusedBy(choices)).find((what) => what !== undefined);
    if (refused !== undefined) {
      // A misspelt name or category would otherwise skip everything in silence.
      const text = `a tracked message does not allow ${refused}, and is skipped (${++this.#skippedCount} so far)`;
      this.#parts.log.warn('skip', text, WARNING_INTERVAL_MS);
      return false;
    }
    const { destination, categories } = this.#settings;
    const needed: ('--destination' | '--category')[] = [];
    if (destination === undefined && all.map(refusedDestinations).includes('some'))
      needed.push('--destination');
    if (categories === undefined && all.map(refusedCategories).includes('some')) needed.push('--category');
    if (needed.length > 0) throw new Error(undecidedReason(needed));
    return true;
  }

  /** Returns what the choices refuse, in words, if that certainly includes the receiver. */
  #refusedBy(choices: DestinationChoices): string | undefined {
    const { destination, categories } = this.#settings;
    if (destination !== undefined && excludesDestination(choices, destination)) return `'${destination}'`;
    if (refusedDestinations(choices) === 'all') return 'any destination';
    if (categories === undefined) return refusedCategories(choices) === 'all' ? 'any category' : undefined;
    const category = categories.find((one) => refusesCategory(choices, one));
    return category && `'${category}'`;
  }

  async #choicesOf(event: RecordedEvent): Promise<DestinationChoices> {
    const { aggregate, type, metadata, actor } = event;
    const isAdded =
      metadata.source === undefined &&
      actor?.startsWith('write-key:') &&
      aggregate === CUSTOMER &&
      ADDED_TYPES.includes(type);
    return isAdded ? await this.#choicesOfCause(event) : storedChoices(metadata);
  }

  /**
   * Ringfold adds some profile events without a source, such as the address of a guest after the guest's order. They
   * follow the write key's last event that has a source. A mask hides a webhook's source, so another key's events must
   * not count.
   */
  async #choicesOfCause(added: RecordedEvent): Promise<DestinationChoices> {
    const { client, callOptions } = this.#parts;
    const { customerId, aggregate, revision } = added;
    const range = { direction: 'backwards', fromRevision: revision, limit: CAUSE_DISTANCE_MAX + 1 } as const;
    for await (const { metadata, actor } of client.read(customerId, { ...callOptions, aggregate, ...range }))
      if (metadata.source !== undefined && actor === added.actor) return storedChoices(metadata);
    return NO_CHOICES;
  }

  /**
   * Returns the events that stated the values of a restated event. Other messages may have come since. If a mask hides
   * the values, any earlier profile event may have stated them.
   */
  async #originalsOf(restated: RecordedEvent): Promise<RecordedEvent[]> {
    const { client, callOptions } = this.#parts;
    const { customerId, aggregate, revision } = restated;
    const range = {
      direction: 'backwards',
      fromRevision: revision,
      limit: ORIGINAL_DISTANCE_MAX + 1,
    } as const;
    const wanted = valuesIn(restated);
    const isMasked = wanted.size === 0;
    const originals = new Map<string, RecordedEvent>();
    for await (const event of client.read(customerId, { ...callOptions, aggregate, ...range })) {
      if (!ADDED_TYPES.includes(event.type) || event.metadata.restated === true) continue;
      if (isMasked) originals.set(String(event.revision), event);
      for (const [path, value] of valuesIn(event)) {
        if (!wanted.has(path)) continue;
        // The state may have the value in another form. Then the field's latest event counts.
        const isSame = isDeepStrictEqual(value, wanted.get(path));
        if (isSame || !originals.has(path)) originals.set(path, event);
        if (isSame) wanted.delete(path);
      }
      if (!isMasked && wanted.size === 0) break;
    }
    return [...new Set(originals.values())];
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
