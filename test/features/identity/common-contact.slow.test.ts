import { expect, it, vi } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { IDENTITY_LIMITS } from '../../../src/features/identity/limits.js';
import { anyCall } from '../../support/open-node.js';
import { anIdentify } from '../../support/people.js';
import { openFeatureNode } from '../feature-node.js';

const contact = 'books@example.com';

it('a contact of too many accounts is refused without reading them, and yields to its owner', async () => {
  const { calls, owner, people, identify, person, review } = await openFeatureNode(builtInModel);
  const { knownCustomersMax } = IDENTITY_LIMITS;
  for (let at = 1; at < knownCustomersMax; at++) await identify({ stripe: `cus_${at}` }, { contact });
  const [get, readCustomer] = [vi.spyOn(calls, 'get'), vi.spyOn(owner, 'readCustomer')];
  const { refusals } = await people.identify(anIdentify({ stripe: 'cus_last' }, { contact }), anyCall);
  expect(refusals).toEqual([{ kind: 'email', value: contact, reason: 'too-many-customers' }]);
  expect(get.mock.calls.length + readCustomer.mock.calls.length).toBeLessThan(20);
  expect(await review()).toHaveLength(knownCustomersMax);
  await identify({ customerId: 'bookkeeper', email: contact });
  expect((await person({ email: contact })).ids).toContain('bookkeeper');
});
