import { expect, it } from 'vitest';
import { reportOf } from '../../../src/cli/local-cluster/cluster-report.js';
import type { LocalNode } from '../../../src/cli/local-cluster/local-cluster.js';
import { askClusterStatus } from '../../../src/cli/status/cluster-status.js';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { nodeWithFailedSegment } from '../../support/failed-segment.js';
import { askHttp } from '../../support/http-api.js';
import { runAt } from '../../support/real-node.js';

it('`ringfold cluster` is ready with a failed segment', async () => {
  const node = await nodeWithFailedSegment();
  const adminAt = (address: string) => connectAdmin({ address });
  await using admin = adminAt(node.controlAddress);
  const report = async () => {
    const status = await askClusterStatus({ admin, connect: adminAt, callOptions: { deadlineMs: 5000 } });
    const { isReady, findings } = reportOf([{ announced: { nodeId: status.nodeId } } as LocalNode], status);
    return { isReady, problems: findings.filter(({ severity }) => severity === 'problem') };
  };
  await expect.poll(report).toMatchObject({ isReady: true, problems: [{ kind: 'segment_failed' }] });
});

it('every entrance names a stale segment apart from the current ones, for members and others', async () => {
  const node = await nodeWithFailedSegment();
  await using client = connect(node.address);
  await client.append('ben', { type: 'tagged', data: { tag: 'vip' } });

  for (const id of ['ana', 'ben']) {
    const names = await client.segmentsOf(id);
    const answers = [
      { segments: [...names], staleSegments: names.staleSegments },
      await client.person(id, { include: { segments: true } }),
    ];
    for (const path of [`customers/${id}/segments`, `persons/${id}?segments=true`])
      answers.push((await askHttp(node.httpUrl!, `GET /v1/${path}`)).json);
    for (const command of [`segments of ${id}`, `person ${id} --segments`]) {
      const words = command.split(' ');
      answers.push(JSON.parse((await runAt(node, [...words, '--json'])).stdout));
      expect((await runAt(node, words)).stderr).toContain("'low' is stale");
    }
    for (const answer of answers) expect(answer).toMatchObject({ segments: ['vip'], staleSegments: ['low'] });
  }
  expect((await client.persons.accessReport('ana'))!.html).toMatch(/Could not be checked now.*low/s);
  await expect(client.segments.member('low', 'ana')).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });

  await client.segments.define('low', { state: 'rank', lt: 1 });
  expect(await client.segmentsOf('ben')).toStrictEqual(['low', 'vip']);
});
