import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { DEFINITIONS_ID } from '../../../src/features/segments/aggregates.js';
import { askHttp } from '../../support/http-api.js';
import { onNodeOpened } from '../../support/opened-nodes.js';
import { runAt, startRealNode } from '../../support/real-node.js';

it('every entrance says when the definitions are stale, and only then', async () => {
  let isDown = false;
  onNodeOpened(({ ownCalls }) => {
    const { get } = ownCalls;
    vi.spyOn(ownCalls, 'get').mockImplementation((request, context) => {
      if (isDown && request.customerId === DEFINITIONS_ID)
        throw new RingfoldError('UNAVAILABLE', 'no leader');
      return get(request, context);
    });
  });
  const node = await startRealNode({ partitions: 1, confirmEveryRead: true, httpListen: '127.0.0.1:0' });
  onTestFinished(() => node.stop());
  await using client = connect(node.address);
  await client.append('ana', { type: 'tagged', data: { tag: 'vip' } });
  await client.segments.define('vip', { did: 'tagged' });

  for (const flag of [undefined, true]) {
    isDown = flag === true;
    const names = await client.segmentsOf('ana');
    const answers = [
      { segments: [...names], hasStaleDefinitions: names.hasStaleDefinitions },
      await client.person('ana', { include: { segments: true } }),
    ];
    for (const path of ['customers/ana/segments', 'persons/ana?segments=true'])
      answers.push((await askHttp(node.httpUrl!, `GET /v1/${path}`)).json);
    for (const command of ['segments of ana', 'person ana --segments']) {
      const words = command.split(' ');
      answers.push(JSON.parse((await runAt(node, [...words, '--json'])).stdout));
      expect((await runAt(node, words)).stderr.includes('could not be read')).toBe(isDown);
    }
    for (const answer of answers)
      expect([answer?.segments, answer?.hasStaleDefinitions]).toEqual([['vip'], flag]);
  }
});
