/**
 * The client retries a write whose answer is lost or late. If the first attempt was stored, the node answers the retry
 * with "already stored", exactly as it answers a second import of the file. This module tells the two apart, so that
 * no stage of an import has to know about retries.
 *
 * The rule: learn each stream's head, its last revision, before a write. If the write was retried, its events above that
 * head count as written by it. Without a retry the node's answer stands, so concurrent imports count an event once.
 *
 * The lookups appear in the read log, and in `ringfold_lookups_total` as `REVISION_NOT_REACHED`. The counts can still be
 * wrong in three cases:
 * - Two imports store the same event at once, and one of them retries. Both may count it as imported.
 * - A node's disk fails, and that node repeats the write on another. The import does not see that retry.
 * - The account restores the lines of an export, but may not read their streams.
 */

import { type HeadLookupOptions, PAST_THE_END } from '../../../client/calls/head-lookup.js';
import type { ImportedProfileReport, Report, ReportResult } from '../../../client/report-types.js';
import { watchRetries } from '../../../client/transport/watch-retries.js';
import type {
  AppendItem,
  AppendOutcome,
  CallOptions,
  Client,
  CustomerHistory,
  LookupOutcome,
  RecordedEvent,
  RestoreOutcome,
} from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { LIST_FIELD } from '../../../core/shop/profile/lists/list-row.js';
import { refusalBehind } from '../../../core/write-outcome.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { canonicalJson } from '../../../lib/json/canonical-json.js';
import { uuidText } from '../../../lib/uuid/uuid.js';
import type { StreamName } from '../compare/stored-streams.js';
import { type ImportStore, importStoreOf, unlessRefused } from '../import-store.js';
import { streamOf } from '../imported-append.js';
import { lruCache } from '../lru-cache.js';
import { readRange } from '../read-range.js';

const STREAMS_REMEMBERED_MAX = 100_000;
const READS_AT_ONCE_MAX = 64;
/** The head of a stream that has never had an event. */
const EMPTY_HEAD = -1n;

/** Last revisions by stream. A stream is missing if its head could not be found out. */
type Heads = Map<string, bigint>;

/** Gives each retried write the result that its first attempt had. Writes to one stream must not overlap. */
export class RetriedWrites {
  /** The cluster, with its writes going through this class. */
  readonly store: ImportStore;
  readonly #client: Client;
  /** All lookups of the import fill this cache, so most writes need no lookup of their own. */
  readonly #heads = lruCache<bigint>(STREAMS_REMEMBERED_MAX);
  readonly #unreadableAggregates = new Set<string>();

  constructor(client: Client) {
    this.#client = client;
    this.store = {
      ...importStoreOf(client),
      getMany: (...given) => this.#getMany(...given),
      appendMany: (...given) => this.#appendMany(...given),
      restore: (...given) => this.#restore(...given),
      report: (...given) => this.report(...given),
    };
  }

  /** @param report names its customer by id */
  async report(report: Report | ImportedProfileReport, options?: CallOptions): Promise<ReportResult> {
    const imported = 'import' in report ? report.import : undefined;
    const send = () => watchRetries(options, (watched) => this.#client.report(report, watched));
    if (imported?.isDryRun || imported?.address) return (await send()).result;
    const name = { customerId: report.customerId!, aggregate: 'customer' };
    const heads = await this.#lookUpHeads([name], options);
    const { result, wasRetried } = await send();
    this.#heads.delete(streamOf(name));
    if (!wasRetried || result.status === 'suppressed') return result;
    // The node chooses a report's append ids, so only the metadata identifies its events.
    const origin = originOf({ source: report.source, ...imported?.metadata });
    const events = (await this.#eventsAbove(heads, [name], options))
      .filter(({ metadata }) => originOf(metadata) === origin)
      .map(({ type, data }) => ({ type, data }));
    return events.length > result.events.length ? { ...result, status: 'stored', events } : result;
  }

  async #appendMany(items: readonly AppendItem[], options?: CallOptions): Promise<AppendOutcome[]> {
    const streams = Map.groupBy(items, streamOf);
    const names = Array.from(streams.values(), ([first]) => nameOf(first!));
    const heads = await this.#lookUpHeads(names, options);
    // An account that may only append learns a head from the check of a new item. That is usually the first one.
    const lackingHead = () => [...streams].flatMap(([stream, own]) => (heads.has(stream) ? [] : [own]));
    await this.#checkHeads(
      lackingHead().map(([first]) => first!),
      heads,
      options,
    );
    await this.#checkHeads(
      lackingHead().flatMap((own) => own.slice(1)),
      heads,
      options,
    );
    const { result, wasRetried } = await watchRetries(options, (watched) =>
      this.#client.appendMany(items, watched),
    );
    const repeats = wasRetried ? items.filter((_, at) => result[at]!.ok && result[at]!.repeated) : [];
    const removed = await this.#hiddenRemovalsAmong(repeats, options);
    const counted = new Set<string>();
    return result.map((outcome, at) => {
      const stream = streamOf(items[at]!);
      const head = heads.get(stream);
      // One bad line must not end the import as an outage does. The ids are stable, so importing it again is safe.
      if (!outcome.ok) return { ...outcome, error: refusalBehind(outcome.error) };
      if (head === undefined || outcome.lastRevision < outcome.firstRevision) return outcome;
      // biome-ignore lint/complexity/useMathMinMax: `Math.max` refuses bigints.
      this.#raiseHead(stream, outcome.lastRevision > head ? outcome.lastRevision : head);
      if (!wasRetried || outcome.firstRevision <= head || removed.has(items[at]!)) return outcome;
      // If a batch has the same append twice, the second one remains a repeat.
      const key = `${stream}${outcome.firstRevision}`;
      const repeated = counted.has(key);
      counted.add(key);
      return { ...outcome, repeated };
    });
  }

  /**
   * Finds the removed appends that a head does not reveal. To an account that may not read it, a removed stream looks
   * new, so its old events seem to lie above the head.
   */
  async #hiddenRemovalsAmong(
    repeats: readonly AppendItem[],
    options?: CallOptions,
  ): Promise<Set<AppendItem>> {
    const items = repeats.filter((item) => this.#unreadableAggregates.has(nameOf(item).aggregate));
    const checks = await this.store.checkAppends(items, options);
    return new Set(items.filter((_, at) => checks[at]!.status === 'removed'));
  }

  /** Corrects only the counts of events, because an import does not count values. */
  async #restore(histories: readonly CustomerHistory[], options?: CallOptions): Promise<RestoreOutcome[]> {
    const eventsByHistory = histories.map(({ customerId, events }) =>
      events.map(({ aggregateType, appendId }) => ({ customerId, aggregate: aggregateType, appendId })),
    );
    const names = Array.from(Map.groupBy(eventsByHistory.flat(), streamOf).values(), ([first]) =>
      nameOf(first!),
    );
    const heads = await this.#lookUpHeads(names, options);
    const { result, wasRetried } = await watchRetries(options, (watched) =>
      this.#client.restore(histories, watched),
    );
    for (const name of names) this.#heads.delete(streamOf(name));
    if (!wasRetried) return result;
    const added = await this.#eventsAbove(heads, names, options);
    const uncounted = new Set(added.map((event) => `${streamOf(event)}${event.appendId}`));
    return result.map((outcome, at) => {
      if (outcome instanceof RingfoldError) return outcome;
      const own = eventsByHistory[at]!.map((event) => `${streamOf(event)}${uuidText(event.appendId)}`).filter(
        (key) => uncounted.has(key),
      );
      for (const key of own) uncounted.delete(key);
      const events = Math.max(own.length, outcome.events);
      return { ...outcome, events, repeatedEvents: outcome.events + outcome.repeatedEvents - events };
    });
  }

  async #getMany<State>(
    customerIds: readonly string[],
    options?: HeadLookupOptions,
  ): Promise<LookupOutcome<State>[]> {
    const lookups = await this.#client.getMany<State>(customerIds, options);
    for (const [at, lookup] of lookups.entries()) {
      const head = headIn(lookup);
      if (head === undefined) continue;
      const stream = streamOf({ customerId: customerIds[at]!, aggregate: options?.aggregate });
      this.#raiseHead(stream, head);
    }
    return lookups;
  }

  /** A lookup's answer can arrive after that of a later write, so a head never falls. */
  #raiseHead(stream: string, revision: bigint): void {
    if (revision >= (this.#heads.get(stream) ?? EMPTY_HEAD)) this.#heads.set(stream, revision);
  }

  /** A refused lookup is no failure, because the write may still be allowed. @throws a retryable error */
  async #lookUpHeads(names: readonly StreamName[], options?: CallOptions): Promise<Heads> {
    const unknown = names.filter((name) => this.#heads.get(streamOf(name)) === undefined);
    for (const [aggregate, some] of Map.groupBy(unknown, (name) => name.aggregate)) {
      if (this.#unreadableAggregates.has(aggregate)) continue;
      const customerIds = some.map(({ customerId }) => customerId);
      const errors = await this.#getMany(customerIds, { ...options, aggregate, [PAST_THE_END]: true }).then(
        (lookups) => lookups.flatMap((lookup) => (lookup.status === 'failed' ? lookup.error : [])),
        (thrown) => [RingfoldError.from(thrown)],
      );
      for (const error of errors) {
        if (error.retryable) throw error;
        if (error.code === 'PERMISSION_DENIED') this.#unreadableAggregates.add(aggregate);
      }
    }
    const heads: Heads = new Map();
    for (const stream of names.map(streamOf)) {
      const head = this.#heads.get(stream);
      if (head !== undefined) heads.set(stream, head);
    }
    return heads;
  }

  /** Adds the heads of the streams for which an item is new. */
  async #checkHeads(items: readonly AppendItem[], heads: Heads, options?: CallOptions): Promise<void> {
    const checks = await this.store.checkAppends(items, options).catch(unlessRefused);
    for (const [at, check] of checks?.entries() ?? [])
      if (check.status === 'new') heads.set(streamOf(items[at]!), check.head.revision ?? EMPTY_HEAD);
  }

  /** Reads the events that the streams have gained since `before`. Their cached heads must have been dropped. */
  async #eventsAbove(
    before: Heads,
    names: readonly StreamName[],
    options?: CallOptions,
  ): Promise<RecordedEvent[]> {
    const now = await this.#lookUpHeads(names, options);
    const ranges = names.flatMap((name) => {
      const [afterRevision, toRevision] = [before.get(streamOf(name)), now.get(streamOf(name))];
      return afterRevision === undefined || toRevision === undefined
        ? []
        : { ...name, afterRevision, toRevision };
    });
    const events = await mapInBatches(ranges, READS_AT_ONCE_MAX, (range) =>
      readRange(this.#client, range, options).catch(unlessRefused),
    );
    return events.flatMap((some) => some ?? []);
  }
}

function headIn(lookup: LookupOutcome<unknown>): bigint | undefined {
  if (lookup.status === 'not_found') return EMPTY_HEAD;
  if (lookup.status !== 'failed') return lookup.revision;
  const { code, details } = lookup.error;
  return code === 'REVISION_NOT_REACHED' ? BigInt(String(details.actualRevision)) : undefined;
}

function nameOf({
  customerId,
  aggregate = 'customer',
}: Pick<AppendItem, 'customerId' | 'aggregate'>): StreamName {
  return { customerId, aggregate };
}

/** Returns a key for the source and the list that an event comes from. */
function originOf(metadata: Readonly<Record<string, unknown>>): string {
  return canonicalJson([metadata.source ?? null, metadata[LIST_FIELD] ?? null]);
}
