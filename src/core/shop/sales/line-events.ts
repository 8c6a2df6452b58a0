/** Gives the events of a line their metadata and times, so that the ledger reads the line's statement from them. */
import { amountOf, type Balance } from './balances.js';
import { type Claim, isAffirming, rankByDate, SAME_AS, SEPARATE_FROM, statedBy } from './claim.js';
import type { Target } from './decision.js';
import { moneyEvent, orderIdOf } from './differences.js';
import type { Entry } from './draft.js';
import { internalIdIn, mentionsIn } from './evidence.js';
import { itemsIn } from './order-value.js';
import { best } from './rank.js';
import { isMoney, isStating, type Metadata, type NewSaleEvent, NOTE_EVENT } from './report.js';
import { evidenceIn, statementOf } from './stored-report.js';
import { areEqual, effectOf, isNothing } from './sums.js';

/** Tables round times to the minute. */
export const TIME_TOLERANCE_MS = 60_000;
/** Bounds the metadata of an event. */
const PARTNERS_MAX = 100;

/** Whether the line changes what its source claims. */
export function hasOtherSums({ claim, stored }: Entry): boolean {
  if (stored === undefined) return isAffirming(claim);
  return isAffirming(claim) !== isAffirming(stored) || !areEqual(statedBy(claim), statedBy(stored));
}

/** An undated file brings its evidence along each time, so that is stored only together with a change. */
function hasNewEvidence({ claim, stored }: Entry): boolean {
  if (stored === undefined) return false;
  if (claim.sameAs.length > stored.sameAs.length) return true;
  const sizeOf = (one: Claim) =>
    one.references.length +
    one.numbers.length +
    (one.fact === 'order' ? one.amounts.length + Number(internalIdIn(one.line.metadata) !== undefined) : 0);
  return claim.asOfMs !== undefined && claim.entrance !== 'tracking' && sizeOf(claim) > sizeOf(stored);
}

function hasNewDate({ claim, stored }: Entry): boolean {
  return claim.asOfMs !== stored?.asOfMs || (claim.move === 'out') !== (stored?.move === 'out');
}

/** Whether the event of the report's first line can keep this line's date, so that the line needs no event. */
export function isCompanion(entry: Entry, head: Entry): boolean {
  const { asOfMs, amount, move, key, line } = entry.claim;
  const fitsHead =
    asOfMs === head.claim.asOfMs &&
    amount?.currency === head.claim.amount?.currency &&
    key === head.claim.key &&
    line.metadata?.sumWithDispute === undefined;
  return (
    fitsHead &&
    head.isAccepted &&
    move !== 'out' &&
    hasNewDate(entry) &&
    !hasOtherSums(entry) &&
    !hasNewEvidence(entry)
  );
}

/** @param differences what the line's balance lacks */
export function lineEvents(
  entry: Entry,
  balance: Balance,
  differences: readonly NewSaleEvent[],
  companions: readonly Claim[],
  target: Target,
): NewSaleEvent[] {
  const claim = statingClaim(entry, balance, differences);
  const isNews = hasOtherSums(entry) || hasNewEvidence(entry) || hasNewDate(entry) || companions.length > 0;
  const events = differences.length > 0 || !isNews ? differences : noteOf(entry, claim, balance, target);
  const [first] = events;
  if (first === undefined) return [];
  const isFirst = claim.events.length === 0;
  const isAsStated =
    events.length === 1 && first.type === claim.line.type && areEqual(effectOf(first), statedBy(claim));
  const isQuoted = !isFirst || !isAsStated;
  const metadata = { ...ownMetadata(entry, isQuoted), ...statementOf(claim, isQuoted, companions) };
  const { occurredAtMs } = entry.line;
  // If a source repeats the time of its first payment or refund, the time of the second one is unknown.
  const isTimeNew = claim.events.every(
    (event) => Math.abs(event.occurredAtMs - (occurredAtMs ?? 0)) > TIME_TOLERANCE_MS,
  );
  const teachesTime = claim.asOfMs !== undefined && entry.stored?.atMs === undefined;
  return events.map(({ type, data }) => ({
    type,
    data,
    metadata: Object.keys(metadata).length > 0 ? metadata : undefined,
    occurredAtMs:
      isFirst || teachesTime || type === 'order-placed' || (isTimeNew && isStating(type))
        ? occurredAtMs
        : undefined,
  }));
}

/** Returns the claim with the statement that its events should keep. */
function statingClaim(entry: Entry, balance: Balance, [first]: readonly NewSaleEvent[]): Claim {
  const { claim, line, stored, isAccepted, asOfMs } = entry;
  // An order's earlier total is evidence for matches, so it is kept with its own date.
  const isEarlierTotal =
    !isAccepted && claim.fact === 'order' && claim.amounts.length > stored!.amounts.length;
  if (isEarlierTotal && asOfMs !== undefined && line.role !== 'repeat') return { ...claim, line, asOfMs };
  if (claim.entrance !== 'tracking' || claim.fact === 'order') return claim;
  // Nodes of earlier releases cannot resolve an amount that depends on the order.
  if (claim.fact === 'cancellation')
    return first?.type === line.type
      ? { ...claim, line: { ...line, data: first.data, open: undefined } }
      : claim;
  const amount = amountOf(claim, balance.value);
  return amount === undefined
    ? claim
    : { ...claim, amount, line: { ...claim.line, data: { ...Object(claim.line.data), amount } } };
}

/** Returns an event that changes no sum, or none if the cluster cannot store it. */
function noteOf(entry: Entry, claim: Claim, balance: Balance, target: Target): NewSaleEvent[] {
  const { fact, line, amount, entrance, asOfMs } = claim;
  const waits = entrance === 'tracking' && balance.value?.winner === undefined;
  // A free order may have a payment of zero.
  if (
    entry.stored === undefined &&
    isAffirming(claim) &&
    entrance !== 'tracking' &&
    isNothing(statedBy(claim))
  )
    return [line];
  const isCountedMoney =
    isMoney(fact) && amount !== undefined && (hasOtherSums(entry) || asOfMs === undefined);
  const orderId = orderIdOf(balance, claim);
  const itemized = balance.claims.filter((one) => one === entry.claim || one.events.some(itemsIn));
  const items = waits && best(itemized, rankByDate) === entry.claim ? itemsIn(line) : undefined;
  const event = isCountedMoney
    ? moneyEvent(
        balance,
        { amountMinor: 0, currency: balance.target.amounts[0]?.currency ?? amount.currency },
        claim,
      )
    : { type: NOTE_EVENT, data: { ...(orderId !== undefined && { orderId }), ...(items && { items }) } };
  if (target.supports(event.type)) return [event];
  if (waits) entry.decision.refusal = { reason: 'unsupported', event };
  else if (asOfMs !== undefined) entry.decision.warnings.add('not-stored');
  return [];
}

function ownMetadata(entry: Entry, isQuoted: boolean): Metadata {
  const { claim, stored, line, decision } = entry;
  const isFirst = claim.events.length === 0;
  // Of a repeated description only the order numbers are kept, because the rest may have been redacted.
  const mentions = isFirst
    ? []
    : mentionsIn({ description: line.metadata?.description }).filter((one) => !stored?.numbers.includes(one));
  // The matches of an undated file are final. Those of a dated report may change with later reports.
  const isFinal = isQuoted && claim.asOfMs === undefined && isMoney(claim.fact);
  const partners = isFinal ? decision.partners.slice(0, PARTNERS_MAX).map(({ id }) => id) : [];
  const sameAs = [...new Set([...claim.sameAs, ...partners])].filter((id) => !stored?.sameAs.includes(id));
  return {
    ...(isFirst ? line.metadata : evidenceIn(line.metadata)),
    ...(mentions.length > 0 && { description: mentions.map((number) => `order ${number}`).join(', ') }),
    ...(claim.source !== '' && { source: claim.source }),
    ...(sameAs.length > 0 && { [SAME_AS]: sameAs }),
    ...(claim.separateFrom.length > (stored?.separateFrom.length ?? 0) && {
      [SEPARATE_FROM]: claim.separateFrom,
    }),
  };
}
