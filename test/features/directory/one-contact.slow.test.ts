import { expect, it } from 'vitest';
import { collect } from '../../support/collect.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { waitUntil } from '../../support/wait-until.js';

type Row = { name?: string; email?: string; phone?: string };
const linesOf = (rows: Row[]) =>
  rows.map(({ name, email, phone }) => [name, email, phone].filter(Boolean).join(' ')).sort();

it('a person has the same contact data in every list', async ({ onTestFinished }) => {
  const guarded = await startGuardedNode();
  onTestFinished(() => guarded.stop());
  const { root } = guarded;
  const profile = { name: 'Deleted', email: 'del@example.com', phone: '+49301234567' };
  await root.report({ source: 'app', customerId: 'deleted', profile });
  await root.append('deleted', { type: 'phone-changed', data: { phone: null } });
  await root.identify({ customerId: 'identified', email: 'id@example.com', phone: '+49307654321' });
  await root.append('old@example.com', { type: 'registered', data: { email: 'moved@example.com' } });
  for (const id of ['deleted', 'identified', 'payer@example.com', 'old@example.com'])
    await root.append(id, { type: 'tagged', data: { tag: 'all' } });
  await root.segments.define('all', { did: 'tagged' });
  const listed = async (query: string, token = guarded.rootToken) => {
    const headers = { authorization: `Bearer ${token}` };
    let persons: Row[] | undefined;
    await waitUntil(async () => {
      ({ persons } = (await askHttp(guarded.node.httpUrl!, `GET /v1/persons${query}`, { headers })).json);
      return persons !== undefined;
    });
    return linesOf(persons!);
  };

  const lines = [
    'Deleted del@example.com',
    'id@example.com +49307654321',
    'moved@example.com',
    'payer@example.com',
  ];
  expect(linesOf(await collect(root.segments.members('all')))).toEqual(lines);
  expect(await listed('')).toEqual(lines);
  expect(await listed('?segment=all')).toEqual(lines);
  const masked = await listed('', await guarded.grant('analyst', { read: ['*'], masked: true }));
  expect(masked.join()).not.toMatch(/old@|moved@|payer@/);
});
