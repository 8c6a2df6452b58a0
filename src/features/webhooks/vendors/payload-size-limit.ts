import { counted } from '../../../lib/text/printable.js';
import { BadLine } from '../../../sources/bad-line.js';
import { WEBHOOK_LIMITS } from '../../write-keys/webhook-limits.js';

/**
 * Returns a check for the cells of one payload's table. A table takes memory for its rows times its columns, so a body
 * of tiny values would need a thousand times its size.
 */
export function newTableCheck(): (column: string, row: number) => void {
  const { payloadRowsMax, payloadColumnsMax, payloadCellsMax } = WEBHOOK_LIMITS;
  const columns = new Set<string>();
  let rowCount = 0;
  return (column, row) => {
    columns.add(column);
    rowCount = Math.max(rowCount, row + 1);
    if (rowCount > payloadRowsMax)
      throw tooLarge(`a list has more than ${counted(payloadRowsMax, 'object')}`);
    if (columns.size > payloadColumnsMax)
      throw tooLarge(`it has more than ${counted(payloadColumnsMax, 'field name')}`);
    if (rowCount * columns.size > payloadCellsMax)
      throw tooLarge(`its longest list times its field names is over ${counted(payloadCellsMax, 'cell')}`);
  };
}

function tooLarge(cause: string): BadLine {
  return new BadLine(`${cause}, which is the limit for a webhook. Import the record from an export`);
}
