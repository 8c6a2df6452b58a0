/** The tables of `ringfold sql`. Their definitions, `--tables` and docs/reference/sql.md come from here. */

export interface Table {
  /** Describes what one row of the table represents. */
  readonly row: string;
  readonly columns: readonly (readonly [name: string, type: string, meaning: string])[];
}

/** No currency has more than four decimals. */
export const MONEY = 'DECIMAL(24,4)';
/** The price of an item may be a fraction of a minor unit. */
export const ITEM_MONEY = 'DECIMAL(30,8)';
export const QUANTITY = 'DECIMAL(16,6)';

const CUSTOMER_ID = ['customer_id', 'VARCHAR', ''] as const;
const PERSON_ID = ['person_id', 'VARCHAR', 'the same for all linked customers'] as const;
const CURRENCY = ['currency', 'VARCHAR', 'such as EUR'] as const;

export const TABLES = {
  customers: {
    row: 'a customer that has `customer` events or is linked',
    columns: [
      CUSTOMER_ID,
      PERSON_ID,
      ['name', 'VARCHAR', ''],
      ['email', 'VARCHAR', ''],
      ['phone', 'VARCHAR', ''],
      ['city', 'VARCHAR', ''],
      ['postal_code', 'VARCHAR', ''],
      ['country', 'VARCHAR', 'such as FR'],
      ['registered_at', 'TIMESTAMPTZ', ''],
      ['closed_at', 'TIMESTAMPTZ', ''],
      ['consents', 'VARCHAR[]', 'the purposes in force for the whole person'],
      ['tags', 'VARCHAR[]', ''],
      ['points', 'BIGINT', 'loyalty points'],
      ['own_consents', 'VARCHAR[]', 'the consents that cover this email and phone'],
      ['traits', 'JSON', "for the whole person, as in traits->>'plan'"],
    ],
  },
  orders: {
    row: 'an order, once even if linked customers both have it',
    columns: [
      CUSTOMER_ID,
      PERSON_ID,
      ['order_id', 'VARCHAR', ''],
      ['placed_at', 'TIMESTAMPTZ', 'NULL if only a cancellation or correction is known'],
      ['cancelled_at', 'TIMESTAMPTZ', ''],
      ['item_count', 'BIGINT', 'with corrections'],
      CURRENCY,
      ['total', MONEY, 'with corrections'],
      ['cancelled', MONEY, 'the cancelled amount'],
      ['total_minor', 'BIGINT', 'in minor units, such as cents'],
      ['cancelled_minor', 'BIGINT', ''],
      ['paid', MONEY, 'before refunds; 0 if no source reports payments'],
      ['refunded', MONEY, ''],
      ['net_sales', MONEY, 'total - the greater of cancelled and refunded'],
      ['paid_minor', 'BIGINT', ''],
      ['refunded_minor', 'BIGINT', ''],
      ['net_sales_minor', 'BIGINT', ''],
    ],
  },
  order_items: {
    row: 'an item of an order, as last itemized',
    columns: [
      CUSTOMER_ID,
      PERSON_ID,
      ['order_id', 'VARCHAR', ''],
      ['placed_at', 'TIMESTAMPTZ', 'from the order'],
      ['cancelled_at', 'TIMESTAMPTZ', 'from the order'],
      ['line', 'INTEGER', 'from 1'],
      ['sku', 'VARCHAR', ''],
      ['name', 'VARCHAR', ''],
      ['quantity', QUANTITY, ''],
      CURRENCY,
      ['price', ITEM_MONEY, 'for one unit'],
      ['amount', ITEM_MONEY, 'quantity * price'],
    ],
  },
  payments: {
    row: 'a payment, a refund or a correction of one, without copies',
    columns: [
      CUSTOMER_ID,
      PERSON_ID,
      ['order_id', 'VARCHAR', ''],
      ['occurred_at', 'TIMESTAMPTZ', ''],
      ['type', 'VARCHAR', 'the event type, such as payment-refunded'],
      ['method', 'VARCHAR', ''],
      CURRENCY,
      ['amount', MONEY, 'negative for a refund'],
      ['amount_minor', 'BIGINT', 'in minor units, such as cents'],
    ],
  },
  segment_members: {
    row: 'a person in a segment',
    columns: [
      ['segment', 'VARCHAR', 'its name'],
      ['person_id', 'VARCHAR', ''],
    ],
  },
  events: {
    row: 'an event of any aggregate, in its newest version',
    columns: [
      CUSTOMER_ID,
      ['aggregate', 'VARCHAR', ''],
      ['revision', 'BIGINT', ''],
      ['type', 'VARCHAR', ''],
      ['data', 'JSON', ''],
      ['metadata', 'JSON', ''],
      ['occurred_at', 'TIMESTAMPTZ', ''],
      ['recorded_at', 'TIMESTAMPTZ', ''],
      ['actor', 'VARCHAR', 'the account that appended it'],
      ['imported', 'BOOLEAN', ''],
      ['append_id', 'VARCHAR', 'the same for all events of one append'],
      ['time_given', 'BOOLEAN', 'whether the append gave occurred_at'],
    ],
  },
  states: {
    row: "a customer's state of one aggregate, your own included",
    columns: [
      CUSTOMER_ID,
      ['aggregate', 'VARCHAR', ''],
      ['revision', 'BIGINT', 'of the last event'],
      ['state', 'JSON', 'NULL if the fold fails, the model lacks the aggregate, or masks hide it'],
    ],
  },
} as const satisfies Record<string, Table>;

export type TableName = keyof typeof TABLES;
export const TABLE_NAMES = Object.keys(TABLES) as readonly TableName[];

export const SALES_TABLES: readonly TableName[] = ['orders', 'order_items', 'payments'];

/** Tables that need the right to read the aggregate `customer`. */
export const CUSTOMER_TABLES: readonly TableName[] = ['customers', 'segment_members', ...SALES_TABLES];

/** Tables that follow the feed of events. */
export const FOLLOWING_TABLES: readonly TableName[] = TABLE_NAMES.filter(
  (name) => name !== 'segment_members',
);

/** Statements that create all tables empty, replacing existing ones. The schema `ringfold_sync` is bookkeeping. */
export function createTablesSql(): string {
  const tables = Object.entries(TABLES).map(([name, { columns }]) => {
    const definitions = columns.map(([column, type]) => `"${column}" ${type}`);
    return `create or replace table ${name} (${definitions.join(', ')});`;
  });
  return `${tables.join('\n')}
    create schema if not exists ringfold_sync;
    create or replace table ringfold_sync.links (customer_id VARCHAR, person_id VARCHAR, consents JSON, traits JSON, contact JSON, has_only_contact BOOLEAN);
    create or replace table ringfold_sync.position (position JSON);`;
}
