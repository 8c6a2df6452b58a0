import type { CustomerQueries } from '../../src/core/customer-queries.js';
import type { CallContext } from '../../src/core/customer-store.js';
import { customer, customerModel, defineIndex, defineProjection } from '../../src/core/model/index.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';

/** What simulated nodes keep besides customers, each made of append ids. */
export type Asked = 'parity' | 'customer' | 'tag';

/** For a page; it travels as JSON. */
export interface SimQuestion {
  readonly of: Asked;
  /** This key alone. */
  readonly equals?: string;
  readonly limit: number;
  readonly pageToken: string;
  readonly isDescending: boolean;
}

export interface SimAnswer {
  readonly entries: readonly SimEntry[];
  readonly nextPageToken: string;
}

/** By a key of a projection: the appends that it counted. By a tag: the customer that has it. */
export interface SimEntry {
  readonly key: string;
  readonly appendIds: readonly string[];
}

type Tagged = { readonly data: { readonly tag: string } };
// The text of functions depends on who compiled them, and traces must not.
const compiledAnywhere = { fingerprint: '00000000' };

/**
 * Keys that customers of all partitions share. What it says outlives them: as one text, which nobody looks for where removed
 * append ids must not be.
 */
const byParity = {
  ...defineProjection({
    name: 'parity',
    version: 1,
    initial: '',
    from: { aggregate: customer, events: ['tagged'] },
    key: ({ revision }) => parityOf(revision),
    add: (total: string, { data }: Tagged) => `${total} ${data.tag}`,
    merge: (a, b) => a + b,
  }),
  ...compiledAnywhere,
};

const byCustomer = {
  ...defineProjection({
    name: 'customer',
    version: 1,
    initial: [] as readonly string[],
    from: { aggregate: customer, events: ['tagged'] },
    add: (total, { data }: Tagged) => [...total, data.tag],
  }),
  ...compiledAnywhere,
};

const byTag = {
  ...defineIndex({ name: 'tag', version: 1, of: customer, keys: ({ tags }) => tags }),
  ...compiledAnywhere,
};

export const askedModel = customerModel.withAggregates([], [byParity, byCustomer, byTag]);

export function parityOf(revision: number): string {
  return revision % 2 === 0 ? 'even' : 'odd';
}

/** The append ids in what a projection says. */
export function countedIn(value: Uint8Array): readonly string[] {
  const total = JSON.parse(utf8Text(value)) as string | readonly string[];
  return typeof total === 'string' ? total.trim().split(' ') : total;
}

export async function answerTo(
  { of, equals, ...page }: SimQuestion,
  queries: CustomerQueries,
  context: CallContext,
): Promise<SimAnswer> {
  const request = { ...page, keys: equals === undefined ? {} : { equals } };
  if (of === 'tag') {
    const { customers, nextPageToken } = await queries.find({ ...request, index: of }, context);
    const entries = customers.map(({ customerId, key }) => ({ key: customerId, appendIds: [String(key)] }));
    return { entries, nextPageToken };
  }
  const { entries, nextPageToken } = await queries.readProjection({ ...request, projection: of }, context);
  return {
    entries: entries.map(({ key, value }) => ({ key: String(key), appendIds: countedIn(value) })),
    nextPageToken,
  };
}
