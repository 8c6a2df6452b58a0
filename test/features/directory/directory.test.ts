import { expect, it } from 'vitest';
import type { Segment } from '../../../src/api/segment-calls.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { customerModel } from '../../../src/core/model/index.js';
import { DELETED_EMAIL } from '../../../src/core/shop/customer-profile.js';
import type { CallerParts } from '../../../src/features/directory/dependencies.js';
import { DIRECTORY_LIMITS } from '../../../src/features/directory/limits.js';
import { membersOf } from '../../../src/features/directory/list-audience.js';
import { PersonCountCache } from '../../../src/features/directory/person-count-cache.js';
import { search } from '../../../src/features/directory/search.js';
import { ManualClock } from '../../support/manual-clock.js';
import { anyCall, silentLogger } from '../../support/open-node.js';
import { anEvent } from '../../support/store-requests.js';
import { patiently } from '../../support/wait-until.js';
import { openFeatureNode } from '../feature-node.js';

async function partsWith(calls: Partial<CallerParts['calls']>) {
  const { node } = await openFeatureNode();
  return {
    calls: { ...node.store, ...calls },
    uncheckedCalls: () => node.store,
    model: customerModel,
    clock: new ManualClock(),
    readings: node.features.people.services.readings,
    logger: silentLogger,
    limits: DIRECTORY_LIMITS,
  };
}

it.each(['UNAVAILABLE', 'PERMISSION_DENIED'] as const)(
  'a search fails if all its lookups fail with %s',
  async (code) => {
    const refuse = () => Promise.reject(new RingfoldError(code, 'refused'));
    await expect(
      search(await partsWith({ get: refuse, find: refuse }), 'ana', anyCall),
    ).rejects.toMatchObject({ code });
  },
);

it('a segment is not listed while it is being built', async () => {
  const parts = await partsWith({
    listSegments: async () => [{ status: 'building', builtPercent: 40 } as Segment],
  });
  await expect(membersOf(parts, 'vip', anyCall)).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    details: { isBeingBuilt: true },
  });
});

it('a stopped count that ends late does not replace the next one', async () => {
  const parts = await partsWith({});
  const personCounts = new PersonCountCache(parts);
  const nobody = async () => ({ ids: [], nextPageToken: '' });
  let answer = () => {};
  const answered = new Promise<void>((resolve) => {
    answer = resolve;
  });
  const slow = personCounts.get('', () => answered.then(nobody), 'now');
  await parts.clock.advance(60_000);
  const { personCount } = await personCounts.get('', nobody, 'now');
  answer();
  await (await slow).personCount.ended;
  expect((await personCounts.get('', nobody, 'never')).personCount).toBe(personCount);
});

it('the list of persons does not show a deleted address, although its identifier stays', async () => {
  const { node, append, identify } = await openFeatureNode();
  for (const id of ['ana', 'ben']) await identify({ customerId: id, email: `${id}@example.com` });
  await append('ana', anEvent('email-changed', { email: DELETED_EMAIL }));
  await append('ben', anEvent('tagged', { tag: 'new' }));
  const list = { sort: 'id', descending: false, recount: false, partial: false, limit: 10 } as const;
  const { persons } = await patiently(async () => node.store.listPersons(list, anyCall));
  expect(persons.map(({ email }) => email)).toEqual([undefined, 'ben@example.com']);
});
