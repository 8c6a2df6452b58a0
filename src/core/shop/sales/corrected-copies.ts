/** Finds the payments and refunds that a stream has stored twice. Unlike an order, money has no event that voids it. */
import type { Balance } from './balances.js';
import { type Claim, isManual, voiceOf } from './claim.js';
import { CLAIMS_PER_SALE_MAX } from './decision.js';
import { CORRECTING_EVENTS, isMoney, type SaleEvent, STATING_EVENTS } from './report.js';
import { areEqual, effectOf, isNothing, plus } from './sums.js';

interface Entry {
  readonly claim: Claim;
  readonly event: SaleEvent;
}

/**
 * Returns each copy that a correction has taken back in full, and that correction. Together they add nothing to the sums.
 * @param surplus the events that do not count anyway
 */
export function correctedCopies({ fact, claims }: Balance, surplus: readonly SaleEvent[]): SaleEvent[] {
  if (!isMoney(fact) || claims.length > CLAIMS_PER_SALE_MAX) return [];
  const entriesOf = (type: string): Entry[] =>
    claims
      .flatMap((claim) => claim.events.map((event) => ({ claim, event })))
      .filter(({ claim, event }) => event.type === type && !isManual(claim) && !surplus.includes(event))
      .sort((one, other) => one.event.revision - other.event.revision);
  const counting = entriesOf(STATING_EVENTS[fact]);
  return entriesOf(CORRECTING_EVENTS[fact]).flatMap(({ event: correction }) => {
    const at = counting.findLastIndex(({ event }) => takesBack(correction, event));
    if (at < 0 || !countsElsewhere(counting[at]!, counting)) return [];
    return [counting.splice(at, 1)[0]!.event, correction];
  });
}

function takesBack(correction: SaleEvent, event: SaleEvent): boolean {
  return (
    event.customerId === correction.customerId &&
    event.revision < correction.revision &&
    isNothing(plus(effectOf(event), effectOf(correction)))
  );
}

/** Money that its only source has denied later was a mistake, and not a copy. */
function countsElsewhere({ claim, event }: Entry, counting: readonly Entry[]): boolean {
  const isSame = (other: Entry) =>
    voiceOf(other.claim) !== voiceOf(claim) || areEqual(effectOf(other.event), effectOf(event));
  return claim.move === 'out' || counting.some((other) => other.claim !== claim && isSame(other));
}
