import { createHash, randomUUID } from 'node:crypto';
import type { ImportedProfileReport, ReportResult } from '../../../client/report-types.js';
import type {
  AppendItem,
  AppendOutcome,
  CallOptions,
  CustomerHistory,
  EventReading,
  LookupOutcome,
  ReadOptions,
  RecordedEvent,
  RestoreOutcome,
} from '../../../client/types.js';
import type { ExpectedRevision } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { fieldOf } from '../../../core/shop/profile/lists/list-history.js';
import { decideFromEvents } from '../../../core/shop/profile/lists/statement-outcome.js';
import { expectationFailure } from '../../../core/stream/expected-revision.js';
import { parseJsonBytes } from '../../../lib/bytes.js';
import { groupBy } from '../../../lib/group-by.js';
import { isSame } from '../../../lib/is-same.js';
import { uuidText } from '../../../lib/uuid.js';
import { EventCache } from '../compare/event-cache.js';
import { question } from '../compare/impossible-revision.js';
import { newEventOf, storedEventOf } from '../compare/lists/list-events.js';
import { statementIn } from '../compare/lists/row-statement.js';
import { streamOf } from '../compare/removed-streams.js';
import { asRecorded, type StoredStream, StoredStreams } from '../compare/stored-streams.js';
import type { ImportStore } from '../import-store.js';
import { digestOf, OccurrenceCounter } from '../occurrence-counter.js';

const NOTHING = {
  events: 0,
  repeatedEvents: 0,
  movedEvents: 0,
  removedEvents: 0,
  removals: 0,
  values: 0,
  repeatedValues: 0,
  removedValues: 0,
  sessionToken: '',
};

/** @limit import Memory for the events that `--dry-run` would write. The reported counts can be too high. */
const PLANNED_BYTES_MAX = 128 * 1024 * 1024;

/** An event that the import would have written. */
interface PlannedEvent extends RecordedEvent {
  /** Distinguishes a repeat of its append from another append with the same id. */
  readonly digest: string;
}

/** The end of a stream on the node, before the import. */
interface Head {
  /** The last revision, even if the stream was removed. -1 if it never had one. */
  readonly revision: bigint;
  readonly isLive: boolean;
}

/**
 * Answers an import as the node would, and keeps its appends in memory. The node checks each append against its model
 * and its append ids, but stores none, because each expects a revision that no stream has.
 */
export class DryRunStore implements ImportStore {
  /** Whether a stream appeared again after its planned events were dropped from memory. */
  hasForgotten = false;
  readonly find: ImportStore['find'];
  readonly person: ImportStore['person'];
  readonly readableModel: ImportStore['readableModel'];
  readonly subscribe: ImportStore['subscribe'];
  readonly #node: ImportStore;
  readonly #stored: StoredStreams;
  readonly #planned = new EventCache<PlannedEvent>(PLANNED_BYTES_MAX);
  readonly #begun = new OccurrenceCounter();

  constructor(node: ImportStore, callOptions: CallOptions) {
    this.#node = node;
    this.find = node.find.bind(node);
    this.person = node.person.bind(node);
    this.readableModel = node.readableModel.bind(node);
    this.subscribe = node.subscribe.bind(node);
    this.#stored = new StoredStreams(node, callOptions);
  }

  async appendMany(items: readonly AppendItem[], options?: CallOptions): Promise<AppendOutcome[]> {
    const questions = items.map((item) => question(item, item.appendId!));
    const answers = await this.#node.appendMany(questions, options);
    const revisions = answers.map((answer) =>
      !answer.ok && answer.error.code === 'REVISION_CONFLICT'
        ? String(answer.error.details.actualRevision ?? 'none')
        : undefined,
    );
    const empty = items.filter((item, at) => revisions[at] === 'none' && !this.#planned.get(nameOf(item)));
    const removed = await this.#removedAmong(empty, options);
    return items.map((item, at) => {
      const revision = revisions[at];
      if (revision === undefined) return answers[at]!;
      const isLive = revision !== 'none';
      return this.#plan(item, {
        isLive,
        revision: isLive ? BigInt(revision) : (removed.get(nameOf(item)) ?? -1n),
      });
    });
  }

  /** Revisions include the planned events. States are those of the node. */
  async getMany<State>(
    customerIds: readonly string[],
    options: Parameters<ImportStore['getMany']>[1] = {},
  ): Promise<LookupOutcome<State>[]> {
    const lookups = await this.#node.getMany<State>(customerIds, options);
    return lookups.map((lookup, at) => {
      const last = this.#planned.get(nameOf({ ...options, customerId: customerIds[at]! }))?.at(-1);
      if (last === undefined || lookup.status === 'failed') return lookup;
      const { revision, recordedAt } = last;
      return { state: undefined as State, stateVersion: 0, ...lookup, status: 'found', revision, recordedAt };
    });
  }

  /** Imports only read forwards. */
  read(customerId: string, options: ReadOptions = {}): EventReading {
    return Object.assign(this.#events(customerId, options), { lastRevision: undefined });
  }

  async restore(histories: readonly CustomerHistory[]): Promise<RestoreOutcome[]> {
    return await foreseeRestore(this.#stored, histories);
  }

  /** The node knows the times of repeats, and this store the planned events. An event must be new to both. */
  async report(report: ImportedProfileReport, options?: CallOptions): Promise<ReportResult> {
    const { metadata, isDryRun, tags } = report.import;
    const result = await this.#node.report(
      { ...report, import: { metadata, isDryRun: true, tags } },
      options,
    );
    if (result.events.length === 0) return result;
    const name = { customerId: report.customerId, aggregate: 'customer' };
    const stream = (await this.#stored.read([name])).get(name)!;
    const known = [...stream.events, ...(this.#planned.get(nameOf(name)) ?? [])].map(storedEventOf);
    const { events: lacking, outdated } = decideFromEvents(known, statementIn(report));
    const events = result.events.flatMap((event) => {
      const same = lacking.find(
        (one) =>
          one.type === event.type &&
          ['purpose', 'tag'].every((field) => fieldOf(one, field) === fieldOf(event, field)),
      );
      return same === undefined ? [] : [newEventOf({ ...same, data: event.data, metadata })];
    });
    const head = { isLive: stream.status === 'found', revision: stream.revision ?? -1n };
    if (events.length > 0 && !isDryRun) this.#plan({ ...name, appendId: randomUUID(), events }, head);
    const lost = outdated.length === 0 ? [] : [{ code: 'outdated', message: outdated.join(', ') }];
    return { ...result, events, warnings: [...result.warnings, ...lost] };
  }

  async *#events(customerId: string, options: ReadOptions): AsyncGenerator<RecordedEvent> {
    const { fromRevision = 0, toRevision = Number.POSITIVE_INFINITY } = options;
    const planned = [...(this.#planned.get(nameOf({ ...options, customerId })) ?? [])];
    const lastStored = planned[0] === undefined ? Number.POSITIVE_INFINITY : planned[0].revision - 1n;
    let left = options.limit ?? Number.POSITIVE_INFINITY;
    if (fromRevision <= lastStored) {
      for await (const event of this.#node.read(customerId, options)) {
        if (event.revision > lastStored) break;
        left--;
        yield event;
      }
    }
    yield* planned
      .filter(({ revision }) => revision >= fromRevision && revision <= toRevision)
      .slice(0, left);
  }

  #plan(item: AppendItem, head: Head): AppendOutcome {
    const stream = nameOf(item);
    const planned = this.#planned.get(stream) ?? [];
    const digest = createHash('sha256').update(JSON.stringify(item.events)).digest('base64');
    const earlier = planned.filter(({ appendId }) => appendId === item.appendId);
    if (earlier[0] !== undefined) {
      if (earlier[0].digest === digest) return answer(earlier, true, false);
      const details = { firstRevision: Number(earlier[0].revision) };
      const message = 'this append id was used before for this customer with other events';
      return { ok: false, error: new RingfoldError('APPEND_ID_REUSED', message, { details }) };
    }
    const last = planned.at(-1)?.revision ?? head.revision;
    const isLive = head.isLive || planned.length > 0;
    const { customerId, aggregate: aggregateType } = item;
    const error = expectationFailure(expectedOf(item), isLive ? Number(last) : undefined, {
      customerId,
      aggregateType,
    });
    if (error !== undefined) return { ok: false, error };
    if (planned.length === 0 && this.#begun.next(digestOf(stream)) > 1) this.hasForgotten = true;
    const events = asRecorded(item, last + 1n).map((event) => Object.assign(event, { digest }));
    this.#planned.add(stream, events);
    return answer(events, false, !isLive);
  }

  /** @returns the last revisions of the removed streams; none for an account that may only append */
  async #removedAmong(items: readonly AppendItem[], options?: CallOptions): Promise<Map<string, bigint>> {
    const removed = new Map<string, bigint>();
    for (const [aggregate, some] of groupBy(items, (item) => item.aggregate)) {
      const ids = [...new Set(some.map(({ customerId }) => customerId))];
      const lookups = await this.#node.getMany(ids, { ...options, aggregate }).catch((thrown) => {
        if (RingfoldError.from(thrown).code === 'PERMISSION_DENIED') return [];
        throw thrown;
      });
      for (const [at, lookup] of lookups.entries())
        if (lookup.status === 'removed')
          removed.set(nameOf({ aggregate, customerId: ids[at]! }), lookup.revision);
    }
    return removed;
  }
}

function nameOf({
  customerId,
  aggregate = 'customer',
}: Pick<AppendItem, 'customerId' | 'aggregate'>): string {
  return streamOf({ customerId, aggregate });
}

function expectedOf({ expected = 'any' }: AppendItem): ExpectedRevision {
  return typeof expected === 'string' ? { kind: expected } : { kind: 'exact', revision: Number(expected) };
}

function answer(events: readonly RecordedEvent[], repeated: boolean, beganStream: boolean): AppendOutcome {
  const [firstRevision, lastRevision] = [events[0]!.revision, events.at(-1)!.revision];
  return { ok: true, firstRevision, lastRevision, sessionToken: '', repeated, beganStream };
}

/** Predicts a node's answers to export lines. Each history has the events of at most one append. */
async function foreseeRestore(
  streams: StoredStreams,
  histories: readonly CustomerHistory[],
): Promise<RestoreOutcome[]> {
  const names = histories.map(({ customerId, events: [first] }) =>
    first === undefined ? undefined : { customerId, aggregate: first.aggregateType },
  );
  const stored = await streams.readIfAllowed(names.filter((name) => name !== undefined));
  return histories.map((history, at) => {
    const stream = names[at] && stored?.get(names[at]);
    return stream === undefined ? { ...NOTHING, events: history.events.length } : outcomeOf(history, stream);
  });
}

function outcomeOf({ events }: CustomerHistory, stream: StoredStream): RestoreOutcome {
  const { appendId, revision } = events[0]!;
  const id = uuidText(appendId);
  const known = stream.events.filter((event) => event.appendId === id);
  if (known.length === 0) {
    const firstKept = stream.events[0]?.revision ?? (stream.revision ?? -1n) + 1n;
    return { ...NOTHING, [revision < firstKept ? 'removedEvents' : 'events']: events.length };
  }
  const isEqual = events.every(({ type, version, data, occurredAtMs }, at) => {
    const other = known[at];
    if (other?.type !== type || other.occurredAt.getTime() !== occurredAtMs) return false;
    // Reads return the newest version of an event.
    return other.version !== version || isSame(other.data, parseJsonBytes(data));
  });
  if (isEqual && known.length === events.length) return { ...NOTHING, repeatedEvents: events.length };
  const message = `revision ${revision} is stored with other content under the same append id: it was changed after it was exported`;
  return new RingfoldError('APPEND_ID_REUSED', message);
}
