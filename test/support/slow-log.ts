import { z } from 'zod';
import { defineAggregate } from '../../src/core/model/index.js';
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
