import { z } from 'zod';
import { DATE_ORDERS, DECIMAL_SIGNS } from './date-and-decimal-formats.js';

const name = z.string().min(1, 'it is empty');
/** A column, or a list of columns of which the first with a value is used. */
const columns = z.union([name, z.array(name).min(1)], {
  error: 'it should be the name of a column, or a list of them',
});

const CELL_KINDS = [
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
    /** Whether each row has an amount to add, or the rows repeat one. By default this is inferred from the file. */
    per: z.enum(['row', 'record']).optional(),
    /** The column with the quantity, if the amount is a unit price. Price times quantity is added up over the rows. */
    times: columns.optional(),
    /** Columns that are added to the amount, and subtracted from it. An empty cell counts as zero. */
    plus: columns.optional(),
    minus: columns.optional(),
    /** With `minor`, 1250 is 12.50 dollars. Default: `major`. */
    unit: z.enum(['major', 'minor']).optional(),
    negate: z.boolean().optional(),
    /** Rounds half up to the minor unit, after the rows are added. */
    round: z.boolean().optional(),
  })
  .refine(({ per, times }) => per !== 'record' || times === undefined, '"times" needs an amount per row');
export type AmountValue = z.output<typeof amount>;
export type Per = NonNullable<AmountValue['per']>;

/** The source of a field in an event's data. Values that are empty in the file are omitted. */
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

const fields = z.record(z.string(), value);
/** Values for each field, or the column that has them all. A union would hide which field is wrong. */
const fieldsOrColumn = z.custom<string | Record<string, Value>>().transform((given, context) => {
  const result = (typeof given === 'string' ? name : fields).safeParse(given);
  for (const issue of result.error?.issues ?? []) context.addIssue({ ...issue });
  return result.data ?? z.NEVER;
});

const event = z
  .strictObject({
    /** The event's type. A placeholder like `{event}` is replaced by the value in that column. */
    type: name,
    /** Identifies the event even if its data changes. `order-{number}` includes the value of the column `number`. */
    key: name,
    /** When the event happened. If this is absent or the cell is empty, the time of recording is used. */
    time: columns.optional(),
    /** The column with the time of day, if `time` has only the day. */
    timeOfDay: columns.optional(),
    /** The event is produced only if all these conditions hold. */
    when: z.array(condition).optional(),
    /** One event for each item of a list in a cell. */
    forEach: z.strictObject({ column: columns, separator: name.default(',') }).optional(),
    data: fieldsOrColumn,
  })
  .refine(
    ({ time, timeOfDay }) => timeOfDay === undefined || time !== undefined,
    '"timeOfDay" needs "time", the column with the day',
  )
  .transform(({ data, ...others }) => ({
    ...others,
    data: typeof data === 'string' ? {} : data,
    /** The column with the whole data. `data` is then empty. */
    ...(typeof data === 'string' && { dataColumn: data }),
  }));

const mapping = z.strictObject({
  /** Names for columns, each with the headers that it has in different files. */
  columns: z.record(z.string(), columns).default({}),
  /** The customer that the events belong to. */
  customerId: columns,
  aggregate: name.default('customer'),
  /** Rows with the same value here form one record, wherever they are. A row without one continues the row above. */
  rowsOf: columns.optional(),
  /** The column that numbers the events of each stream, in a dump of an event store. */
  revision: columns.optional(),
  dates: z.enum(DATE_ORDERS).optional(),
  /** The decimal sign: `1,049.00` has a point, `1.049,00` a comma. */
  decimal: z.enum(DECIMAL_SIGNS).optional(),
  /** The zone for times that do not name one. */
  timeZone: name.optional(),
  /** The currency for amounts that do not name one. */
  currency: name.optional(),
  metadata: fieldsOrColumn.default({}),
  events: z.array(event),
});

/** Unlike a user's mapping, a ready one may list no events, because its `sales` hook can produce them all. */
export const READY_MAPPING = mapping
  .refine(
    ({ revision, rowsOf }) => revision === undefined || rowsOf === undefined,
    'with "revision", each row is a record: remove "rowsOf"',
  )
  .transform(({ metadata, ...others }) => ({
    ...others,
    metadata: typeof metadata === 'string' ? {} : metadata,
    /** The column with the whole metadata. `metadata` is then empty. */
    ...(typeof metadata === 'string' && { metadataColumn: metadata }),
  }));

export const MAPPING = READY_MAPPING.refine(({ events }) => events.length > 0, {
  error: 'there are none',
  path: ['events'],
});

export function takesWholeData({ events }: Mapping): boolean {
  return events.some(({ dataColumn }) => dataColumn !== undefined);
}

/** Returns why a write key cannot have this mapping, if it cannot. */
export function webhookProblemOf(mapping: Mapping): string | undefined {
  if (mapping.revision !== undefined) return 'webhooks are stored as they arrive: remove "revision"';
  if (takesWholeData(mapping) || mapping.metadataColumn !== undefined)
    return 'only an import takes a column as the whole "data" or "metadata": list their fields';
  return undefined;
}

export type Mapping = z.output<typeof MAPPING>;
export type MappedEvent = Mapping['events'][number];
export type Condition = z.output<typeof condition>;
