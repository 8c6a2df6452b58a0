import { describe, expect, it } from 'vitest';
import { nodeWith } from './own-model.js';

const RUNNING = {
  initial: "{ name: '', friends: [] }",
  mask: "['name', 'friends.name', 'friends.phone']",
  named: "schema: z.strictObject({ name: z.string() }), mask: ['name']",
  fold: '({ ...state, name: data.name })',
  friend: 'data',
  left: 'state',
};

function member(changed: Partial<typeof RUNNING> = {}): string {
  const { initial, mask, named, fold, friend, left } = { ...RUNNING, ...changed };
  return `export const member = defineAggregate({
    type: 'member', stateVersion: ${Object.keys(changed).length === 0 ? 1 : 2}, initial: ${initial}, mask: ${mask},
    events: {
      named: { ${named}, fold: (state, { data }) => ${fold} },
      met: {
        schema: z.strictObject({ name: z.string(), phone: z.string().optional() }),
        fold: (state, { data }) => ({ ...state, friends: [...state.friends, ${friend}] }),
      },
      left: { schema: z.null(), fold: (state) => ${left} },
    },
  });`;
}

const FRIENDS = "'friends.name', 'friends.phone'";
const RENAMED = {
  initial: "{ fullName: '', friends: [] }",
  mask: `['fullName', ${FRIENDS}]`,
  fold: '({ ...state, fullName: data.name })',
};
const eventVersion2 = (upcast: string, mask: string, schema = 'strictObject') => ({
  named: `version: 2, defaultVersion: 1, upcast: { 1: ({ name }) => (${upcast}) },
    schema: z.${schema}({ full: z.string() }), mask: ${mask}`,
  fold: '({ ...state, name: data.full })',
});

async function members(count: number) {
  const node = await nodeWith(member());
  const appends = Array.from({ length: count }, (_, at) => ({
    customerId: `m-${at}`,
    aggregate: 'member',
    events: [
      { type: 'named', data: { name: `Ada Lovelace ${at}` } },
      { type: 'met', data: { name: 'Charles' } },
      { type: 'met', data: { name: 'Mary' } },
      { type: 'left', data: null },
    ],
  }));
  expect((await node.client.appendMany(appends)).every(({ ok }) => ok)).toBe(true);
  return node;
}

describe('`rehearse` with a mask that the new model lacks', () => {
  it.each([
    ['is renamed', RENAMED],
    ['is renamed beside a new field', { ...RENAMED, initial: "{ fullName: '', friends: [], plan: 'free' }" }],
    ['is deleted', { initial: '{ friends: [] }', mask: `[${FRIENDS}]`, fold: 'state' }],
    ['is deleted from the items of a list', { friend: '{}', mask: "['name', 'friends.phone']" }],
    ['is renamed in an event', eventVersion2('{ full: name }', "['full']")],
  ])('passes if the field %s', async (_, changed) => {
    const { warnings, changes, exitCode } = await (await members(3)).totals(member(changed));
    expect(changes).not.toContainEqual(expect.objectContaining({ kind: 'masks-removed' }));
    expect([warnings, exitCode]).toEqual([0, expect.toBeOneOf([0, 9])]);
  });

  const inState = (path: string) => ({ state: [path], events: [] });
  const inEvent = { state: [], events: [{ event: 'named', paths: ['name'] }] };
  it.each([
    ['stays', { mask: `[${FRIENDS}]` }, inState('name')],
    ['has a successor without a mask', { ...RENAMED, mask: `[${FRIENDS}]` }, inState('name')],
    [
      'is split, and a part has no mask',
      { ...RENAMED, fold: "({ ...state, fullName: data.name, first: data.name.split(' ')[0] })" },
      inState('name'),
    ],
    [
      'stays in the states of earlier revisions',
      { ...RENAMED, fold: '({ ...state, name: data.name })', left: '({ ...state, name: undefined })' },
      inState('name'),
    ],
    ['has no value yet', { mask: "['name', 'friends.name']" }, inState('friends.phone')],
    ['of an event has a successor without a mask', eventVersion2('{ full: name }', '[]'), inEvent],
    ['of an event is kept by the upcaster', eventVersion2("{ full: name, name: '' }", "['full']"), inEvent],
    [
      'of an event can still be appended',
      eventVersion2('{ full: name }', "['full']", 'looseObject'),
      inEvent,
    ],
  ])('fails if the field %s', async (_, changed, lost) => {
    const { changes, exitCode } = await (await members(3)).totals(member(changed));
    expect(changes).toContainEqual(expect.objectContaining({ kind: 'masks-removed', ...lost }));
    expect(exitCode).toBe(1);
  });
});

describe('the listing of `rehearse`', () => {
  it('sums up by field, and then shows ten states', async () => {
    const { printed } = await members(30);
    const model = member({ ...RENAMED, friend: '{ name: data.name.toUpperCase() }' });
    const { lines } = await printed(model);
    expect(lines.slice(0, 5)).toEqual([
      'Differences by field:',
      '  - member: field `name` disappears from 30 states',
      '  - member: field `friends[].name` changes in 30 states',
      '  - member: field `fullName` appears in 30 states',
      '',
    ]);
    expect(lines.filter((line) => line.startsWith('m-'))).toHaveLength(10);
    expect(lines).toContain('and 20 more states; --json lists all');
    expect((await printed(model, '--json')).lines).toHaveLength(31);
  });

  it('counts the fields that a state does not show, and shows twenty', async () => {
    const many =
      "({ ...state, ...Object.fromEntries(Array.from({ length: 25 }, (_, at) => ['f' + at, 1])) })";
    const { lines } = await (await members(2)).printed(member({ left: many }));
    expect(lines.slice(20, 22)).toEqual([
      '  - member: field `f19` appears in 2 states',
      '  and 5 more differences',
    ]);
  });

  it('shows a hundred failing states', async () => {
    const { lines } = await (await members(101)).printed(member({ left: 'state.no.such' }));
    expect(lines.filter((line) => line.includes('fails at revision 3'))).toHaveLength(100);
    expect(lines).toContain('and 1 more state; --json lists all');
  });
});
