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
    summary: "Count and sort all persons, or a segment's",
    description:
      'The node reads every person, and reuses the count and the order for a while. The rows of a page are always current. ' +
      'To get each person once while data changes, sort by `id`.',
    rights: '`--read customer`, and the rights to read the segment',
    parameters: {
      segment: z.string().min(1).optional().describe('Only its members. Each is checked again for its page.'),
      sort: z.enum(PERSON_SORTS).default('id').describe('Persons without a value come last.'),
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
        .describe('During the first count, answer with the persons so far instead of status 503.'),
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
