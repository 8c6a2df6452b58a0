import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { lossyProxy } from '../../support/lossy-proxy.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

it("counts a customer's retried events and values as restored", async () => {
  const [source, empty] = await Promise.all([startGuardedNode(), startGuardedNode()]);
  for (const { stop } of [source, empty]) onTestFinished(stop);
  for (const tag of ['a', 'b']) await source.root.append('ana', { type: 'tagged', data: { tag } });
  for (const name of ['cart', 'seat']) await source.root.values.put('ana', name, 1);
  const backup = join(await temporaryDirectory(), 'backup');
  expect(await source.command(source.rootToken, ['backup', backup])).toMatchObject({ exitCode: 0 });
  const restoreTo = async ({ node, rootToken: token }: typeof source) => {
    const proxy = await lossyProxy(node.address);
    const { stdout } = await run(['restore', backup, '--customer', 'ana', '--json'], {
      connect: () => connect({ address: proxy.address, token, discover: false }),
    });
    expect(proxy.droppedCount).toBeGreaterThan(0);
    return JSON.parse(stdout);
  };

  expect(await restoreTo(empty)).toMatchObject({ events: 2, repeatedEvents: 0, movedEvents: 0, values: 2 });
  await source.root.remove('ana');
  await source.root.values.put('ana', 'seat', 2);
  expect(await restoreTo(source)).toMatchObject({ events: 2, movedEvents: 2, values: 1, repeatedValues: 1 });
  expect(await restoreTo(source)).toMatchObject({
    events: 0,
    repeatedEvents: 2,
    values: 0,
    repeatedValues: 2,
  });
});
