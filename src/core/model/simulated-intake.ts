import { deepFreeze } from '../../lib/deep-freeze.js';
import { RingfoldError } from '../errors.js';
import {
  applyStage,
  type EnrichStage,
  enriched,
  type IncomingEvent,
  type Stage,
  stageThrew,
} from './stage.js';

/**
 * Runs stages for a synchronous test. Returns undefined if a filter drops the event.
 * @throws STAGE_FAILED, STAGE_UNAVAILABLE, INVALID_ARGUMENT for an asynchronous `add`
 */
export function throughStages(stages: readonly Stage[], sent: IncomingEvent): IncomingEvent | undefined {
  let event: IncomingEvent | undefined = deepFreeze(sent);
  for (const stage of stages)
    event &&= stage.kind === 'enrich' ? enrichNow(stage, event) : applyStage(stage, event);
  return event;
}

function enrichNow(stage: EnrichStage, event: IncomingEvent): IncomingEvent {
  let returned: unknown;
  try {
    returned = stage.add(event, { signal: new AbortController().signal });
  } catch (thrown) {
    throw stageThrew(stage, event, thrown);
  }
  if (!(returned instanceof Promise)) return enriched(stage, event, returned);
  returned.catch(() => undefined);
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `stage '${stage.name}' returned a promise, and given() is synchronous: in this test, replace it with an enrich ` +
      'whose add returns its fields directly',
  );
}
