/** The model and the queries that the tests of indexes and of projections share. */
import { createModel, customer, defineIndex, defineProjection } from '../../src/core/model/index.js';
import { ROW_KINDS } from '../../src/partition/rows/row-kinds.js';
import { drain } from '../support/rows.js';
import { storageOn } from '../support/test-storage.js';
import type { Database } from './engine.js';
import { diskOf } from './engines/raft.js';

export const byEmail = defineIndex({
  name: 'by-email',
  version: 1,
  of: customer,
  keys: ({ profile }) => [profile.email],
});
export const byTag = defineIndex({ name: 'by-tag', version: 1, of: customer, keys: ({ tags }) => tags });
const pointsByParity = defineProjection({
  name: 'points-by-parity',
  version: 1,
  initial: 0,
  from: { aggregate: customer, events: ['loyalty-points-earned'] },
  key: ({ data }) => (data.points % 2 === 0 ? 'even' : 'odd'),
  add: (total, { data }) => total + data.points,
  merge: (a, b) => a + b,
});
export const model = createModel([customer], [byEmail, byTag, pointsByParity]);

/** A query for the first page of all keys. */
export const all = { keys: {}, limit: 100, pageToken: '', isDescending: false };

/** Returns the stored rows of one kind. For the embedded engine only. */
export function rowsOf(database: Database, kind: keyof typeof ROW_KINDS) {
  const range = { start: Buffer.of(1, ROW_KINDS[kind]), end: Buffer.of(1, ROW_KINDS[kind] + 1) };
  return drain(storageOn(diskOf(database)).scan(range));
}
