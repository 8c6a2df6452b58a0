/** Until `ringfold upgrade`, a node of the previous release may run. It knows an address only as it was spelled. */
import { createHmac } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import type { CallContext } from '../../../src/core/customer-store.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import { anIdentify } from '../../support/people.js';
import { clusterAtPreviousLevel } from '../../support/previous-level.js';
import { aGet } from '../../support/store-requests.js';

const NEWS = 'email-marketing';

async function openCluster() {
  const cluster = await clusterAtPreviousLevel(1, {
    nodes: 1,
    model: builtInModel,
    skewMs: 365 * 86_400_000,
    settings: { partitions: 1 },
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  await cluster.settled();
  const { node } = cluster.nodes[0]!;
  const context = (): CallContext => ({
    principal: 'test',
    deadlineMs: cluster.clock.monotonicMs() + 10_000,
  });
  const stateOf = async (customerId: string, aggregateType: string) => {
    const found = await node.ownCalls.get({ ...aGet(customerId), aggregateType }, context());
    return found.status === 'found' ? JSON.parse(utf8Text(found.state)) : undefined;
  };
  return {
    stateOf,
    upgrade: () => node.admin.upgrade({ checkOnly: false }, context()),
    identify: (ids: Record<string, string>) => node.store.identify(anIdentify(ids), context()),
    report: (report: object) => node.store.report({ report: { source: 'app', ...report } }, context()),
    async storedUnder(address: string, aggregateType: string) {
      const { keys } = await stateOf('$ringfold/digest-keys', '$digest-keys');
      const digest = createHmac('sha256', keys[0]).update(`email\0${address}`).digest('base64url');
      return await stateOf(`$ringfold/id/${digest.slice(0, 22)}`, aggregateType);
    },
  };
}

it('stores claims and opt-outs where an older node looks for them, until the upgrade', async () => {
  const { identify, report, storedUnder, stateOf, upgrade } = await openCluster();
  await identify({ customerId: 'ana', email: 'ana@müller.example' });
  await report({ email: 'ana@müller.example', profile: { consents: { [NEWS]: false } } });
  expect(await storedUnder('ana@müller.example', '$claim')).toMatchObject({ customerId: 'ana' });
  expect(await storedUnder('ana@müller.example', '$rule')).toHaveProperty(['optOuts', NEWS]);
  expect((await stateOf('ana', '$identity')).identifiers).toMatchObject([{ value: 'ana@müller.example' }]);

  await upgrade();
  expect(await identify({ email: 'ana@xn--mller-kva.example' })).toMatchObject({ customerId: 'ana' });
  await identify({ customerId: 'bo', email: 'bo@müller.example' });
  expect(await storedUnder('bo@xn--mller-kva.example', '$claim')).toMatchObject({ customerId: 'bo' });
});

it('reaches a profile with the other spelling through the old version of the index', async () => {
  const { report, stateOf } = await openCluster();
  const email = 'ana@müller.example';
  for (const customerId of ['ana', 'ben'])
    await report({ customerId, profile: { email, consents: { [NEWS]: true } } });
  await report({ email: 'ana@xn--mller-kva.example', profile: { consents: { [NEWS]: false } } });
  for (const id of ['ana', 'ben'])
    expect((await stateOf(id, 'customer')).consents[NEWS]).toHaveProperty('withdrawnAtMs');
});
