/** Works out what a dated row has changed, or would change, for an import's summary and its dry run. */
import { ownField } from '../../../model/label-maps.js';
import { eventTypeOf } from '../change.js';
import { decideProfile, type ProfileDecision, type ProfileStatement } from '../decide.js';
import { type Fact, isSameValue, pathOf, storedFact } from '../facts.js';
import { asUnstated, decideTags } from '../tags.js';
import { factsOf } from './dated-row.js';
import { fieldOf, profileStateOf } from './list-history.js';
import type { RowEvent, StoredEvent } from './list-row.js';
import { traitsIn } from './trait-difference.js';

/** What became of one field of a dated row. `takenBack` means that it withdrew a consent or deleted a value. */
export interface FactOutcome extends Fact {
  readonly fate: 'written' | 'takenBack' | 'givenAgain' | 'repeated' | 'outdated' | 'surplus';
}

/**
 * Predicts the node's decision from the events alone. It lacks the times in `$profile`, so it may predict too many
 * events.
 */
export function decideFromEvents(
  stored: readonly StoredEvent[],
  statement: ProfileStatement,
): ProfileDecision {
  const policy = {
    canStore: () => true,
    canRestate: () => true,
    keepsTimes: true,
    linked: [],
    keepsHistory: false,
  };
  const profile = { state: profileStateOf(stored), times: {} };
  const decision = decideProfile(profile, statement, policy);
  if (statement.tags === undefined) return decision;
  const { events, outdated } = decideTags(
    [{ ...profile, events: stored.map(asUnstated) }],
    statement.tags,
    statement.asOfMs,
  );
  return {
    ...decision,
    events: [...decision.events, ...events],
    outdated: [...decision.outdated, ...outdated],
  };
}

/** @param written the events that the node has appended to `stored` for the statement */
export function outcomesOf(
  statement: ProfileStatement,
  stored: readonly StoredEvent[],
  written: readonly RowEvent[],
): FactOutcome[] {
  const before = { state: profileStateOf(stored), times: {} };
  const surplus = new Set(decideFromEvents(stored, { ...statement, tags: undefined }).surplus);
  const fateOf = (fact: Fact): FactOutcome['fate'] => {
    const { value } = storedFact(before, fact);
    const isConsent = fact.kind === 'consents';
    const endsSomething = isConsent ? value === true && fact.value === false : fact.value === null;
    if (written.some((event) => storesFact(event, fact)))
      return endsSomething ? 'takenBack' : isConsent && value === false ? 'givenAgain' : 'written';
    const isUnasked =
      isConsent && statement.consents.some((one) => one.purpose === fact.name && one.basis === 'unasked');
    if (isUnasked || isSameValue(value, fact.value)) return 'repeated';
    return surplus.has(pathOf(fact)) ? 'surplus' : 'outdated';
  };
  return factsOf(statement).map((fact) => ({ ...fact, fate: fateOf(fact) }));
}

export function storesFact(event: RowEvent, fact: Fact): boolean {
  if (event.type !== eventTypeOf(fact)) return false;
  if (fact.kind === 'consents') return fieldOf(event, 'purpose') === fact.name;
  if (fact.kind === 'contact') return true;
  const value = ownField(traitsIn(event), fact.name);
  return value !== undefined && isSameValue(value, fact.value);
}
