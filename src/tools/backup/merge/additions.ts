/** What a restore appends to a backup's streams, so that no permission returns that is known to be gone. */

import { CUSTOMER } from '../../../core/access/caller.js';
import type { RecordedEvent, StreamRemoval } from '../../../core/customer-store.js';
import { customerHash } from '../../../core/hash.js';
import { MARKS_AGGREGATE } from '../../../core/reserved-names.js';
import { WITHDRAWN } from '../../../core/shop/profile/lists/list-history.js';
import { joinSuppressions, type Suppression } from '../../../core/shop/suppression.js';
import { WRITE_KEYS_STREAM } from '../../../core/shop/write-keys.js';
import { goneOf, headOf } from '../../../core/stream/records.js';
import type { Backup } from '../format/manifest.js';
import { type Access, LiveKeys } from '../removals/access.js';
import { type OptOut, OptOutCheck } from '../removals/opt-outs.js';
import { namedCustomer, type RestoredCustomer } from '../removals/removal.js';
import { missingEvents, suppressionOfEvents } from '../removals/suppressions.js';
import { type AddedEvent, type Addition, appendedEvents } from './add-events.js';

/** Completes the hidden customers of suppressions, and the streams of the customers who have opted out. */
export async function* suppressionAdditions(
  customers: AsyncIterable<RestoredCustomer>,
  onUnstored: Addition['onUnstored'],
): AsyncGenerator<Addition> {
  for await (const { hash, digest, customerId, suppression, optOuts = [] } of customers)
    yield {
      hash,
      digest,
      customerId,
      onUnstored,
      ...(suppression ? ofSuppression(suppression) : ofOptOuts(optOuts)),
    };
}

function ofSuppression(wanted: Suppression): Omit<Addition, 'hash' | 'digest'> {
  const { customerId } = wanted;
  let stored: Suppression | undefined;
  return {
    customerId,
    aggregateType: missingEvents(wanted, undefined).aggregateType,
    read(events) {
      stored = joinSuppressions(stored, suppressionOfEvents(customerId, events));
    },
    missing: () => missingEvents(wanted, stored).events,
  };
}

function ofOptOuts(wanted: readonly OptOut[]): Omit<Addition, 'hash' | 'digest'> {
  const check = new OptOutCheck(wanted);
  return {
    aggregateType: CUSTOMER,
    read: (events) => check.read(events),
    missing: ({ tombstone }) => missingWithdrawals(check, goneOf(tombstone, CUSTOMER)),
  };
}

/** @param gone a removal has taken the withdrawals up to here together with the consents, or retention has folded them into a state */
function missingWithdrawals(
  check: OptOutCheck,
  gone: { lastRecordedAtMs: number } | undefined,
): AddedEvent[] {
  return check
    .missing()
    .filter(({ recordedAtMs }) => gone === undefined || recordedAtMs > gone.lastRecordedAtMs)
    .map(withdrawalOf);
}

function withdrawalOf({ purpose, atMs, recordedAtMs }: OptOut): AddedEvent {
  return { type: WITHDRAWN, data: { purpose }, occurredAtMs: atMs, recordedAtMs };
}

export function writeKeyAddition({ keyEvents }: Access): Addition {
  const stored = new LiveKeys();
  return {
    ...namedCustomer(WRITE_KEYS_STREAM.customerId),
    ...WRITE_KEYS_STREAM,
    read: (events) => stored.read(events),
    missing: () => stored.changesTo(keyEvents),
  };
}

/**
 * Marks customers, so that the cluster compares their consents with the opt-outs of their addresses as soon as it opens.
 * `features/identity/sale-marks.ts` defines the event.
 */
export async function* markAdditions(
  customerIds: AsyncIterable<string>,
  atMs: number,
): AsyncGenerator<Addition> {
  const task = { kind: 'consents', withdrawnAtMs: [], isImported: false };
  const events = [{ type: 'marked', data: { id: `restore ${atMs}`, atMs, task } }];
  for await (const customerId of customerIds)
    yield {
      ...namedCustomer(customerId),
      aggregateType: MARKS_AGGREGATE,
      read() {},
      missing: ({ record }) => (headOf(record, CUSTOMER) === undefined ? [] : events),
    };
}

/** Adds a customer's opt-outs for the restores that send events instead of rows. */
export class HistoryOptOuts {
  readonly #check: OptOutCheck;
  #customerId: string | undefined;
  #last: RecordedEvent | undefined;
  #removed: StreamRemoval | undefined;

  /** @param customerId without it, a customer of whom no event is read gets nothing */
  constructor(wanted: readonly OptOut[], customerId?: string) {
    this.#check = new OptOutCheck(wanted);
    this.#customerId = customerId;
  }

  read(events: readonly RecordedEvent[], removals: readonly StreamRemoval[] = []): void {
    const own = events.filter(({ aggregateType }) => aggregateType === CUSTOMER);
    this.#check.read(own);
    this.#customerId ??= events[0]?.customerId;
    this.#last = own.at(-1) ?? this.#last;
    for (const one of removals)
      if (one.aggregateType === CUSTOMER && one.lastRevision > (this.#removed?.lastRevision ?? -1))
        this.#removed = one;
  }

  /** Returns the withdrawals that must follow the events that were read. */
  missing(backup: Backup, onUnstored?: Addition['onUnstored']): RecordedEvent[] {
    const [customerId, last] = [this.#customerId, this.#last];
    const withdrawals = missingWithdrawals(this.#check, this.#removed);
    if (customerId === undefined) {
      onUnstored?.(withdrawals.length);
      return [];
    }
    return appendedEvents(
      { hash: customerHash('', customerId), customerId, aggregateType: CUSTOMER },
      withdrawals,
      last ? { lastRevision: last.revision, lastRecordedAtMs: last.recordedAtMs } : this.#removed,
      backup,
    );
  }
}
