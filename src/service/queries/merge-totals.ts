/** Makes the totals of a projection from what its partitions store. */
import {
  type KeyPage,
  type KeyPlace,
  type KeyRow,
  PAGE_BYTES_MAX,
  rowSizeBytes,
} from '../../core/key-pages.js';
import type { Projection } from '../../core/model/view-types.js';
import { utf8Bytes } from '../../lib/binary/bytes.js';
import {
  decodeRuns,
  encodeRuns,
  hasRuns,
  liveChain,
  totalOfRuns,
} from '../../partition/views/expiring-total-runs.js';
import type { Clock } from '../../ports/clock.js';

export interface AnswerPage {
  readonly rows: readonly KeyRow[];
  /** The place after which the next page begins, if there is one. */
  readonly last: KeyPlace | undefined;
}

export interface PagePart {
  readonly after: KeyPlace | undefined;
  readonly limit: number;
}

/** Keys that are read at a time where many of them may have expired. */
export const STORED_PAGE_ROWS = 1000;
/** After this many pages of mostly expired keys, the caller gets a short page and asks again. */
const STORED_PAGES_MAX = 16;

/** Merges the rows of one key. Runs stay apart until the runs of all partitions are there. @throws FOLD_FAILED */
export function mergeTotals(projection: Projection, rows: readonly KeyRow[], nowMs: number): KeyRow {
  const first = rows[0]!;
  const runs = rows.flatMap(({ value }) => decodeRuns(value, nowMs));
  if (rows.some(({ value }) => hasRuns(value))) return { ...first, value: encodeRuns(runs) };
  return { ...first, value: utf8Bytes(JSON.stringify(totalOfRuns(projection, first.key, runs))) };
}

/** A page of the totals that have not expired, as JSON. @throws FOLD_FAILED */
export async function liveTotals(
  projection: Projection,
  asked: PagePart,
  pageOf: (part: PagePart) => Promise<KeyPage>,
  clock: Clock,
): Promise<AnswerPage> {
  const rows: KeyRow[] = [];
  let sizeBytes = 0;
  let part = asked;
  for (let pages = 1; ; pages++) {
    // The page covers all events up to this time, and may lack later ones.
    const nowMs = clock.nowMs();
    const page = withLastPlace(await pageOf(part));
    const isFull = () => rows.length === asked.limit || sizeBytes >= PAGE_BYTES_MAX;
    for (const stored of page.rows) {
      const row = liveTotal(projection, stored, nowMs);
      if (row === undefined) continue;
      if (isFull()) return { rows, last: rows.at(-1) };
      rows.push(row);
      sizeBytes += rowSizeBytes(row);
    }
    if (page.last === undefined || isFull() || pages === STORED_PAGES_MAX) return { rows, last: page.last };
    part = { after: page.last, limit: STORED_PAGE_ROWS };
  }
}

export function withLastPlace({ rows, hasMore }: KeyPage): AnswerPage {
  return { rows, last: hasMore ? rows.at(-1) : undefined };
}

function liveTotal(projection: Projection, row: KeyRow, nowMs: number): KeyRow | undefined {
  if (!hasRuns(row.value)) return row;
  const { expiresAfterMs } = projection;
  const runs = decodeRuns(row.value, nowMs);
  const live = expiresAfterMs === undefined ? runs : (liveChain(runs, expiresAfterMs, nowMs)?.runs ?? []);
  const total = totalOfRuns(projection, row.key, live);
  return total === undefined ? undefined : { ...row, value: utf8Bytes(JSON.stringify(total)) };
}
