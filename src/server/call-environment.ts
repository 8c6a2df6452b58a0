import type { Gate } from '../core/access/gate.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import type { OpenCalls } from './open-calls.js';

/** What the handlers of every service work with. */
export interface CallEnvironment {
  clock: Clock;
  logger: Logger;
  calls: OpenCalls;
  gate: Gate;
}
