import { expect, it } from 'vitest';
import { BackedUpNode } from '../support/backed-up-node.js';
import { runOn } from '../support/backup-repository.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

it('with --json, a refused command writes one object to stderr, which has its remarks', async () => {
  const repository = await temporaryDirectory();
  await using shop = await BackedUpNode.start();
  for (const id of ['ana', 'ben']) await shop.client.append(id, { type: 'tagged', data: { tag: 'new' } });
  const { directory } = await shop.backUp(repository);
  await shop.client.remove('ana');
  await shop.backUp(repository);

  for (const [remark, ...words] of [
    ['later removals', 'restore', directory],
    ['brings back', 'restore', directory, '--ignore-ledger'],
    ['ben', 'remove', '--person', 'ben'],
    ['no succession', 'backup', repository, '--once', '--successor-of', 'nobody'],
  ]) {
    const { exitCode, stderr } = await runOn(shop.node, [...words, '--json']);
    expect(exitCode).toBe(2);
    expect(JSON.parse(stderr)).toMatchObject({
      error: { exitCode, details: { notes: expect.stringContaining(remark!) } },
    });
  }

  await using empty = await BackedUpNode.start();
  expect((await empty.must('restore', directory, '--json')).stderr).toContain('later removals');
});
