import { expect, it } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import { collect } from '../support/collect.js';
import { grpcTap } from '../support/grpc-tap.js';
import { LocalCluster } from '../support/local-cluster.js';
import { Release, ReleasedHosts } from '../support/releases.js';

const PATIENTLY = { deadlineMs: 60_000 };
const CUSTOMERS = Array.from({ length: 12 }, (_, number) => `customer-${number}`);
const SEPARATE_CALLS = ['GetPersonSegments', 'GetPersonOverview', 'ListSegmentMembers', 'Read'];

async function expectAnswers(client: Client): Promise<void> {
  for (const id of CUSTOMERS) {
    expect(await client.segmentsOf(id, PATIENTLY)).toEqual(['vip']);
    const person = await client.person(id, { ...PATIENTLY, include: { segments: true } });
    expect(person).toMatchObject({ id, segments: ['vip'] });
    expect(await client.segments.member('vip', id, PATIENTLY)).toMatchObject({ personId: id });
    expect(await collect(client.read(id, { ...PATIENTLY, limit: 1 }))).toMatchObject([{ customerId: id }]);
  }
}

it('makes separate calls only to the nodes of the fourth release, in a mixed cluster', {
  timeout: 300_000,
}, async (test) => {
  const release = await Release.build('fourth');
  if (release === undefined) return test.skip();
  const hosts = new ReleasedHosts(release);
  const cluster = await LocalCluster.start(3, { hosts, partitionCount: 4 });
  const addresses = cluster.nodes.map(({ process }) => process.address);
  await using current = connect({ addresses });
  await using released = (await release.client()).connect({ addresses });
  for (const id of CUSTOMERS) await current.append(id, { type: 'tagged', data: { tag: 'vip' } }, PATIENTLY);
  await current.segments.define('vip', { state: 'tags', contains: 'vip' }, PATIENTLY);
  await expect.poll(() => current.segments.get('vip')).toMatchObject({ status: 'live' });
  await expectAnswers(current);

  await hosts.replace(cluster, cluster.nodes[0]!, 'new');
  for (const client of [current, released]) await expectAnswers(client);
  for (const [number, address] of addresses.slice(0, 2).entries()) {
    const isNew = number === 0;
    const tap = await grpcTap(address);
    await using client = connect({ address: tap.address, discover: false });
    await expectAnswers(client);
    expect(tap.take()).toEqual(isNew ? [] : CUSTOMERS.flatMap(() => SEPARATE_CALLS));

    const name = `seen-${number}`;
    await using _consumer = client.consume(name, { from: 'beginning' }, ({ customerId }) => ({
      values: [{ customerId, name, value: true }],
    }));
    for (const id of CUSTOMERS) await expect.poll(() => client.values.get(id, name)).toBeDefined();
    expect(tap.take().includes('FinishEvents')).toBe(!isNew);
  }

  // Each read goes to its customer's owner, so no node forwards one.
  for (const node of cluster.nodes.slice(1)) await hosts.replace(cluster, node, 'new');
  await using routed = connect({ addresses });
  const forwarded = () =>
    Promise.all(cluster.nodes.map((node) => node.metric('ringfold_proxied_requests_total')));
  const isForwarding = async () => {
    const before = await forwarded();
    for (const id of CUSTOMERS) await collect(routed.read(id, { ...PATIENTLY, limit: 1 }));
    return `${await forwarded()}` !== `${before}`;
  };
  await expect.poll(isForwarding).toBe(false);
  for (const client of [routed, released]) await expectAnswers(client);
});
