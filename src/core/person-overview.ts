/** The call `getPersonOverview` in domain types. docs/reference/people.md describes it. */
import type { Person, PersonCustomer, PersonRequest } from './people.js';
import type { OrdersPage } from './reports.js';

export interface OverviewRequest {
  readonly person: PersonRequest;
  readonly aggregateTypes: readonly string[];
  readonly withSegments: boolean;
  /** Undefined: the orders are not read. 0 gives only their count and net sales. */
  readonly orderLimit: number | undefined;
}

export interface IncludedAggregate extends Pick<Person, 'state'> {
  readonly aggregateType: string;
  /** If the aggregate is not merged: the customers that have a state. */
  readonly customers: readonly Pick<PersonCustomer, 'customerId' | 'state'>[];
}

/** A part is empty if it was not requested, or if there is no such person. */
export interface PersonOverview {
  readonly person: Person;
  readonly aggregates: readonly IncludedAggregate[];
  readonly segments: readonly string[];
  readonly orders: OrdersPage | undefined;
}
