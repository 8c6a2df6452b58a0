import { expect, it, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { anyCall } from '../../support/open-node.js';
import { anIdentify, onDay } from '../../support/people.js';
import { openFeatureNode } from '../feature-node.js';

const email = 'office@example.com';

async function afterChange() {
  const opened = await openFeatureNode(builtInModel);
  for (const [day, address] of [
    [10, email],
    [20, 'ida@example.com'],
  ] as const) {
    await opened.identify({ customerId: 'ida', email: address });
    await opened.append('ida', onDay(day, 'email-changed', { email: address }));
  }
  return opened;
}

it.for(['refused', 'passed-on', 'identifier-released', 'claimed'])(
  'a retry finishes a handover whose event %s has failed',
  async (failing) => {
    const { calls, people, identify, review } = await afterChange();
    const { append } = calls;
    const spy = vi
      .spyOn(calls, 'append')
      .mockImplementation((request, context) =>
        request.events[0]!.type === failing
          ? Promise.reject(new RingfoldError('UNAVAILABLE', 'no leader'))
          : append(request, context),
      );
    await expect(people.identify(anIdentify({ email }), anyCall)).rejects.toThrow('no leader');
    spy.mockRestore();
    const { customerId: holderId } = await people.identify(anIdentify({ email }), anyCall);
    expect(await review()).toMatchObject([{ reason: 'address-passed-on', customerId: 'ida', holderId }]);
    expect((await identify({ email }, { occurredAtMs: 15 * 86_400_000 })).customerId).toBe('ida');
  },
);

it('concurrent sales give a former address to one new guest', async () => {
  const { identify, review } = await afterChange();
  const results = await Promise.all(Array.from({ length: 6 }, () => identify({ email })));
  expect([...new Set(results.map(({ customerId }) => customerId))]).toEqual([expect.stringMatching(/^cus_/)]);
  expect(await review()).toHaveLength(1);
});
