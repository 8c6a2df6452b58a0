import type { SearchContext } from '../../core/access/gate.js';
import type { CallContext } from '../../core/customer-store.js';
import type { Index, KeySelection } from '../../core/model/derived.js';
import { momentText } from '../../lib/moment.js';
import { failureOf } from '../failure.js';
import type { HttpEnvironment } from './environment.js';
import { StoredJson } from './json-text.js';
import type { FoundCustomer, SearchResult } from './schemas.js';

/** Each may hold a state that no longer fits in the page. */
const LOOKUPS_AT_ONCE_MAX = 16;
const FRESH = { consistency: 'linearizable', sessionToken: '' } as const;

/** Tries the text as an id, as a key of every index, and as the beginning of a key. Matches come in that order. */
export async function search(
  { store, queries, model, limits, logger }: HttpEnvironment,
  text: string,
  context: CallContext,
): Promise<SearchResult> {
  const searching: SearchContext = { ...context, isSearch: true };
  const byId = async (aggregate: string): Promise<FoundCustomer[]> => {
    const { status } = await store.get({ customerId: text, aggregateType: aggregate, ...FRESH }, searching);
    return status === 'found' ? [{ customerId: text, aggregate }] : [];
  };
  const byKey = async ({ name: index, aggregateType: aggregate }: Index, keys: KeySelection) => {
    const request = { index, keys, limit: limits.searchMatchesMax + 1, pageToken: '', isDescending: false };
    const { customers } = await queries.find(request, context);
    return customers.map(({ customerId, key }) => ({ customerId, aggregate, index, key }));
  };
  const indexes = [...new Map(model.indexes.map((index) => [index.name, index])).values()];
  const keys = String(Number(text)) === text ? [text, Number(text)] : [text];
  const outcomes = await Promise.allSettled([
    ...model.aggregates.map(({ type }) => byId(type)),
    ...keys.flatMap((equals) => indexes.map((index) => byKey(index, { equals }))),
    ...indexes.map(async (index) =>
      (await byKey(index, { prefix: text })).filter(({ key }) => beginsWith(String(key), text)),
    ),
  ]);
  const errors = outcomes.flatMap((one) =>
    one.status === 'rejected' ? [failureOf(one.reason, logger)] : [],
  );
  if (errors.length === outcomes.length) throw errors[0];
  // An index that the caller may not use, or whose keys have another form, has no match.
  const failures = errors.filter(({ code }) => code !== 'PERMISSION_DENIED' && code !== 'INVALID_ARGUMENT');
  const matches = new Map<string, FoundCustomer>();
  for (const match of outcomes.flatMap((one) => (one.status === 'fulfilled' ? one.value : []))) {
    if (!matches.has(match.customerId)) matches.set(match.customerId, match);
  }
  return {
    customers: [...matches.values()].slice(0, limits.searchMatchesMax),
    hasMore: matches.size > limits.searchMatchesMax,
    failures: [...new Set(failures.map(({ message }) => message))],
  };
}

/** An index may normalize most of a text away: to the phone index, `ana` is the beginning of every key. */
function beginsWith(key: string, text: string): boolean {
  const plain = (whole: string) => whole.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');
  return key.startsWith(text) || (plain(text) !== '' && plain(key).startsWith(plain(text)));
}

/** Adds states until the page is full. A customer whose state cannot be read is still listed. */
export async function withStates(
  { store, limits, logger }: HttpEnvironment,
  customers: readonly FoundCustomer[],
  context: CallContext,
): Promise<FoundCustomer[]> {
  let sizeBytes = 0;
  const withState = async (found: FoundCustomer): Promise<FoundCustomer> => {
    try {
      const result = await store.get(
        { customerId: found.customerId, aggregateType: found.aggregate, ...FRESH },
        context,
      );
      if (result.status !== 'found' || sizeBytes >= limits.pageBytesMax) return found;
      const { state, revision, recordedAtMs } = result;
      sizeBytes += state.length;
      return { ...found, revision, recordedAt: momentText(recordedAtMs), state: new StoredJson(state) };
    } catch (thrown) {
      const error = failureOf(thrown, logger);
      if (error.retryable) throw error;
      return found;
    }
  };
  const done: FoundCustomer[] = [];
  while (done.length < customers.length && sizeBytes < limits.pageBytesMax) {
    const wave = customers.slice(done.length, done.length + LOOKUPS_AT_ONCE_MAX);
    done.push(...(await Promise.all(wave.map(withState))));
  }
  return [...done, ...customers.slice(done.length)];
}
