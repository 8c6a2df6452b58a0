import type { AppendItem, CallOptions, NewEvent } from '../../../client/types.js';
import { CORRECTED_TO_FIELD } from '../../../core/check-names.js';
import { RingfoldError } from '../../../core/errors.js';
import { followingId } from '../append-ids.js';
import type { ImportStore } from '../import-store.js';
import type { ImportedAppend, NumberedAppend } from '../imported-append.js';
import { firstRevisionOf } from '../imported-append.js';
import { isNotRetained } from '../truncated-events.js';
import type { GuardedWrites } from '../write/guarded-writes.js';
import { type EventContent, withoutItems } from './event-difference.js';

/** The latest stored version of a line that has a key. */
export interface StoredVersion {
  /** The content of its events, including corrections. */
  readonly contents: readonly EventContent[];
  readonly corrections: number;
}

/**
 * Corrections of one event by `--on-change correct`. Past this limit, the error is `RESOURCE_EXHAUSTED`. Append an
 * event for the difference instead.
 */
const CORRECTIONS_MAX = 1000;

/** Reads and corrects the events that earlier imports wrote under the keys that a file uses again. */
export class StoredVersions {
  readonly #writes: GuardedWrites;
  readonly #client: ImportStore;
  readonly #callOptions: CallOptions;

  constructor(client: ImportStore, callOptions: CallOptions, writes: GuardedWrites) {
    this.#writes = writes;
    this.#client = client;
    this.#callOptions = callOptions;
  }

  /**
   * Returns undefined if retention has dropped the latest version.
   * @param firstRevision where the original events begin
   */
  async read(append: ImportedAppend, firstRevision: bigint): Promise<StoredVersion | undefined> {
    let last: bigint | undefined;
    let corrections = 0;
    while (corrections < CORRECTIONS_MAX) {
      const [next] = await this.#findCorrections([append], corrections + 1);
      if (next === undefined) break;
      last = next;
      corrections++;
    }
    const events = await this.#eventsFrom(append, last ?? firstRevision).catch((thrown: unknown) => {
      if (!isNotRetained(thrown)) throw thrown;
    });
    if (events === undefined) return undefined;
    const corrected = last === undefined ? undefined : events[0]?.metadata[CORRECTED_TO_FIELD];
    return { contents: (corrected as EventContent[] | undefined) ?? events, corrections };
  }

  /** Returns the appends that have a stored correction. Such a line may equal its first version and still be a change. */
  async correctedAmong<Append extends ImportedAppend>(appends: readonly Append[]): Promise<Set<Append>> {
    const revisions = await this.#findCorrections(appends, 1);
    return new Set(appends.filter((_, at) => revisions[at] !== undefined));
  }

  /** Appends the events that turn the recorded version into the file's version. */
  async correct(
    append: NumberedAppend,
    { corrections }: StoredVersion,
    events: readonly NewEvent[],
  ): Promise<void> {
    if (corrections >= CORRECTIONS_MAX) {
      const message = `it was corrected ${CORRECTIONS_MAX} times, which is the most; append an event for the difference`;
      throw new RingfoldError('RESOURCE_EXHAUSTED', message);
    }
    // Leave the items out of the metadata: they have their own event, and a copy might not fit into the request.
    const correctedTo = append.events.map(({ type, data }) => withoutItems({ type, data }));
    const { customerId, aggregate } = append;
    const item: AppendItem = {
      customerId,
      aggregate,
      appendId: correctionId(append, corrections + 1),
      events: events.map((event) => ({ ...event, metadata: { [CORRECTED_TO_FIELD]: correctedTo } })),
    };
    const [outcome] = await this.#writes.append([append], [item]);
    if (outcome?.ok === false) throw outcome.error;
  }

  /** Returns the first revision of each append's nth correction, if it has one. */
  async #findCorrections(
    appends: readonly ImportedAppend[],
    number: number,
  ): Promise<(bigint | undefined)[]> {
    const items = appends.map((append) => ({ ...append, appendId: correctionId(append, number) }));
    return (await this.#client.checkAppends(items, this.#callOptions)).map((check) => {
      if (check.status === 'refused') throw check.error;
      if (check.status === 'new') return undefined;
      const revision = firstRevisionOf(check.outcome);
      // An id that is used but has no events is an error. It means that a filter has dropped the correction.
      if (revision === undefined && !check.outcome.ok) throw check.outcome.error;
      return revision;
    });
  }

  async #eventsFrom(append: ImportedAppend, firstRevision: bigint) {
    const options = { ...this.#callOptions, aggregate: append.aggregate, fromRevision: firstRevision };
    const events = [];
    let appendId: string | undefined;
    for await (const event of this.#client.read(append.customerId, options)) {
      appendId ??= event.appendId;
      if (event.appendId !== appendId) break;
      events.push(event);
    }
    return events;
  }
}

function correctionId({ appendId }: ImportedAppend, number: number): string {
  return followingId(appendId, 'correction', number);
}
