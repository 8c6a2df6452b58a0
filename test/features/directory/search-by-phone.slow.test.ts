import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';

const PHONES = {
  berlin: '+49 30 5550142',
  hamburg: '040/555 01 43',
  london: '+44 20 7946 0958',
  rome: '+39 06 5550144',
  dublin: '+353 1 555 0145',
  boston: '+1 617 555 0146',
  denver: '1-303-555-0147',
  austin: '(512) 555-0148',
  cut: '+4  ',
  last: '+999 1234567',
};
let guarded: GuardedNode;

async function idsAt(path: string, token = guarded.rootToken): Promise<string> {
  const headers = { authorization: `Bearer ${token}` };
  const { json } = await askHttp(guarded.node.httpUrl!, `GET /v1/${path}`, { headers });
  return json.customers.map(({ customerId }: { customerId: string }) => customerId).join(' ');
}

beforeAll(async () => {
  guarded = await startGuardedNode();
  for (const [id, phone] of Object.entries(PHONES))
    await guarded.root.append(id, { type: 'registered', data: { phone } });
});
afterAll(() => guarded.stop());

describe('the search by phone number', () => {
  it.each([
    ['(030) 555 01 42', 'berlin'],
    ['30 5550142', 'berlin'],
    ['49 30 5550142', 'berlin'],
    ['0049 (0)30 555-0142', 'berlin'],
    ['030 5550', 'berlin'],
    ['030 5', ''],
    ['+33 30 5550142', ''],
    ['+49 40 5550143', 'hamburg'],
    ['40 5550143', 'hamburg'],
    ['020 7946 0958', 'london'],
    ['06 5550144', 'rome'],
    ['01 555 0145', 'dublin'],
    ['(617) 555-0146', 'boston'],
    ['1 617 555 0146', 'boston'],
    ['303.555.0147', 'denver'],
    ['+1 303 555 0147', 'denver'],
    ['1 (512) 555-0148', 'austin'],
    ['1234567', 'last'],
  ])('finds for %s: %s, and lists the same', async (text, ids) => {
    const q = encodeURIComponent(text);
    expect(await idsAt(`search?q=${q}`)).toBe(ids);
    expect(await idsAt(`customers?index=phone&q=${q}`)).toBe(ids);
  });

  it('finds nothing for a masked account', async () => {
    const token = await guarded.grant('masked', { read: ['customer'], masked: true });
    expect(await idsAt('search?q=0305550142', token)).toBe('');
  });
});
