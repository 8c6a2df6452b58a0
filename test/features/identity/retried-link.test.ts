import { expect, it, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { anyCall } from '../../support/open-node.js';
import { openFeatureNode } from '../feature-node.js';

it('a retry of identify applies the latest withdrawal to the person that it has linked', async () => {
  const { node, calls, people, person } = await openFeatureNode(builtInModel);
  const [customerId, email] = ['ana', 'ana@example.com'];
  for (const [who, day, news] of [
    [{ customerId }, 10, false],
    [{ customerId }, 30, false],
    [{ email }, 20, true],
  ] as const) {
    const report = {
      source: 'crm',
      ...who,
      asOf: `2024-01-${day}T00:00:00Z`,
      profile: { consents: { news } },
    };
    await node.store.report({ report }, anyCall);
  }
  vi.spyOn(calls, 'write').mockRejectedValueOnce(new RingfoldError('UNAVAILABLE', 'no leader'));
  const request = { customerId, identifiers: [{ kind: 'email', value: email }] };
  await expect(people.identify(request, anyCall)).rejects.toThrow('no leader');
  await people.identify(request, anyCall);
  expect((await person(customerId)).state.consents.news).toHaveProperty('withdrawnAtMs');
});
