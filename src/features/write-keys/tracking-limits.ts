export const TRACKING_LIMITS = {
  /**
   * @limit common Size of a tracked message, as JSON. Its context is left out, and the write key lists a warning. If
   * that is not enough, it is rejected as `too-large`.
   */
  messageBytesMax: 32 * 1024,
  /**
   * Size of the `integrations` and consent categories of a message or a batch, as they are stored. Past this limit, the
   * message allows no destination, and the write key lists a warning.
   */
  choicesBytesMax: 8 * 1024,
  /**
   * Size of a batch's `integrations` and consent categories, times its messages. Past this limit, they allow no
   * destination, and the write key lists a warning.
   */
  sharedChoicesBytesMax: 5 * 1024 * 1024,
  /** @limit tracking Size of a request's body, before and after decompression. Status 413. */
  bodyBytesMax: 500 * 1024,
  /**
   * RudderStack's Python library ends a batch with the message that passes 4 MiB.
   * @limit tracking Size of a request's body if a server key is in its `Authorization` header. Status 413.
   */
  serverBodyBytesMax: 5 * 1024 * 1024,
  /** Messages in a batch of a browser key. Past this limit, the status is 413. */
  batchMessagesMax: 2500,
  /** Messages in a batch of a server key. Past this limit, the status is 413. */
  serverBatchMessagesMax: 20_000,
  /** Broken values that the warning of a message names. The others are mended too. */
  namedFaultsMax: 10,
  /** @limit tracking Messages per second and node for a browser key, unless it was created with `--rate`. Status 429. */
  browserRateDefault: 1000,
  /** @limit tracking Messages per second and node for a server key, unless it was created with `--rate`. Status 429. */
  serverRateDefault: 50_000,
  /** Highest `--rate` of a write key. Past this limit, the call fails with `INVALID_ARGUMENT`. */
  rateMax: 10_000_000,
  /**
   * Libraries give up after ten seconds.
   * @limit tracking Time to store the messages of a request. Status 503, and the library sends them again.
   */
  storingMsMax: 8000,
  /**
   * Time for which a node caches the customer of a `userId` and `anonymousId`. Past this limit, the node looks the
   * customer up again.
   */
  senderMsMax: 60_000,
  /** Memory for the cache of customers by `userId` and `anonymousId`. The least recently used entries are dropped. */
  sendersBytesMax: 32 * 1024 * 1024,
  /**
   * Recent anonymous events of a device that tracking searches to recognise a retry after a login. Past this limit, the
   * retried message is stored a second time, with the warning `maybe-repeated`.
   */
  deviceEventsMax: 100,
  /**
   * Time for which `status` shows a fault of the model after it last failed on a message. Past this limit, the finding
   * ends.
   */
  faultMsMax: 60 * 60_000,
  /**
   * Postponed messages whose arrival ends the finding of a model's fault. Past this limit, the oldest is no longer
   * awaited.
   */
  faultMessagesMax: 100,
  /** Write keys. Past this limit, the error is `INVALID_ARGUMENT`. Revoke one first. */
  keysMax: 100,
  /** @limit tracking Time for which a node still accepts a revoked write key. Status 401. */
  keyAgeMsMax: 1000,
  /**
   * Rejected messages that a node keeps for each key, and likewise warnings. Past this limit, the oldest sample is
   * dropped. The metrics count all rejections.
   */
  noticesMax: 50,
  /** Time for which a node shows a rejected message or a warning. Past this limit, the sample is dropped. */
  noticeMsMax: 60 * 60_000,
  /**
   * Length of the excerpt that a node keeps of a message with a rejection or warning. Past this limit, the sample ends
   * there.
   */
  excerptLengthMax: 2000,
} as const;
