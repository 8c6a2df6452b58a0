/** A year of a real shop's invoices, in Ringfold and computed apart from it. The data is not part of the project. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import Papa from 'papaparse';
import { expect } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { reportNotTested } from '../../support/not-tested.js';

const FILE = fileURLToPath(
  new URL('../../../../shared/data/online-retail/online-retail.csv.gz', import.meta.url),
);
const MAPPING = new URL('../../../examples/online-retail.mapping.json', import.meta.url);

export const hasOnlineRetail = existsSync(FILE);
if (!hasOnlineRetail) reportNotTested('the data set Online Retail', `${FILE} is not there`);

/** The end of the data's last day. */
export const RETAIL_NOW_MS = Date.parse('2011-12-10T00:00:00Z');
export const RETAIL_CONSENT = 'email-marketing';

export interface Invoice {
  readonly customerId: string;
  readonly isCreditNote: boolean;
  /** Negative for a credit note. */
  readonly pence: number;
  /** In London, like `2010-12-01 08:26:00`. */
  readonly localTime: string;
}

export interface OnlineRetail {
  readonly invoices: readonly Invoice[];
  /** Every second customer, in the order of their ids. */
  readonly consenting: ReadonlySet<string>;
}

/** Imports the file with the example mapping, and gives consent to every second customer. */
export async function importOnlineRetail(address: string, directory: string): Promise<OnlineRetail> {
  const [titles, ...lines] = Papa.parse<string[]>(gunzipSync(readFileSync(FILE)).toString().trim()).data;
  const rows = lines.filter((cells) => cells[6] !== '');
  // The import takes half as long without the items, and without the rows that it would leave out.
  const mapping = JSON.parse(readFileSync(MAPPING, 'utf8'));
  mapping.events[0].data.items = undefined;
  const columns = [titles!, ...rows].map((cells) => [0, 3, 4, 5, 6].map((at) => cells[at]).join(','));
  const [file, mappingFile] = [join(directory, 'retail.csv'), join(directory, 'mapping.json')];
  writeFileSync(file, columns.join('\n'));
  writeFileSync(mappingFile, JSON.stringify(mapping));
  const imported = await run(['import', file, '--mapping', mappingFile, '--address', address], { connect });
  expect(imported.exitCode, imported.stderr).toBe(0);

  const invoices = invoicesOf(rows);
  const ids = [...new Set(invoices.map(({ customerId }) => customerId))].sort();
  const consenting = ids.filter((_, at) => at % 2 === 0);
  const events = { type: 'consent-given', data: { purpose: RETAIL_CONSENT }, occurredAt: '2010-12-01' };
  await using client = connect({ address });
  const outcomes = await client.appendMany(
    consenting.map((customerId) => ({ customerId, events, expected: 'stream_exists' as const })),
    { deadlineMs: 120_000 },
  );
  expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
  return { invoices, consenting: new Set(consenting) };
}

/** Prices have three decimals, so this adds tenths of a penny, and rounds each invoice half up. */
function invoicesOf(rows: readonly string[][]): Invoice[] {
  const sums = new Map<string, { customerId: string; tenths: number; localTime: string }>();
  for (const [number, , , quantity, localTime, price, id] of rows) {
    const sum = sums.get(number!) ?? { customerId: String(Number(id)), tenths: 0, localTime: localTime! };
    sum.tenths += Math.abs(Number(quantity)) * Math.round(Number(price) * 1000);
    if (localTime! < sum.localTime) sum.localTime = localTime!;
    sums.set(number!, sum);
  }
  return [...sums].map(([number, { customerId, tenths, localTime }]) => {
    const isCreditNote = number.startsWith('C');
    return {
      customerId,
      localTime,
      isCreditNote,
      pence: (isCreditNote ? -1 : 1) * Math.floor((tenths + 5) / 10),
    };
  });
}

export function penceBy(
  invoices: readonly Invoice[],
  keyOf: (invoice: Invoice) => string,
): Map<string, number> {
  const sums = new Map<string, number>();
  for (const invoice of invoices) sums.set(keyOf(invoice), (sums.get(keyOf(invoice)) ?? 0) + invoice.pence);
  return sums;
}

/** Who ordered for more than GBP 1,000, has consented, and has not ordered for 90 days. Credit notes do not count. */
export function lapsedBigSpenders({ invoices, consenting }: OnlineRetail): string[] {
  const orders = invoices.filter(({ isCreditNote }) => !isCreditNote);
  // 90 days before `RETAIL_NOW_MS`, when London had summer time.
  const recent = orders.filter(({ localTime }) => localTime >= '2011-09-11 01:00:00');
  const active = new Set(recent.map(({ customerId }) => customerId));
  return [...penceBy(orders, ({ customerId }) => customerId)]
    .filter(([id, pence]) => pence > 100_000 && consenting.has(id) && !active.has(id))
    .map(([id]) => id)
    .sort();
}
