import type { CallOptions, Client } from '../../../client/types.js';
import type { CustomerHistory, UndoneRemoval } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { compareBytes } from '../../../lib/binary/bytes.js';
import { beforeNextAttempt } from '../pause.js';

/** The calls that a restore makes. */
export type RestoreTarget = Pick<Client, 'histories' | 'restore'>;

/** Writers that run concurrently. */
export const WRITER_COUNT = 8;
/**
 * The most appends in one request. The batches of all writers together must leave room in the mailbox of a single
 * partition.
 */
const BATCH_APPENDS_MAX = 100;
/** The size limit of one request. A single append may exceed it. */
export const BATCH_BYTES_MAX = 512 * 1024;
/** The approximate size of an event without its data. */
const EVENT_BYTES = 150;
const REMOVED_APPEND_BYTES = 50;
/**
 * Attempts to store a batch. Within each attempt the client retries until its deadline. A pause follows each failed
 * attempt.
 */
const ATTEMPTS_MAX = 10;

export interface RestoredTotals {
  events: number;
  /** Events that the cluster already had. */
  repeatedEvents: number;
  /** Events that got later revisions, because theirs were taken. */
  movedEvents: number;
  /** Events that were left out, because the cluster has removed them. */
  removedEvents: number;
  values: number;
  repeatedValues: number;
  removedValues: number;
  removals: number;
}

export function noTotals(): RestoredTotals {
  return {
    events: 0,
    repeatedEvents: 0,
    movedEvents: 0,
    removedEvents: 0,
    values: 0,
    repeatedValues: 0,
    removedValues: 0,
    removals: 0,
  };
}

/** Restores histories in their order, one request after the other. */
export class HistoryWriter {
  /** See `RestoreResult`. */
  doubtfulSales = 0;
  readonly doubtfulProjections = new Set<string>();
  undoneRemoval: UndoneRemoval | undefined;
  readonly #client: RestoreTarget;
  readonly #callOptions: CallOptions;
  readonly #totals: RestoredTotals;
  #histories: CustomerHistory[] = [];
  #sizeBytes = 0;
  #appends = 0;
  /** The customer hash of the last events in the batch. */
  #eventsHash: number | undefined;

  /** @param totals updated after each request */
  constructor(client: RestoreTarget, callOptions: CallOptions, totals: RestoredTotals) {
    this.#client = client;
    this.#callOptions = callOptions;
    this.#totals = totals;
  }

  /** Returns whether all earlier histories are stored. @throws the error with which a history was refused */
  async add(history: CustomerHistory): Promise<boolean> {
    const [first, ...rest] = inChunks(history) as [CustomerHistory, ...CustomerHistory[]];
    const isStored = await this.#addChunk(first);
    for (const chunk of rest) await this.#addChunk(chunk);
    return isStored;
  }

  async #addChunk(history: CustomerHistory): Promise<boolean> {
    const { customerHash, events, removedAppends } = history;
    const [sizeBytes, appends] = [sizeBytesOf(history), appendsIn(history)];
    const isFull =
      this.#appends + appends > BATCH_APPENDS_MAX || this.#sizeBytes + sizeBytes > BATCH_BYTES_MAX;
    // The histories of one request are stored concurrently. If a backup has both events and the append id that marks
    // them as removed, the id must go into a later request.
    const isNext = removedAppends.length > 0 && customerHash === this.#eventsHash;
    const isStored = isFull || isNext;
    if (isStored) await this.flush();
    this.#histories.push(history);
    this.#sizeBytes += sizeBytes;
    this.#appends += appends;
    if (events.length > 0) this.#eventsHash = customerHash;
    return isStored;
  }

  /** Resolves when all added histories are stored. @throws the error with which one was refused */
  async flush(): Promise<void> {
    let histories: readonly CustomerHistory[] = this.#histories;
    this.#histories = [];
    [this.#sizeBytes, this.#appends, this.#eventsHash] = [0, 0, undefined];
    for (let attempt = 1; histories.length > 0; attempt++) {
      const outcomes = await this.#client.restore(histories, this.#callOptions);
      for (const outcome of outcomes) {
        if (outcome instanceof RingfoldError) continue;
        this.doubtfulSales += outcome.doubtfulSales ?? 0;
        for (const name of outcome.doubtfulProjections ?? []) this.doubtfulProjections.add(name);
        this.undoneRemoval ??= outcome.undoneRemoval;
        for (const name of Object.keys(this.#totals) as (keyof RestoredTotals)[])
          this.#totals[name] += outcome[name];
      }
      const failures = outcomes.filter((outcome) => outcome instanceof RingfoldError);
      const failure = failures.find(({ retryable }) => !retryable || attempt === ATTEMPTS_MAX);
      if (failure !== undefined) throw failure;
      histories = histories.filter((_, at) => outcomes[at] instanceof RingfoldError);
      if (histories.length > 0) await beforeNextAttempt(this.#callOptions);
    }
  }
}

/** Splits a history of many appends into consecutive chunks. */
function inChunks(history: CustomerHistory): CustomerHistory[] {
  const chunks: CustomerHistory[] = [];
  let start = 0;
  let appends = 0;
  for (const [at, { appendId }] of history.events.entries()) {
    if (at > 0 && compareBytes(appendId, history.events[at - 1]!.appendId) === 0) continue;
    if (++appends % BATCH_APPENDS_MAX !== 0 || at === 0) continue;
    chunks.push({ ...history, events: history.events.slice(start, at) });
    start = at;
  }
  return [...chunks, start === 0 ? history : { ...history, events: history.events.slice(start) }];
}

function appendsIn({ events, values = [] }: CustomerHistory): number {
  let count = values.length;
  for (const [at, { appendId }] of events.entries())
    if (at === 0 || compareBytes(appendId, events[at - 1]!.appendId) !== 0) count++;
  // A history with only removals also needs a log entry, so count at least one.
  return Math.max(1, count);
}

export function sizeBytesOf({
  events,
  values = [],
  removals,
  removedAppends,
  knownAppends = [],
}: CustomerHistory): number {
  let sizeBytes = (removals.length + removedAppends.length + knownAppends.length) * REMOVED_APPEND_BYTES;
  for (const { data, metadata } of events) sizeBytes += EVENT_BYTES + data.length + metadata.length;
  for (const { value } of values) sizeBytes += EVENT_BYTES + value.length;
  return sizeBytes;
}
