/** A customer without events still has personal data in its values. */
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { runAt, startRealNode } from '../support/real-node.js';

it('a customer who has only values is found, exported and removed as a person', async () => {
  const node = await startRealNode({ partitions: 2 });
  const client = connect(node.address);
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  await client.write('ida', { values: [{ name: 'iban', value: 'DE4711' }] });
  expect(await client.person('ida', { include: { segments: true, orders: 1 } })).toMatchObject({ id: 'ida' });
  for (const format of [[], ['--format', 'html']])
    expect((await runAt(node, ['export', '--person', 'ida', ...format])).stdout).toContain('DE4711');

  const remove = () => runAt(node, ['remove', '--person', 'ida', '--receipt', '--yes']);
  expect(await remove()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('removed 1 value') });
  expect(await client.person('ida')).toBeUndefined();
  expect(await remove()).toMatchObject({ exitCode: 3, stdout: expect.stringContaining('nothing to remove') });
});
