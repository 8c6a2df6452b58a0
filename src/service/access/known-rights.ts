import { ALL, type Rights } from '../../core/access/account.js';
import { eventRight, parseAppendRight } from '../../core/access/narrow-rights.js';
import { RingfoldError } from '../../core/errors.js';
import { checkEventsKnown } from '../../core/model/chosen-events.js';
import type { Model } from '../../core/model/model.js';
import { checkEventType } from '../../core/names.js';

/** Catches typing errors, and a `*` that the shell has expanded. */
export function checkRightsKnown(rights: Rights, model: Model): void {
  for (const type of [...rights.read, ...rights.remove]) if (type !== ALL) model.aggregate(type);
  for (const name of rights.append) if (name !== ALL) checkAppendRight(name, model);
  for (const kind of ['indexes', 'projections'] as const) {
    const known = [...new Set(model[kind].map(({ name }) => name))];
    const unknown = rights[kind].find((name) => name !== ALL && !known.includes(name));
    if (unknown === undefined) continue;
    const message = `'${unknown}' is not among the ${kind} of the node's model: ${known.join(', ') || 'it has none'}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
}

function checkAppendRight(name: string, model: Model): void {
  const owner = model.aggregates.find(({ eventVersions }) => eventVersions.has(name));
  const { aggregateType, eventType } = parseAppendRight(name);
  if (owner !== undefined && !model.aggregates.some(({ type }) => type === aggregateType)) {
    const message = `'${name}' is an event type, so it needs its aggregate: --append ${eventRight(owner.type, name)}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  const aggregate = model.aggregate(aggregateType);
  if (eventType === undefined) return;
  checkEventType(eventType);
  if (eventType.includes(ALL)) {
    const message = `an event type cannot be a pattern: name each type, or grant --append ${aggregateType}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  checkEventsKnown([aggregate], [eventType]);
}
