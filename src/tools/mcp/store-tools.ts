import { z } from 'zod';
import type { Condition } from '../../client/segment-types.js';
import { RingfoldError } from '../../core/errors.js';
import type { ModelField } from '../../core/readable-model.js';
import { brief } from './abbreviate-values.js';
import { ITEM_LENGTH_MAX, pageNumber, pageOf, STATE_LENGTH_MAX, tool } from './tool.js';

export const model = tool({
  description: "The aggregates and indexes, or one aggregate's event types and fields.",
  input: z.strictObject({ aggregate: z.string().optional() }),
  async run(client, { aggregate }, options) {
    const { names, aggregates, masked } = await client.readableModel({ ...options, withNames: true });
    const readable = aggregates.map(({ type }) => type);
    if (aggregate === undefined)
      return {
        masked,
        aggregates: readable,
        indexes: names!.indexes.filter((index) => readable.includes(index.aggregate)),
      };
    const found = names!.aggregates.find(({ name }) => name === aggregate);
    if (found === undefined)
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `there is no such aggregate; use one of: ${readable.join(', ')}`,
      );
    const events = Object.entries(found.eventFields).map(([type, fields]) => [type, fields.map(fieldText)]);
    return {
      initialStateFields: found.stateFields.map(fieldText),
      events: brief(Object.fromEntries(events), STATE_LENGTH_MAX),
    };
  },
});

const CONDITIONS = `Count the persons who meet this condition, without saving it. Amounts are in minor units. Examples:
{"state":"profile.traits.plan","eq":"pro"}, {"netSales":"EUR","gte":10000}, {"consent":"newsletter"},
{"did":"order-placed","within":"30d","where":{"items.sku":"A-7"},"gte":2}, {"did":"page","aggregate":"activity"},
{"known":true}, {"all":[…]}, {"any":[…]}, {"not":…}. Comparisons: eq, ne, in, gt, gte, lt, lte, contains, exists.`;

export const segments = tool({
  description:
    'The segments with their conditions and sizes, the members of one, or a preview of a new condition.',
  input: z.strictObject({
    members: z.string().optional().describe('List the members of the segment with this name.'),
    preview: z.record(z.string(), z.unknown()).optional().describe(CONDITIONS),
    page: pageNumber,
  }),
  async run(client, { members, preview, page }, options) {
    if (members !== undefined && preview !== undefined)
      throw new RingfoldError('INVALID_ARGUMENT', 'give `members` or `preview`, not both');
    // The node checks the condition against its model.
    if (preview !== undefined)
      return { ...(await client.segments.preview(preview as unknown as Condition, options)) };
    if (members === undefined) {
      const { items, nextPage } = await pageOf(await client.segments.list(options), page);
      return {
        nextPage,
        untrusted: items.map((segment) => ({
          ...segment,
          condition: brief(segment.condition, ITEM_LENGTH_MAX),
        })),
      };
    }
    const { status, builtPercent } = await client.segments.get(members, options);
    if (status === 'building')
      throw new RingfoldError('UNAVAILABLE', `the segment is ${builtPercent} % built; ask again later`);
    const { items, nextPage } = await pageOf(client.segments.members(members, options), page);
    return {
      nextPage,
      untrusted: items.map(({ personId, name, email }) =>
        brief({ customerId: personId, name, email }, ITEM_LENGTH_MAX),
      ),
    };
  },
});

function fieldText({ path, kind }: ModelField): string {
  return `${path}: ${kind}`;
}
