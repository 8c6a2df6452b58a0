/** Finds out in which aggregates a person has events, and when the person was active. */
import { useLayoutEffect } from 'preact/hooks';
import type { ActivityState } from '../../../src/core/shop/activity.js';
import { ApiError, ask, type Person, personPath, unlessMissing } from '../../api.js';
import { useResource } from '../../resource.js';
import { withQuery } from '../../route.js';
import { maySeeActivity, readableAggregates, type Session, useSession } from '../../session.js';

interface Streams {
  readonly filled: readonly string[];
  /** The state of the built-in `activity`, if it has events. */
  readonly activity?: ActivityState;
}

/** Each tab of a customer is a view of its own. It begins with the tabs of the last one, so that they do not flicker. */
let latest: { customerId: string; filled: readonly string[] } | undefined;

/** @param version loads them again when it changes */
export function useStreams(customerId: string, version: unknown): Partial<Streams> {
  const session = useSession();
  const { value, reload } = useResource(customerId, { load: () => loadStreams(customerId, session) });
  useLayoutEffect(reload, [version]);
  if (value !== undefined) latest = { customerId, filled: value.filled };
  return value ?? { filled: latest?.customerId === customerId ? latest.filled : undefined };
}

async function loadStreams(customerId: string, session: Session): Promise<Streams> {
  const streams = await Promise.all(readableAggregates(session).map((name) => loadStream(customerId, name)));
  const activity = streams.find(({ aggregate }) => aggregate === 'activity')?.state;
  return {
    filled: streams.flatMap(({ aggregate, isEmpty }) => (isEmpty ? [] : aggregate)),
    activity: maySeeActivity(session) ? (activity as ActivityState | undefined) : undefined,
  };
}

async function loadStream(customerId: string, aggregate: string) {
  try {
    const person = await ask<Person>(withQuery(personPath(customerId), { aggregate })).catch(unlessMissing);
    const isEmpty = [person, ...(person?.customers ?? [])].every((one) => one?.state === undefined);
    return { aggregate, isEmpty, state: person?.state };
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    // A stream that cannot be merged or folded still has a history, which says what is wrong.
    return { aggregate, isEmpty: false };
  }
}
