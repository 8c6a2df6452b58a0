import type pg from 'pg';
import { checkState, foldHistory, orderEvent } from '../customers.js';
import { checkThat } from '../harness.js';
import { checkAppended, type EventRow, eventOfRow, insertEvents } from '../peers/postgresql.js';
import type { BulkPlan, BulkWorks } from './bulk-work.js';

export function postgresqlBulkWorks(pool: pg.Pool, plan: BulkPlan): BulkWorks {
  const { customers, eventCount, readBatches, writers, writeBatches } = plan;
  return {
    'a bulk read': {
      how: 'queries of the events, folded by the client',
      async run() {
        for (const names of readBatches) {
          const { rows } = await pool.query<EventRow & { customer: string }>(
            'select * from events where customer = any($1) order by customer, revision',
            [names],
          );
          const histories = Map.groupBy(rows, ({ customer }) => customer);
          for (const name of names)
            checkState(name, foldHistory(name, (histories.get(name) ?? []).map(eventOfRow)), eventCount);
        }
      },
    },
    'an index build': {
      // Like Ringfold's build, it lets writes go on.
      how: 'create index concurrently on the states',
      run: () =>
        pool.query("create index concurrently state_names on states (lower(state -> 'profile' ->> 'name'))"),
      async check() {
        // A build records the exact number of its entries.
        const { rows } = await pool.query<{ reltuples: number }>(
          "select reltuples from pg_class join pg_index on indexrelid = oid where relname = 'state_names' and indisvalid",
        );
        const found = rows[0]?.reltuples ?? 0;
        checkThat(found === customers, `PostgreSQL's index has ${found} of ${customers} customers`);
      },
    },
    'a bulk write': {
      how: 'one insert for each batch',
      async run() {
        for (let revision = 0; revision < writeBatches; revision++) {
          const event = orderEvent(revision);
          await insertEvents(
            pool,
            writers.map((customer) => ({ customer, revision, ...event })),
          );
        }
      },
      check: () => checkAppended(pool, writers.length * writeBatches),
    },
  };
}

/** Prepares the next round, and leaves no maintenance that would run during another system's turn. */
export async function undoBulkWorks(pool: pg.Pool): Promise<void> {
  await pool.query("drop index state_names; delete from events where customer like 'writer-%'");
  await pool.query('vacuum analyze events');
  await pool.query('checkpoint');
}
