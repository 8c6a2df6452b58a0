import { expect, it } from 'vitest';
import {
  BACKUP_ROW_KINDS,
  cellOf,
  kindsWhere,
  ROW_KINDS,
  type RowKind,
} from '../../src/partition/rows/row-kinds.js';

const kinds = Object.keys(ROW_KINDS) as RowKind[];

it('no two kinds have the same code', () => {
  expect(new Set(Object.values(ROW_KINDS)).size).toBe(kinds.length);
});

it('the order of the table is the order of the backup format', () => {
  expect(BACKUP_ROW_KINDS).toEqual(['tombstone', 'customer', 'cut', 'value', 'commit', 'appendId']);
});

it('a split copies erasures before any other row of a customer', () => {
  expect(kindsWhere('split', 'divided')[0]).toBe('erasure');
});

it('a kind is rebuilt only from a kind that a backup holds', () => {
  for (const kind of kinds) {
    const backup = cellOf(kind, 'backup');
    if (typeof backup === 'object')
      expect(kindsWhere('backup', 'held', 'keepers'), kind).toContain(backup.from);
  }
});

it('what a backup holds also reaches new replicas and new partitions, and outlives a recovery', () => {
  for (const kind of kindsWhere('backup', 'held', 'keepers')) {
    expect(cellOf(kind, 'snapshot'), kind).toBe('sent');
    expect(cellOf(kind, 'split'), kind).not.toBe('stays');
    expect(cellOf(kind, 'recover'), kind).not.toBe('rebuilt');
  }
});

it('rows are divided, measured and judged by their keys only where the keys allow it', () => {
  for (const kind of kindsWhere('split', 'divided')) expect(cellOf(kind, 'key'), kind).not.toBe('other');
  for (const kind of [
    ...kindsWhere('size', 'measured'),
    ...kindsWhere('recover', 'judged'),
    ...BACKUP_ROW_KINDS,
  ])
    expect(cellOf(kind, 'key'), kind).toBe('hash');
});
