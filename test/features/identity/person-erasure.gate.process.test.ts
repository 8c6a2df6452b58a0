import { join } from 'node:path';
import { expect, it } from 'vitest';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { placesWithText } from '../../support/left-on-disks.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { runRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

/** Random letters, so that no compression hides them. */
const MARKER = 'qzjxkvwpfhgmbdty';
const email = `${MARKER}@example.com`;

async function succeed(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runRingfold(...words);
  expect(exitCode, stdout + stderr).toBe(EXIT.ok);
  return stdout;
}

it('remove --person --receipt leaves nothing in any file, and a restore brings nothing back', async () => {
  // Three nodes would split four partitions after half a minute, which changes the receipt's counts.
  const args = ['--erase-within-ms', '8s', '--split-size-bytes', '0'];
  const cluster = await LocalCluster.start(3, { partitionCount: 4, args });
  const { client, process } = cluster.nodes[0]!;
  const backups = await temporaryDirectory();
  const backUp = (...words: string[]) => succeed('backup', ...words, '--control', process.controlAddress);
  // The marker is in ids, identifiers, evidence, refusals, events, values and index keys.
  const [account, shopId] = [`account-${MARKER}`, `shop.${email}`];
  const guest = (await client.identify({ email, anonymous: `phone-${MARKER}` })).customerId;
  await client.identify({ customerId: account, anonymous: `laptop-${MARKER}`, phone: MARKER });
  // `linked` would be empty if the client had to repeat the call.
  const device = (await client.person(account))!.customers
    .map(({ customerId }) => customerId)
    .find((id) => id !== account)!;
  await client.identify({ customerId: account, email });
  await client.append(guest, { type: 'registered', data: { name: MARKER, email } });
  await client.append(shopId, { type: 'note-added', data: { text: MARKER } });
  await client.append(device, { type: 'page-viewed', data: { path: MARKER } }, { aggregate: 'activity' });
  await client.values.put(account, 'cart', MARKER);
  await client.link(account, shopId, { evidence: MARKER });
  await client.identify({ customerId: 'bob', email: 'bob@example.com', anonymous: 'tablet' });
  const shared = await client.identify({ customerId: 'bob', email, anonymous: `laptop-${MARKER}` });
  expect(shared.refusals).toHaveLength(2);
  await client.link('bob', account, { evidence: `a mistake about ${MARKER}` });
  await client.unlink('bob', account, { evidence: MARKER });
  const optOut = () => client.report({ source: 'mailer', email, profile: { consents: { news: false } } });
  await optOut();
  await client.find('email', email).toArray();
  expect((await client.person({ email }))?.customers).toHaveLength(5);
  await backUp(join(backups, 'before'));
  await cluster.settled({ isQuiet: true });
  for (const node of cluster.nodes) expect(await placesWithText([node], MARKER)).not.toEqual([]);
  // The search suspends each node, which can cause an election, and a removal is not retried.
  await cluster.settled({ isLedAsPlaced: true });

  const remove = ['remove', '--person', `email=${email}`, '--receipt', '--yes', '--address', process.address];
  const receipt = await succeed(...remove);
  expect(receipt).toContain('cleared from the files of all nodes');
  const late = {
    customerId: account,
    events: { type: 'note-added', data: { text: MARKER } },
    notRemovedAfter: 0,
  };
  expect(await client.appendMany([late])).toMatchObject([{ error: { code: 'CUSTOMER_REMOVED' } }]);
  expect((await optOut()).status).toBe('suppressed');
  expect(await placesWithText(cluster.nodes, MARKER)).toEqual([]);
  const repeat = await runRingfold(...remove);
  expect(repeat).toMatchObject({
    exitCode: EXIT.notFound,
    stdout: expect.stringContaining('cleared 4 replicas'),
  });

  await backUp(join(backups, 'after'), '--since', join(backups, 'before'));
  await cluster.killAll();
  const restored = (await LocalCluster.start(1, { partitionCount: 2 })).nodes[0]!;
  await succeed('restore', join(backups, 'before'), '--address', restored.process.address);
  expect((await restored.client.person({ anonymous: 'tablet' }))?.id).toBe('bob');
  expect(await restored.client.person({ email })).toBeUndefined();
  expect(await placesWithText([restored], MARKER)).toEqual([]);
});
