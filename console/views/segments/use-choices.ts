import { ask, type CustomerPage } from '../../api.js';
import { latestEvents } from '../../feed.js';
import { valueAt } from '../../format.js';
import { type Resource, useResource } from '../../resource.js';
import { withQuery } from '../../route.js';
import { may, type Session, useSession } from '../../session.js';
import { ACTIVITY, type Choices, choicesFor, choicesOf, withTrackedNames } from './choices.js';

const SAMPLED_CUSTOMERS = 100;
const SAMPLED_ACTIVITY_STATES = 300;
const SAMPLED_EVENTS = 200;

/** The model alone, which is enough to put a condition into words. */
export function modelChoices(session: Session, states: readonly unknown[] = []): Choices {
  return choicesOf(
    session.model.aggregates.filter(({ name }) => may(session, 'read', name)),
    states,
  );
}

/** The model, and the currencies, tags, other values and tracked events of some customers. */
export function useSampledChoices(): Resource<Choices> {
  const session = useSession();
  const path = withQuery('customers', { states: true, limit: SAMPLED_CUSTOMERS });
  const load = async () => {
    const sample = may(session, 'read', 'customer') ? await ask<CustomerPage>(path) : undefined;
    return modelChoices(
      session,
      sample?.customers.flatMap(({ state }) => (state === undefined ? [] : [state])),
    );
  };
  const sampled = useResource(path, { load });
  const names = useTrackedNames(session);
  return { ...sampled, value: sampled.value && withTrackedNames(sampled.value, names) };
}

/**
 * The states have names that were used long ago. The latest events have new names, and names that only few customers have.
 * The builder does not wait for either, and works without them.
 */
function useTrackedNames(session: Session): string[] {
  const isTracked = choicesFor(modelChoices(session), ACTIVITY)?.isTracked;
  const useNames = (load: () => Promise<string[]>) =>
    useResource(ACTIVITY, { load: async () => (isTracked ? await load() : []) }).value ?? [];
  const ofStates = useNames(async () => {
    const query = { aggregate: ACTIVITY, states: true, limit: SAMPLED_ACTIVITY_STATES };
    const { customers } = await ask<CustomerPage>(withQuery('customers', query));
    return customers.flatMap(({ state }) => Object.keys(valueAt(state, 'types') ?? {}));
  });
  const ofEvents = useNames(async () => {
    const { events } = await latestEvents({ aggregate: ACTIVITY, limit: SAMPLED_EVENTS });
    return events.map(({ type }) => type);
  });
  return [...ofStates, ...ofEvents];
}
