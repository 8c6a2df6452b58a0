/** Bounds that are part of the contract. Each has a test one past it. */
export const LIMITS = {
  /** @limit common Size of a customer id, in UTF-8. `INVALID_ARGUMENT`. An empty id is refused too. */
  customerIdBytesMax: 256,
  /** Size of an aggregate type. Past this limit, the error is `INVALID_MODEL`. */
  aggregateTypeBytesMax: 64,
  /** Size of an event type. Past this limit, the error is `INVALID_MODEL`. */
  eventTypeBytesMax: 128,
  /** @limit common Size of a request. `REQUEST_TOO_LARGE`. An event or a value must fit into one request. */
  requestBytesMax: 1024 * 1024,
  /**
   * Size of a `Restore` request. Past this limit, the call fails with `REQUEST_TOO_LARGE`. `ringfold import` splits
   * histories by itself. Leaves room for the largest append plus the stored fields of each event.
   */
  restoreBytesMax: 3 * 1024 * 1024,
  /** Commits of a history proposed at a time, so that other requests still fit into the partition's mailbox. */
  restoredAtATimeMax: 256,
  /**
   * Highest revision in a `Restore` request. Past this limit, the history is refused.
   * Appends never reach this revision. The bound keeps the revisions after a restored one exact as numbers.
   */
  restoredRevisionMax: 2 ** 48,
  /**
   * Highest version of a value in a `Restore` request. Past this limit, the history is refused.
   * All later values of the partition get higher versions, and these must stay exact numbers.
   */
  restoredVersionMax: 2 ** 48,
  /** The end of the year 9999. An event may have occurred any time before that, and the difference is stored. */
  restoredTimeMsMax: 253_402_300_799_999,
  /** @limit common Size of an append id or `Idempotency-Key` that is no UUID, in UTF-8. `INVALID_ARGUMENT`. */
  appendKeyBytesMax: 255,
  /** @limit common Events in one append. `REQUEST_TOO_LARGE`. Send several appends. */
  eventsPerAppendMax: 1000,
  /**
   * Checked before a write is proposed, so concurrent writes can exceed it by a few.
   * @limit common Values per customer. `REQUEST_TOO_LARGE`. Delete some, or combine several into one.
   */
  valuesPerCustomerMax: 256,
  /** Size of a value's name. Past this limit, the error is `INVALID_ARGUMENT`. */
  valueNameBytesMax: 128,
  /** Time to live of a value. Past this limit, the error is `INVALID_ARGUMENT`. A value without one never expires. */
  valueTtlMsMax: 315_360_000_000,
  /**
   * @limit common Size of the values in one answer. `REQUEST_TOO_LARGE`. Ask for some by name, or for the names only.
   */
  valuesAnswerBytesMax: 3 * 1024 * 1024,
  /**
   * @limit grpc Items in one `AppendBatch` or `BatchGet`. `REQUEST_TOO_LARGE`. `appendMany` and `getMany` split larger
   * lists.
   */
  batchItemsMax: 4096,
  /**
   * @limit common Size of a state, as JSON. Lookups fail with `FOLD_FAILED` until the model keeps less. The events are
   * intact.
   */
  stateBytesMax: 4 * 1024 * 1024,
  /**
   * Events that `why` or `explain` examines. Past this limit, the error is `REQUEST_TOO_LARGE`. Ask at an earlier
   * revision.
   * An explanation holds all events of the stream in memory.
   */
  explainedEventsMax: 50_000,
  /**
   * Size of the events that `why` or `explain` examines. Past this limit, the error is `REQUEST_TOO_LARGE`. Ask at an
   * earlier revision.
   */
  explainedBytesMax: 12 * 1024 * 1024,
  /**
   * Folds that `why` or `explain` runs. Past this limit, the error is `REQUEST_TOO_LARGE`. Ask about a smaller part
   * of the state.
   */
  explanationFoldsMax: 10_000_000,
  /** Size of the replacement in a redaction, as JSON. Past this limit, the error is `REQUEST_TOO_LARGE`. */
  replacementBytesMax: 16 * 1024,
  /**
   * Total size of the paths and replacements in a customer's redactions (enough for about 1,000 short ones). Past this
   * limit, the call fails with `REQUEST_TOO_LARGE`. Redactions are stored in the customer's tombstone, which is read
   * and written whole.
   */
  redactionsBytesMax: 256 * 1024,
  /** Customers in one `awaitErasure`. Past this limit, the error is `REQUEST_TOO_LARGE`. Ask for several receipts. */
  erasedCustomersMax: 100_000,
  /** @limit cluster Partitions. No further partition is split. */
  partitionCountMax: 4096,
  /**
   * Aggregate types, or event types, in the filter of a subscription or consumer. Past this limit, the filter is
   * refused.
   */
  filterValuesMax: 256,
  /**
   * @limit common Size of a key in an index or projection. An index leaves the customer out, a projection stops, and
   * their reads fail. A text key takes 2 bytes more than in UTF-8.
   */
  keyBytesMax: 512,
  /** @limit common Keys per customer in an index. The customer is left out, and the index's reads fail. */
  keysPerCustomerMax: 256,
  /**
   * @limit common Keys per customer in your index with `eventKeys`. The customer is left out, and the index's
   * reads fail.
   */
  eventKeysPerCustomerMax: 1000,
  /**
   * @limit model Size of one total of a projection, or of a consumer's state for one stream, as JSON. A projection
   * stops, and `ringfold status` reports it. A consumer's event fails with `REQUEST_TOO_LARGE`.
   */
  totalBytesMax: 64 * 1024,
  /** Size of a consumer's name. Past this limit, the error is `INVALID_ARGUMENT`. */
  consumerNameBytesMax: 64,
  /**
   * Consumers in a chain, each reacting to an event that the previous one wrote. Past this limit, the chain is
   * treated as a loop, and the handler result is refused.
   */
  consumerChainMax: 16,
  /**
   * @limit common Customers that one result of a consumer's handler can write to. The event fails with
   * `REQUEST_TOO_LARGE`.
   */
  consumerWritesMax: 100,
  /** Size of the events and values in one handler result. Past this limit, the event fails with `REQUEST_TOO_LARGE`. */
  consumerWritesBytesMax: 256 * 1024,
  /** Timers in one handler result. Past this limit, the event fails with `REQUEST_TOO_LARGE`. */
  consumerTimersMax: 32,
  /** Processes in a row that die while handling the same event. Past this limit, the event counts as failed. */
  consumerLossesMax: 3,
  /** Length of a handler's stored error message. Past this limit, the message is truncated. */
  consumerMessageLengthMax: 1000,
  /** Events that one process handles at a time, per node. Past this limit, further events wait. */
  consumerCapacityMax: 1000,
  /** Longest `timeoutMs` of a stage. Past this limit, the error is `INVALID_MODEL`. */
  stageTimeoutMsMax: 60_000,
  /**
   * Size of the data that an `enrich` stage adds to an event, as JSON. Past this limit, the append fails with
   * `STAGE_FAILED`.
   */
  enrichedBytesMax: 16 * 1024,
  /**
   * Events per node that are passing through stages, or waiting for events that are. Past this limit, the error is
   * `RESOURCE_EXHAUSTED`.
   */
  intakeEventsMax: 10_000,
  /**
   * Customers, or totals of a projection, in one page. Past this limit, the Node.js client and the command line fetch
   * further pages.
   */
  pageItemsMax: 1000,
} as const;

export const APPEND_ID_BYTES = 16;
