import { TABLES } from '../../src/tools/sql/tables.js';
import { code, type Regions, table } from './markdown.js';

export function sqlRegions(): Regions {
  const rows = Object.entries(TABLES).map(([name, { row, columns }]) => [
    code(name),
    row,
    columns.map(([column]) => code(column)).join(', '),
  ]);
  return { tables: table(['table', 'one row is', 'columns'], rows) };
}
