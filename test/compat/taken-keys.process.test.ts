import { expect, it, onTestFinished } from 'vitest';
import { startRealNode } from '../support/real-node.js';
import { Release } from '../support/releases.js';
import { emailChanged, login } from '../support/unique-index.js';

const release = await Release.build();

it.runIf(release)("the previous release's client takes a taken key for a final failure", async () => {
  const node = await startRealNode({ partitions: 2, aggregates: [login] });
  onTestFinished(() => node.stop());
  await using client = (await release!.client()).connect({ address: node.address });
  const events = emailChanged('ana@example.com');
  await client.append('ana', events);
  const error = { code: 'INTERNAL', retryable: false, details: { unknownCode: 'KEY_TAKEN', index: 'login' } };
  await expect(client.append('bob', events)).rejects.toMatchObject(error);
  expect(await client.appendMany([{ customerId: 'bob', events }])).toMatchObject([{ ok: false, error }]);
});
