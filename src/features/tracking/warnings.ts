import type { FieldWarning } from '../profiles/warnings.js';
import { SALE_WARNINGS, type SaleWarning } from '../reports/warnings.js';

/** Says that an accepted message may not count as its sender expects. */
export interface Warning {
  readonly reason:
    | SaleWarning
    | 'only-activity'
    | 'bad-products'
    | 'bad-field'
    | 'wrong-clock'
    | 'old-fact'
    | 'maybe-repeated'
    | 'opt-out-ignored'
    | 'mostly-dropped';
  readonly detail: string;
}

/** The metrics of these warnings start at 0, so that an alert sees the first increase. */
export const USUAL_WARNINGS: readonly Warning['reason'][] = [
  'order-unknown',
  'doubtful-order',
  'two-currencies',
  'price-unknown',
  'not-stored',
  'only-activity',
  'bad-products',
  'bad-field',
  'wrong-clock',
  'opt-out-ignored',
  'mostly-dropped',
];

export const CLOCK_CORRECTED: Warning = {
  reason: 'wrong-clock',
  detail:
    "The message's time was corrected by sentAt. Set the server's clock, or a retry may undo newer changes.",
};

export const CLOCK_DOUBTED: Warning = {
  reason: 'wrong-clock',
  detail: "The message keeps its time, although sentAt is more than a day ago. Check the server's clock.",
};

export const MAYBE_REPEATED: Warning = {
  reason: 'maybe-repeated',
  detail:
    'The device has sent too many anonymous messages since this one to search them all. If it was also sent before the login, it is stored twice.',
};

export const MOSTLY_DROPPED: Warning = {
  reason: 'mostly-dropped',
  detail:
    "The key has dropped nearly all of its recent messages as those of crawlers. If a proxy sends them, let it pass the visitor's user agent in context.userAgent, or use a key without --drop-crawlers.",
};

/** @param faults each names a field, and says what has become of it */
export function badFields(faults: readonly string[]): Warning {
  return { reason: 'bad-field', detail: `The message counts, but ${faults.join('; ')}` };
}

export function optOutIgnored(trait: string): Warning {
  return {
    reason: 'opt-out-ignored',
    detail: `The trait ${trait} looks like an opt-out, but a trait changes no consent, so the person stays on mailing lists. Withdraw the consent with a profile report.`,
  };
}

export function ledgerWarning(reason: SaleWarning): Warning {
  return { reason, detail: SALE_WARNINGS[reason] };
}

export function profileWarning({ code, message }: FieldWarning): Warning {
  return { reason: code === 'not-stored' ? code : 'bad-field', detail: message };
}

export function onlyActivity(cause: string): Warning {
  return {
    reason: 'only-activity',
    detail: `The message is stored as activity, and changes no order: ${cause}`,
  };
}

export function badProducts(cause: string): Warning {
  return {
    reason: 'bad-products',
    detail: `The message counts, but without its unreadable products: ${cause}`,
  };
}
