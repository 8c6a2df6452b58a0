/** Adds metadata and times to a line's events, so that the ledger can later read the line back from them. */
import { storedChoices } from '../destination-choices.js';
import { amountOf, type Balance } from './balances.js';
import { moneyEvent, orderIdOf } from './balancing-events.js';
import type { Target } from './decision.js';
import { isActive, type LedgerEntry, rankByDate, SAME_AS, SEPARATE_FROM, statedBy } from './ledger-entry.js';
import { isLaterId, TIME_TOLERANCE_MS } from './order-identity.js';
import { itemsIn } from './order-value.js';
import { exactInternalIdIn, internalIdIn, mentionsIn } from './payment-references.js';
import { best } from './rank.js';
import { isMoney, isStating, type Metadata, type NewSaleEvent, NOTE_EVENT } from './report.js';
import type { DraftLine } from './report-draft.js';
import { rawSaleData } from './sale-data.js';
import { evidenceIn, reportMetadataOf } from './stored-report.js';
import { areEqual, effectOf, isNothing } from './sums.js';

/** An event's metadata stores the ids of at most this many matching ledger entries. */
const MATCHES_MAX = 100;

/** Whether the line states other sums than its source has stated before. */
export function hasOtherSums({ entry, stored }: DraftLine): boolean {
  if (stored === undefined) return isActive(entry);
  return isActive(entry) !== isActive(stored) || !areEqual(statedBy(entry), statedBy(stored));
}

/**
 * Whether the line has new details for matching, such as a reference, that are worth an event. Those of an undated file
 * are not, because each import of the file supplies them again.
 */
function hasNewEvidence({ entry, stored, line }: DraftLine): boolean {
  if (stored === undefined) return false;
  if (entry.sameAs.length > stored.sameAs.length) return true;
  // A deletion must find the id of the order that has replaced the stored one.
  if (entry.asOfMs === undefined && isLaterId(exactInternalIdIn(line.metadata), stored.internalId))
    return true;
  const sizeOf = (one: LedgerEntry) =>
    one.references.length +
    one.numbers.length +
    (one.kind === 'order' ? one.amounts.length + Number(internalIdIn(one.line.metadata) !== undefined) : 0);
  return entry.asOfMs !== undefined && entry.entrance !== 'tracking' && sizeOf(entry) > sizeOf(stored);
}

function hasNewDate({ entry, stored }: DraftLine): boolean {
  return entry.asOfMs !== stored?.asOfMs || (entry.move === 'out') !== (stored?.move === 'out');
}

/**
 * Whether a line needs no event of its own: only its date is new, and the main line's event can record that in its
 * metadata.
 */
export function canBeEmbedded(drafted: DraftLine, main: DraftLine): boolean {
  const { asOfMs, amount, move, key, line } = drafted.entry;
  const fitsMain =
    asOfMs === main.entry.asOfMs &&
    amount?.currency === main.entry.amount?.currency &&
    key === main.entry.key &&
    line.metadata?.sumWithDispute === undefined;
  return (
    fitsMain &&
    main.isAccepted &&
    move !== 'out' &&
    hasNewDate(drafted) &&
    !hasOtherSums(drafted) &&
    !hasNewEvidence(drafted)
  );
}

/**
 * Returns the events to append for one line.
 * @param differences the events that make the sums right
 * @param embedded other lines of the report, to record in the metadata of these events
 */
export function lineEvents(
  drafted: DraftLine,
  balance: Balance,
  differences: readonly NewSaleEvent[],
  embedded: readonly LedgerEntry[],
  target: Target,
): NewSaleEvent[] {
  const entry = entryToRecord(drafted, balance, differences);
  const hasChanges =
    hasOtherSums(drafted) || hasNewEvidence(drafted) || hasNewDate(drafted) || embedded.length > 0;
  const events =
    differences.length > 0 || !hasChanges ? differences : noteOf(drafted, entry, balance, target);
  const [first] = events;
  if (first === undefined) return [];
  const isFirst = entry.events.length === 0;
  const isAsStated =
    events.length === 1 && first.type === entry.line.type && areEqual(effectOf(first), statedBy(entry));
  const isQuoted = !isFirst || !isAsStated;
  const metadata = { ...ownMetadata(drafted, isQuoted), ...reportMetadataOf(entry, isQuoted, embedded) };
  const { occurredAtMs } = drafted.line;
  // Some sources date a growing sum by its first payment or refund. Do not give that time to the second one.
  const isTimeNew = entry.events.every(
    (event) => Math.abs(event.occurredAtMs - (occurredAtMs ?? 0)) > TIME_TOLERANCE_MS,
  );
  const addsTime = entry.asOfMs !== undefined && drafted.stored?.atMs === undefined;
  return events.map(({ type, data }) => ({
    type,
    data,
    metadata: Object.keys(metadata).length > 0 ? metadata : undefined,
    occurredAtMs:
      isFirst || addsTime || type === 'order-placed' || (isTimeNew && isStating(type))
        ? occurredAtMs
        : undefined,
  }));
}

/** Returns the entry in the form in which the events' metadata should record it. */
function entryToRecord(drafted: DraftLine, balance: Balance, [first]: readonly NewSaleEvent[]): LedgerEntry {
  const { entry, line, stored, isAccepted, asOfMs } = drafted;
  // An outdated total can still match another source's order, so record it with its own date.
  const isEarlierTotal =
    !isAccepted && entry.kind === 'order' && entry.amounts.length > stored!.amounts.length;
  if (isEarlierTotal && asOfMs !== undefined && line.role !== 'repeat') return { ...entry, line, asOfMs };
  if (entry.entrance !== 'tracking' || entry.kind === 'order') return entry;
  // Record the computed amount, so that a reader of the event need not derive it from the order.
  if (entry.kind === 'cancellation')
    return first?.type === line.type
      ? { ...entry, line: { ...line, data: first.data, open: undefined } }
      : entry;
  const amount = amountOf(entry, balance.value);
  return amount === undefined
    ? entry
    : { ...entry, amount, line: { ...entry.line, data: { ...rawSaleData(entry.line.data), amount } } };
}

/** Returns an event that records the line and changes no sum, or none if the cluster cannot store it. */
function noteOf(drafted: DraftLine, entry: LedgerEntry, balance: Balance, target: Target): NewSaleEvent[] {
  const { kind, line, amount, entrance, asOfMs } = entry;
  const waits = entrance === 'tracking' && balance.value?.winner === undefined;
  // A free order may have a payment of zero.
  if (
    drafted.stored === undefined &&
    isActive(entry) &&
    entrance !== 'tracking' &&
    isNothing(statedBy(entry))
  )
    return [line];
  const isCountedMoney =
    isMoney(kind) && amount !== undefined && (hasOtherSums(drafted) || asOfMs === undefined);
  const orderId = orderIdOf(balance, entry);
  const itemized = balance.entries.filter((one) => one === drafted.entry || one.events.some(itemsIn));
  const items = waits && best(itemized, rankByDate) === drafted.entry ? itemsIn(line) : undefined;
  const event = isCountedMoney
    ? moneyEvent(
        balance,
        { amountMinor: 0, currency: balance.target.amounts[0]?.currency ?? amount.currency },
        entry,
      )
    : { type: NOTE_EVENT, data: { ...(orderId !== undefined && { orderId }), ...(items && { items }) } };
  if (target.supports(event.type)) return [event];
  if (waits) drafted.decision.refusal = { reason: 'unsupported', event };
  else if (asOfMs !== undefined) drafted.decision.warnings.add('not-stored');
  return [];
}

function ownMetadata(drafted: DraftLine, isQuoted: boolean): Metadata {
  const { entry, stored, line, decision } = drafted;
  const isFirst = entry.events.length === 0;
  // Later events copy only the order numbers from a description, because its text may have been redacted in the first.
  const mentions = isFirst
    ? []
    : mentionsIn({ description: line.metadata?.description }).filter((one) => !stored?.numbers.includes(one));
  // Store the matches of an undated file. Those of a dated report are not stored, because later reports may change
  // them.
  const isFinal = isQuoted && entry.asOfMs === undefined && isMoney(entry.kind);
  const matches = isFinal ? decision.matches.slice(0, MATCHES_MAX).map(({ id }) => id) : [];
  const sameAs = [...new Set([...entry.sameAs, ...matches])].filter((id) => !stored?.sameAs.includes(id));
  return {
    ...(isFirst ? line.metadata : { ...evidenceIn(line.metadata), ...storedChoices(line.metadata) }),
    ...(mentions.length > 0 && { description: mentions.map((number) => `order ${number}`).join(', ') }),
    ...(entry.source !== '' && { source: entry.source }),
    ...(sameAs.length > 0 && { [SAME_AS]: sameAs }),
    ...(entry.separateFrom.length > (stored?.separateFrom.length ?? 0) && {
      [SEPARATE_FROM]: entry.separateFrom,
    }),
  };
}
