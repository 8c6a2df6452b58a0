export const ADMISSION_LIMITS = {
  /**
   * Reports that can always run at a time, and likewise webhooks. More run if they finish quickly. The others wait.
   */
  callsMin: 32,
  /**
   * Concurrent reports, or concurrent webhooks, not counting calls that wait for a partition or a customer. The others
   * wait.
   */
  callsMax: 512,
  /** Tracked messages that can always run at a time. More run if they finish quickly. The other requests wait. */
  messagesMin: 256,
  /** Tracked messages that run at a time, unless three batches have more. Past this limit, the other requests wait. */
  messagesMax: 8192,
  /** @limit node Size of the reports that wait for admission, and likewise of webhooks and tracking requests. `RESOURCE_EXHAUSTED`, or status 503 on the tracking port. */
  waitingBytesMax: 16 * 1024 * 1024,
  /**
   * Idle time of a node for which a report, webhook or tracking request keeps its place without progress. Past this
   * limit, it goes on, and the next one starts.
   */
  stalledMsMax: 250,
  /** @limit node Time that a stopping node goes on storing queued webhooks after its ports have closed. WooCommerce's remaining ones are reported as lost. */
  drainingMsMax: 15_000,
} as const;
