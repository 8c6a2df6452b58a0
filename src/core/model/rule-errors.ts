import { shorten } from '../../lib/text/shorten.js';
import { type ErrorCode, type ErrorDetails, RingfoldError } from '../errors.js';

/** @limit write Length of the reason that a rule returns. The reason is shortened. */
const REASON_LENGTH_MAX = 300;

/** The codes of the errors with which a rule stops a write. */
export const RULE_CODES: readonly ErrorCode[] = ['RULE_REFUSED', 'RULE_FAILED'];

export const NOTHING_STORED = 'nothing was stored';

/** The event that a rule was asked about. */
export type RuledEvent = {
  readonly aggregate: string;
  readonly eventType: string;
  /** Its position among the request's events of this aggregate, after the stages. */
  readonly eventIndex: number;
  /** The types of the other aggregates that the rule gets, separated by commas. Absent if there are none. */
  readonly reads?: string;
};

export function ruleError(
  code: 'RULE_REFUSED' | 'RULE_FAILED',
  event: RuledEvent,
  wholeReason: string,
): RingfoldError {
  const reason = shorten(wholeReason, REASON_LENGTH_MAX);
  const message = `${outcomeText(code, event)}: ${reason}; ${NOTHING_STORED}`;
  return new RingfoldError(code, message, { details: { ...event, reason } });
}

export function isRuleError(thrown: unknown): thrown is RingfoldError {
  return thrown instanceof RingfoldError && RULE_CODES.includes(thrown.code);
}

/**
 * The aggregates whose states a rule's reason may quote. The error names them itself, because it may come from a node
 * with another model.
 */
export function sourcesOfReason({ details: { aggregate, reads } }: RingfoldError): string[] {
  return [String(aggregate), ...(reads === undefined ? [] : String(reads).split(','))];
}

/** Removes the reason from a rule's error, because it may quote the state. Other errors are returned unchanged. */
export function withoutRuleReason(
  error: RingfoldError,
  why = `Only a caller that may read '${sourcesOfReason(error).join("' and '")}' without masks gets the reason`,
): RingfoldError {
  if (!RULE_CODES.includes(error.code)) return error;
  const { reason: _, ...details } = error.details;
  const message = `${outcomeText(error.code, details)}; ${NOTHING_STORED}. ${why}`;
  return new RingfoldError(error.code, message, { details });
}

/** Replaces the message's statement that nothing was stored, for a call of which a constraint has refused only some writes. */
export function withOutcome({ code, message, details }: RingfoldError, outcome: string): RingfoldError {
  return new RingfoldError(code, message.replace(NOTHING_STORED, outcome), { details });
}

function outcomeText(code: ErrorCode, { eventType }: ErrorDetails): string {
  return `the rule of event '${eventType}' ${code === 'RULE_REFUSED' ? 'refused it' : 'failed'}`;
}
