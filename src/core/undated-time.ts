/**
 * The time of imported facts that came without one: earlier than any dated fact, whichever is stored first. It is not 0,
 * which programs mistake for a missing time.
 */
export const UNDATED_AT_MS = 1;

/** What people see in place of that time. */
export const UNDATED_TEXT = 'date unknown';
