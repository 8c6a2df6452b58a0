import type { CallContext, GetRequest } from '../core/customer-store.js';
import type { FeatureCalls } from './own-streams.js';

/** A state of a stream. The token shows later whether an event was redacted since. */
export type Version = NonNullable<GetRequest['notModifiedSince']>;

/** Identifies the events that a reader has cached. */
export interface ReadMark {
  /** It was taken before the events were read. */
  version: Version | undefined;
  firstRevision: number | undefined;
}

/** Drops the state of a lookup. */
export function versionOf({ revision, stateVersion, sessionToken }: Version): Version {
  return { revision, stateVersion, sessionToken };
}

/** Finds out whether anything but appends has changed a stream. */
export class StreamGrowth {
  readonly #calls: Pick<FeatureCalls, 'get' | 'read'>;
  readonly #request: GetRequest;
  readonly #context: CallContext;

  constructor(
    calls: Pick<FeatureCalls, 'get' | 'read'>,
    customerId: string,
    aggregateType: string,
    context: CallContext,
  ) {
    this.#calls = calls;
    this.#request = { customerId, aggregateType, consistency: 'linearizable', sessionToken: '' };
    this.#context = context;
  }

  /** Undefined if the stream has no events. */
  async version(): Promise<Version | undefined> {
    const found = await this.#calls.get(this.#request, this.#context);
    return found.status === 'found' ? versionOf(found) : undefined;
  }

  /** It rises with a removal or a truncation. Undefined if the stream has no events. */
  async firstRevision(): Promise<number | undefined> {
    const request = { ...this.#request, direction: 'forwards', limit: 1, asStored: true } as const;
    for await (const { events } of this.#calls.read(request, this.#context)) return events[0]?.revision;
    return undefined;
  }

  /** Whether the events that were read are still the start of the stream. */
  async hasOnlyGrown({ version, firstRevision }: ReadMark, now: Version): Promise<boolean> {
    // With the present revision and the earlier token, only a redaction, a split or a restore counts as a modification.
    const notModifiedSince = { ...now, sessionToken: version?.sessionToken };
    const asOf = { kind: 'revision', revision: now.revision } as const;
    const { status } = await this.#calls.get({ ...this.#request, asOf, notModifiedSince }, this.#context);
    if (status !== 'not_modified' || firstRevision === undefined) return false;
    return (await this.firstRevision()) === firstRevision;
  }
}
