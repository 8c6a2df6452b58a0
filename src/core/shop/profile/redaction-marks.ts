/** Recognises a redaction by its usual replacement, where its time is unknown. */
import { type Fact, isRedacted } from './facts.js';

/** The schemas of these two fields refuse the default replacement. RFC 2606 reserves the domain. */
export const REDACTED_EMAIL = 'redacted@example.invalid';
const REDACTED_PHONE = '000';

export function showsRedaction({ name, value }: Pick<Fact, 'name' | 'value'>): boolean {
  return value === REDACTED_EMAIL || (name === 'phone' && value === REDACTED_PHONE) || isRedacted({ value });
}
