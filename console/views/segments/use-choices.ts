import { ask, type CustomerPage } from '../../api.js';
import { type Resource, useResource } from '../../resource.js';
import { withQuery } from '../../route.js';
import { may, type Session, useSession } from '../../session.js';
import { type Choices, choicesOf } from './choices.js';

const SAMPLED_CUSTOMERS = 100;

/** The model alone, which is enough to put a condition into words. */
export function modelChoices(session: Session, states: readonly unknown[] = []): Choices {
  return choicesOf(
    session.model.aggregates.filter(({ name }) => may(session, 'read', name)),
    states,
  );
}

/** The model, and the currencies, tags and other values of some customers. */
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
  return useResource(path, { load });
}
