export const SEGMENT_LIMITS = {
  /** @limit common Segments in a cluster. `INVALID_ARGUMENT`. Delete one. */
  segmentsMax: 100,
  /** Length of a segment's name. Past this limit, the error is `INVALID_ARGUMENT`. */
  nameLengthMax: 64,
  /**
   * Size of a condition as JSON. Past this limit, the call fails with `REQUEST_TOO_LARGE`. Tag the customers instead of
   * listing values.
   */
  conditionBytesMax: 16 * 1024,
  /** Levels of `all`, `any` and `not` in a condition. Past this limit, the error is `INVALID_ARGUMENT`. */
  depthMax: 16,
  /** Conditions in one segment, with `all`, `any` and `not`. Past this limit, the error is `INVALID_ARGUMENT`. */
  conditionsMax: 100,
  /**
   * @limit segments Events that the `did` and `netSales` conditions of all segments read for one person. Later conditions may read 1 % more
   * each, up to twice the limit. The segments that need more are stale for that person, and `ringfold segments list` reports it. Use a shorter window, or a value of the state.
   */
  readEventsMax: 500_000,
  /** Days between a relative time and now. Past this limit, the call fails with `INVALID_ARGUMENT`. */
  offsetDaysMax: 100_000,
  /**
   * Future times at which one state or event is compared in advance. Past this limit, the person is evaluated again
   * after them.
   */
  crossingsMax: 16,
  /** @limit segments Events that `why` lists for a condition. It lists the latest ones. The verdict counts all. */
  listedEventsMax: 20,
  /** Size of the traits in one page of members. Past this limit, the page has fewer members. */
  pageTraitsBytesMax: 2 * 1024 * 1024,
  /** Time by which the count and the list of members can lag. Past this limit, the segment's `problem` says so. */
  behindMsMax: 60_000,
  /**
   * Time for the sample of a preview. Past this limit, the sample is smaller. If all customers fit into the sample,
   * the preview may take half of the call's deadline.
   */
  previewMsMax: 2000,
} as const;
