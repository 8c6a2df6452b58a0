import type { Gate } from '../core/access/gate.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import type { OpenCalls } from './open-calls.js';

export interface CallEnvironment {
  clock: Clock;
  logger: Logger;
  openCalls: OpenCalls;
  gate: Gate;
}
