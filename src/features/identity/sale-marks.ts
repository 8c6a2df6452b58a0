/**
 * A mark says that a sale, or a check of consents, may have steps left:
 * docs/internals/decisions/0072-the-cluster-finishes-a-sale.md. It names no person and holds no payload, so a removal or
 * a redaction elsewhere finds nothing in it.
 */
import { z } from 'zod';
import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext, ExpectedRevision, StreamEvents, StreamGuard } from '../../core/customer-store.js';
import { customerHash } from '../../core/hash.js';
import { defineReserved } from '../../core/model/define-aggregate.js';
import { defineBuiltInIndex, reservedIndex } from '../../core/model/define-index.js';
import type { LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { orderNumber } from '../../core/shop/sales/payment-references.js';
import { POSSESSIONS } from '../../core/shop/sales/stored-sale.js';
import { NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import { ANY, STREAM_EXISTS } from '../base/reserved-streams.js';
import { identity } from './aggregates.js';
import type { IdentityServices } from './services.js';

/**
 * Unfinished sales of one customer that are listed one by one. The cluster then checks all of the customer's sales.
 */
export const MARKS_PER_CUSTOMER_MAX = 1000;

/** The dates of withdrawals in one mark. It keeps the latest, because only the latest withdrawal of a purpose decides. */
const WITHDRAWAL_DATES_MAX = 1000;

/** `orders` has the hashes of the order numbers that the entry names. */
const ofEntry = { entryId: z.string(), source: z.string(), orders: z.array(z.number()) };

const task = z.discriminatedUnion('kind', [
  /** Search for the sale's other holders, and bring it to one of them. */
  z.strictObject({ kind: z.literal('sale'), ...ofEntry, before: z.enum(POSSESSIONS) }),
  /** The order has gone to a removed buyer. Take it from this customer, unless a later statement has given it back. */
  z.strictObject({ kind: z.literal('void'), ...ofEntry, asOfMs: z.number() }),
  /** Search for the imported customers of a vendor's account. The hidden customer of its number has this mark. */
  z.strictObject({
    kind: z.literal('account'),
    vendor: z.string(),
    shop: z.string(),
    registeredAtMs: z.number(),
  }),
  /** Weigh the customer's consents again. Withdrawals are named by their dates, because a restore changes revisions. */
  z.strictObject({
    kind: z.literal('consents'),
    withdrawnAtMs: z.array(z.number()),
    isImported: z.boolean(),
  }),
  /** Stands for the marks of sales past the limit. */
  z.strictObject({ kind: z.literal('all') }),
]);
const mark = z.strictObject({ id: z.string(), atMs: z.number(), task });

export type Task = z.output<typeof task>;
export type TaskOf<Kind extends Task['kind']> = Extract<Task, { kind: Kind }>;
export type Mark = z.output<typeof mark>;
export type ConsentMark = Mark & { readonly task: TaskOf<'consents'> };
export type SaleMark = Mark & { readonly task: Exclude<Task, TaskOf<'consents'>> };

/** What a mark is about. Each subject is finished and reported by itself, because they need different partitions. */
export type Subject = 'sales' | 'consents';

export function isConsentMark(one: Mark): one is ConsentMark {
  return one.task.kind === 'consents';
}

export function isSaleMark(one: Mark): one is SaleMark {
  return !isConsentMark(one);
}

/** A customer's open marks, oldest first. */
export const saleMarks = defineReserved({
  type: 'marks',
  stateVersion: 1,
  initial: { open: [] as readonly Mark[] },
  events: {
    marked: { schema: mark, fold: ({ open }, { data }) => ({ open: withMark(open, data) }) },
    cleared: {
      schema: z.strictObject({ ids: z.array(z.string()) }),
      fold: ({ open }, { data }) => ({ open: open.filter(({ id }) => !data.ids.includes(id)) }),
    },
    /** A sale is about to move here. Like any event of this stream, it stops the moves out that were planned before. */
    fenced: { schema: z.strictObject({}), fold: (state) => state },
  },
});

/** The time of a subject's oldest mark, and the number of its marks. A key without a subject is about sales. */
export type MarksKey = [sinceMs: number, count: number, subject?: Subject];

/** Finds the customers with open marks. */
export const marksIndex = reservedIndex(
  defineBuiltInIndex({
    name: 'marks',
    version: 1,
    of: saleMarks,
    keys({ open }) {
      const sales = open.filter(isSaleMark);
      return [
        ...(sales.length === 0 ? [] : [[sales[0]!.atMs, sales.length]]),
        ...open.filter(isConsentMark).map(({ atMs }) => [atMs, 1, 'consents']),
      ];
    },
    events: ['marked', 'cleared'],
  }),
);

function withMark(open: readonly Mark[], added: Mark): Mark[] {
  if (isConsentMark(added))
    return [...open.filter(isSaleMark), joined(open.find(isConsentMark) ?? added, added)];
  const ofKind = open.filter((one) => one.task.kind === added.task.kind);
  if (ofKind.length < MARKS_PER_CUSTOMER_MAX) return [...open, added];
  // The id changes with each further mark, and no writer knows it. So only a check that begins later can clear it.
  const all: Mark = { id: `all ${added.id}`, atMs: added.atMs, task: { kind: 'all' } };
  return [...open.filter((one) => one.task.kind !== 'all'), all];
}

/** A customer has one mark for its consents. It takes the newer id, so that only a check that begins later can clear it. */
function joined(earlier: ConsentMark, { id, task }: ConsentMark): ConsentMark {
  const withdrawnAtMs = [...new Set([...earlier.task.withdrawnAtMs, ...task.withdrawnAtMs])]
    .sort((one, other) => one - other)
    .slice(-WITHDRAWAL_DATES_MAX);
  const isImported = earlier.task.isImported && task.isImported;
  return { id, atMs: earlier.atMs, task: { kind: 'consents', withdrawnAtMs, isImported } };
}

/** Returns the fields by which a task names a ledger entry. */
export function entryFieldsOf({ id, source, numbers }: LedgerEntry) {
  return { entryId: id, source, orders: numbers.map((number) => customerHash('', number)) };
}

export function isOrderMarked(marks: readonly Mark[], orderId: string): boolean {
  const hash = customerHash('', orderNumber(orderId));
  return marks.some(({ task }) => task.kind === 'all' || ('orders' in task && task.orders.includes(hash)));
}

/** Returns the part of a write that stores a mark. */
export function streamOfMark(added: Mark): StreamEvents {
  const event = { type: 'marked', data: utf8Bytes(JSON.stringify(added)), metadata: NO_BYTES };
  return { aggregateType: saleMarks.type, expected: ANY, events: [event] };
}

/** Keeps a mark from bringing a removed customer back. */
const WHILE_HOLDER_EXISTS = [{ aggregateType: CUSTOMER, expected: STREAM_EXISTS }];
const WHILE_IDENTITY_EXISTS = [{ aggregateType: identity.type, expected: STREAM_EXISTS }];

/** Reads and writes marks. */
export class Marks {
  readonly #services: IdentityServices;

  constructor(services: IdentityServices) {
    this.#services = services;
  }

  /** Returns a mark that is not stored yet. */
  create(task: Task): Mark {
    const { random, clock } = this.#services;
    return { id: uuidText(random.uuid()), atMs: clock.nowMs(), task };
  }

  async openAt(customerId: string, context: CallContext): Promise<readonly Mark[]> {
    return (await this.#services.streams.get(customerId, saleMarks, context))?.state.open ?? [];
  }

  /** Stores nothing if the customer was removed. */
  async add(customerId: string, data: Mark, context: CallContext): Promise<void> {
    const append = (guards: readonly StreamGuard[] | undefined) => {
      const change = { events: [{ type: 'marked', data }], expected: ANY, guards } as const;
      return this.#services.streams.append(customerId, saleMarks, change, context);
    };
    const revision = await append(data.task.kind === 'account' ? undefined : WHILE_HOLDER_EXISTS);
    // A customer without a profile may be the link to those whose consents are meant.
    if (revision === undefined && isConsentMark(data)) await append(WHILE_IDENTITY_EXISTS);
  }

  async clear(customerId: string, marks: readonly Mark[], context: CallContext): Promise<void> {
    if (marks.length === 0) return;
    const events = [{ type: 'cleared' as const, data: { ids: marks.map(({ id }) => id) } }];
    await this.#services.streams.append(customerId, saleMarks, { events, expected: STREAM_EXISTS }, context);
  }

  /** Returns the stream's new revision, or undefined if it is not as expected or the customer was removed. */
  fence(customerId: string, expected: ExpectedRevision, context: CallContext): Promise<number | undefined> {
    const change = { events: [{ type: 'fenced', data: {} }], expected, guards: WHILE_HOLDER_EXISTS } as const;
    return this.#services.streams.append(customerId, saleMarks, change, context);
  }
}
