import { expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { LocalCluster } from '../support/local-cluster.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { finished, spawnRingfold } from '../support/ringfold-process.js';

const PATIENTLY = { deadlineMs: 60_000 };
const CUSTOMERS = Array.from({ length: 8 }, (_, number) => `customer-${number}`);

it('a segment that only the fourth release accepts fails no person during the upgrade', {
  timeout: 300_000,
}, async (test) => {
  const release = await Release.build('fourth');
  if (release === undefined) return test.skip();
  const hosts = new ReleasedHosts(release);
  const cluster = await LocalCluster.start(3, { hosts, partitionCount: 4 });
  const first = cluster.nodes[0]!;
  const options = { address: first.process.address, discover: false };
  await using current = connect(options);
  await using released = (await release.client()).connect(options);
  const data = { purpose: 'news' };
  for (const id of CUSTOMERS) await released.append(id, { type: 'consent-given', data }, PATIENTLY);
  // That release lets a condition compare a whole object.
  const outdated = { not: { state: 'changedAtMs', eq: 1 } };
  await released.segments.define('outdated', { all: [outdated, { consent: 'news' }] }, PATIENTLY);
  await released.segments.define('working', { did: 'consent-given' }, PATIENTLY);
  await expect.poll(() => released.segments.get('outdated')).toMatchObject({ count: CUSTOMERS.length });

  const members = [...CUSTOMERS];
  const command = (name: string) =>
    finished(spawnRingfold([name, '--control', first.process.controlAddress]));
  async function expectAnswers(): Promise<void> {
    const segments = ['outdated', 'working'];
    for (const id of members) {
      const person = await current.person(id, { ...PATIENTLY, include: { segments: true } });
      expect(person).toMatchObject({ segments, staleSegments: ['outdated'] });
      expect(await released.segmentsOf(id, PATIENTLY)).toEqual(segments);
    }
    const leaver = members.pop()!;
    await current.append(leaver, { type: 'consent-withdrawn', data }, PATIENTLY);
    expect(await current.segmentsOf(leaver, PATIENTLY)).toStrictEqual(['working']);
    expect(await command('status')).toMatchObject({
      exitCode: 7,
      stdout: expect.stringContaining("segment 'outdated' has failed"),
    });
  }

  for (const node of cluster.nodes) {
    await hosts.replace(cluster, node, 'new');
    await expectAnswers();
  }
  expect(await command('upgrade')).toMatchObject({ exitCode: 0 });
  await expectAnswers();
});
