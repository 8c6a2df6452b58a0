import { expect, it, onTestFinished } from 'vitest';
import { RingfoldError } from '../../src/client/index.js';
import { z } from '../../src/core/model/index.js';
import { startRealNode } from '../support/real-node.js';
import { Release } from '../support/releases.js';

const release = await Release.build();

it.runIf(release)("the errors of the previous release's model and client count as ours", async () => {
  const { connect, defineAggregate } = await release!.client();
  const counter = defineAggregate({
    type: 'counter',
    stateVersion: 1,
    initial: 0,
    events: {
      counted: { schema: z.strictObject({ by: z.int() }), fold: (count, { data }) => count + data.by },
    },
  });
  const node = await startRealNode({ partitions: 1, aggregates: [counter] });
  onTestFinished(() => node.stop());
  await using client = connect({ address: node.address });
  const refused = client.for(counter).append('ada', { type: 'counted', data: { by: 0.5 } });
  await expect(refused).rejects.toMatchObject({ code: 'INVALID_EVENT', details: { path: 'by' } });
  await expect(refused).rejects.toBeInstanceOf(RingfoldError);
});
