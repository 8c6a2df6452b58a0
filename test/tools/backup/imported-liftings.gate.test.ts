import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { BackedUpNode } from '../../support/backed-up-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const email = 'una@example.com';

it("a removal that was undone in a copy does not end the store's own removal", async () => {
  await using store = await BackedUpNode.start({ partitions: 1 });
  await using copy = await BackedUpNode.start({ partitions: 1 });
  await store.client.identify({ customerId: 'una', email });
  const { directory } = await store.backUp(await temporaryDirectory());
  await copy.must('restore', directory);
  const identify = () => store.client.identify({ email }, { passive: true });

  await store.must('remove', 'una', '--person', '--yes');
  const { removedAt } = await identify();
  await copy.must('remove', 'una', '--person', '--yes');
  const file = join(await temporaryDirectory(), 'removals.jsonl');
  const importList = async () => {
    await writeFile(file, (await copy.must('removals')).stdout);
    await store.must('import', file);
  };
  await importList();
  await copy.must('restore', directory, '--customer', 'una');
  await importList();
  expect(await identify()).toMatchObject({ status: 'suppressed', removedAt });
});
