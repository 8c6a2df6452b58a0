/** The previous release has stored facts that are dated ahead. The upgrade mends their effects, and mails nobody. */
import { describe, expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { collect } from '../support/collect.js';
import { LocalCluster } from '../support/local-cluster.js';
import { runAt } from '../support/real-node.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { runRingfold } from '../support/ringfold-process.js';
import { patiently, waitUntil } from '../support/wait-until.js';

const release = await Release.build();
const PURPOSE = 'email-marketing';
const IDS = ['appended', 'reported', 'fast-no', 'imported', 'moved', 'stays'];

const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000);
const consent = (type: string, occurredAt: Date) => ({
  type: `consent-${type}`,
  data: { purpose: PURPOSE },
  occurredAt,
});
const address = (email: string, occurredAt: Date) => ({ type: 'email-changed', data: { email }, occurredAt });

describe.runIf(release)(
  'a store of the previous release with times in the future',
  { timeout: 300_000 },
  () => {
    it('loses the consents that an opt-out has followed, gains none, and finds the latest address', async () => {
      const hosts = new ReleasedHosts(release!);
      const cluster = await LocalCluster.start(3, { hosts });
      const addresses = cluster.nodes.map(({ process }) => process.address);
      await using client = connect({ addresses });
      const listed = () =>
        patiently(async () =>
          (await collect(client.segments.members('news'))).map(({ personId }) => personId).sort(),
        );
      const found = (email: string) =>
        patiently(async () =>
          (await client.find('email', email).toArray()).map(({ customerId }) => customerId),
        );
      await client.segments.define('news', { consent: PURPOSE });
      await expect.poll(() => client.segments.list()).toMatchObject([{ status: 'live' }]);
      for (const id of ['appended', 'reported', 'stays'])
        await client.append(id, consent('given', inHours(8)));
      await client.append('fast-no', [consent('withdrawn', inHours(3)), consent('given', inHours(2))]);
      await client.append('moved', address('future@example.com', inHours(8)));
      const order = { orderId: 'o-1', itemCount: 1, total: { amountMinor: 900, currency: 'EUR' } };
      const stdin = [
        consent('given', inHours(8)),
        { type: 'order-placed', data: order, occurredAt: inHours(8) },
      ]
        .map((event) => JSON.stringify({ customerId: 'imported', ...event }))
        .join('\n');
      const importFile = async () =>
        JSON.parse((await runAt(cluster.nodes[0]!.process, ['import', '-', '--json'], { stdin })).stdout);
      expect(await importFile()).toMatchObject({ events: 2 });
      const storedAtMs = Date.now();
      await waitUntil(() => Date.now() > storedAtMs, 'the next millisecond');
      for (const id of ['appended', 'imported']) await client.append(id, consent('withdrawn', inHours(0)));
      const profile = { consents: { [PURPOSE]: { given: false, at: inHours(0) } } };
      await client.report({ source: 'mailer', customerId: 'reported', profile });
      await client.append('moved', address('present@example.com', inHours(0)));
      await expect.poll(listed).toEqual(['appended', 'imported', 'reported', 'stays']);
      expect(await found('future@example.com')).toEqual(['moved']);
      const entries = async () =>
        (await Promise.all(IDS.map((id) => collect(client.read(id, { aggregate: '$segments' })))))
          .flat()
          .filter(({ type }) => type.endsWith('entered')).length;
      const entriesBefore = await entries();

      for (const node of cluster.nodes) await hosts.replace(cluster, node, 'new');
      const upgraded = await runRingfold('upgrade', '--control', cluster.nodes[0]!.process.controlAddress);
      expect(upgraded).toMatchObject({ exitCode: 0 });
      await expect.poll(() => client.featureLevel()).toBe(FEATURE_LEVEL);
      await expect.poll(listed).toEqual(['stays']);
      await expect.poll(() => client.segments.list()).toMatchObject([{ status: 'live', count: 1 }]);
      await expect.poll(() => found('present@example.com')).toEqual(['moved']);
      expect(await found('future@example.com')).toEqual([]);
      expect(await importFile()).toMatchObject({ events: 0 });
      expect(await entries()).toBe(entriesBefore);
    });
  },
);
