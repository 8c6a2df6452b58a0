import { z } from 'zod';
import { RingfoldError } from '../errors.js';
import { asCounted } from '../event-time.js';
import type { FoldedEvent } from './aggregate.js';
import { foldFailed } from './fold-errors.js';
import { NotJsonError, toJson } from './json.js';
import { type KnownEvent, type KnownEvents, knownEvent, upcast } from './known-events.js';

/** Implements `Aggregate.fold`. The event is already stored, so its data is upcast but not checked again. */
export function foldEvent(events: KnownEvents, state: unknown, event: FoldedEvent): unknown {
  const known = knownEvent(events, event.type, event.version);
  if (!known) {
    throw modelOutdated(
      events,
      event,
      'does not know it',
      ", or let this one take the event, by name or as '*'",
    );
  }
  if (event.version > known.version) {
    throw modelOutdated(events, event, `knows it only up to version ${known.version}`);
  }
  const current = asCounted(event.version === known.version ? event : upcastEvent(events, known, event));
  const { guard } = events;
  guard?.protect(state);
  let next: unknown;
  try {
    next = known.fold(state, current);
  } catch (thrown) {
    const reason = guard ? guard.reasonFor(thrown, known, state, current) : reasonOf(thrown);
    throw foldFailed(events.aggregateType, event, reason, thrown);
  }
  if (next === undefined)
    throw foldFailed(events.aggregateType, event, 'it returned undefined instead of a state');
  if (next instanceof Promise)
    throw foldFailed(events.aggregateType, event, 'it returned a promise; folds are synchronous');
  const fault = guard?.faultOf(next, known, state, current);
  if (fault !== undefined) throw foldFailed(events.aggregateType, event, fault);
  return next;
}

/** Copies the data, because an upcaster may return a constant of the model, which no fold may change. */
function upcastEvent(events: KnownEvents, known: KnownEvent, event: FoldedEvent): FoldedEvent {
  try {
    const data = toJson(upcast(known, event.version, event.data));
    return { ...event, version: known.version, data };
  } catch (thrown) {
    const isNotJson = thrown instanceof NotJsonError;
    const reason = isNotJson
      ? `in what an upcaster returned, ${z.core.toDotPath(['data', ...thrown.path])} ${thrown.message}`
      : reasonOf(thrown);
    throw foldFailed(events.aggregateType, event, reason, thrown);
  }
}

function reasonOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

function modelOutdated(events: KnownEvents, event: FoldedEvent, what: string, orElse = ''): RingfoldError {
  const aggregate = events.aggregateType;
  return new RingfoldError(
    'MODEL_OUTDATED',
    `revision ${event.revision} of '${aggregate}' is event '${event.type}' version ${event.version},` +
      ` and the node's model ${what}: start the node with the model that wrote it${orElse}`,
    { details: { aggregate, revision: event.revision, eventType: event.type, version: event.version } },
  );
}
