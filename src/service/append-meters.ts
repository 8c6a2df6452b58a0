import type { Submit } from '../api/call.js';
import type { AppendRequest, AppendResult, WriteRequest, WriteResult } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Model } from '../core/model/model.js';
import { isReserved } from '../core/reserved-names.js';
import type { Clock } from '../ports/clock.js';
import type { Metrics } from '../ports/metrics.js';
import { NODE_METRICS as M } from '../ports/node-metrics.js';
import { Meter, type Series } from './call-meters.js';

/** @limit metrics Aggregates with metrics of their own. The rest, in the model's order, are reported together as `(others)`. */
const METERED_AGGREGATES_MAX = 100;
const OTHERS = '(others)';
const SERIES: Series = {
  counts: M.appends,
  results: ['appended', 'repeated'],
  seconds: M.appendSeconds,
  events: M.appendedEvents,
};

/**
 * Meters appends and writes by aggregate, also those of reports, webhooks and consumers. Only the model's names become
 * labels, so a caller cannot add series. Reserved streams are Ringfold's bookkeeping, and are not counted.
 */
export class AppendMeters {
  readonly #meters = new Map<string, Meter>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Counts from now on. */
  start(metrics: Metrics, { aggregates }: Model): void {
    for (const aggregate of [...aggregates.slice(0, METERED_AGGREGATES_MAX).map(({ type }) => type), OTHERS])
      this.#meters.set(aggregate, new Meter(metrics, SERIES, { aggregate }));
  }

  /** A write to several streams counts once, for the first one or for the one that its error names. */
  meter(next: Submit): Submit {
    const clock = this.#clock;
    return (request, context, reply) => {
      const { streams = [request as AppendRequest] } = request as Partial<WriteRequest>;
      const first = streams.find(({ aggregateType }) => !isReserved(aggregateType))?.aggregateType;
      if (this.#meters.size === 0 || (first === undefined && streams.length > 0))
        return next(request, context, reply);
      const startedAtMs = clock.monotonicMs();
      next(request, context, {
        resolve: (result: AppendResult | WriteResult) => {
          this.#of(first).ended(result.repeated ? 'repeated' : 'appended', clock.monotonicMs() - startedAtMs);
          for (let at = 0; !result.repeated && at < streams.length; at++) {
            const { aggregateType } = streams[at]!;
            const { firstRevision, lastRevision } = 'streams' in result ? result.streams[at]! : result;
            if (!isReserved(aggregateType))
              this.#of(aggregateType).events!.add(lastRevision - firstRevision + 1);
          }
          reply.resolve(result);
        },
        reject: (error) => {
          const { code, details } = RingfoldError.from(error);
          this.#of(details.aggregate?.toString() ?? first).ended(code, clock.monotonicMs() - startedAtMs);
          reply.reject(error);
        },
      });
    };
  }

  #of(aggregate = OTHERS): Meter {
    return this.#meters.get(aggregate) ?? this.#meters.get(OTHERS)!;
  }
}
