/** Bounds that are part of the contract. Each has a test one past it. */
export const LIMITS = {
  /** @limit request A customer id in UTF-8; at least 1 byte. */
  customerIdBytesMax: 256,
  /** @limit request An aggregate type. */
  aggregateTypeBytesMax: 64,
  /** @limit request An event type. */
  eventTypeBytesMax: 128,
  /** @limit request A request. */
  requestBytesMax: 1024 * 1024,
  /**
   * Of a restored history: an append of the largest size, with what is known of each event besides.
   * @limit request The histories in one `Restore` request; `ringfold import` splits them.
   */
  restoreBytesMax: 3 * 1024 * 1024,
  /** Commits of a history that are put into the log at a time: a partition's mailbox is for others as well. */
  restoredAtATimeMax: 256,
  /**
   * Of a restored history. No stream gets so far by appends, and those that follow need numbers that are exact.
   * @limit request A revision in a restored history.
   */
  restoredRevisionMax: 2 ** 48,
  /**
   * All later values of the partition get higher versions, and these must stay exact numbers.
   * @limit request A value's version in a restored history.
   */
  restoredVersionMax: 2 ** 48,
  /** The end of the year 9999. An event may have occurred any time before that, and the difference is stored. */
  restoredTimeMsMax: 253_402_300_799_999,
  /** @limit request Events in one append; the size of the request usually comes first. */
  eventsPerAppendMax: 1000,
  /**
   * Checked before a write is proposed: of writes that are under way at the same time a few may go beyond it.
   * @limit request Values of a customer.
   */
  valuesPerCustomerMax: 256,
  /** @limit request A value's name. */
  valueNameBytesMax: 128,
  /** Ten years. @limit request Time until a value expires; without one it stays. */
  valueTtlMsMax: 315_360_000_000,
  /** @limit request Values in one answer; ask for some of them by name, or for the names only. */
  valuesAnswerBytesMax: 3 * 1024 * 1024,
  /** @limit request Appends in one `AppendBatch`, or lookups in one `BatchGet`; the client splits larger ones. */
  batchItemsMax: 4096,
  /** @limit request A folded state as JSON. Beyond it lookups fail with `FOLD_FAILED`; the events are unharmed. */
  stateBytesMax: 4 * 1024 * 1024,
  /**
   * Events of the stream that a value is explained from, and about their size: all are held in memory.
   * @limit request Events that `explain` looks through; ask for an earlier revision if there are more.
   */
  explainedEventsMax: 50_000,
  /** @limit request Size of the events that `explain` looks through. */
  explainedBytesMax: 12 * 1024 * 1024,
  /** @limit request Folds that one `explain` may take; ask for a smaller part of the state if it needs more. */
  explanationFoldsMax: 10_000_000,
  /** @limit cluster Partitions. */
  partitionCountMax: 4096,
  /** @limit request Aggregate types, or event types, in the filter of a subscription. */
  filterValuesMax: 256,
  /** @limit request A key of an index or projection, as it is stored: a text takes 2 bytes more than in UTF-8. */
  keyBytesMax: 512,
  /** @limit request Keys of one customer in an index. */
  keysPerCustomerMax: 256,
  /** @limit request Keys of one customer in an index that takes them from events; the oldest go first. */
  eventKeysPerCustomerMax: 1000,
  /** @limit request A projection's total for one key, as JSON. */
  totalBytesMax: 64 * 1024,
  /** @limit request A consumer's name. */
  consumerNameBytesMax: 64,
  /** @limit request Consumers that lead to each other's events, one after the other. Longer chains are taken for loops. */
  consumerChainMax: 16,
  /** @limit request Customers that an event leads to writes for, in a consumer. */
  consumerWritesMax: 100,
  /** @limit request Size of the events and values that an event leads to in a consumer. */
  consumerWritesBytesMax: 256 * 1024,
  /** @limit request Timers that a consumer asks for with one event. */
  consumerTimersMax: 32,
  /** @limit request Processes in a row that may end while they have an event. Then the event has failed. */
  consumerLossesMax: 3,
  /** @limit request The message that is kept of a handler's failure; the rest is cut off. */
  consumerMessageLengthMax: 1000,
  /** @limit request Deliveries that a process of a consumer has from one node. */
  consumerCapacityMax: 1000,
  /** @limit request The `timeoutMs` of a stage. */
  stageTimeoutMsMax: 60_000,
  /** @limit request What an `enrich` stage adds to one event, as JSON. */
  enrichedBytesMax: 16 * 1024,
  /** @limit request Events of the requests that are in the stages of one node, or wait behind them. */
  intakeEventsMax: 10_000,
  /** @limit request Customers, or keys of a projection, in one page; the client asks for further pages. */
  pageItemsMax: 1000,
} as const;

export const APPEND_ID_BYTES = 16;
