/**
 * The time of imported facts that came without one: earlier than any dated fact, whichever is stored first. It is not
 * 0, which programs mistake for a missing time.
 *
 * Shopify's customer export has no dates. With the time of the import, its consents would override withdrawals, and its
 * customers would register after their first orders. Comparing with the store is not enough, because the withdrawal or
 * the orders may arrive later. A mark for an unknown time would need a new state version, and every user's model would
 * have to learn it. Leaving out `registered` would break the consumers and models that wait for it.
 */
export const UNDATED_AT_MS = 1;

/** What people see in place of that time. */
export const UNDATED_TEXT = 'date unknown';
