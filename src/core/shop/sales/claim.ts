import type { Money } from '../customer-events.js';
import { isKnownSource, isProvider, isShop } from '../vendors.js';
import { internalIdIn, mentionsIn, orderKey, referencesIn, textOf, timesOf } from './evidence.js';
import { compareRanks, type Rank } from './rank.js';
import {
  type Entrance,
  type EntryKind,
  entryKindOf,
  isMoney,
  isStating,
  type Line,
  type Report,
  type SaleEvent,
  type Scope,
} from './report.js';
import { effectOf, isSameMoney, itemCountIn, moneyIn, NOTHING, plus, type Sums } from './sums.js';

/** The metadata field with the ids of other sources' claims to the same money. */
export const SAME_AS = 'sameAs';
/** The metadata field with the ids of similar claims that the user has declared to be different money. */
export const SEPARATE_FROM = 'separateFrom';

/** When a statement was stored. */
export type Arrival = Pick<SaleEvent, 'recordedAtMs' | 'revision'>;

/** What one source says about one fact, in one stream, with the events that were appended for it. */
export interface LedgerEntry {
  readonly id: string;
  readonly customerId: string;
  readonly kind: EntryKind;
  readonly entrance: Entrance;
  readonly source: string;
  /** Undefined if it has no name, or if an earlier release has stored the claim. */
  readonly shop: string | undefined;
  readonly scope: Scope;
  /** The statement that is in force. */
  readonly line: Line;
  readonly amount: Money | undefined;
  readonly asOfMs: number | undefined;
  /** Every amount that the source has stated. */
  readonly amounts: readonly Money[];
  /** The time of the order or payment. Undefined unless the source gave it. */
  readonly atMs: number | undefined;
  /** The same time, or else that of the arrival. */
  readonly seenAtMs: number;
  readonly orderId: string | undefined;
  /** The `orderKey` of its order id. */
  readonly key: string | undefined;
  /** The `orderNumber` of its order id, and of the orders that it mentions. */
  readonly numbers: readonly string[];
  readonly references: readonly string[];
  readonly sameAs: readonly string[];
  readonly separateFrom: readonly string[];
  /** With `out`, another customer has it now, and it claims nothing here. */
  readonly move: Report['move'];
  readonly first: Arrival;
  /** The arrival of its latest amount or date. */
  readonly changed: Arrival;
  readonly events: SaleEvent[];
}

const NO_IDS: readonly string[] = [];

export function entryOf(
  report: Omit<Report, 'lines'>,
  line: Line,
  arrival: Arrival & Pick<SaleEvent, 'customerId' | 'occurredAtMs'>,
  events: SaleEvent[] = [],
): LedgerEntry {
  const { entrance, source, shop, asOfMs, move } = report;
  const { id, metadata = {} } = line;
  const kind = entryKindOf(line.type)!;
  const orderId = textOf(Object(line.data).orderId);
  const key = orderId === undefined ? undefined : orderKey(orderId);
  const amount = moneyIn(line.data);
  const references = referencesIn(metadata);
  return {
    id,
    customerId: arrival.customerId,
    kind,
    entrance,
    source,
    shop,
    scope: line.scope ?? defaultScope(report, kind),
    line,
    amount,
    asOfMs,
    amounts: amount === undefined ? [] : [amount],
    atMs: line.occurredAtMs,
    seenAtMs: line.occurredAtMs ?? arrival.occurredAtMs,
    orderId,
    key,
    numbers: union(
      key === undefined ? NO_IDS : [key.toLowerCase()],
      isMoney(kind) ? mentionsIn(metadata) : NO_IDS,
    ),
    references: references.length === 0 ? NO_IDS : references,
    sameAs: idsIn(metadata[SAME_AS]),
    separateFrom: idsIn(metadata[SEPARATE_FROM]),
    move,
    first: arrival,
    changed: arrival,
    events,
  };
}

export function defaultScope(
  { entrance, source }: Pick<Report, 'entrance' | 'source'>,
  kind: EntryKind,
): Scope {
  if (entrance === 'report' || (entrance === 'file' && isShop(source))) return 'order';
  return entrance === 'file' && isProvider(source) && kind === 'refund' ? 'payment' : 'single';
}

/** Among dated statements the latest wins, and in a tie the greater one. So their order of arrival does not matter. */
export function rankByDate({ asOfMs, line, amount }: LedgerEntry): Rank {
  const amountRank = [amount?.amountMinor ?? 0, amount?.currency ?? ''];
  return [
    asOfMs ?? Number.NEGATIVE_INFINITY,
    line.role !== 'none',
    ...amountRank,
    itemCountIn(line.data) ?? 0,
  ];
}

export function rankByArrival({ recordedAtMs, revision }: Arrival): Rank {
  return [recordedAtMs, revision];
}

/** Whether a further statement of a source replaces its stored one. */
export function replaces(fresh: LedgerEntry, stored: LedgerEntry): boolean {
  if (fresh.line.role === 'repeat' || fresh.move === 'out') return false;
  // Several events may repeat a reversal, and the first has its time.
  if (isReversal(fresh) && isReversal(stored)) return fresh.asOfMs! < stored.asOfMs!;
  return fresh.asOfMs === undefined || compareRanks(rankByDate(fresh), rankByDate(stored)) > 0;
}

/** Returns a claim after a further statement. Even an older statement adds what the claim lacks. */
export function restated(stored: LedgerEntry, fresh: LedgerEntry): LedgerEntry {
  const isReplaced = replaces(fresh, stored);
  const [current, other] = isReplaced ? [fresh, stored] : [stored, fresh];
  const itemCount = itemCountIn(current.line.data) ?? itemCountIn(other.line.data);
  const isChanged = isReplaced && (fresh.asOfMs !== undefined || !isSameMoney(fresh.amount, stored.amount));
  const isKnownAmount =
    fresh.line.role === 'repeat' || stored.amounts.some((amount) => isSameMoney(amount, fresh.amount));
  const { entrance, scope } =
    stored.entrance === 'report' || (isAdHoc(fresh) && fresh.asOfMs === undefined) ? stored : fresh;
  // A source may assign a payment to another order.
  const isReassigned = stored.key !== undefined && fresh.key !== undefined && stored.key !== fresh.key;
  const { orderId, key } = isReassigned ? current : stored;
  const atMs = stored.atMs ?? fresh.atMs;
  const {
    sumWithDispute: _,
    sumWithoutDispute: _without,
    deletedByMs: _deleted,
    ...lasting
  } = other.line.metadata ?? {};
  return {
    ...stored,
    entrance,
    scope,
    source: fresh.source || stored.source,
    shop: stored.shop ?? fresh.shop,
    line: {
      ...current.line,
      data: itemCount === undefined ? current.line.data : { ...Object(current.line.data), itemCount },
      metadata: { ...lasting, ...current.line.metadata },
    },
    amount: current.amount,
    asOfMs: current.asOfMs ?? stored.asOfMs,
    amounts: isKnownAmount ? stored.amounts : [...stored.amounts, ...fresh.amounts],
    atMs,
    seenAtMs: atMs ?? stored.seenAtMs,
    orderId,
    key,
    numbers: isReassigned ? current.numbers : union(stored.numbers, fresh.numbers),
    references: union(stored.references, fresh.references),
    sameAs: union(stored.sameAs, fresh.sameAs),
    separateFrom: union(stored.separateFrom, fresh.separateFrom),
    move: fresh.move === 'out' || stored.move === 'out' ? fresh.move : stored.move,
    changed: isChanged ? fresh.changed : stored.changed,
  };
}

/** A program's append, or a line of a user's own file. Nothing says whether such claims are all that the source knows. */
export function isAdHoc({ entrance, source }: LedgerEntry): boolean {
  return entrance === 'append' || (entrance === 'file' && !isKnownSource(source));
}

/** A correction that somebody has appended by hand. */
export function isManual({ line }: LedgerEntry): boolean {
  return !isStating(line.type);
}

/** Whether it says that an order, cancellation, payment or refund exists. */
export function isActive(entry: LedgerEntry): boolean {
  return entry.move !== 'out' && entry.line.role !== 'none' && !isManual(entry);
}

/** A refund that has failed, or a dispute that was won. `atMs` is its beginning, and `asOfMs` its end. */
export function isReversal({ line, amount }: LedgerEntry): boolean {
  return line.role === 'none' && (amount?.amountMinor ?? 0) > 0;
}

/** Whether the stored amount is what an earlier release has read from the same record as this line. */
export function isMisreading(stored: LedgerEntry, line: Line, asOfMs: number | undefined): boolean {
  if (line.misreadMinor === undefined || line.misreadMinor !== stored.amount?.amountMinor) return false;
  if (line.role === 'repeat' || (asOfMs ?? 0) < (stored.asOfMs ?? 0)) return false;
  // A later total may as well be an edit. Earlier releases did not store the shop's id of the order.
  const isOfEarlierRelease = stored.kind !== 'payment' && internalIdIn(stored.line.metadata) === undefined;
  return isOfEarlierRelease || (asOfMs !== undefined && asOfMs === stored.asOfMs);
}

/** The time between two orders or payments, by the times of theirs that are closest. Infinite if one has none. */
export function timeApartMs(one: LedgerEntry, other: LedgerEntry): number {
  const others = timesOf(other.atMs, other.line.metadata);
  return Math.min(
    ...timesOf(one.atMs, one.line.metadata).flatMap((atMs) => others.map((time) => Math.abs(time - atMs))),
  );
}

/** A provider's payment or refund, which has an id of its own. */
export function isCharge(entry: LedgerEntry): boolean {
  return isMoney(entry.kind) && entry.scope !== 'order' && !isAdHoc(entry) && entry.entrance !== 'tracking';
}

/** Each shop may number its payments from one. Stripe's ids are the same everywhere. */
export function referenceName({ shop = '' }: LedgerEntry, reference: string): string {
  return /^(?:refund:)?(?:ch|pi|py|re|pyr|dp|du|pdp)_/.test(reference) ? reference : `${reference} ${shop}`;
}

/** The claims of one voice add up. Different voices describe the same money. */
export function sourceGroupOf(entry: LedgerEntry): string {
  return isAdHoc(entry) ? '' : `${entry.scope === 'order' ? 'sum' : 'parts'} ${entry.source}`;
}

export function statedBy({ line, move }: LedgerEntry): Sums {
  return move === 'out' || line.role === 'none' ? NOTHING : effectOf(line);
}

/** What the claims' events have added to the state. */
export function countedBy(entries: readonly LedgerEntry[]): Sums {
  let sums = NOTHING;
  for (const { events } of entries) for (const event of events) sums = plus(sums, effectOf(event));
  return sums;
}

function union(one: readonly string[], other: readonly string[]): readonly string[] {
  return other.every((text) => one.includes(text)) ? one : [...new Set([...one, ...other])];
}

function idsIn(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((id) => typeof id === 'string') : NO_IDS;
}
