import { z } from 'zod';
import { CURRENCY_CODE, PERSON_SORTS } from '../../core/shop/person-directory.js';
import { momentText } from '../../lib/time/moment.js';
import type { HttpEnvironment } from './environment.js';
import { type Operation, operation } from './operation.js';
import { PersonPage } from './person-list-schemas.js';
import { orNotFound } from './segment-operations.js';
import { PAGE } from './shared-parameters.js';

export function listPersons({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'listPersons',
    method: 'GET',
    path: '/v1/persons',
    summary: "List all persons, or a segment's, with their contact data and sums",
    description:
      'Linked customers are one row. For example, `?sort=net-sales&descending=true&currency=EUR&limit=10` lists the ten best buyers.\n\n' +
      'To count and sort, the node reads every person. It reuses that count for 30 times as long as it took, unless it took under 200 ms. ' +
      'So a new person can be missing, and the order can be out of date; `countedAt` gives their time. The rows themselves are always current.\n\n' +
      'If the first count takes over a second, the status is 503. Keep asking, because a count pauses after 5 seconds without a request. ' +
      'A segment that is being built gets 503 too, and an unknown one 404.\n\n' +
      'A page can have fewer rows than `limit`, so continue until there is no `nextPageToken`. Send the same parameters with each page. ' +
      'To get each person once while data changes, sort by `id`.',
    rights: '`--read customer`, and the rights to read the segment',
    parameters: {
      segment: z
        .string()
        .min(1)
        .optional()
        .describe("Lists only this segment's members. Each is checked again for its page."),
      sort: z
        .enum(PERSON_SORTS)
        .default('id')
        .describe(
          '`orders` is the number of orders, and `last-order` the time of the latest. `net-sales`, `paid` and `ordered` are the sums in `spend`. Persons without a value come last.',
        ),
      descending: z.boolean().default(false).describe('Start with the highest value.'),
      currency: z
        .string()
        .regex(CURRENCY_CODE, 'must be a code such as EUR')
        .optional()
        .describe('The currency for `net-sales`, `paid` and `ordered`. Default: the most frequent.'),
      recount: z
        .boolean()
        .default(false)
        .describe(
          'Count again, even if the last count is recent. Until that ends, the answer has the last count and `countingPercent`.',
        ),
      partial: z
        .boolean()
        .default(false)
        .describe(
          'During the first count, answer with the persons so far instead of status 503. That answer has no `nextPageToken`.',
        ),
      ...PAGE,
    },
    answer: PersonPage,
    checkRights: (caller) => caller.need('read', 'customer'),
    async run(request, { context }) {
      const page = await orNotFound(calls.listPersons(request, context));
      return {
        persons: page.persons,
        nextPageToken: page.nextPageToken,
        count: page.count,
        countedAt: page.countedAtMs === undefined ? undefined : momentText(page.countedAtMs),
        countingPercent: page.countingPercent,
        currencies: page.currencies,
        currency: page.currency,
      };
    },
  });
}
