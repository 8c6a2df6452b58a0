import type { RingfoldError } from '../errors.js';

/**
 * Returns an error's message in a form that is safe to log. An error thrown by the model can quote a customer's data,
 * and neither masks nor removals apply to logs.
 */
export function messageForLog({ code, message, cause }: RingfoldError): string {
  if (code !== 'FOLD_FAILED') return message;
  const isNamed = cause instanceof Error && /^[A-Za-z]{0,40}Error$/.test(cause.name);
  return `a function of the model ${isNamed ? `threw ${cause.name}` : 'failed'}`;
}
