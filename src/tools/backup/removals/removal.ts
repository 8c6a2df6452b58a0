/** Removals as a repository knows them. Every sequence here is in the order of hashes, and then of digests. */

import { z } from 'zod';
import { customerDigest } from '../../../client/customer-digest.js';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { customerHash } from '../../../core/hash.js';
import {
  includesRedaction,
  isOfSameEvent,
  joinRedactions,
  REDACTED,
  type Redaction,
} from '../../../core/redaction.js';
import { REDACTION } from '../../../core/redaction-schema.js';
import { joinSuppressions, SUPPRESSION } from '../../../core/shop/suppression.js';
import { hexText } from '../../../lib/binary/bytes.js';
import type { Backup } from '../format/manifest.js';
import { joinOptOuts, OPT_OUT, optOutsOfHistory, redactedOptOuts } from './opt-outs.js';

/** Size of a line in a ledger or a list of removals. Past this limit, the file is refused. */
export const LINE_BYTES_MAX = 16 * 1024 * 1024;

const count = z.int().min(0);

const TIMES = {
  /** The time in the removal's audit record, or `seenAtMs` if it has none. */
  removedAtMs: z.int(),
  /** The time of the first backup that contained the removal, by the cluster's clock. */
  seenAtMs: z.int(),
};

const REMOVED_STREAM = z.object({
  aggregate: z.string(),
  lastRevision: count,
  lastRecordedAtMs: z.int(),
  audit: z.object({ actor: z.string(), atMs: z.int() }).optional(),
  ...TIMES,
});

/** The removal of a whole customer also deletes the values up to a version. */
const REMOVED_VALUES = z.object({
  lastVersion: count,
  /** The removal happened in an earlier cluster, from whose backup this one was restored. */
  isInherited: z.literal(true).optional(),
  ...TIMES,
});

const REDACTED_EVENT = REDACTION.extend(TIMES);
type RedactedEvent = z.infer<typeof REDACTED_EVENT>;

/**
 * All removals of one customer. A customer who came back and was removed again has several removals, since each is due
 * for a scrub at its own time.
 */
export const REMOVED_CUSTOMER = z.object({
  hash: count,
  /** The digest of the customer's id, in hexadecimal. The id itself is never stored. */
  digest: z.hex(),
  streams: z.array(REMOVED_STREAM),
  values: z.array(REMOVED_VALUES),
  /** One for each redacted event. Absent: none. */
  redactions: z.array(REDACTED_EVENT).optional(),
  /** Suppressions and opt-outs erase nothing, so `select` and `without` leave them out. */
  suppression: SUPPRESSION.optional(),
  optOuts: z.array(OPT_OUT).optional(),
});

export type RemovedCustomer = z.infer<typeof REMOVED_CUSTOMER>;
export type Removal = z.infer<typeof REMOVED_STREAM> | z.infer<typeof REMOVED_VALUES> | RedactedEvent;
export type RemovedCustomers = AsyncIterable<RemovedCustomer>;
/** A customer during a restore, which may have found the id in a newer backup. */
export type RestoredCustomer = RemovedCustomer & { readonly customerId?: string | undefined };

/** Returns a customer without removals. */
export function namedCustomer(customerId: string): RemovedCustomer {
  return { hash: customerHash('', customerId), digest: customerDigest(customerId), streams: [], values: [] };
}

export function allRemovalsOf({ streams, values, redactions = [] }: RemovedCustomer): Removal[] {
  return [...streams, ...values, ...redactions];
}

/** Returns the customer with these removals, or nothing if there are none. */
export function withRemovals(
  { hash, digest }: Pick<RemovedCustomer, 'hash' | 'digest'>,
  { streams, values, redactions = [] }: Omit<RemovedCustomer, 'hash' | 'digest'>,
): RemovedCustomer[] {
  if (streams.length + values.length + redactions.length === 0) return [];
  return [{ hash, digest, streams, values, ...(redactions.length > 0 && { redactions }) }];
}

/** Returns a redaction as the removal log has it. */
export function redactedEventOf(redaction: Redaction, seenAtMs: number): RedactedEvent {
  return { ...bare(redaction), removedAtMs: redaction.atMs, seenAtMs };
}

function bare({ aggregateType, revision, appendIds, replacements, atMs, actor }: Redaction): Redaction {
  return { aggregateType, revision, appendIds, replacements, atMs, actor };
}

export function compareCustomers(one: RemovedCustomer, other: RemovedCustomer): number {
  return one.hash - other.hash || Number(one.digest > other.digest) - Number(one.digest < other.digest);
}

/** Returns the removals of both. A removal that both have keeps the times of `known`. */
export async function* union(
  known: RemovedCustomers,
  found: RemovedCustomers,
): AsyncGenerator<RemovedCustomer> {
  const rest = known[Symbol.asyncIterator]();
  let next = await rest.next();
  for await (const customer of found) {
    for (; !next.done && compareCustomers(next.value, customer) < 0; next = await rest.next())
      yield next.value;
    if (next.done || compareCustomers(next.value, customer) > 0) {
      yield joined({ ...customer, streams: [], values: [], redactions: undefined }, customer);
      continue;
    }
    yield joined(next.value, customer);
    next = await rest.next();
  }
  for (; !next.done; next = await rest.next()) yield next.value;
}

function joined(known: RemovedCustomer, found: RemovedCustomer): RemovedCustomer {
  const streams = found.streams.filter(
    ({ aggregate, lastRevision }) =>
      !known.streams.some((one) => one.aggregate === aggregate && one.lastRevision === lastRevision),
  );
  // Values have no audit. They get the time of the last stream removal that first appeared in the same backup.
  const timeOf = ({ seenAtMs, removedAtMs }: Removal) => {
    const times = streams.filter((one) => one.seenAtMs === seenAtMs).map((one) => one.removedAtMs);
    return times.length === 0 ? removedAtMs : Math.max(...times);
  };
  const values = found.values
    .filter(({ lastVersion }) => !known.values.some((one) => one.lastVersion === lastVersion))
    .map((removal) => ({ ...removal, removedAtMs: timeOf(removal) }));
  const { hash, digest } = known;
  const suppression = joinSuppressions(known.suppression, found.suppression);
  const redactions = (found.redactions ?? []).reduce(withRedaction, known.redactions ?? []);
  const optOuts = joinOptOuts(
    redactedOptOuts(known.optOuts, redactions),
    redactedOptOuts(found.optOuts, redactions),
  );
  const all = {
    hash,
    digest,
    streams: [...known.streams, ...streams],
    values: [...known.values, ...values],
    ...(suppression && { suppression }),
    ...(optOuts && { optOuts }),
  };
  return redactions.length === 0
    ? all
    : { ...all, redactions: redactions.map((one) => blankIfRemoved(one, all)) };
}

/**
 * Adds a redaction to a list, and merges two of the same event. The merged one is due for a scrub at the earlier time,
 * and applies to all backups before the later one.
 */
function withRedaction(known: RedactedEvent[], found: RedactedEvent): RedactedEvent[] {
  const earlier = known.find((one) => isOfSameEvent(one, found));
  if (earlier === undefined) return [...known, found];
  if (includesRedaction(earlier, found)) return known;
  return known.with(known.indexOf(earlier), {
    ...joinRedactions(earlier, found),
    removedAtMs: Math.min(earlier.removedAtMs, found.removedAtMs),
    seenAtMs: Math.max(earlier.seenAtMs, found.seenAtMs),
  });
}

/**
 * Blanks a redaction's replacement values if its event was removed. A replacement may be personal data too, which the
 * removal log must not keep after the removal of its stream. The redaction itself is still needed, because
 * `restore --customer` undoes removals.
 */
function blankIfRemoved(redaction: RedactedEvent, customer: RemovedCustomer): RedactedEvent {
  if (!takesEvent(customer, redaction.aggregateType, redaction.revision)) return redaction;
  const blank = (_: string, value: unknown) =>
    typeof value === 'string' ? JSON.parse(REDACTED) : typeof value === 'number' ? 0 : value;
  const replacements = redaction.replacements.map(({ path, json }) => ({
    path,
    json: JSON.stringify(JSON.parse(json, blank)),
  }));
  return { ...redaction, replacements };
}

export function takesEvent({ streams }: RemovedCustomer, aggregateType: string, revision: number): boolean {
  return streams.some(
    ({ aggregate, lastRevision }) => aggregate === aggregateType && revision <= lastRevision,
  );
}

/** Keeps only the wanted removals, and the customers who have any. */
export async function* select(
  customers: RemovedCustomers,
  isWanted: (removal: Removal, hash: number) => boolean,
): AsyncGenerator<RemovedCustomer> {
  for await (const customer of customers) {
    const streams = customer.streams.filter((removal) => isWanted(removal, customer.hash));
    const values = customer.values.filter((removal) => isWanted(removal, customer.hash));
    const redactions = customer.redactions?.filter((removal) => isWanted(removal, customer.hash));
    yield* withRemovals(customer, { streams, values, redactions });
  }
}

/**
 * Selects the removals that were first seen after a backup. A later backup takes precedence: it knows the removal, or
 * shows that the data was brought back on purpose.
 */
export function newerThan({ manifest }: Backup, customers: RemovedCustomers): RemovedCustomers {
  const moments = manifest.parts.map(({ end, takenAt }) => ({ end, takenAtMs: Date.parse(takenAt) }));
  let at = 0;
  return select(customers, ({ seenAtMs }, hash) => {
    while (at < moments.length - 1 && hash >= moments[at]!.end) at++;
    return moments[at]!.takenAtMs < seenAtMs;
  });
}

/** Returns the last removal of each stream and of the values, and the redactions. */
export function historyOf({ hash, digest, streams, values, redactions }: RemovedCustomer): CustomerHistory {
  const named = { customerId: '', customerHash: hash, customerDigest: Buffer.from(digest, 'hex') };
  const byRevision = streams.toSorted((one, other) => one.lastRevision - other.lastRevision);
  const latest = new Map(byRevision.map((stream) => [stream.aggregate, stream]));
  const removals = [...latest.values()].map(({ aggregate, lastRevision, lastRecordedAtMs, audit }) => ({
    ...named,
    aggregateType: aggregate,
    lastRevision,
    lastRecordedAtMs,
    ...(audit && { audit }),
  }));
  return {
    ...named,
    removals,
    removedAppends: [],
    events: [],
    ...(values.length > 0 && { removedValueVersion: Math.max(...values.map((one) => one.lastVersion)) }),
    ...(redactions && { redactions: redactions.map(bare) }),
  };
}

export async function* historiesOfRemoved(customers: RemovedCustomers): AsyncGenerator<CustomerHistory> {
  for await (const customer of customers) yield historyOf(customer);
}

export async function countOf(customers: RemovedCustomers): Promise<number> {
  let count = 0;
  for await (const _ of customers) count++;
  return count;
}

/** Looks up items that are in the order of their hashes. */
export class HashLookup<Item extends { readonly hash: number }> {
  readonly #rest: AsyncIterator<Item>;
  #next: IteratorResult<Item> | undefined;
  #hash = -1;
  #found: Item[] = [];

  constructor(items: AsyncIterable<Item>) {
    this.#rest = items[Symbol.asyncIterator]();
  }

  /** Returns the items of a hash. No call may ask for a lower hash than an earlier one. */
  async at(hash: number): Promise<readonly Item[]> {
    if (hash === this.#hash) return this.#found;
    [this.#hash, this.#found] = [hash, []];
    this.#next ??= await this.#rest.next();
    for (; !this.#next.done && this.#next.value.hash <= hash; this.#next = await this.#rest.next())
      if (this.#next.value.hash === hash) this.#found.push(this.#next.value);
    return this.#found;
  }

  /**
   * Returns the lowest hash from `first` on that has an item, or Infinity. Later calls must not ask for a hash below
   * `first`.
   */
  async firstFrom(first: number): Promise<number> {
    if ((await this.at(first)).length > 0) return first;
    return this.#next!.done ? Number.POSITIVE_INFINITY : this.#next!.value.hash;
  }
}

/** Leaves out the removals that `known` has as well, or has a later one for. */
export async function* without(
  customers: RemovedCustomers,
  known: RemovedCustomers,
): AsyncGenerator<RemovedCustomer> {
  const lookup = new HashLookup(known);
  for await (const customer of customers) {
    const same = (await lookup.at(customer.hash)).filter(({ digest }) => digest === customer.digest);
    const [knownStreams, knownValues] = [
      same.flatMap((one) => one.streams),
      same.flatMap((one) => one.values),
    ];
    const streams = customer.streams.filter(
      ({ aggregate, lastRevision }) =>
        !knownStreams.some((one) => one.aggregate === aggregate && one.lastRevision >= lastRevision),
    );
    const values = customer.values.filter(
      ({ lastVersion }) => !knownValues.some((one) => one.lastVersion >= lastVersion),
    );
    const knownRedactions = same.flatMap((one) => one.redactions ?? []);
    const redactions = customer.redactions?.filter(
      (redaction) => !knownRedactions.some((one) => includesRedaction(one, redaction)),
    );
    yield* withRemovals(customer, { streams, values, redactions });
  }
}

/** The inverse of `historiesOfRemoved`. A customer may come in several histories, and in any order within a hash. */
export async function* removedCustomersOf(
  histories: AsyncIterable<CustomerHistory>,
  seenAtMs: number,
): AsyncGenerator<RemovedCustomer> {
  let customers: RemovedCustomer[] = [];
  for await (const history of histories) {
    const {
      customerHash: hash,
      customerDigest,
      removals,
      removedValueVersion = 0,
      redactions = [],
    } = history;
    const optOuts = optOutsOfHistory(history.events);
    if (removals.length + redactions.length === 0 && removedValueVersion === 0 && !optOuts) continue;
    if (hash !== customers[0]?.hash) {
      yield* customers.sort(compareCustomers);
      customers = [];
    }
    const digest = hexText(customerDigest);
    if (!customers.some((one) => one.digest === digest))
      customers.push({ hash, digest, streams: [], values: [] });
    const customer = customers.find((one) => one.digest === digest)!;
    const { streams, values } = customer;
    if (optOuts) customer.optOuts = joinOptOuts(customer.optOuts, optOuts);
    if (redactions.length > 0) customer.redactions = redactions.map((one) => redactedEventOf(one, seenAtMs));
    for (const { aggregateType: aggregate, lastRevision, lastRecordedAtMs, audit } of removals) {
      const times = { removedAtMs: audit?.atMs ?? seenAtMs, seenAtMs };
      streams.push({ aggregate, lastRevision, lastRecordedAtMs, ...(audit && { audit }), ...times });
    }
    if (removedValueVersion > 0)
      values.push({ lastVersion: removedValueVersion, removedAtMs: seenAtMs, seenAtMs });
  }
  yield* customers.sort(compareCustomers);
}
