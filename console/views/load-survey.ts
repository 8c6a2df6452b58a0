/** A list of several pages is surveyed once in a tab, so that its columns stay the same from page to page. */
import type { CustomerState } from '../../src/core/shop/customer-state.js';
import {
  ask,
  type CustomerPage,
  type EventPage,
  type FoundCustomer,
  type PersonPage,
  streamPath,
} from '../api.js';
import { profileText } from '../format.js';
import { withQuery } from '../route.js';
import { hasBuiltInCustomer, maySeeActivity, type Session } from '../session.js';
import { type Survey, type SurveyedPerson, surveyOf } from './person-survey.js';

const SAMPLED_CUSTOMERS = 50;
/** Sampled customers whose activity is looked up, if nobody on the page has any. */
const PROBED_CUSTOMERS = 10;

/** By account and list. They hold names of traits, but no values. */
const surveys = new Map<string, Survey>();

export function forgetSurveys(): void {
  surveys.clear();
}

function keyOf({ account, rights }: Session, list: string): string {
  return JSON.stringify([account, rights, list]);
}

/**
 * Surveys the first page that the user sees of a list.
 * @param isWhole the list has no other page
 */
export function pageSurvey(
  session: Session,
  list: string,
  persons: readonly SurveyedPerson[],
  isWhole: boolean,
): Survey {
  if (isWhole || persons.length === 0) return surveyOf(persons);
  const key = keyOf(session, list);
  if (!surveys.has(key)) surveys.set(key, surveyOf(persons));
  return surveys.get(key)!;
}

/** As `pageSurvey`. The list of everybody adds a sample of all customers, if that can be read. */
export async function loadSurvey(
  session: Session,
  segment: string | undefined,
  { persons, count }: PersonPage,
): Promise<Survey> {
  const list = `persons ${segment ?? ''}`;
  const key = keyOf(session, list);
  const isWhole = persons.length >= count;
  if (segment === undefined && !isWhole && !surveys.has(key)) {
    const survey = await withSample(session, persons).catch(() => undefined);
    if (survey !== undefined && !surveys.has(key)) surveys.set(key, survey);
  }
  return pageSurvey(session, list, persons, isWhole);
}

/** A sorted page may have only companies, or only visitors. Customers are stored in the order of a hash, which mixes them. */
async function withSample(session: Session, persons: readonly SurveyedPerson[]): Promise<Survey> {
  const path = withQuery('customers', { states: true, limit: SAMPLED_CUSTOMERS });
  const { customers } = await ask<CustomerPage>(path);
  const survey = surveyOf([...persons, ...customers.map(({ state }) => personOf(state, session))]);
  if (survey.hasActivity || !maySeeActivity(session)) return survey;
  const answers = await Promise.all(customers.slice(0, PROBED_CUSTOMERS).map(hasActivity));
  return { ...survey, hasActivity: answers.includes(true) };
}

function personOf(state: unknown, session: Session): SurveyedPerson {
  const builtIn = hasBuiltInCustomer(session) ? (state as Partial<CustomerState> | undefined) : undefined;
  return {
    name: profileText(state, 'name'),
    email: profileText(state, 'email'),
    phone: profileText(state, 'phone'),
    traits: builtIn?.profile?.traits,
    orders: builtIn?.orders?.placed,
  };
}

async function hasActivity({ customerId }: FoundCustomer): Promise<boolean> {
  const path = streamPath({ customerId, aggregate: 'activity' }, '/events', { limit: 1 });
  return (await ask<EventPage>(path)).lastRevision !== undefined;
}
