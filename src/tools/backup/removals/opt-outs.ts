/**
 * The withdrawals in customers' own streams, as the removal log keeps them: a purpose and times, under the customer's
 * digest. The opt-outs of addresses are part of a suppression.
 */

import { z } from 'zod';
import { decodeCommit } from '../../../codec/rows.js';
import { CUSTOMER } from '../../../core/access/caller.js';
import type { RecordedEvent, StoredEvent } from '../../../core/customer-store.js';
import { countedAtMs } from '../../../core/event-time.js';
import { metadataOf } from '../../../core/model/stored-json.js';
import { type Redaction, redactionsAt } from '../../../core/redaction.js';
import { CUSTOMER_STATE_LIMITS } from '../../../core/shop/customer-state.js';
import { withMergedTime } from '../../../core/shop/profile/consent-order.js';
import { GIVEN, WITHDRAWN } from '../../../core/shop/profile/lists/list-history.js';
import { asBuffer, hexText, parseJsonBytes } from '../../../lib/binary/bytes.js';
import { type BackupRow, streamOf } from '../../../partition/backup/backup-rows.js';

/** The withdrawals of one purpose: the latest date among them, and when and where the last one was stored. */
export const OPT_OUT = z.object({
  purpose: z.string(),
  atMs: z.number(),
  recordedAtMs: z.number(),
  revision: z.int(),
  appendId: z.hex(),
  /** Only in a list: the withdrawal is that of another customer, who was linked to this one by this time. */
  linkedAtMs: z.number().optional(),
});
export type OptOut = z.infer<typeof OPT_OUT>;

export type DatedEvent = StoredEvent & Pick<RecordedEvent, 'recordedAtMs' | 'revision' | 'appendId'>;

const WITHDRAWN_BYTES = Buffer.from(WITHDRAWN);

/** Returns undefined unless the row has a withdrawal. It decodes few other rows. */
export function optOutsOfRow(row: BackupRow): OptOut[] | undefined {
  if (row.kind !== 'commit' || !asBuffer(row.value).includes(WITHDRAWN_BYTES)) return undefined;
  return streamOf(row).aggregateType === CUSTOMER ? optOutsOfEvents(datedEventsOf(row)) : undefined;
}

export function datedEventsOf(row: BackupRow): DatedEvent[] {
  const { events, recordedAtMs, appendId } = decodeCommit(row.value);
  const { firstRevision } = streamOf(row);
  return events.map((event, at) => ({ ...event, recordedAtMs, revision: firstRevision + at, appendId }));
}

export function optOutsOfHistory(events: readonly RecordedEvent[]): OptOut[] | undefined {
  return optOutsOfEvents(events.filter(({ aggregateType }) => aggregateType === CUSTOMER));
}

function optOutsOfEvents(events: readonly DatedEvent[]): OptOut[] | undefined {
  const found = events.flatMap((event) => {
    const purpose = isPlainWithdrawal(event) ? purposeOf(event) : undefined;
    if (purpose === undefined) return [];
    const { occurredAtMs, recordedAtMs, revision, appendId } = event;
    // A restore may lose the link, and the consent that this withdrawal has ended must still lose against it.
    const atMs = withMergedTime(occurredAtMs, metadataOf(event));
    return { purpose, atMs, recordedAtMs, revision, appendId: hexText(appendId) };
  });
  return found.length === 0 ? undefined : joinOptOuts([], found);
}

/** Neither the order of the arguments nor a repeat changes the result. It keeps as many purposes as a state does. */
export function joinOptOuts(known: OptOut[] | undefined, found: OptOut[] | undefined): OptOut[] | undefined {
  if (known === undefined || found === undefined) return known ?? found;
  const latest = new Map<string, OptOut>();
  for (const one of [...known, ...found]) {
    const other = latest.get(one.purpose) ?? one;
    const order = one.recordedAtMs - other.recordedAtMs || one.revision - other.revision;
    const isLast = order === 0 ? one.appendId > other.appendId : order > 0;
    const linkedAtMs = Math.max(other.linkedAtMs ?? 0, one.linkedAtMs ?? 0);
    const atMs = Math.max(other.atMs, one.atMs);
    latest.set(one.purpose, { ...(isLast ? one : other), atMs, ...(linkedAtMs > 0 && { linkedAtMs }) });
  }
  return [...latest.values()]
    .sort((one, other) => one.atMs - other.atMs || (one.purpose < other.purpose ? -1 : 1))
    .slice(-CUSTOMER_STATE_LIMITS.purposesMax);
}

/** Replaces the purposes that were redacted. Otherwise the log would keep them, and a restore would append them again. */
export function redactedOptOuts(
  optOuts: OptOut[] | undefined,
  redactions: readonly Redaction[],
): OptOut[] | undefined {
  if (optOuts === undefined || redactions.length === 0) return optOuts;
  return optOuts.flatMap((one) => {
    const place = { ...one, aggregateType: CUSTOMER, appendId: Buffer.from(one.appendId, 'hex') };
    const replacement = redactionsAt(redactions, place)
      .flatMap(({ replacements }) => replacements)
      .find(({ path }) => path[0] === 'data');
    if (replacement === undefined) return one;
    const value: unknown = JSON.parse(replacement.json);
    const purpose = replacement.path.length === 1 ? Object(value).purpose : value;
    return typeof purpose === 'string' ? { ...one, purpose } : [];
  });
}

/** Reads the restored events of a stream `customer`, and says which opt-outs must be appended to them. */
export class OptOutCheck {
  readonly #wanted: readonly OptOut[];
  #stored: OptOut[] | undefined;
  /** By purpose: the date of the latest consent, and the latest time at which one can really have been given. */
  readonly #consents = new Map<string, { datedMs: number; givenMs: number }>();

  constructor(wanted: readonly OptOut[]) {
    this.#wanted = wanted;
  }

  read(events: readonly DatedEvent[]): void {
    this.#stored = joinOptOuts(this.#stored, optOutsOfEvents(events));
    for (const event of events) {
      const purpose = event.type === GIVEN ? purposeOf(event) : undefined;
      if (purpose === undefined || !this.#wanted.some((one) => one.purpose === purpose)) continue;
      const { datedMs = countedAtMs(event), givenMs = Number.NEGATIVE_INFINITY } =
        this.#consents.get(purpose) ?? {};
      this.#consents.set(purpose, {
        datedMs: Math.max(datedMs, countedAtMs(event)),
        givenMs: Math.max(givenMs, Math.min(event.occurredAtMs, event.recordedAtMs)),
      });
    }
  }

  /** Leaves out an opt-out that the stream has, or that one of its consents is later than. */
  missing(): OptOut[] {
    return this.#wanted.flatMap((wanted) => {
      const { purpose, atMs, recordedAtMs } = wanted;
      const stored = this.#stored?.find((one) => one.purpose === purpose);
      if (stored !== undefined && stored.atMs >= atMs && stored.recordedAtMs >= recordedAtMs) return [];
      const { datedMs = atMs, givenMs = atMs } = this.#consents.get(purpose) ?? {};
      // A fast clock may have dated the consent a little ahead, and a fold ignores a withdrawal with an earlier date.
      return givenMs > atMs ? [] : { ...wanted, atMs: Math.max(atMs, datedMs) };
    });
  }
}

/** A restore writes a withdrawal from its purpose alone. A model's fold could fail on that, if its own event has more. */
function isPlainWithdrawal({ type, version, data }: StoredEvent): boolean {
  return type === WITHDRAWN && version === 1 && Object.keys(Object(parseJsonBytes(data))).length === 1;
}

/** A model can replace the customer, and so give these events other data. */
function purposeOf({ data }: StoredEvent): string | undefined {
  const { purpose } = Object(parseJsonBytes(data));
  return typeof purpose === 'string' ? purpose : undefined;
}
