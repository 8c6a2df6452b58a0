import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, anOrder, aRemove } from '../support/store-requests.js';
import { openNode } from './engine.js';

let node: RingfoldNode;
beforeEach(async () => {
  node = await openNode();
  await append(anEvent('registered', { email: 'old@example.com' }), anOrder('1'));
  await append(anEvent('email-changed', { email: 'new@example.com' }), anOrder('2'));
});
afterEach(() => node.close());

const append = (...events: ReturnType<typeof anEvent>[]) =>
  node.store.append(anAppend('ada', events), anyCall);

async function explain(path: string, atRevision?: number) {
  const request = { customerId: 'ada', aggregateType: 'customer', path: path.split('.'), atRevision };
  const { value, events, revision } = await node.store.explain(request, anyCall);
  return { value: utf8Text(value), revisions: events.map((event) => event.revision), revision };
}

describe('an explanation', () => {
  it('has the value, and only the events that it needs', async () => {
    expect(await explain('profile.email')).toEqual({
      value: '"new@example.com"',
      revisions: [2],
      revision: 3,
    });
  });

  it('can be asked for an earlier revision', async () => {
    expect(await explain('profile.email', 1)).toEqual({
      value: '"old@example.com"',
      revisions: [0],
      revision: 1,
    });
  });

  it('shows no event from before a removal', async () => {
    await node.store.remove(aRemove('ada'), anyCall);
    await append(anOrder('3'));
    expect(await explain('profile.email')).toMatchObject({ revisions: [], revision: 4 });
  });
});
