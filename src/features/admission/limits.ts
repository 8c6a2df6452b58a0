export const ADMISSION_LIMITS = {
  /** @limit node Reports that can always run at a time, and likewise webhooks. More run if they finish quickly. The others wait. */
  callsMin: 32,
  /** @limit node Concurrent reports, or concurrent webhooks, not counting calls that wait for a partition or a customer. The others wait. */
  callsMax: 512,
  /** @limit node Tracked messages that can always run at a time. More run if they finish quickly. The other requests wait. */
  messagesMin: 256,
  /** @limit node Tracked messages that run at a time, unless three batches have more. The other requests wait. */
  messagesMax: 8192,
  /** @limit node Size of the reports that wait for admission, and likewise of webhooks and tracking requests. `RESOURCE_EXHAUSTED`, or status 503 on the tracking port. */
  waitingBytesMax: 16 * 1024 * 1024,
  /** @limit node Idle time of a node for which a report, webhook or tracking request keeps its place without progress. It goes on, and the next one starts. */
  stalledMsMax: 250,
  /** @limit node Time that a stopping node goes on storing queued webhooks after its ports have closed. WooCommerce's remaining ones are reported as lost. */
  drainingMsMax: 15_000,
} as const;
