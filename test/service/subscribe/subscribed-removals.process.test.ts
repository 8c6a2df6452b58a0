import { describe, expect, it, onTestFinished } from 'vitest';
import { connect, customerDigest } from '../../../src/client/index.js';
import type { RemovalItem, Subscription, SubscriptionItem } from '../../../src/client/types.js';
import { startNode } from '../../../src/embedded.js';
import { finished, spawnRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const note = (text: string) => ({ type: 'note-added', data: { text } });

async function openNode(dataDir?: string) {
  const where = dataDir === undefined ? { ephemeral: true } : { dataDir };
  const node = await startNode({ ...where, listen: '127.0.0.1:0', logLevel: 'warn' });
  const client = connect({ address: node.address });
  const close = async () => {
    await client.close();
    await node.stop();
  };
  onTestFinished(close);
  return { node, client, close };
}

async function untilCaughtUp(subscription: Subscription<SubscriptionItem | RemovalItem>) {
  const items: (SubscriptionItem | RemovalItem)[] = [];
  for await (const item of subscription) {
    items.push(item);
    if (item.kind === 'caughtUp') break;
  }
  return items;
}

const shortly = (item: SubscriptionItem | RemovalItem) => {
  if (item.kind === 'event') return `${item.event.customerId}@${item.event.revision}`;
  if (item.kind === 'caughtUp') return 'caught up';
  const { customerId, customerDigest: digest, lastRevision } = item.removal;
  return `${customerId ?? digest} gone up to ${lastRevision}`;
};

describe('a subscriber that asks for removals', () => {
  it('is told at once, by the id, and only if it asks', async () => {
    const { client } = await openNode();
    const asking = client.subscribe({ removals: true, eventTypes: ['closed'] })[Symbol.asyncIterator]();
    const other = client.subscribe()[Symbol.asyncIterator]();
    expect((await asking.next()).value).toMatchObject({ kind: 'caughtUp' });
    expect((await other.next()).value).toMatchObject({ kind: 'caughtUp' });
    await client.append('zoe', [note('1'), note('2')]);
    const told = asking.next();
    expect(shortly((await other.next()).value as SubscriptionItem)).toBe('zoe@0');
    expect(shortly((await other.next()).value as SubscriptionItem)).toBe('zoe@1');
    await client.remove('zoe');
    expect((await told).value).toMatchObject({
      kind: 'removed',
      removal: {
        customerId: 'zoe',
        customerDigest: customerDigest('zoe'),
        aggregate: 'customer',
        lastRevision: 1n,
        lastRecordedAt: expect.any(Date),
      },
    });
    await client.append('zoe', note('3'));
    expect(shortly((await other.next()).value as SubscriptionItem)).toBe('zoe@2');
    await Promise.all([asking.return?.(), other.return?.()]);
  });

  it('is told by the digest when it was away, before what was appended since', async () => {
    const dataDir = await temporaryDirectory();
    const before = await openNode(dataDir);
    await before.client.append('zoe', note('1'));
    const seen = await untilCaughtUp(before.client.subscribe({ from: 'beginning', removals: true }));
    expect(seen.map(shortly)).toEqual(['zoe@0', 'caught up']);
    await before.client.remove('zoe');
    await before.client.append('zoe', note('2'));
    await before.close();
    const { client, node } = await openNode(dataDir);
    const from = { checkpoint: seen.at(-1)!.checkpoint };
    const later = await untilCaughtUp(client.subscribe({ from, removals: true }));
    expect(later.map(shortly)).toEqual([`${customerDigest('zoe')} gone up to 0`, 'zoe@1', 'caught up']);
    const again = { checkpoint: later[0]!.checkpoint };
    const rest = await untilCaughtUp(client.subscribe({ from: again, removals: true }));
    expect(rest.map(shortly)).toEqual(['zoe@1', 'caught up']);

    const words = ['tail', '--address', node.address, '--from-beginning', '--until-caught-up', '--removals'];
    const text = await finished(spawnRingfold(words));
    expect(text.stdout).toMatch(
      /^digest:[0-9a-f]{32} {2}removed {2}up to revision 0\n.* {2}zoe@1 {2}note-added/,
    );
    const json = await finished(spawnRingfold([...words, '--json']));
    expect(JSON.parse(json.stdout.split('\n')[0]!)).toEqual({
      removed: true,
      customerDigest: customerDigest('zoe'),
      aggregate: 'customer',
      lastRevision: 0,
      lastRecordedAt: expect.stringMatching(/^\d{4}-.*Z$/),
    });
  });
});
