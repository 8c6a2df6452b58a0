import { z } from 'zod';
import { PrometheusMetrics } from '../../src/adapters/prometheus-metrics.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import { defineAggregate } from '../../src/core/model/index.js';
import type { Logger } from '../../src/ports/logger.js';
import { NODE_METRIC_DEFINITIONS } from '../../src/ports/node-metrics.js';
import type { Monitoring } from '../../src/server/call-monitor.js';
import { SlowRequests } from '../../src/service/slow-requests.js';
import { RecordingLogger } from './recording-logger.js';

export class SlowLog extends RecordingLogger {
  readonly requests: Record<string, unknown>[] = [];

  override info(fields: object, message: string): void {
    if (message === 'slow request') this.requests.push({ ...fields });
  }
}

/** The aggregate `game`, whose event `played` calls `takeTime` when it is folded. */
export function slowGame(takeTime: () => void) {
  const fold = (state: object) => {
    takeTime();
    return state;
  };
  return defineAggregate({
    type: 'game',
    stateVersion: 1,
    initial: {},
    events: { played: { schema: z.strictObject({}), fold } },
  });
}

/** Makes a port log each of its requests as slow. */
export function loggingAllTo(logger: Logger): Monitoring {
  const metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
  return { metrics, clock: systemClock, slowRequests: new SlowRequests(systemClock, logger, 0) };
}
