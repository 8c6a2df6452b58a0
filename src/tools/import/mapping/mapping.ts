import { z } from 'zod';
import { DATE_ORDERS, DECIMAL_SIGNS } from '../choices.js';

const name = z.string().min(1, 'it is empty');
/** A column, or several of which the first that has a value counts. */
const columns = z.union([name, z.array(name).min(1)], {
  error: 'it should be the name of a column, or a list of them',
});

export const CELL_KINDS = [
  'text',
  'code',
  'email',
  'integer',
  'number',
  'boolean',
  'label',
  'country',
  'date',
  'json',
] as const;
export type CellKind = (typeof CELL_KINDS)[number];

/** A condition on a cell. Words are compared without regard to case, spaces and signs. */
const condition = z.union([
  z.strictObject({ column: columns, is: z.array(z.string()) }),
  z.strictObject({ column: columns, isNot: z.array(z.string()) }),
  z.strictObject({ column: columns, given: z.boolean() }),
  z.strictObject({ column: columns, above: z.number() }),
  z.strictObject({ column: columns, below: z.number() }),
]);

const amount = z
  .strictObject({
    amount: columns,
    currency: columns.optional(),
    /** Whether each row has an amount to add, or the rows repeat one. Default: what the file shows. */
    per: z.enum(['row', 'record']).optional(),
    /** The amount is a price, and this is its quantity. The products of the rows are added. */
    times: columns.optional(),
    negate: z.boolean().optional(),
    /** Half up to the minor unit, after the rows are added. */
    round: z.boolean().optional(),
  })
  .refine(({ per, times }) => per !== 'record' || times === undefined, '"times" needs an amount per row');
export type AmountValue = z.output<typeof amount>;
export type Per = NonNullable<AmountValue['per']>;

/** Where a member of an event's data comes from. What is empty in the file is left out. */
export type Value =
  | string
  | { column: string | string[]; as?: CellKind }
  | { join: string[]; with?: string }
  | { sum: string | string[]; default?: number; negate?: boolean }
  | AmountValue
  | { list: Record<string, Value> }
  | { item: true; as?: CellKind }
  | { value: unknown }
  | { firstOf: Value[] }
  | { members: Record<string, Value>; needs?: string[] };

const value: z.ZodType<Value> = z.lazy(() =>
  z.union(
    [
      name,
      z.strictObject({ column: columns, as: z.enum(CELL_KINDS).optional() }),
      z.strictObject({ join: z.array(name), with: z.string().optional() }),
      z.strictObject({ sum: columns, default: z.int().optional(), negate: z.boolean().optional() }),
      amount,
      z.strictObject({ list: z.record(z.string(), value) }),
      z.strictObject({ item: z.literal(true), as: z.enum(CELL_KINDS).optional() }),
      z.strictObject({ value: z.unknown() }),
      z.strictObject({ firstOf: z.array(value).min(1) }),
      z.strictObject({ members: z.record(z.string(), value), needs: z.array(name).optional() }),
    ],
    {
      error:
        'it should be the name of a column, or an object with column, join, sum, amount, list, item, value, firstOf or members',
    },
  ),
);

const event = z.strictObject({
  type: name,
  /** What makes it the same event whatever else changes: `order-{number}` has the value of the column `number`. */
  key: name,
  /** When it happened. Without it, or when the cell is empty: when it is recorded. */
  time: columns.optional(),
  /** All of them must hold. */
  when: z.array(condition).optional(),
  /** One event for each item of a list in a cell. */
  forEach: z.strictObject({ column: columns, separator: name.default(',') }).optional(),
  data: z.record(z.string(), value),
});

export const MAPPING = z.strictObject({
  /** Names for columns, each with the headers that it has in different files. */
  columns: z.record(z.string(), columns).default({}),
  /** Who the events belong to. */
  customerId: columns,
  aggregate: name.default('customer'),
  /** Rows with the same value here are one record, wherever they stand. A row without one continues the row above. */
  rowsOf: columns.optional(),
  dates: z.enum(DATE_ORDERS).optional(),
  /** Of numbers: `1,049.00` has a point, `1.049,00` a comma. */
  decimal: z.enum(DECIMAL_SIGNS).optional(),
  /** Of times that name none. */
  timeZone: name.optional(),
  /** Of amounts beside which none stands. */
  currency: name.optional(),
  metadata: z.record(z.string(), value).default({}),
  events: z.array(event).min(1, 'there are none'),
});

export type Mapping = z.output<typeof MAPPING>;
export type MappedEvent = Mapping['events'][number];
export type Condition = z.output<typeof condition>;
