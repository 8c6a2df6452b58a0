import {
  comparePlaces,
  figuresOf,
  type Order,
  type Place,
  placeOf,
} from '../../src/features/directory/sort-order.js';
import type { PersonPage } from '../api.js';
import { askPatiently, pagesOf, pause } from '../pages.js';
import type { AllRows } from '../parts/save-all.js';
import { withQuery } from '../route.js';
import { personRow } from './person-cells.js';

const POLL_MS = 500;
/** A symbol gets no column. */
const PLACE = Symbol('place');
type Placed = { [PLACE]: Place };

/**
 * All persons of a list, as rows for a spreadsheet. They are loaded by id and sorted afterwards: in any other order, a
 * person whose figures change meanwhile could be missed.
 *
 * The last columns are the traits, such as `traits.plan`, and then `lastSeenAt` if anybody has activity. With more than
 * 200 trait names, one column holds all traits as JSON. A segment's members are checked against its condition again.
 */
export function personExport(order: Order, segment: string | undefined): AllRows {
  async function* pages() {
    // The file must not lack the persons that have come since the last count.
    const askCount = (recount?: true) =>
      askPatiently<PersonPage>(withQuery('persons', { segment, limit: 1, partial: true, recount }));
    let first = await askCount(true);
    while (first.countingPercent !== undefined) {
      yield [];
      await pause(POLL_MS);
      first = await askCount();
    }
    const seen = new Set<string>();
    for await (const { persons } of pagesOf<PersonPage>('persons', { segment })) {
      yield persons
        .filter(({ id }) => !seen.has(id) && seen.add(id))
        .map((person) =>
          Object.assign(personRow(person, first.currencies), { [PLACE]: placeOf(figuresOf(person), order) }),
        );
    }
  }
  return { pages, compare: (one: Placed, other: Placed) => comparePlaces(one[PLACE], other[PLACE], order) };
}
