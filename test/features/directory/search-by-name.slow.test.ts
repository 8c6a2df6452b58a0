import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect, type KeyRange } from '../../../src/client/index.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { startRealNode } from '../../support/real-node.js';
import { ordered, registered } from '../../support/shop-events.js';

const NAMES = {
  c1: 'Ana María Lima',
  c2: 'Jörg Müller-Weiß',
  c3: 'Kai Mueller',
  c4: '山田太郎',
  c5: '김민준',
  c6: 'Seán O’Brien',
  c7: 'Łukasz Søndergaard',
  c8: 'İpek Işık',
  c9: 'Σοφία Νικολάου',
  c10: 'ヤマモト ケン',
  c11: 'مُحَمَّد أحمد',
  c12: `Zed ${'語'.repeat(196)}`,
  c13: 'علی\u200cرضا کریمی',
};
let guarded: GuardedNode;

const idsOf = (customers: { customerId: string }[]) => customers.map(({ customerId }) => customerId);

async function search(text: string, token = guarded.rootToken, url = guarded.node.httpUrl!) {
  const { json } = await askHttp(url, `GET /v1/search?q=${encodeURIComponent(text)}`, {
    headers: token === '' ? {} : { authorization: `Bearer ${token}` },
  });
  expect(json).toMatchObject({ failures: [], building: [] });
  return idsOf(json.customers);
}

beforeAll(async () => {
  guarded = await startGuardedNode();
  for (const [id, name] of Object.entries(NAMES)) await guarded.root.append(id, registered(name));
});
afterAll(() => guarded.stop());

describe('the search by name', () => {
  it.each([
    ['lima ana', 'c1'],
    ['Lima, An', 'c1'],
    ['ana lima', 'c1'],
    ['MARIA', 'c1'],
    ['ana a', ''],
    ['ana kai', ''],
    ['müll', 'c2 c3'],
    ['mull', 'c2'],
    ['mueller', 'c2 c3'],
    ['weiss joerg', 'c2'],
    ['山田', 'c4'],
    ['太郎 山田', 'c4'],
    ['민준', 'c5'],
    ["o'brien", 'c6'],
    ['obri', 'c6'],
    ['brien sean', 'c6'],
    ['lukasz sonder', 'c7'],
    ['ipek isik', 'c8'],
    ['ΣΟΦΙΑ', 'c9'],
    ['やまもと', 'c10'],
    ['ｹﾝ', 'c10'],
    ['محمد احمد', 'c11'],
    ['zed 語語', 'c12'],
    ['علیرضا', 'c13'],
    ['علی رضا', 'c13'],
    ['كريمي', 'c13'],
    ['?!', ''],
  ])('for %j finds %j', async (text, ids) => {
    expect((await search(text)).sort().join(' ')).toBe(ids);
  });

  it('finds a rare pair of words that are both frequent', async () => {
    const crowd = Array.from({ length: 300 }, (_, at) => (at % 2 ? `Maren A${at}` : `Silva A${at}`));
    await Promise.all(crowd.map((name, at) => guarded.root.append(`crowd-${at}`, registered(name))));
    await guarded.root.append('pair', registered('Maren Zo Silva Zu'));
    expect(await search('silva maren')).toEqual(['pair']);
  });

  it('puts an order with the same number first, with or without its sign', async () => {
    await guarded.root.append('o1', ordered('10010'));
    await guarded.root.append('o2', ordered('#1001'));
    expect(await search('1001')).toEqual(['o2', 'o1']);
    expect(await search('#10010')).toEqual(['o1']);
  });

  it('forgets a name that was changed, redacted or removed', async () => {
    const { root } = guarded;
    for (const id of ['q1', 'q2', 'q3']) await root.append(id, registered('Quentin Old'));
    expect(await search('quentin')).toHaveLength(3);
    await root.append('q1', { type: 'name-changed', data: { name: 'Quirin New' } });
    await root.redact('q2', 0, 'name');
    await root.remove('q3');
    expect(await search('quentin')).toEqual([]);
    expect(await search('quirin')).toEqual(['q1']);
  });

  it('finds nothing for a masked account, unless it has the right to this index', async () => {
    const masked = await guarded.grant('masked', { read: ['customer'], masked: true });
    const trusted = await guarded.grant('trusted', { read: ['customer'], masked: true, indexes: ['name'] });
    for (const text of ['lima', 'ana lima']) {
      expect(await search(text, masked)).toEqual([]);
      expect(await search(text, trusted)).toEqual(['c1']);
    }
  });

  it("leaves a model's own index of that name as it is", async () => {
    const node = await startRealNode({
      partitions: 1,
      model: ['test/features/directory/models/own-name-index.ts'],
    });
    onTestFinished(() => node.stop());
    await using client = connect(node.address);
    await client.append('c1', registered('Ana Lima'));
    expect(await search('Ana L', '', node.httpUrl)).toEqual(['c1']);
    expect(await search('lima ana', '', node.httpUrl)).toEqual([]);
  });
});

it('the search finds an email address that only `identify` has seen, unless it is masked', async () => {
  const { customerId } = await guarded.root.identify({ email: 'only@example.com', anonymous: 'device' });
  await guarded.root.append(customerId, ordered('X-1'));
  expect(await search('Only@example.com')).toEqual([customerId]);
  for (const text of ['other@example.com', 'only@']) expect(await search(text)).toEqual([]);
  const masked = await guarded.grant('support', { read: ['customer'], masked: true });
  expect(await search('only@example.com', masked)).toEqual([]);
});

it.each<[string | KeyRange, string[]]>([
  ['lima', [NAMES.c1]],
  ['lim', []],
  [{ prefix: 'LIMA an' }, [NAMES.c1]],
  [{ prefix: '-' }, []],
])('the index `name` returns the written name for %j', async (keys, names) => {
  expect((await collect(guarded.root.find('name', keys))).map(({ key }) => key)).toEqual(names);
});

describe('the search for persons', () => {
  const found = async (query: string, token = guarded.rootToken) => {
    const headers = { authorization: `Bearer ${token}` };
    const { json } = await askHttp(guarded.node.httpUrl!, `GET /v1/search?states=true&${query}`, { headers });
    return json.customers;
  };
  beforeAll(async () => {
    for (const id of ['q1', 'q2', 'q3']) await guarded.root.append(id, registered('Quilla'));
    await guarded.root.append('q4', { type: 'tagged', data: { tag: 'new' } });
    for (const id of ['q2', 'q4']) await guarded.root.link('q1', id);
  });

  it("lists linked customers once, with the person's state", async () => {
    expect(idsOf(await found('q=quilla')).sort()).toEqual(['q1', 'q2', 'q3']);
    expect(idsOf(await found('q=quilla&persons=true')).sort()).toEqual(['q1', 'q3']);
    expect(await found('q=q4&persons=true')).toMatchObject([
      { customerId: 'q4', state: { profile: { name: 'Quilla' } } },
    ]);
  });

  it('shows an account no state or link that it may not read', async () => {
    const masked = await found(
      'q=q4&persons=true',
      await guarded.grant('desk', { read: ['customer'], masked: true }),
    );
    expect(masked).toMatchObject([{ state: { tags: ['new'] } }]);
    expect(JSON.stringify(masked)).not.toContain('Quilla');
    const token = await guarded.grant('finder', { indexes: ['name'] });
    expect(idsOf(await found('q=quilla&persons=true', token)).sort()).toEqual(['q1', 'q2', 'q3']);
  });
});
