import type { Job } from '../jobs.js';
import type { PartitionScope, Row } from '../partition-scope.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import { FILTER_PAGE_ROWS, type RowFilter } from '../rows/row-filters.js';

/**
 * Fills the filters of a copy's index rows (`RowFilters`). A filter's scan advances only with reads that find nothing,
 * so an index that is rarely used costs little.
 */
export class PostingFiltersJob implements Job {
  readonly name = 'postingFilters';
  readonly on = 'replica';
  readonly #rows: CheckpointRows;

  constructor(rows: CheckpointRows) {
    this.#rows = rows;
  }

  async run(scope: PartitionScope): Promise<void> {
    const { filters } = this.#rows;
    const scans = new WeakMap<RowFilter, AsyncIterator<Row[]>>();
    try {
      for (;;) {
        await scope.sleep(Number.POSITIVE_INFINITY, filters.wakeUp);
        for (let filter = filters.due; filter !== undefined; filter = filters.due) {
          if (filter.keys === undefined || filter.isComplete) scans.set(filter, this.#begin(scope, filter));
          const page = await scans.get(filter)!.next();
          const rows = page.done ? [] : page.value;
          for (const { key } of rows) filters.add(key);
          filter.isComplete = rows.length < FILTER_PAGE_ROWS;
          filter.allowedRows = filter.isComplete ? 0 : filter.allowedRows - FILTER_PAGE_ROWS;
        }
      }
    } finally {
      filters.keepOnly([]);
    }
  }

  #begin(scope: PartitionScope, filter: RowFilter): AsyncIterator<Row[]> {
    const { kind, checkpoint } = filter;
    this.#rows.beginFilter(filter);
    const start = scope.keys.ofCheckpoint(kind, checkpoint);
    const end = scope.keys.ofCheckpoint(kind, checkpoint + 1);
    return scope.pages({ start, end }, FILTER_PAGE_ROWS)[Symbol.asyncIterator]();
  }
}
