/** Something changes after a build has read its persons, and before it has stored their memberships. */
import { expect, test } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { segmentsOf } from '../support/segments.js';
import { anEvent, aRemove } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, STAYING } from './support/customers.js';
import type { StoryNode } from './support/story-node.js';

const [ALONE, FIRST, SPOILER] = STAYING as [string, string, string];
const [OTHER, SECOND, SECOND_SPOILER] = LEAVING as [string, string, string];
const MEMBER_IDS = [ALONE, OTHER, FIRST, SECOND];
const PAIR = [FIRST, SECOND].toSorted().join('+');
const EVERYBODY = [ALONE, OTHER, PAIR];
const CONDITION = { all: [{ state: 'profile.name', eq: 'Ana' }, { not: { did: 'tagged' } }] };

type Change = (leader: StoryNode, other: StoryNode) => Promise<unknown>;

const each =
  (ids: string[], change: (node: StoryNode['node'], id: string) => unknown): Change =>
  ({ node }) =>
    Promise.all(ids.map((id) => change(node, id)));

const redactName = ({ store }: StoryNode['node'], customerId: string) => {
  const name = { customerId, aggregateType: 'customer', revision: 0, path: ['name'] };
  return store.redact({ ...name, replacement: utf8Bytes('"X"') }, anyCall);
};

const CHANGES: [string, Change, string[]][] = [
  ['a removal', each([ALONE, FIRST], ({ store }, id) => store.remove(aRemove(id), anyCall)), [OTHER, SECOND]],
  [
    'a link to a member',
    ({ node }) => peopleOf(() => node.store).link(ALONE, SECOND),
    [OTHER, [ALONE, FIRST, SECOND].toSorted().join('+')],
  ],
  [
    'a link to somebody who is no member',
    each([ALONE, SECOND], ({ store }, id) =>
      peopleOf(() => store).link(id, id === ALONE ? SPOILER : SECOND_SPOILER),
    ),
    [OTHER],
  ],
  ['an unlink', ({ node }) => peopleOf(() => node.store).unlink(FIRST, SECOND), MEMBER_IDS],
  ['a redaction', each([ALONE, FIRST, SECOND], redactName), [OTHER]],
  ['a split', ({ node }) => node.admin.splitPartition({ partition: 0 }), EVERYBODY],
  ['a change of leader', ({ node }, other) => node.admin.transferLeader(0, other.id, anyCall), EVERYBODY],
];

/** Holds a node's appends to `$segments`. */
function holdMemberships({ node }: StoryNode) {
  const { append } = node.ownCalls;
  const heldIds = new Set<string>();
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const held: typeof append = async (request, context) => {
    if (request.aggregateType !== '$segments') return await append(request, context);
    heldIds.add(request.customerId);
    await released;
    return await append(request, context);
  };
  Object.assign(node.ownCalls, { append: held });
  return { heldIds, release };
}

test.each(CHANGES)('%s leaves the right members, and nobody enters twice', async (_, change, expected) => {
  const cluster = new Cluster({ model: builtInModel });
  await cluster.start('a', 'b', 'c');
  const [leader, other] = (await cluster.placement()) as [StoryNode, StoryNode];
  const { append, link } = peopleOf(() => leader.node.store);
  const { define, get, of, members, changes } = segmentsOf(() => leader.node.store);
  for (const id of MEMBER_IDS) await cluster.run(append(id, anEvent('registered', { name: 'Ana' })));
  for (const id of [SPOILER, SECOND_SPOILER])
    await cluster.run(append(id, anEvent('tagged', { tag: 'bad' })));
  await cluster.run(link(FIRST, SECOND));

  const { heldIds, release } = holdMemberships(leader);
  await cluster.run(define('good', CONDITION));
  await cluster.until('all members are planned', () => heldIds.size === EVERYBODY.length);
  await cluster.run(change(leader, other));
  await cluster.pass(1000);
  release();
  await cluster.pass(5000);

  expect(await cluster.run(get('good'))).toMatchObject({ status: 'live', count: expected.length });
  expect(await cluster.run(members('good'))).toEqual(expected.toSorted());
  const expectedIds = expected.flatMap((person) => person.split('+'));
  for (const id of [...MEMBER_IDS, SPOILER, SECOND_SPOILER]) {
    expect(await cluster.run(of(id)), id).toEqual(expectedIds.includes(id) ? ['good'] : []);
    const entries = (await cluster.run(changes(id))).filter((one) => one.includes('entered'));
    expect(entries.length, id).toBeLessThanOrEqual(1);
    expect(entries, id).not.toContain('entered good');
  }
});
