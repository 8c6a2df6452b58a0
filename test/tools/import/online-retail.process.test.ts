/** Questions about a real shop's data, against a computation apart from Ringfold. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { connect } from '../../../src/client/index.js';
import type { RunningNode } from '../../../src/embedded.js';
import { collect } from '../../support/collect.js';
import { startRealNode } from '../../support/real-node.js';
import { sqlAt } from '../sql.js';
import {
  hasOnlineRetail,
  importOnlineRetail,
  lapsedBigSpenders,
  type OnlineRetail,
  penceBy,
  RETAIL_CONSENT,
  RETAIL_NOW_MS,
} from './online-retail.js';

describe.runIf(hasOnlineRetail)('Online Retail', () => {
  let directory: string;
  let node: RunningNode;
  let retail: OnlineRetail;
  const rows = (query: string) =>
    sqlAt(node.address).rows(query, '--mirror', join(directory, 'retail.duckdb'));

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ringfold-test-'));
    const offsetMs = RETAIL_NOW_MS - Date.now();
    vi.spyOn(systemClock, 'nowMs').mockImplementation(() => Date.now() + offsetMs);
    node = await startRealNode({ partitions: 2 });
    retail = await importOnlineRetail(node.address, directory);
  });

  afterAll(async () => {
    await node.stop();
    await rm(directory, { recursive: true, force: true });
  });

  it('SQL finds the lapsed big spenders with consent', async () => {
    const found = await rows(`
      select person_id from orders
      where person_id in (select person_id from customers where '${RETAIL_CONSENT}' in consents)
      group by person_id
      having sum(total) > 1000 and max(placed_at) < to_timestamp(${RETAIL_NOW_MS / 1000}) - interval 90 days
      order by person_id`);
    expect(found.flat()).toEqual(lapsedBigSpenders(retail));
    expect(found.length).toBeGreaterThan(50);
  });

  it('a segment has the same persons, in its list, in SQL and for each customer', async () => {
    await using client = connect({ address: node.address });
    const expected = lapsedBigSpenders(retail);
    await client.segments.define('lapsed', {
      all: [
        { state: 'spend.GBP.placedMinor', gt: 100_000 },
        { consent: RETAIL_CONSENT },
        { not: { did: 'order-placed', within: '90d' } },
      ],
    });
    const members = await collect(client.segments.members('lapsed'));
    expect(members.map(({ personId }) => personId).sort()).toEqual(expected);
    expect((await client.segments.get('lapsed')).count).toBe(expected.length);
    expect((await rows('select person_id from segment_members order by all')).flat()).toEqual(expected);
    const ids = [...new Set(retail.invoices.map(({ customerId }) => customerId))].sort();
    const segments = [];
    for (const id of ids) segments.push(await client.segmentsOf(id));
    expect(segments).toEqual(ids.map((id) => (expected.includes(id) ? ['lapsed'] : [])));
    console.log(`Online Retail: ${expected.length} of ${ids.length} customers are lapsed big spenders`);
  });

  it('SQL finds the revenue of each month, with credit notes', async () => {
    const found = await rows(`
      set TimeZone = 'Europe/London';
      select strftime(coalesce(placed_at, cancelled_at), '%Y-%m'), sum(total - cancelled) * 100 from orders group by all order by all`);
    expect(found).toEqual([...penceBy(retail.invoices, ({ localTime }) => localTime.slice(0, 7))].sort());
    expect(await rows('select count(placed_at), sum(total), sum(cancelled) from orders')).toEqual([
      [18_536, 8_911_407.9, 611_342.09],
    ]);
  });

  it('SQL finds the top ten', async () => {
    const found = await rows(
      'select person_id, sum(total_minor) from orders group by all order by 2 desc limit 10',
    );
    const orders = retail.invoices.filter(({ isCreditNote }) => !isCreditNote);
    const expected = [...penceBy(orders, ({ customerId }) => customerId)].sort(
      ([, one], [, other]) => other - one,
    );
    expect(found).toEqual(expected.slice(0, 10));
    expect(found[0]).toEqual(['14646', 28_020_602]);
  });
});
