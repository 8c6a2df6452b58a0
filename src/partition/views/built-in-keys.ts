/**
 * Shortcuts for the built-in indexes, which every store pays for. Their functions are our own, so they get only what
 * they read, and nothing has to be frozen or timed.
 */
import type { RecordedEvent } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { hasAuthorCode } from '../../core/model/built-in-versions.js';
import { parsedEvent } from '../../core/model/folded-event.js';
import { metadataOf } from '../../core/model/stored-json.js';
import type { Index, ProjectedEvent } from '../../core/model/view-types.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { type PlacedCommit, recordedEvent } from '../read/recorded-event.js';

/**
 * Returns a state with only the events that the indexes list. Undefined if they need the whole state, or the commits
 * may lack such an event.
 * @param commits of one stream, in order
 * @throws FOLD_FAILED, MODEL_OUTDATED
 */
export function stateOfListedEvents(
  aggregate: Aggregate,
  indexes: readonly Index[],
  commits: readonly PlacedCommit[],
): unknown {
  const builtIn = hasAuthorCode(aggregate) ? aggregate.hooks?.builtInPart : aggregate;
  if (builtIn === undefined || commits.length === 0) return undefined;
  if (!indexes.every(({ readsListedEventsOnly }) => readsListedEventsOnly)) return undefined;
  let state = builtIn.initial;
  let nextRevision = 0;
  for (const placed of commits) {
    const { events } = placed.commit;
    const followsGap = placed.firstRevision !== nextRevision;
    if (!followsGap) nextRevision += events.length;
    for (let at = 0; at < events.length; at++) {
      const { type } = events[at]!;
      if (!indexes.some(({ eventTypes }) => eventTypes.has(type))) continue;
      if (followsGap) return undefined;
      state = builtIn.fold(state, parsedEvent(recordedEvent(placed, at)));
    }
  }
  return state;
}

/** An event for the built-in indexes. Most of them read only its metadata, so its data is parsed on demand. */
export class UnparsedEvent implements ProjectedEvent {
  readonly aggregateType: string;
  readonly type: string;
  readonly version: number;
  readonly metadata: ProjectedEvent['metadata'];
  readonly customerId: string;
  readonly revision: number;
  readonly occurredAtMs: number;
  readonly isTimeGiven: boolean | undefined;
  readonly recordedAtMs: number;
  readonly isImported: boolean | undefined;
  /** No built-in index takes its keys from both an event and the state. */
  readonly state = undefined;
  /** The JSON of `data`. */
  readonly storedData: Uint8Array;
  #data: unknown;

  /** @param event in the newest version of its type */
  constructor(event: Omit<RecordedEvent, 'appendId'>) {
    this.aggregateType = event.aggregateType;
    this.type = event.type;
    this.version = event.version;
    this.metadata = metadataOf(event);
    this.customerId = event.customerId;
    this.revision = event.revision;
    this.occurredAtMs = event.occurredAtMs;
    this.isTimeGiven = event.isTimeGiven;
    this.recordedAtMs = event.recordedAtMs;
    this.isImported = event.isImported;
    this.storedData = event.data;
  }

  get data(): unknown {
    this.#data ??= parseJsonBytes(this.storedData);
    return this.#data;
  }
}
