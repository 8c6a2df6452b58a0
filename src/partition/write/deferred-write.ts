import type { WriteRequest } from '../../core/customer-store.js';
import {
  applyStage,
  type IncomingEvent,
  type Stage,
  stageFailed,
  withoutSecrets,
} from '../../core/model/stage.js';
import type { Arrival, IncomingWrite } from './write-for-stages.js';

/**
 * A consumer's write waits in the log before it passes the stages, so its secrets must be hidden first. That is only
 * correct if the stages give the same result for it as for the original.
 *
 * @returns the events that will certainly be stored, to be checked against the model. `enrich` may still complete the
 * others.
 * @throws STAGE_FAILED
 */
export function foreseenWrite(incoming: IncomingWrite): WriteRequest {
  return incoming.map(foreseen);
}

function foreseen({ stages, event }: Arrival): IncomingEvent | undefined {
  const result = untilEnrich(stages, event);
  if (JSON.stringify(result) !== JSON.stringify(untilEnrich(stages, withoutSecrets(stages, event)))) {
    const stage = stages.find((one) => withoutSecrets([one], event) !== event) ?? stages[0]!;
    const reason =
      "a consumer's event is sanitized before it passes the stages, and that changes their result. " +
      'Call client.append in the handler instead';
    throw stageFailed(stage, event, reason);
  }
  return stages.some(({ kind }) => kind === 'enrich') ? undefined : result;
}

function untilEnrich(stages: readonly Stage[], event: IncomingEvent): IncomingEvent | undefined {
  let current: IncomingEvent | undefined = event;
  for (const stage of stages) {
    if (current === undefined || stage.kind === 'enrich') break;
    current = applyStage(stage, current);
  }
  return current;
}
