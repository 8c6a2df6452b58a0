export const IDENTITY_LIMITS = {
  /** @limit common Known customers in a person. The link is refused, and `identify` lists the refusal for review. */
  knownCustomersMax: 100,
  /**
   * @limit people Anonymous customers in a person. The link is refused, and `identify` lists the refusal for review.
   */
  anonymousCustomersMax: 1000,
  /**
   * Linked customers that one call visits. Past this limit, the error is `REQUEST_TOO_LARGE`. Concurrent links can
   * pass the two limits above, but hardly this one.
   */
  walkedCustomersMax: 4000,
  /** @limit people Identifiers of a customer. Further ones are refused, and listed for review. */
  identifiersMax: 100,
  /** Identifiers in one call of `identify`. Past this limit, the error is `INVALID_ARGUMENT`. */
  identifiersPerCallMax: 16,
  /** @limit people Length of an identifier. It is refused as junk. */
  identifierLengthMax: 320,
  /** Length of the evidence for a link. Past this limit, the error is `INVALID_ARGUMENT`. */
  evidenceLengthMax: 500,
  /** @limit people Refusals listed for one customer. Further ones are only returned to the caller. */
  refusalsMax: 100,
  /**
   * @limit people Former owners that an email address remembers. Older records go to the earliest of them.
   * [Counted](#counted-drops) as `handovers`.
   */
  handoversMax: 100,
  /**
   * @limit people Unlinks that Ringfold remembers for one customer. `identify` may link the customer of the oldest
   * unlink again. [Counted](#counted-drops) as `unlinks`.
   */
  keptApartMax: 2000,
  /**
   * @limit people A customer's latest events about sales that a removal reads. Older sales stay out only under the
   * person's own ids and addresses. [Counted](#counted-drops) as `removed-sales`.
   */
  removedSaleEventsMax: 20_000,
  /**
   * @limit people A customer's latest sales whose payers and former buyers a removal or an export names. Others are
   * not named. [Counted](#counted-drops) as `related-sales`.
   */
  searchedSalesMax: 2000,
  /** @limit people Events of one aggregate in a person with several customers. `REQUEST_TOO_LARGE`. Read each customer, or unlink the largest. */
  mergedEventsMax: 200_000,
  /**
   * @limit people Size of the events of one aggregate in a person with several customers. `REQUEST_TOO_LARGE`. Read
   * each customer, or unlink the largest.
   */
  mergedBytesMax: 48 * 1024 * 1024,
} as const;
