import type {
  CustomerHistory,
  CustomerValue,
  EarlierState,
  RecordedEvent,
} from '../../../core/customer-store.js';
import { type Redaction, redactedEvent } from '../../../core/redaction.js';
import { compareBytes, hexText } from '../../../lib/binary/bytes.js';
import type { Backup, BackupPart } from '../format/manifest.js';
import { type HashWindow, readPart } from '../format/read-part.js';
import { appendsOf, DeferredAppends } from '../removals/removed-appends.js';

export interface MergeOptions {
  /** The oldest first; each continues the one before. */
  chain: readonly Backup[];
  /** Removals after the last backup, in the order of hashes. */
  removals?: AsyncIterable<CustomerHistory>;
  window?: HashWindow;
  /** Events that were recorded later are left out. */
  untilMs?: number;
}

/**
 * Merges a chain of backups, in the order of customer hashes. It yields every event that some backup has and no later
 * one removes. Values have no history: they come from the last backup before `untilMs`, or else from the first one.
 * Within a customer, removals come first, then events, then the append ids of events that are gone.
 */
export async function* mergedHistories(options: MergeOptions): AsyncGenerator<CustomerHistory> {
  const { chain, removals, window, untilMs = Number.POSITIVE_INFINITY } = options;
  const backups = chain.map((backup) => new HashCursor(historiesOf(backup, window)));
  const later = removals && new HashCursor(within(window, removals));
  const cursors = later === undefined ? backups : [...backups, later];
  const valuesAt = valuesBackupAt(chain, untilMs);
  // Backups after the first one past `untilMs` add no earlier events, and may have lost some to retention.
  const isLater = ({ manifest }: Backup) =>
    manifest.parts.every(({ takenAt }) => Date.parse(takenAt) > untilMs);
  const eventsAt = chain.some(isLater) ? chain.findIndex(isLater) : chain.length - 1;
  try {
    for (;;) {
      const hash = Math.min(...(await Promise.all(cursors.map((cursor) => cursor.hash()))));
      if (hash === Number.POSITIVE_INFINITY) return;
      const gone = new RemovedCustomers();
      const goneLater = new RemovedCustomers();
      const removedAppends: CustomerHistory[] = [];
      const withoutDigests = new DeferredAppends();
      for (const [at, cursor] of backups.entries()) {
        for await (const history of cursor.removalsOf(hash)) {
          gone.add(history);
          if (at <= eventsAt) gone.addEarlierStates(history, at, untilMs);
          if (history.removals.length > 0) yield history;
        }
      }
      const redactions = new Map<string, Redaction[]>();
      for await (const { redactions: redacted = [], ...history } of later?.restOf(hash) ?? []) {
        const digest = hexText(history.customerDigest);
        redactions.set(digest, [...(redactions.get(digest) ?? []), ...redacted]);
        gone.add(history);
        goneLater.add(history);
        if (history.removals.length > 0) yield { ...history, removedAppends: [] };
        if (history.removedAppends.length > 0) removedAppends.push({ ...history, removals: [] });
      }
      const values = new Map<string, CustomerValue>();
      for (const [at, cursor] of backups.entries()) {
        const sinceIndex = partOf(chain[at]!, hash).sinceIndex ?? -1;
        for await (const history of cursor.restOf(hash)) {
          const { removedAppends: appends } = history;
          if (appends.some(({ requestDigest }) => requestDigest.length > 0)) yield history;
          else if (appends.length > 0) yield* withoutDigests.add(history, appends);
          // Keep the append ids of the events that later removals delete, because the removal log does not list them.
          const taken = goneLater.taken(history);
          if (taken.length > 0) yield* withoutDigests.add({ ...history, customerId: '' }, appendsOf(taken));
          const own = redactions.get(hexText(history.customerDigest));
          const left = at <= eventsAt ? gone.without(history, at, untilMs) : [];
          const events = own === undefined ? left : left.map((event) => redactedEvent(event, event, own));
          if (events.length > 0) yield { ...history, events, values: undefined };
          if (history.values === undefined || at > valuesAt) continue;
          const whole = history.values.map((value) => {
            const key = `${value.name}\0${history.customerId}`;
            // Reuse an earlier backup's value only if its version is the same. A low version alone is not enough,
            // because an imported value may have one and yet be new.
            const earlier = value.version <= sinceIndex ? values.get(key) : undefined;
            const known = earlier?.version === value.version ? earlier : value;
            if (at < valuesAt) values.set(key, known);
            return known;
          });
          const kept = whole.filter(({ version }) => !gone.hasValue(history, version));
          if (at === valuesAt && kept.length > 0) yield { ...history, events: [], values: kept };
        }
      }
      yield* removedAppends;
      yield* withoutDigests.take();
    }
  } finally {
    await Promise.all(cursors.map((cursor) => cursor.close()));
  }
}

/**
 * Returns the position in the chain of the backup whose values are restored. Values have no history, so they come from
 * the last backup up to `untilMs`, or else from the first one.
 */
export function valuesBackupAt(chain: readonly Backup[], untilMs: number): number {
  return Math.max(
    0,
    chain.findLastIndex(({ manifest }) =>
      manifest.parts.every(({ takenAt }) => Date.parse(takenAt) <= untilMs),
    ),
  );
}

async function* historiesOf(backup: Backup, window?: HashWindow): AsyncGenerator<CustomerHistory> {
  for (const part of backup.manifest.parts) {
    if (window !== undefined && (part.end <= window.first || part.start > window.last)) continue;
    for await (const histories of readPart(backup, part, window))
      for (const history of histories) if (isWithin(window, history.customerHash)) yield history;
  }
}

export async function* within(
  window: HashWindow | undefined,
  histories: AsyncIterable<CustomerHistory>,
): AsyncGenerator<CustomerHistory> {
  for await (const history of histories) if (isWithin(window, history.customerHash)) yield history;
}

export function isWithin(window: HashWindow | undefined, hash: number): boolean {
  return window === undefined || (hash >= window.first && hash <= window.last);
}

export function partOf({ manifest }: Backup, hash: number): BackupPart {
  return manifest.parts.find(({ end }) => hash < end)!;
}

/** The known removals of the customers with one hash. */
class RemovedCustomers {
  readonly #lastRevisions = new Map<string, number>();
  readonly #earlierStates = new Map<string, EarlierState & { firstAppendId?: Uint8Array }>();
  /** States that include events after `untilMs`, with their backup's position in the chain. */
  readonly #lateStates = new Map<string, EarlierState & { at: number }>();
  /** By customer: values up to this version are gone. */
  readonly #valueVersions = new Map<string, number>();

  add({ customerDigest, removals, removedValueVersion = 0 }: CustomerHistory): void {
    const customer = hexText(customerDigest);
    for (const { aggregateType, lastRevision } of removals) {
      const key = `${customer} ${aggregateType}`;
      this.#lastRevisions.set(key, Math.max(lastRevision, this.#lastRevisions.get(key) ?? -1));
    }
    if (removedValueVersion > (this.#valueVersions.get(customer) ?? 0))
      this.#valueVersions.set(customer, removedValueVersion);
  }

  /** Returns the removed events of a history. */
  taken({ customerDigest, events }: CustomerHistory): readonly RecordedEvent[] {
    if (this.#lastRevisions.size === 0) return [];
    const customer = hexText(customerDigest);
    return events.filter(
      ({ aggregateType, revision }) =>
        revision <= (this.#lastRevisions.get(`${customer} ${aggregateType}`) ?? -1),
    );
  }

  /**
   * Keeps the latest state of each stream, which includes all earlier events. Among states after `untilMs`, keeps the
   * first.
   */
  addEarlierStates(
    { customerDigest, earlierStates = [] }: CustomerHistory,
    at: number,
    untilMs: number,
  ): void {
    for (const state of earlierStates) {
      const key = `${hexText(customerDigest)} ${state.aggregateType}`;
      if (state.recordedAtMs > untilMs) {
        if (!this.#lateStates.has(key)) this.#lateStates.set(key, { ...state, at });
        continue;
      }
      const { revision = -1 } = this.#earlierStates.get(key) ?? {};
      if (state.revision > revision) this.#earlierStates.set(key, { ...state });
    }
  }

  /**
   * Returns the events of a history that are neither removed nor too late.
   * @param at the position of its backup in the chain
   */
  without(
    { customerDigest, events }: CustomerHistory,
    at: number,
    untilMs: number,
  ): readonly RecordedEvent[] {
    if (this.#lastRevisions.size + this.#earlierStates.size === 0 && untilMs === Number.POSITIVE_INFINITY)
      return events;
    const customer = hexText(customerDigest);
    return events.flatMap((event) => {
      const { aggregateType, revision, recordedAtMs, appendId } = event;
      const key = `${customer} ${aggregateType}`;
      const late = this.#lateStates.get(key);
      // No earlier backup has supplied an event of this stream, so use this state although it is after `untilMs`.
      if (late?.at === at) this.#earlierStates.set(key, late);
      const earlier = this.#earlierStates.get(key);
      if (revision <= Math.max(this.#lastRevisions.get(key) ?? -1, earlier?.revision ?? -1)) return [];
      const isFirst = revision - 1 === earlier?.revision;
      if (isFirst) earlier.firstAppendId = appendId;
      // Keep the first append after a truncated stream's state, even if it is after `untilMs`. The state is restored
      // with an event, so the stream would otherwise be lost.
      const isNeeded =
        earlier?.firstAppendId !== undefined && compareBytes(appendId, earlier.firstAppendId) === 0;
      if (recordedAtMs > untilMs && !isNeeded) return [];
      this.#lateStates.delete(key);
      return isFirst ? { ...event, stateBefore: earlier } : event;
    });
  }

  hasValue({ customerDigest }: CustomerHistory, version: number): boolean {
    if (this.#valueVersions.size === 0) return false;
    return version <= (this.#valueVersions.get(hexText(customerDigest)) ?? 0);
  }
}

/** Histories in the order of their hashes, taken hash by hash. */
export class HashCursor {
  readonly #histories: AsyncIterator<CustomerHistory>;
  #next: Promise<IteratorResult<CustomerHistory, undefined>> | undefined;

  constructor(histories: AsyncIterable<CustomerHistory>) {
    this.#histories = histories[Symbol.asyncIterator]();
  }

  /** The hash of the next history; Infinity at the end. */
  async hash(): Promise<number> {
    return (await this.#peek())?.customerHash ?? Number.POSITIVE_INFINITY;
  }

  /** Removals precede the other histories of their hash. */
  async *removalsOf(hash: number): AsyncGenerator<CustomerHistory> {
    yield* this.#takeWhile((one) => one.customerHash === hash && isRemoval(one));
  }

  async *restOf(hash: number): AsyncGenerator<CustomerHistory> {
    yield* this.#takeWhile((one) => one.customerHash === hash);
  }

  async close(): Promise<void> {
    await this.#histories.return?.();
  }

  async *#takeWhile(isWanted: (history: CustomerHistory) => boolean): AsyncGenerator<CustomerHistory> {
    for (let next = await this.#peek(); next !== undefined && isWanted(next); next = await this.#peek()) {
      this.#next = undefined;
      yield next;
    }
  }

  async #peek(): Promise<CustomerHistory | undefined> {
    this.#next ??= this.#histories.next();
    return (await this.#next).value;
  }
}

function isRemoval({ removals, removedValueVersion = 0, earlierStates = [] }: CustomerHistory): boolean {
  return removals.length > 0 || removedValueVersion > 0 || earlierStates.length > 0;
}
