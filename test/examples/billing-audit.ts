/** Compares a store with the ledger of `billing-load.ts`. States are computed here, without the model's folds. */
import { expect } from 'vitest';
import { eachOf } from '../../bench/peers/peer.js';
import type { Client, ReadOptions, RecordedEvent } from '../../src/client/index.js';
import { patiently } from '../support/wait-until.js';
import { AGGREGATES, type Aggregate, type Customer } from './billing-load.js';

const READS_AT_ONCE = 16;

type Event = RecordedEvent<{ plan: string; cents: number; month: string; email: string }>;
type Streams = Record<Aggregate, Event[]>;
export type Store = Map<Customer, Streams>;

/** When a store's contents were fixed. It has all that was acknowledged before, and nothing that began afterwards. */
export interface Moment {
  readonly fromMs: number;
  readonly toMs: number;
}

export async function readStore(client: Client, ledger: readonly Customer[], options?: ReadOptions) {
  const store: Store = new Map(ledger.map((customer) => [customer, {} as Streams]));
  await eachOf(ledger.length, READS_AT_ONCE, async (at) => {
    const customer = ledger[at]!;
    for (const aggregate of AGGREGATES) {
      const read = () => Array.fromAsync(client.read(customer.customerId, { ...options, aggregate }));
      store.get(customer)![aggregate] = (await patiently(read)) as Event[];
    }
  });
  return store;
}

/** Lists the stored events and the callers' answers that contradict each other. */
export function ledgerViolations(store: Store, moment: Moment): string[] {
  return [...store].flatMap(([customer, streams]) =>
    [...writeViolations(customer, streams, moment), ...streamViolations(customer, streams)].map(
      (violation) => `${customer.customerId}: ${violation}`,
    ),
  );
}

function* writeViolations({ writes, removal }: Customer, streams: Streams, { fromMs, toMs }: Moment) {
  const mayBeRemoved = removal !== undefined && removal.startedAtMs < toMs;
  const isRemoved = removal !== undefined && removal.acknowledgedAtMs < fromMs;
  for (const { appendId, appends, revisions, refusal, startedAtMs, acknowledgedAtMs } of writes) {
    const copies = appends.map(({ aggregate }) =>
      streams[aggregate].filter((one) => one.metadata.of === appendId),
    );
    if (copies.every(({ length }) => length === 0)) {
      if (acknowledgedAtMs < fromMs && !mayBeRemoved) yield `${appendId} was acknowledged, and is lost`;
      continue;
    }
    if (refusal !== undefined)
      yield `${appendId} is stored, but failed with ${refusal.code}: ${refusal.message}`;
    if (isRemoved && revisions !== undefined) yield `${appendId} has outlived the removal`;
    if (startedAtMs > toMs) yield `${appendId} is stored, but began later`;
    for (const [at, { aggregate, events, expected }] of appends.entries()) {
      if (copies[at]!.length !== 1) {
        yield `${appendId} is stored ${copies[at]!.length} times in ${aggregate}`;
        continue;
      }
      const { revision, type, data } = copies[at]![0]!;
      expect({ type, data }, appendId).toEqual({ type: events.type, data: events.data });
      if (revision !== (revisions?.[at] ?? revision)) yield `${appendId} is not at its acknowledged revision`;
      if (expected !== undefined && revision !== expected + 1n) yield `${appendId} expected another revision`;
    }
  }
}

function* streamViolations({ writes, removal }: Customer, streams: Streams) {
  for (const [aggregate, events] of Object.entries(streams)) {
    const firstRevision = removal === undefined ? 0n : events[0]?.revision;
    let lastStartedAtMs = 0;
    for (const [at, event] of events.entries()) {
      const name = `${aggregate}@${event.revision}`;
      const write = writes.find(({ appendId }) => appendId === event.metadata.of);
      if (event.revision !== firstRevision! + BigInt(at)) yield `${name} follows a gap`;
      if (!isAllowed(event, events.slice(0, at))) yield `${name} breaks its rule`;
      if (write === undefined) {
        if (!isRenewal(event, streams.subscription)) yield `${name} is neither a write nor a correct renewal`;
        continue;
      }
      if (write.acknowledgedAtMs < lastStartedAtMs) yield `${name} follows a later write`;
      lastStartedAtMs = Math.max(lastStartedAtMs, write.startedAtMs);
    }
  }
}

function isAllowed({ type, data, occurredAt }: Event, earlier: readonly Event[]): boolean {
  const { isActive, statusAtMs } = subscriptionOf(earlier);
  if (type === 'started') return !isActive;
  if (type === 'plan-changed') return isActive || occurredAt.getTime() < (statusAtMs ?? 0);
  return type !== 'issued' || earlier.every((one) => one.data.month !== data.month);
}

/** Whether an invoice is for a period of the start that has caused it, at a price that once held for that date. */
function isRenewal({ type, data, metadata, occurredAt }: Event, subscription: readonly Event[]): boolean {
  const at = subscription.findIndex(({ appendId }) => appendId === metadata.causedBy?.appendId);
  if (type !== 'issued' || subscription[at]?.type !== 'started') return false;
  const isPeriod = periodsSince(subscription[at].occurredAt).some((date) => +date === +occurredAt);
  const hadPrice = subscription.slice(at).some((_, more) => {
    const known = subscription.slice(0, at + more + 1);
    const { isActive, cents } = subscriptionOf(known.filter((one) => one.occurredAt <= occurredAt));
    return isActive && cents === data.cents;
  });
  return isPeriod && hadPrice && data.month === monthOf(occurredAt);
}

/** Lists the months for which an active subscription has no invoice. */
export function missingInvoices(store: Store): string[] {
  return [...store].flatMap(([{ customerId }, { subscription, invoices }]) => {
    const { isActive, statusAtMs } = subscriptionOf(subscription);
    return (isActive ? periodsSince(new Date(statusAtMs!)).map(monthOf) : [])
      .filter((month) => invoices.every(({ data }) => data.month !== month))
      .map((month) => `${customerId}: ${month}`);
  });
}

/** Checks the states, indexes, totals and timers against the events. Nothing may be written meanwhile. */
export async function expectDerivedFrom(store: Store, client: Client): Promise<void> {
  const entries = { mrr: [] as Entry[], invoiced: [] as Entry[], login: [] as Entry[] };
  for (const [{ customerId }, streams] of store) {
    const subscription = subscriptionOf(streams.subscription);
    const centsByMonth = Object.fromEntries(streams.invoices.map(({ data }) => [data.month, data.cents]));
    const email = streams.account.at(-1)?.data.email;
    const states = { subscription, invoices: { centsByMonth }, account: { email } };
    for (const aggregate of AGGREGATES) {
      const lookup = await patiently(() => client.get(customerId, { aggregate }));
      const last = streams[aggregate].at(-1);
      expect(lookup.status === 'found' ? [lookup.revision, lookup.state] : undefined, customerId).toEqual(
        last && [last.revision, states[aggregate]],
      );
    }
    if (subscription.isActive)
      entries.mrr.push({ customerId, key: subscription.plan, cents: subscription.cents });
    for (const [key, cents] of Object.entries(centsByMonth))
      entries.invoiced.push({ customerId, key, cents });
    if (email !== undefined) entries.login.push({ customerId, key: email });
  }
  for (const [index, expected] of Object.entries(entries)) await expectIndex(client, index, expected);
  await expect
    .poll(() => client.consumers.inventory('renewals'))
    .toEqual({ isBehind: false, kept: { states: 0, timers: entries.mrr.length, writes: 0, failures: 0 } });
}

interface Entry {
  readonly customerId: string;
  readonly key: string;
  readonly cents?: number;
}

async function expectIndex(client: Client, index: string, entries: readonly Entry[]): Promise<void> {
  const listed = (all: readonly { key: unknown; customerId: string }[]) =>
    all.map(({ key, customerId }) => `${key} ${customerId}`).sort();
  expect(entries, index).not.toEqual([]);
  expect(listed(await patiently(() => client.find(index, {}).toArray())), index).toEqual(listed(entries));
  const totals = [...Map.groupBy(entries, ({ key }) => key)].map(([key, all]) => ({
    key,
    customers: all.length,
    sum: all[0]!.cents && all.reduce((sum, { cents }) => sum + cents!, 0),
  }));
  expect(await patiently(() => client.totals(index).toArray()), index).toEqual(
    totals.sort((one, other) => (one.key < other.key ? -1 : 1)),
  );
}

/** The status and the plan are those that occurred last. */
function subscriptionOf(events: readonly Event[]) {
  const byDate = events.toSorted((one, other) => +one.occurredAt - +other.occurredAt);
  const status = byDate.findLast(({ type }) => type !== 'plan-changed');
  const plan = byDate.findLast(({ type }) => type !== 'cancelled');
  return {
    isActive: status?.type === 'started',
    plan: plan?.data.plan ?? '',
    cents: plan?.data.cents ?? 0,
    statusAtMs: status?.occurredAt.getTime() ?? null,
    planAtMs: plan?.occurredAt.getTime() ?? null,
  };
}

function periodsSince(start: Date): Date[] {
  const periods: Date[] = [];
  for (const date = new Date(start); +date < Date.now(); date.setUTCMonth(date.getUTCMonth() + 1))
    periods.push(new Date(date));
  return periods;
}

function monthOf(date: Date): string {
  return date.toISOString().slice(0, 7);
}
