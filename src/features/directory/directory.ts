/**
 * The list of persons and the search. Neither stores anything. The list is sorted from a count in memory
 * (`person-count.ts`), and the search asks the model's indexes (`search.ts`).
 *
 * All callers share a count, so it holds only ids and figures that no mask covers. The rows of a page are read again as
 * the caller, so rights, masks and the read log apply.
 *
 * The list has no index, so writes pay nothing for it. An index knows only customers: it would list a person once for
 * each linked customer, each with a part of the sums, and count a shared order twice. An index that every order changes
 * also halves the rate of appends, and masked accounts may not use one.
 */

import type { Composite } from '../../api/calls.js';
import type {
  ListPersonsRequest,
  PersonPage,
  SearchRequest,
  SearchResult,
} from '../../core/shop/person-directory.js';
import type { DirectoryParts } from './dependencies.js';
import { listPersons } from './list-persons.js';
import { PersonCountCache } from './person-count-cache.js';
import { search } from './search.js';

/** A node's handlers for the list of persons and the search. They ask other nodes only through other calls of the table. */
export class Directory {
  readonly listPersons: Composite<ListPersonsRequest, PersonPage>;
  readonly search: Composite<SearchRequest, SearchResult>;
  readonly #personCounts: PersonCountCache;

  constructor(parts: DirectoryParts) {
    this.#personCounts = new PersonCountCache(parts);
    this.listPersons = {
      compose: (calls, request, context) =>
        listPersons({ ...parts, calls }, this.#personCounts, request, context),
    };
    this.search = { compose: (calls, { text }, context) => search({ ...parts, calls }, text, context) };
  }

  /** Stops the counts and frees their memory. Later requests for the list fail with CLOSED. Idempotent. */
  close(): void {
    this.#personCounts.close();
  }
}
