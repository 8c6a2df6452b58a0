import type { Client } from '../../client/types.js';
import { BadLines } from '../import/bad-lines.js';
import { BATCH_DEADLINE_MS, type Connection, importStoreOf } from '../import/import-store.js';
import type { NumberedAppend } from '../import/imported-append.js';
import { emptyResults, type ImportTotals, totalsOf } from '../import/report/import-totals.js';
import { AppendSender } from '../import/write/append-sender.js';
import { AppendWriter } from '../import/write/append-writer.js';
import { generateShop, type ShopAppend, type ShopPlan } from './generate-shop.js';

/** Appends a generated shop through the last stages of an import. */
export async function appendShop(
  connection: Connection,
  plan: ShopPlan,
  onProgress: (customers: number, totals: ImportTotals) => void,
): Promise<{ totals: ImportTotals; failure: unknown }> {
  const startedAtMs = performance.now();
  const results = emptyResults();
  const badLines = new BadLines(false);
  const totals = () => totalsOf(results, badLines, performance.now() - startedAtMs);
  const callOptions = { deadlineMs: BATCH_DEADLINE_MS, ...connection.callOptions };
  const send = async (client: Client) => {
    const writer = new AppendWriter(
      importStoreOf(client),
      callOptions,
      { shop: '', onChange: 'fail' },
      results.compared,
    );
    const sender = new AppendSender(writer, results.written, badLines);
    let customers = 0;
    let customerId = '';
    try {
      for (const append of generateShop(plan)) {
        if (badLines.stoppedAt !== undefined) break;
        await sender.add(numbered(append, ++results.read.lines));
        if (append.customerId !== customerId) onProgress(customers++, totals());
        customerId = append.customerId;
      }
    } finally {
      await sender.end();
    }
  };
  const failure = await connection.withClient(send).catch((thrown: unknown) => thrown);
  return { totals: totals(), failure };
}

/** The average size of an event on the wire. */
const EVENT_BYTES = 300;

function numbered(append: ShopAppend, lineNumber: number): NumberedAppend {
  const { customerId, events } = append;
  const text = `${customerId}: ${events.map((event) => event.type).join(', ')}`;
  const sizeBytes = events.length * EVENT_BYTES;
  return {
    ...append,
    aggregate: 'customer',
    isNamed: false,
    lineNumber,
    text,
    sizeBytes,
    record: { rowCount: 1 },
    isRepeatInFile: false,
  };
}
