/** These limits apply to each HTTP port separately. */
export const HTTP_LIMITS = {
  /** @limit http Connections. Further connections are closed. */
  connectionsMax: 2000,
  /** @limit http Unanswered requests on one connection. The connection is closed. */
  pipelinedRequestsMax: 32,
  /** Size of the URL and headers, including `Last-Event-ID`. Past this limit, the status is 431. */
  headerBytesMax: 64 * 1024,
  /** Time for a request to arrive, including its body. Past this limit, the status is 408. */
  arrivalMsMax: 30_000,
  /** @limit http Time for which a connection is idle, or its client reads nothing. The connection is closed. */
  idleMsMax: 75_000,
  /** Longest `deadlineMs`. Past this limit, the status is 400. */
  deadlineMsMax: 60_000,
  /** @limit http Open feeds. Status 429. */
  feedsMax: 256,
  /** Running searches of `/v1/feed/latest`. Past this limit, the status is 429. */
  searchesMax: 8,
  /** Size of the events or states in one page. Past this limit, the page takes no further events or states. */
  pageBytesMax: 1024 * 1024,
};

export type HttpLimits = typeof HTTP_LIMITS;

/** The memory reserved for building a page: enough for a full page and the rows that it is made of. */
export const PAGE_BUILD_BYTES = 3 * 1024 * 1024;

/** How often a stream sends a keep-alive comment. Proxies often close a connection after 30 or 60 silent seconds. */
export const KEEP_ALIVE_INTERVAL_MS = 15_000;
