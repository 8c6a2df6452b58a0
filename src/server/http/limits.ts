/** These limits apply to each HTTP port separately. */
export const HTTP_LIMITS = {
  /** @limit http Connections. Further connections are closed. */
  connectionsMax: 2000,
  /** @limit http Unanswered requests on one connection. The connection is closed. */
  pipelinedRequestsMax: 32,
  /** @limit http Size of the URL and headers, including `Last-Event-ID`. Status 431. */
  headerBytesMax: 64 * 1024,
  /** @limit http Time for a request to arrive, including its body. Status 408. */
  arrivalMsMax: 30_000,
  /** @limit http Time for which a connection is idle, or its client reads nothing. The connection is closed. */
  idleMsMax: 75_000,
  /** @limit http Longest `deadlineMs`. Status 400. */
  deadlineMsMax: 60_000,
  /** @limit http Open feeds. Status 429. */
  feedsMax: 256,
  /** @limit http Running searches of `/v1/feed/latest`. Status 429. */
  searchesMax: 8,
  /** @limit http Size of the events or states in one page. The page takes no further events or states. */
  pageBytesMax: 1024 * 1024,
};

export type HttpLimits = typeof HTTP_LIMITS;
