import { TRACKING_REJECTION_REASONS } from '../../core/shop/write-keys.js';
import type { Counter, Metrics } from '../../ports/metrics.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';
import { Rejection } from '../write-keys/rejections.js';
import type { Outcome } from './message-group.js';
import { USUAL_WARNINGS, type Warning } from './warnings.js';

/**
 * The results by which messages are counted. A refused request is counted by its status instead, because its messages
 * were not read.
 */
const RESULTS = [
  'stored',
  'repeated',
  'suppressed',
  'crawler',
  ...TRACKING_REJECTION_REASONS.filter((reason) => reason !== 'refused-request'),
];
/** These series begin at 0, so that an alert sees their first increase. */
const USUAL_STATUSES = [200, 401, 429, 503];

/** Counts the requests and messages of the tracking port. */
export class TrackingMeters {
  readonly #metrics: Metrics;
  readonly #byResult = new Map<string, Counter>();
  readonly #byStatus = new Map<number, Counter>();

  constructor(metrics: Metrics) {
    this.#metrics = metrics;
    for (const result of RESULTS)
      this.#byResult.set(result, metrics.counter(NODE_METRICS.trackedMessages, { result }));
    for (const status of USUAL_STATUSES) this.#counterOf(status);
    for (const reason of USUAL_WARNINGS) metrics.counter(NODE_METRICS.trackingWarnings, { reason });
  }

  countMessage(outcome: Outcome): void {
    this.#byResult.get(outcome instanceof Rejection ? outcome.reason : outcome)!.add(1);
  }

  countWarning({ reason }: Warning): void {
    this.#metrics.counter(NODE_METRICS.trackingWarnings, { reason }).add(1);
  }

  countRequest(status: number): void {
    this.#counterOf(status).add(1);
  }

  #counterOf(status: number): Counter {
    const counter =
      this.#byStatus.get(status) ??
      this.#metrics.counter(NODE_METRICS.trackingRequests, { status: String(status) });
    this.#byStatus.set(status, counter);
    return counter;
  }
}
