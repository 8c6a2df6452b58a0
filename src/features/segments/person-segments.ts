/** Lists one person's segments. A segment that cannot be evaluated never fails the list. */
import type { Caller } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import { segmentEvents } from '../../core/model/segment-events.js';
import { withFacts } from '../base/reading/missing-fact.js';
import type { Definition } from './definitions.js';
import type { EvaluatedPerson } from './evaluated-person.js';
import { unfitPartsOf, unknownIfFailed } from './partial-predicate.js';
import { seesRecordedMembership } from './rights.js';

export interface PersonSegments {
  readonly names: readonly string[];
  /** The segments that could not be evaluated. `names` has none of them. */
  readonly staleSegments: readonly string[];
}

export async function personSegments(
  model: Model,
  person: EvaluatedPerson,
  segments: readonly Definition[],
  viewer: Caller | undefined,
): Promise<PersonSegments> {
  const wasMember = async (segment: Definition) =>
    seesRecordedMembership(viewer, segment) && (await isRecordedMember(person, segment));
  const names: string[] = [];
  const staleSegments: string[] = [];
  for (const segment of segments) {
    const { name, predicate, partial } = segment;
    // A member seems to have no events if the model has lost its only aggregate.
    if (!person.hasEvents && !(namesLostAggregate(segment, model) && (await wasMember(segment)))) continue;
    const verdict =
      predicate instanceof RingfoldError ? undefined : await person.verdict(predicate).catch(unknownIfFailed);
    const holds = verdict?.holds ?? (await person.decide(partial));
    if (holds === undefined) staleSegments.push(name);
    else if (holds) names.push(name);
  }
  return { names, staleSegments };
}

function namesLostAggregate({ partial }: Definition, { aggregates }: Model): boolean {
  return unfitPartsOf(partial).some((part) => !aggregates.some(({ type }) => type === part.aggregateType));
}

async function isRecordedMember(
  { facts }: EvaluatedPerson,
  { name, createdRevision }: Definition,
): Promise<boolean> {
  const found = await withFacts(() => facts.memberships());
  // After an unlink or a removal, the stream that has entered may be gone from the person, so `shared` counts too.
  return found.some((one) => {
    const { own, shared, revision } = one?.state ?? segmentEvents.initial;
    return createdRevision <= revision && (own.includes(name) || shared.includes(name));
  });
}
