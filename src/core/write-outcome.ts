/**
 * An error may say that a write was not done only if none of its attempts can have run. The clients, the router and
 * HTTP share this rule. docs/reference/errors.md#unknown-outcomes explains it to users.
 */
import { type ErrorCode, RingfoldError } from './errors.js';

/** After these errors, a write may be stored, now or later. Every other code is a refusal. */
const UNCERTAIN: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'STORAGE_FULL',
  'STORAGE_FAILED',
  'STORAGE_DAMAGED',
  'DEADLINE_EXCEEDED',
  'CANCELLED',
  'CLOSED',
  'INTERNAL',
]);

/** The detail with which a node marks an uncertain code as a refusal. An error without it only makes callers cautious. */
export const NOT_DONE = { outcome: 'not_done' } as const;
/** What an attempt's message may have said about the outcome. */
const VERDICTS = /; nothing was (?:stored|done)|\. The outcome is unknown\.|\.$/g;

/** Whether the write that failed with this error may be stored, now or later. */
export function mayHaveRun({ code, details, node, requestId }: RingfoldError): boolean {
  if (details.outcome !== undefined) return details.outcome !== NOT_DONE.outcome;
  // A client gives a request its id when it sends it.
  if (details.neverSent === true || (node !== undefined && requestId === undefined)) return false;
  // The transport also reports this code in the middle of a call, and a newer node might.
  if (code === 'RESOURCE_EXHAUSTED') return 'grpcStatus' in details || 'unknownCode' in details;
  return UNCERTAIN.has(code);
}

/** Remembers whether any attempt of one write may have run. */
export class WriteAttempts {
  #doubt: RingfoldError | undefined;

  /** Records the failure of an attempt, and returns it. */
  failed(thrown: unknown): RingfoldError {
    const error = RingfoldError.from(thrown);
    if (mayHaveRun(error)) this.#doubt = error;
    return error;
  }

  /**
   * Returns the error for the caller. Even a rule's refusal settles nothing, because a lost attempt may still be on its
   * way, and find another state.
   * @param thrown what has ended the attempts
   * @param advice says what to do if the outcome is unknown
   */
  finalError(thrown: unknown, advice?: () => Advice): RingfoldError {
    const last = RingfoldError.from(thrown);
    const doubt = this.#doubt;
    if (doubt === undefined || excludesAllAttempts(last)) return last;
    const { text, appendId } = advice?.() ?? {};
    const isRefusal = !UNCERTAIN.has(last.code);
    const code = !isRefusal ? last.code : doubt.code === 'DEADLINE_EXCEEDED' ? doubt.code : 'UNAVAILABLE';
    const why = isRefusal ? `${doubt.message}. Another attempt failed with ${last.code}: ` : '';
    const message = `${why}${last.message}`.replace(VERDICTS, '');
    const { neverSent: _, ...others } = (isRefusal ? doubt : last).details;
    const details = { ...others, outcome: 'unknown', ...(appendId && { appendId }) };
    return new RingfoldError(code, `${message}. The outcome is unknown.${text ? `\n${text}` : ''}`, {
      details,
      retryAfterMs: last.retryAfterMs,
      cause: last,
    });
  }
}

/**
 * Returns the error of a call that writes in several steps. If a step was refused for the moment, the steps before it
 * may be stored. Only the call's admission, which marks its refusals, comes before all of them.
 */
export function failedStepError(thrown: unknown): unknown {
  if (!(thrown instanceof RingfoldError && thrown.retryable)) return thrown;
  const { code, message, details, retryAfterMs } = thrown;
  if (
    code === 'RESOURCE_EXHAUSTED' ? 'outcome' in details : code === 'STAGE_UNAVAILABLE' || mayHaveRun(thrown)
  )
    return thrown;
  const { outcome: _, ...others } = details;
  return new RingfoldError('UNAVAILABLE', message.replace(VERDICTS, ''), {
    details: others,
    retryAfterMs,
    cause: thrown,
  });
}

/** Returns the lasting refusal behind an unknown outcome, or else the error. It is for callers whose repeats are harmless. */
export function refusalBehind(thrown: unknown): RingfoldError {
  const error = RingfoldError.from(thrown);
  const { cause, details } = error;
  return details.outcome === 'unknown' && cause instanceof RingfoldError && !cause.retryable ? cause : error;
}

export interface Advice {
  readonly text?: string;
  readonly appendId?: string;
}

/** @param option how the caller passes the id, such as `--append-id` */
export function adviceToRepeat(option: string, appendId: string): Required<Advice> {
  return { text: `Repeat it with ${option} ${appendId}: it is applied only once.`, appendId };
}

/**
 * The owner looks the append id up before it refuses, so no attempt was stored before these errors. None can be stored
 * after them either, because the id stays taken, a revision or version never goes back, and only a removal empties a
 * stream.
 */
function excludesAllAttempts({ code, details }: RingfoldError): boolean {
  const actual = Number(details.actualRevision ?? details.actualVersion);
  const isPassed = details.expected === 'no_stream' || actual > Number(details.expected);
  return code === 'APPEND_ID_REUSED' || (code === 'REVISION_CONFLICT' && isPassed);
}
