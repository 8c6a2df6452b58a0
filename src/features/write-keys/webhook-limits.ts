export const WEBHOOK_LIMITS = {
  /** @limit tracking Size of a webhook's body. Status 413, and the delivery is listed as refused. */
  bodyBytesMax: 2 * 1024 * 1024,
  /**
   * Objects in a list of a webhook, with those of the lists inside them. Past this limit, it is rejected as
   * `invalid-message`.
   */
  payloadRowsMax: 20_000,
  /**
   * Different field names in a webhook, counted by their paths. Past this limit, it is rejected as `invalid-message`.
   */
  payloadColumnsMax: 10_000,
  /**
   * Objects in a webhook's longest list, times its field names. Past this limit, it is rejected as `invalid-message`.
   */
  payloadCellsMax: 2_000_000,
  /**
   * Shopify waits five seconds for the answer.
   * @limit tracking Time to store a webhook. Status 503.
   */
  storingMsMax: 4000,
  /**
   * WooCommerce waits a minute for the answer, and never sends a webhook again.
   * @limit tracking Time for which a node retries a webhook of WooCommerce. Status 503, and only an import makes up for it.
   */
  retryingMsMax: 20_000,
  /**
   * Together with the retries, this stays within WooCommerce's minute.
   * @limit tracking Time for which a webhook of WooCommerce waits for admission. Status 503, and only an import makes up for it.
   */
  queuedMsMax: 30_000,
  /**
   * The payment of a removed person never comes, and vendors disable a webhook that keeps failing.
   * @limit tracking Age up to which a webhook whose payment is unknown gets status 503. It gets 200, and is rejected as `unknown-order`.
   */
  waitingMsMax: 24 * 60 * 60_000,
  /** Time for a key to record its site. Past this limit, the webhook is stored, and the next one tries again. */
  siteLearningMsMax: 2000,
  /** Size of a webhook key's mapping. Past this limit, the error is `INVALID_ARGUMENT`. */
  mappingBytesMax: 16 * 1024,
  /** Time for which a node caches a file in `--webhook-secrets`. Past this limit, it reads the file again. */
  secretAgeMsMax: 1000,
  /** @limit tracking Open requests of vendors to delete a customer. Further ones are reported as lost. WooCommerce gets status 200, and other vendors 503. */
  deletionRequestsMax: 2000,
  /**
   * Deletion requests that are listed with what was deleted and what remains. Past this limit, newer ones get these
   * details when older ones are closed.
   */
  detailedRequestsMax: 200,
  /** @limit tracking Deleted records that one deletion request names. It names the customers, and the orders that were anonymised last. */
  deletedRecordsMax: 20,
  /** Findings about lost webhooks, one for each key and cause. Further ones are listed under the key `*`. */
  lossesMax: 50,
  /** Longest pause between a node's attempts to store a finding about lost webhooks. */
  lossRetryMsMax: 10_000,
  /**
   * Refused webhooks of WooCommerce whose signatures a node checks again. Past this limit, the oldest sample is
   * dropped. Its sender has had the refusal.
   */
  unverifiedMax: 32,
  /** Size of a refused webhook whose signature a node checks again. Past this limit, it is not kept as a sample. */
  unverifiedBytesMax: 64 * 1024,
  /** Time for which a node checks a refused webhook's signature again. Past this limit, the sample is dropped. */
  unverifiedMsMax: 60 * 60_000,
} as const;
