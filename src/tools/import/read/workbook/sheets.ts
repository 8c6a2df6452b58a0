import { once } from 'node:events';
import { createRequire } from 'node:module';
import { deserialize } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { zipSync } from 'fflate';
import { shorten } from '../../../../lib/text/shorten.js';
import { workbookError, workbookParts } from './archive.js';
import { normalizedParts } from './normalize-sheet-xml.js';

/** A number keeps its digits from the file. A date is the local clock time, represented as UTC. */
export type Cell = string | boolean | Date | [digits: string] | null;

export interface Sheet {
  readonly name: string;
  readonly rowCount: number;
  /** Yields all of its rows in batches. */
  batches(): Iterable<Cell[][]>;
}

/**
 * The library parses without yielding, so it runs in a worker thread. Signals are then handled, and its heap is freed.
 */
const THREAD = `
const { parentPort, workerData } = require('node:worker_threads');
const { serialize } = require('node:v8');
const batchesOf = (rows) =>
  Array.from({ length: Math.ceil(rows.length / 1000) }, (_, at) => serialize(rows.slice(at * 1000, at * 1000 + 1000)));
require(workerData.library)(workerData.bytes, { parseNumber: (digits) => [digits] }).then((sheets) =>
  parentPort.postMessage(sheets.map(({ sheet, data }) => [sheet, data.length, batchesOf(data)])));`;
type ThreadAnswer = [name: string, rowCount: number, batches: Uint8Array[]][];

/** Reads all sheets of an xlsx file. @throws INVALID_ARGUMENT */
export async function readSheets(
  input: AsyncIterable<Uint8Array>,
  fileName: string,
  stopped: AbortSignal,
): Promise<Sheet[]> {
  const bytes = zipSync(await normalizedParts(await workbookParts(input, fileName), fileName, stopped), {
    level: 0,
  });
  const library = createRequire(import.meta.url).resolve('read-excel-file/universal');
  const transferList = [bytes.buffer as ArrayBuffer];
  const thread = new Worker(THREAD, {
    eval: true,
    execArgv: [],
    workerData: { library, bytes },
    transferList,
  });
  try {
    const [sheets] = (await once(thread, 'message', { signal: stopped })) as [ThreadAnswer];
    return sheets.map(([name, rowCount, batches]) => ({
      name,
      rowCount,
      *batches() {
        for (const batch of batches) yield deserialize(batch);
      },
    }));
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException;
    const reason =
      code === 'ERR_WORKER_OUT_OF_MEMORY' ? 'it needs more memory than Node.js has' : shorten(message, 200);
    throw workbookError(fileName, `the workbook cannot be read (${reason}): save the sheet as CSV`, thrown);
  } finally {
    await thread.terminate();
  }
}
