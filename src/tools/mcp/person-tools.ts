import { z } from 'zod';
import type { Person } from '../../client/people-types.js';
import type { CallOptions, Client, RecordedEvent } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import type { CustomerState } from '../../core/model/index.js';
import { parsePath } from '../../core/model/path-text.js';
import { hasNoEvents, hinted } from '../terminal/other-aggregates.js';
import { brief } from './abbreviate-values.js';
import { ITEM_LENGTH_MAX, PAGE_ITEMS_MAX, pageNumber, pageOf, STATE_LENGTH_MAX, tool } from './tool.js';

const LATEST_ORDERS = 5;

const customerId = z.string().describe("Any of the person's customer ids, as `search` returns them.");
const aggregate = z
  .string()
  .default('customer')
  .describe(
    '`customer` has the profile and the orders, and `activity` has tracked events. `model` lists all.',
  );

export const search = tool({
  description:
    'Find customers by email address, name, phone number, order id or tag. Several may be one person.',
  input: z.strictObject({
    index: z.string().describe('email, name, phone, order, tag, or another index that `model` lists'),
    text: z.string().min(1),
    prefix: z.boolean().default(false).describe('Match the beginning, such as a first or last name.'),
    page: pageNumber,
  }),
  async run(client, { index, text, prefix, page }, options) {
    const limit = page * PAGE_ITEMS_MAX + 1;
    const found = await client.find(index, prefix ? { prefix: text } : text, { ...options, limit }).toArray();
    const { items, nextPage } = await pageOf(found, page);
    // Fall back to a lookup by identifier, which also finds an address that no profile has, such as a former one.
    if (found.length === 0 && (index === 'email' || index === 'phone')) {
      const holder = await client.person({ [index]: text }, options);
      if (holder !== undefined) items.push({ customerId: holder.id, key: text });
    }
    const lookups = await client.getMany<Partial<CustomerState> | null>(
      items.map((item) => item.customerId),
      options,
    );
    const customers = lookups.map((lookup, at) => {
      const { name, email } = (lookup.status === 'found' && lookup.state?.profile) || {};
      return brief({ ...items[at], name, email }, ITEM_LENGTH_MAX);
    });
    return { nextPage, untrusted: customers };
  },
});

export const person = tool({
  description: "A person's current state, linked customers, segments and latest orders.",
  input: z.strictObject({ customerId, aggregate }),
  async run(client, { customerId, aggregate }, options) {
    const lookUp = (further = {}) => client.person(customerId, { ...options, aggregate, ...further });
    const include = { segments: true, orders: LATEST_ORDERS };
    let lacks: string | undefined;
    // Ask again without segments and orders, because a mask or a limit may refuse only those.
    const withoutParts = (thrown: unknown) => {
      const { code, retryable } = RingfoldError.from(thrown);
      if (retryable) throw thrown;
      lacks = `The segments and orders could not be read: ${code}`;
      return lookUp();
    };
    const found = await (aggregate === 'customer' ? lookUp({ include }).catch(withoutParts) : lookUp());
    if (found === undefined) throw nobody();
    const { links: _, ...parts } = found;
    return {
      lacks,
      note: await absenceOf(client, found, aggregate),
      warning:
        found.staleSegments &&
        'The `staleSegments` could not be evaluated, so it is unknown whether the person is in them.',
      untrusted: Object.fromEntries(
        Object.entries(parts).map(([name, part]) => [name, brief(part, STATE_LENGTH_MAX)]),
      ),
    };
  },
});

export const timeline = tool({
  description:
    "A person's events, newest first. They can include copies of an order, so take sums from `person`.",
  input: z.strictObject({ customerId, aggregate, page: pageNumber }),
  async run(client, { customerId, aggregate, page }, options) {
    const limit = page * PAGE_ITEMS_MAX + 1;
    const events = client.persons.read(customerId, { ...options, aggregate, direction: 'backwards', limit });
    const { items, nextPage } = await pageOf(events, page);
    const note =
      items.length === 0 ? await checkExists(client, customerId, { ...options, aggregate }) : undefined;
    return { nextPage, note, untrusted: items.map(briefEvent) };
  },
});

export const why = tool({
  description: "The events behind a value of a person's state, or why the person is or is not in a segment.",
  input: z.strictObject({
    customerId,
    path: z.string().optional().describe('Such as profile.email or spend.EUR.paidMinor.'),
    segment: z.string().optional().describe('Instead of `path`.'),
    aggregate,
    page: pageNumber,
  }),
  async run(client, { customerId, path, segment, aggregate, page }, options) {
    if ((path === undefined) === (segment === undefined))
      throw new RingfoldError('INVALID_ARGUMENT', 'give either `path` or `segment`');
    if (segment !== undefined) {
      const explained = await client.segments.why(segment, customerId, options);
      if (explained === undefined) throw nobody();
      return { isMember: explained.isMember, untrusted: brief(explained.reason, STATE_LENGTH_MAX) };
    }
    const absence = await checkExists(client, customerId, { ...options, aggregate });
    if (absence !== undefined) throw new RingfoldError('REVISION_NOT_REACHED', absence);
    const steps = parsePath(path!);
    const { value = null, events } = await client.persons.explain(customerId, steps, {
      ...options,
      aggregate,
    });
    const { items, nextPage } = await pageOf(events.toReversed(), page);
    return {
      nextPage,
      untrusted: { value: brief(value, STATE_LENGTH_MAX, steps), events: items.map(briefEvent) },
    };
  },
});

function briefEvent({ occurredAt, type, customerId, actor, data, metadata }: RecordedEvent) {
  const source = brief(metadata.source, ITEM_LENGTH_MAX);
  return {
    occurredAt: brief(occurredAt, ITEM_LENGTH_MAX),
    type,
    customerId,
    actor,
    source,
    data: brief(data, ITEM_LENGTH_MAX),
  };
}

/** Throws for an unknown customer, so that a wrong id does not look like a person without events. Returns `absenceOf`. */
async function checkExists(client: Client, customerId: string, options: CallOptions & { aggregate: string }) {
  const found = await client.person(customerId, options);
  if (found === undefined) throw nobody();
  return await absenceOf(client, found, options.aggregate);
}

async function absenceOf(client: Client, person: Person, aggregate: string): Promise<string | undefined> {
  const message = `the person has no events (aggregate ${aggregate})`;
  if (hasNoEvents(person))
    return await hinted(client, message, person, aggregate, (other) => `aggregate: "${other}"`);
}

function nobody(): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', 'no customer has this id; find it with `search`');
}
