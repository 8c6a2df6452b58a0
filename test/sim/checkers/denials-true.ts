import type { RingfoldError } from '../../../src/core/errors.js';
import type { FinalStreams, History } from '../history.js';
import { Violation } from './violation.js';

/** Whether a reader of docs/reference/errors.md would believe that the write was not done. */
export function deniesWrite({ code, message, details }: RingfoldError): boolean {
  if (code === 'NOT_OWNER' || code === 'RESOURCE_EXHAUSTED') return true;
  return details.outcome !== 'unknown' || /nothing was (?:done|stored)/i.test(message);
}

/** An append whose final error said that nothing was done is never stored. */
export function checkDenialsTrue(history: History, final: FinalStreams): void {
  for (const { key, appendId, denial } of history.appends) {
    if (denial === undefined || !final.get(key)?.includes(appendId)) continue;
    throw new Violation('denials-true', `append ${appendId} to ${key} is stored, but failed with ${denial}`);
  }
}
