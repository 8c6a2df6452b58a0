import { expect } from 'vitest';
import { decodeTotal } from '../../../src/codec/derived-rows.js';
import { createModel, customer, defineProjection } from '../../../src/core/model/index.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import { sleep } from '../../../src/ports/clock.js';
import {
  findByEmail,
  MODEL_WITH_EMAIL_INDEX,
  register,
  tracesOf,
} from '../../scenarios/support/customers.js';
import { SimClock } from '../../sim/sim-clock.js';
import type { JobCase, Trial } from './trial.js';

const counting = (name: string, expiresAfterMs?: number) =>
  defineProjection({
    name,
    version: 1,
    initial: 0,
    expiresAfterMs,
    from: { aggregate: customer, events: ['registered'] },
    key: () => 'all',
    add: (total) => total + 1,
    merge: (one, other) => one + other,
  });

export const BUILDING_VIEWS: JobCase = {
  work: 'builds an index and a projection',
  options: {
    model: createModel([customer], [...MODEL_WITH_EMAIL_INDEX.indexes, counting('registrations')]),
    // The events leave the tail at once, so the job scans for them.
    settings: { tailBytesPerPartition: 1 },
  },
  prepare: registerAll,
  // It reads the disk, because a query would do the job's work itself.
  isDone({ leader, customers }) {
    if (leader === undefined || !customers.every((id) => tracesOf(id, leader).includes('posting')))
      return false;
    const [row] = leader.disk.rows({ kind: 'total' });
    const total = Number(utf8Text(decodeTotal(row!.value).value));
    // A customer that is gone counts if the job has read its event before.
    expect(total).toBeOneOf([customers.length, 3]);
    return true;
  },
};

export const FILLING_FILTERS: JobCase = {
  work: 'spares a search the reading of absent keys',
  options: { model: MODEL_WITH_EMAIL_INDEX },
  prepare: registerAll,
  async isDone(trial) {
    // A search would wake the job again, and so change the number of its steps.
    await sleep(new SimClock(trial.cluster.time), 10);
    const { node, leader, customers } = trial;
    if (leader === undefined) return false;
    for (const id of customers) expect(await findByEmail(node, `${id}@example.com`)).toEqual([id]);
    const reads = leader.disk.watchReads(({ kind, isScan }) => kind === 'posting' && !isScan);
    expect(await findByEmail(node, 'nobody@example.com')).toEqual([]);
    return reads.length === 0;
  },
};

export const SWEEPING_TOTALS: JobCase = {
  work: 'deletes expired totals',
  options: { model: createModel([customer], [counting('recent', 100)]) },
  withoutReads: 'queries and the views job read for it',
  async prepare(trial) {
    await registerAll(trial);
    // A sweep leaves the last 5 seconds alone.
    await sleep(new SimClock(trial.cluster.time), 5200);
  },
  isDone: ({ cluster }) => cluster.nodes.every(({ disk }) => disk.rows({ kind: 'total' }).length === 0),
};

async function registerAll({ node, customers }: Trial): Promise<void> {
  for (const id of customers) await register(node, id, `${id}@example.com`);
}
