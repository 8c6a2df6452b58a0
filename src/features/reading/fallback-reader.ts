import {
  type CustomerReader,
  type CustomerReading,
  type Head,
  hasEvents,
  removedHead,
  type WantedCustomer,
} from '../../core/customer-reading.js';
import type { CallContext, GetRequest, GetResult, ReadRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { FeatureCalls } from '../reserved-streams.js';
import type { ResultCache } from './result-cache.js';

type Folded = Extract<GetResult, { status: 'found' | 'not_modified' }>;
type Stream = Pick<GetRequest, 'customerId' | 'aggregateType' | 'consistency' | 'sessionToken'>;

const HEAD_BYTES = 300;
/** The prefix of a token that the owner cannot validate. Such a token is good for one call only. */
const UNCHECKED = '?';

/**
 * Builds a reading of one stream from `get` and `read`, while an owner may lack the call `ReadCustomer`. A token is the
 * session token of a lookup. It is kept as long as the owner says that nothing was redacted since.
 */
export class FallbackReader implements CustomerReader {
  readonly readsAllStreams = false;
  readonly #calls: Pick<FeatureCalls, 'get' | 'read'>;
  readonly #model: Model;
  readonly #cache: ResultCache;
  #uncheckedCount = 0;

  constructor(calls: Pick<FeatureCalls, 'get' | 'read'>, model: Model, cache: ResultCache) {
    this.#calls = calls;
    this.#model = model;
    this.#cache = cache;
  }

  async read({ customerId, streams }: WantedCustomer, context: CallContext): Promise<CustomerReading> {
    const { aggregateType, withState, known: pinned } = streams[0]!;
    const stream = { customerId, aggregateType, consistency: 'linearizable', sessionToken: '' } as const;
    const key = `head ${aggregateType} ${customerId}`;
    const known = hasEvents(pinned) ? pinned : (this.#cache.get(key)?.value as Head | undefined);
    const found = await this.#lookUp(stream, withState ? undefined : known, context);
    if (found?.status === 'not_found') return { heads: [], contents: [] };
    if (found?.status === 'removed')
      return { heads: [removedHead(aggregateType, found.revision)], contents: [] };
    const head = await this.#headOf(stream, found, known, context);
    if (head === undefined) return { heads: [], contents: [] };
    if (head !== known && isChecked(head))
      this.#cache.set(key, { value: head, dependencies: [] }, HEAD_BYTES);
    const state = found?.status === 'found' ? found.state : undefined;
    return { heads: [head], contents: [{ aggregateType, state, stateVersion: found?.stateVersion }] };
  }

  /** Looks up the stream's state. Returns undefined if the stream cannot be folded. */
  async #lookUp(stream: Stream, known: Head | undefined, context: CallContext) {
    const { stateVersion } = this.#model.aggregate(stream.aggregateType);
    const notModifiedSince =
      known && isChecked(known)
        ? { revision: known.lastRevision, stateVersion, sessionToken: sessionTokenOf(known) }
        : undefined;
    try {
      return await this.#calls.get({ ...stream, notModifiedSince }, context);
    } catch (thrown) {
      return unlessUnfolded(thrown);
    }
  }

  /** Works out the stream's head with further calls. Returns undefined if the stream was removed between them. */
  async #headOf(
    stream: Stream,
    found: Folded | undefined,
    known: Head | undefined,
    context: CallContext,
  ): Promise<Head | undefined> {
    const { aggregateType } = stream;
    const last = found ?? (await this.#eventAt(stream, 'backwards', context));
    if (last === undefined) return undefined;
    const { revision: lastRevision, recordedAtMs: lastRecordedAtMs } = last;
    const checked = found?.status === 'found' && found.isRefolded ? undefined : found;
    const keepsToken = known !== undefined && (await this.#isUnredacted(stream, checked, known, context));
    const isSame = keepsToken && known.lastRevision === lastRevision;
    if (isSame && this.#model.aggregate(aggregateType).retain === undefined) return known;
    const firstRevision = lastRevision === 0 ? 0 : await this.#firstRevision(stream, context);
    if (firstRevision === undefined || firstRevision > lastRevision) return undefined;
    if (keepsToken && known.firstRevision === firstRevision)
      return isSame ? known : { ...known, lastRevision, lastRecordedAtMs };
    const isTruncated = await this.#isTruncatedAt(stream, firstRevision, context);
    const token = `${checked?.sessionToken ?? `${UNCHECKED}${++this.#uncheckedCount}`} ${firstRevision}`;
    return { aggregateType, firstRevision, lastRevision, lastRecordedAtMs, isTruncated, token };
  }

  /**
   * Checks for a redaction with a conditional lookup. Given the current revision and the earlier session token, the
   * owner reports a modification only after a redaction, a split or a restore.
   */
  async #isUnredacted(stream: Stream, now: Folded | undefined, known: Head, context: CallContext) {
    if (now === undefined || !isChecked(known)) return !isChecked(known);
    if (now.status === 'not_modified') return true;
    const { revision, stateVersion } = now;
    const notModifiedSince = { revision, stateVersion, sessionToken: sessionTokenOf(known) };
    const asOf = { kind: 'revision', revision } as const;
    return (await this.#calls.get({ ...stream, asOf, notModifiedSince }, context)).status === 'not_modified';
  }

  async #firstRevision(stream: Stream, context: CallContext): Promise<number | undefined> {
    try {
      return (await this.#eventAt(stream, 'forwards', context))?.revision;
    } catch (thrown) {
      // An owner that lacks the aggregate gives no events, but its state may have been folded here.
      if (RingfoldError.from(thrown).code === 'UNKNOWN_AGGREGATE') return 0;
      throw thrown;
    }
  }

  async #eventAt(stream: Stream, direction: ReadRequest['direction'], context: CallContext) {
    const request = { ...stream, direction, limit: 1, asStored: true };
    try {
      for await (const { events } of this.#calls.read(request, context)) return events[0];
      return undefined;
    } catch (thrown) {
      const { code, message } = RingfoldError.from(thrown);
      throw code === 'CUSTOMER_REMOVED' ? new RingfoldError('UNAVAILABLE', `${message}; try again`) : thrown;
    }
  }

  async #isTruncatedAt(stream: Stream, firstRevision: number, context: CallContext): Promise<boolean> {
    if (firstRevision === 0) return false;
    const asOf = { kind: 'revision', revision: firstRevision - 1 } as const;
    try {
      return (await this.#calls.get({ ...stream, asOf }, context)).status === 'found';
    } catch (thrown) {
      // Only a truncation leaves a state that can fail to convert. A removal leaves none.
      return unlessUnfolded(thrown) ?? true;
    }
  }
}

function unlessUnfolded(thrown: unknown): undefined {
  if (!['FOLD_FAILED', 'MODEL_OUTDATED'].includes(RingfoldError.from(thrown).code)) throw thrown;
}

function isChecked({ token }: Head): boolean {
  return !token.startsWith(UNCHECKED);
}

function sessionTokenOf({ token }: Head): string {
  return token.slice(0, token.lastIndexOf(' '));
}
