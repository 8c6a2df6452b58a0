import type { Clock } from '../../../ports/clock.js';
import type { Report } from '../../../ports/metrics.js';
import { NODE_METRICS } from '../../../ports/node-metrics.js';
import { AdmissionQueue } from './admission-queue.js';
import { ADMISSION_LIMITS } from './limits.js';

const QUEUE_NAMES = ['reports', 'webhooks', 'tracking'] as const;

/** A node's three queues. They are separate, so that a flood of page views does not hold up orders. */
export class AdmissionQueues {
  readonly reports: AdmissionQueue;
  readonly webhooks: AdmissionQueue;
  readonly tracking: AdmissionQueue;

  constructor(clock: Clock) {
    const { callsMin, callsMax, messagesMin, messagesMax } = ADMISSION_LIMITS;
    this.reports = new AdmissionQueue(clock, 'reports', callsMin, callsMax);
    this.webhooks = new AdmissionQueue(clock, 'webhooks', callsMin, callsMax);
    this.tracking = new AdmissionQueue(clock, 'tracking requests', messagesMin, messagesMax);
  }

  scrape(report: Report): void {
    for (const queue of QUEUE_NAMES) {
      const { runningCalls, waitingCalls, waitingBytes, refusals } = this[queue].numbers;
      report(NODE_METRICS.admissionCalls, runningCalls, { queue, state: 'running' });
      report(NODE_METRICS.admissionCalls, waitingCalls, { queue, state: 'waiting' });
      report(NODE_METRICS.admissionWaitingBytes, waitingBytes, { queue });
      for (const [reason, count] of Object.entries(refusals))
        report(NODE_METRICS.admissionRefusals, count, { queue, reason });
    }
  }

  /** As `AdmissionQueue.close`. */
  close(): void {
    for (const queue of QUEUE_NAMES) this[queue].close();
  }
}
