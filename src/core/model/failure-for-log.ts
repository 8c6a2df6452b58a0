import type { RingfoldError } from '../errors.js';
import { isKeyError, withoutKey } from './key-errors.js';

/**
 * Returns an error's message in a form that is safe to log. An error thrown by the model can quote a customer's data,
 * and neither masks nor removals apply to logs.
 */
export function messageForLog(error: RingfoldError): string {
  const { code, message, cause } = error;
  if (isKeyError(error)) return withoutKey(error).message;
  if (code !== 'FOLD_FAILED') return message;
  const isNamed = cause instanceof Error && /^[A-Za-z]{0,40}Error$/.test(cause.name);
  return `a function of the model ${isNamed ? `threw ${cause.name}` : 'failed'}`;
}
