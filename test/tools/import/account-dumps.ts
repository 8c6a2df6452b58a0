import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Client } from '../../../src/client/index.js';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

export const account = defineAggregate({
  type: 'account',
  stateVersion: 1,
  initial: { balance: 0 },
  events: {
    booked: {
      schema: z.strictObject({ row: z.int(), points: z.int().max(1000) }),
      allow: ({ balance }, { data }) => balance + data.points >= 0 || 'no overdrafts',
      fold: ({ balance }, { data }) => ({ balance: balance + data.points }),
    },
  },
});

/** A row of a table with a serial column. */
export interface Booking {
  readonly id: number;
  readonly owner: string;
  readonly points: number | string;
  readonly at?: string;
}

export function dumpOf(bookings: readonly Booking[]): string {
  const rows = bookings.map(({ id, owner, points, at = '2026-03-02T10:00:00Z' }) => [id, owner, at, points]);
  return ['id,owner,at,points', ...rows, ''].join('\n');
}

export async function bookingsMapping(): Promise<string> {
  const path = join(await temporaryDirectory(), 'bookings.json');
  const data = { row: { column: 'id', as: 'integer' }, points: { column: 'points', as: 'integer' } };
  const events = [{ type: 'booked', key: '{id}', time: 'at', data }];
  await writeFile(
    path,
    JSON.stringify({ customerId: 'owner', revision: 'id', aggregate: 'account', events }),
  );
  return path;
}

/** The serial numbers of the events that an account has, in their stored order. */
export async function storedRows(client: Client, owner: string): Promise<number[]> {
  const options = { aggregate: 'account' };
  if ((await client.get(owner, options)).status !== 'found') return [];
  return (await collect(client.read(owner, options))).map(({ data }) => Object(data).row);
}
