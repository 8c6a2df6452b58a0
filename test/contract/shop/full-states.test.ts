import { expect, it, onTestFinished } from 'vitest';
import { customerModel } from '../../../src/core/model/index.js';
import { CUSTOMER_STATE_LIMITS } from '../../../src/core/shop/customer-state.js';
import { DELETED_TRAITS_MAX, TRAITS_MAX } from '../../../src/core/shop/profile/traits.js';
import { anyCall } from '../../support/open-node.js';
import { onDay, peopleOf } from '../../support/people.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { onEmbeddedEngine, openShopNode } from '../engine.js';

const { tagsMax, purposesMax, removedTagsMax } = CUSTOMER_STATE_LIMITS;

const names = (length: number) => Array.from({ length }, (_, at) => `n${at}`);
const tagged = (tag: string) => anEvent('tagged', { tag });
const trait = (name: string, value: unknown = 1) => anEvent('traits-changed', { traits: { [name]: value } });
const PARTS = [
  { part: 'tags', countMax: tagsMax, event: tagged },
  {
    part: 'consents',
    countMax: purposesMax,
    event: (purpose: string) => anEvent('consent-given', { purpose }),
  },
  { part: 'traits', countMax: TRAITS_MAX, event: (name: string) => trait(name) },
];

async function open() {
  const node = await openShopNode({ model: customerModel });
  onTestFinished(() => node.close());
  return { node, ...peopleOf(() => node.store) };
}

it.for(PARTS)(
  'warns only the append that finds no room, and its retry: $part',
  async ({ part, countMax, event }) => {
    const { node, append } = await open();
    expect((await append('ada', ...names(countMax).map(event))).warnings).toBeUndefined();
    const request = { ...anAppend('ada', [event('more')]), appendId: new Uint8Array(16).fill(7) };
    const warnings = [{ code: `too-many-${part}` }];
    expect(await node.store.append(request, anyCall)).toMatchObject({ repeated: false, warnings });
    expect(await node.store.append(request, anyCall)).toMatchObject({ repeated: true, warnings });
    expect((await append('ada', event('n0'))).warnings).toBeUndefined();
  },
);

it.for(PARTS)(
  'warns an append and a link if only the person is full: $part',
  async ({ part, countMax, event }) => {
    const { append, link } = await open();
    await append('ada', ...names(countMax).map(event));
    for (const id of ['second', 'third']) await append(id, event('n0'));
    expect((await link('ada', 'second')).warnings).toEqual([]);
    expect((await append('second', event('more'))).warnings).toMatchObject([{ code: `too-many-${part}` }]);
    expect((await link('ada', 'third')).warnings).toEqual([expect.stringContaining(`${countMax} ${part}`)]);
  },
);

it('warns a report whose trait fits into its customer, but not into the person', async () => {
  const { node, append, link } = await open();
  await append('ada', ...names(TRAITS_MAX).map((name) => trait(name)));
  await append('second', trait('n0'));
  await link('ada', 'second');
  const report = { source: 'app', customerId: 'second', profile: { traits: { more: 1 } } };
  expect((await node.store.report({ report }, anyCall)).warnings).toMatchObject([
    { code: 'too-many-traits' },
  ]);
});

it('warns a late report that may restore a trait whose deletion is forgotten', async () => {
  const { node, append } = await open();
  const warningsOf = async (traits: object, asOf?: string) => {
    const report = { source: 'app', customerId: 'ada', asOf, profile: { traits } };
    return (await node.store.report({ report }, anyCall)).warnings.map(({ code }) => code);
  };
  await append('ada', onDay(2, 'traits-changed', { traits: { old: null } }));
  expect(await warningsOf({ early: 1 }, '2010-01-01T00:00:00Z')).toEqual([]);
  await append('ada', ...names(DELETED_TRAITS_MAX).map((name) => trait(name, null)));
  expect(await warningsOf({ old: 1 }, '2010-01-01T00:00:00Z')).toEqual(['maybe-removed']);
  expect(await warningsOf({ fresh: 1 })).toEqual([]);
});

it('warns a late event that may undo a forgotten removal', async () => {
  const { append } = await open();
  await append(
    'ada',
    onDay(2, 'untagged', { tag: 'old' }),
    onDay(2, 'traits-changed', { traits: { old: null } }),
  );
  const late = [onDay(1, 'tagged', { tag: 'old' }), onDay(1, 'traits-changed', { traits: { old: 1 } })];
  expect((await append('ada', ...late)).warnings).toBeUndefined();
  await append('ada', ...names(removedTagsMax).map((tag) => anEvent('untagged', { tag })));
  await append('ada', ...names(DELETED_TRAITS_MAX).map((name) => trait(name, null)));
  expect((await append('ada', ...late)).warnings).toEqual([
    { code: 'maybe-removed', message: expect.stringContaining('"tags", "traits.old"') },
  ]);
});

onEmbeddedEngine(() => {
  it('looks no state up for a tag while the cached one leaves room, and warns when the room is used up', async () => {
    const { node, append } = await open();
    await append('ada', ...names(tagsMax + 1).map(() => tagged('n0')));
    const lookups = () => node.foldCache.hits + node.foldCache.misses;
    const before = lookups();
    for (const tag of names(20)) await append('ada', tagged(tag));
    // The full check makes two lookups for each append. Background jobs may make a few.
    expect(lookups() - before).toBeLessThan(20);
    expect((await append('ada', ...names(tagsMax).map(tagged))).warnings).toBeUndefined();
    expect((await append('ada', tagged('more'))).warnings).toMatchObject([{ code: 'too-many-tags' }]);
  });
});
