/** Distinguishes a bug in a model's code from a refusal that its author intended. */
import { RingfoldError } from '../errors.js';

/** The functions whose failure makes an event invalid. Such an `INVALID_EVENT` names one in its detail `failedIn`. */
export type FailedIn = 'upcaster' | 'schema' | 'stage';

/**
 * Whether an error is the model's fault. The same event can be stored once the model, or a service that it calls, is
 * fixed.
 */
export function isModelFault(thrown: unknown): thrown is RingfoldError {
  return thrown instanceof RingfoldError && failedPartOf(thrown) !== undefined;
}

/** Names what has failed, such as `stage 'no-staff'`. It quotes only the model. Undefined for other errors. */
export function failedPartOf({ code, details }: RingfoldError): string | undefined {
  const of = details.aggregate === undefined ? '' : ` of '${details.aggregate}'`;
  switch (code) {
    case 'STAGE_FAILED':
    case 'STAGE_UNAVAILABLE':
      return `stage '${details.stage}'`;
    case 'RULE_FAILED':
      return `a rule${of}`;
    case 'FOLD_FAILED':
      return details.isUnique ? `the unique index '${details.index}'` : `a fold or upcaster${of}`;
    case 'INVALID_EVENT':
      if (details.failedIn === undefined) return undefined;
      if (details.failedIn === 'stage') return `the result of the stages ${details.stages}`;
      return `${details.failedIn === 'upcaster' ? 'an upcaster' : 'a schema'}${of}`;
    default:
      return undefined;
  }
}
