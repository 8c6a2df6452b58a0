/** Applies a model's intake stages to the values that Ringfold copies from one event into another. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { ProposedEvent } from '../../core/customer-store.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import type { Model } from '../../core/model/model.js';
import { applyStage, type IncomingEvent, stagesFor, withoutSecrets } from '../../core/model/stage.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { eventsOf, type NewFact } from '../../core/shop/profile/change.js';
import { isSameValue } from '../../core/shop/profile/facts.js';
import { readTraits, type StatedProfile } from '../../core/shop/profile/fields.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';

/**
 * Returns the profile with its traits as the stages of `activity` leave them. What they remove must not become a trait.
 */
export function withStagedTraits(
  { intake }: Model,
  customerId: string,
  profile: StatedProfile,
  message: ProposedEvent,
): StatedProfile {
  const { type, occurredAtMs } = message;
  const stages = stagesFor(intake, ACTIVITY, type).filter((stage) => stage.kind !== 'enrich');
  if (stages.length === 0) return profile;
  let event: IncomingEvent | undefined = {
    customerId,
    type,
    occurredAtMs,
    data: parseJsonBytes(message.data),
    metadata: metadataOf(message),
  };
  try {
    for (const stage of stages) event = event && applyStage(stage, event);
  } catch {
    // The stage may need what an `enrich` stage adds. Any other failure recurs in the write, which reports it.
    event = undefined;
  }
  const kept = Object.entries(Object(event?.data)).filter(([name]) =>
    Object.hasOwn(profile.traits ?? {}, name),
  );
  return { ...profile, traits: readTraits(Object.fromEntries(kept)).traits };
}

/**
 * Whether a stored value can be appended again unchanged. A `sanitize` stage would hash a hashed value again, for
 * example.
 */
export function canRestate({ intake }: Model, customerId: string, fact: NewFact): boolean {
  const event = { ...eventsOf([fact])[0]!, customerId, metadata: {} };
  return isSameValue(withoutSecrets(stagesFor(intake, CUSTOMER, event.type), event).data, event.data);
}
