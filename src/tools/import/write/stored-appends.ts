import type { NewEvent, RestoreOutcome } from '../../../client/types.js';
import type { CustomerHistory, RecordedEvent } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import { LIMITS } from '../../../core/limits.js';
import { parseJsonBytes } from '../../../lib/bytes.js';
import { uuidText } from '../../../lib/uuid.js';
import { BadLine } from '../../../sources/bad-line.js';
import { parseHistoryLine } from '../../histories/history-lines.js';
import type { Fate, Fates } from '../fate.js';
import type { ImportedAppend, NumberedAppend } from '../imported-append.js';
import type { GuardedWrites } from './guarded-writes.js';

/** Parses an export line. Returns undefined for any other line. @throws BadLine */
export function storedAppend(text: string): ImportedAppend | undefined {
  const stored = parseHistoryLine(text);
  if (stored === undefined) return undefined;
  checkVersions(stored);
  const [event] = stored.events;
  return {
    customerId: stored.customerId,
    aggregate: event?.aggregateType ?? '',
    appendId: event === undefined ? '' : uuidText(event.appendId),
    events: stored.events.map(newEventOf),
    isNamed: true,
    exportedRevision: event?.revision,
    stored,
    sizeBytes: text.length,
  };
}

/** The node checks this too, but a number beyond 2^53 would make the whole request undecodable. */
function checkVersions({ values = [], knownAppends = [] }: CustomerHistory): void {
  const versions = [
    ...values.map(({ version }) => version),
    ...knownAppends.map(({ valueVersion }) => valueVersion),
  ];
  const tooHigh = versions.find((version) => version > LIMITS.restoredVersionMax);
  if (tooHigh !== undefined)
    throw new BadLine(
      `${tooHigh} is no version of a value: use one up to ${LIMITS.restoredVersionMax}, or 0 for a new one`,
    );
}

/** Used if the cluster cannot restore histories yet, or if the event is to be appended again. */
function newEventOf({ type, version, data, metadata, occurredAtMs }: RecordedEvent): NewEvent {
  const event: NewEvent = {
    type,
    version,
    data: parseJsonBytes(data),
    occurredAt: new Date(occurredAtMs),
  };
  if (metadata.length > 0) event.metadata = parseJsonBytes(metadata);
  return event;
}

/** Restores export lines unchanged, if the cluster can. */
export class StoredAppends {
  readonly #writes: GuardedWrites;
  /** Becomes false once an answer shows that the cluster cannot restore histories. */
  #isUnderstood = true;

  constructor(writes: GuardedWrites) {
    this.#writes = writes;
  }

  /** Returns the outcomes of the lines that were restored or refused. The caller appends the others. */
  async restore(batch: readonly NumberedAppend[]): Promise<Fates> {
    const fates: Fates = new Map();
    const stored = batch.filter((append) => append.stored !== undefined);
    if (stored.length === 0) return fates;
    const outcomes = this.#isUnderstood ? await this.#writes.restore(stored) : [];
    for (const [at, append] of stored.entries()) {
      const outcome = outcomes[at];
      // There is no fallback to an append for a value, or for an event whose predecessors survive only as a state.
      const { values, events } = append.stored!;
      const isLone = values !== undefined || events.some(({ stateBefore }) => stateBefore !== undefined);
      if (outcome === undefined || (isTooNew(outcome) && !isLone)) this.#isUnderstood = false;
      else fates.set(append, fateOf(outcome));
    }
    return fates;
  }
}

/** The cluster cannot restore histories at all, because `ringfold upgrade` has not been run yet. */
function isTooNew(outcome: RestoreOutcome): boolean {
  return (
    outcome instanceof RingfoldError &&
    Number(outcome.details.neededFeatureLevel) === FEATURE_LEVELS.restoredHistories
  );
}

function fateOf(outcome: RestoreOutcome): Fate {
  if (outcome instanceof RingfoldError) return outcome;
  if (outcome.removedEvents + outcome.removedValues > 0) return 'removed';
  return outcome.repeatedEvents + outcome.repeatedValues > 0 ? 'repeated' : 'written';
}
