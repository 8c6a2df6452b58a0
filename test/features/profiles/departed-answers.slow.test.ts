/** A shop's "not subscribed" for one customer can make a linked customer's repeated yes count, but only while they are linked. */
import { expect, it, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { StatedConsent } from '../../../src/core/shop/profile/decide.js';
import { InnerContext } from '../../../src/features/base/reserved-streams.js';
import { anyCall } from '../../support/open-node.js';
import { anEvent } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const [stripe, contact, email] = ['cus_Bea', 'books@example.com', 'bea@example.com'];

async function open() {
  const opened = await openFeatureNode(builtInModel);
  const { node, identify, person, append, change } = opened;
  const state = (
    customerId: string,
    name: string,
    asOfMs: number,
    answer: Omit<StatedConsent, 'purpose'>,
  ) => {
    const consents = [{ purpose: 'news', ...answer }];
    const statement = { profile: {}, consents, consentSource: { name }, asOfMs, isDated: true };
    const request = { customerId, statement, isAccount: false, metadata: {} };
    return node.features.people.profiles.write(request, new InnerContext(anyCall));
  };
  const isMailed = async (id: string) => (await person(id)).state.consents.news!.withdrawnAtMs === undefined;
  const payer = (await identify({ stripe }, { contact })).customerId;
  const guest = (await person(payer)).ids.find((id) => id !== payer)!;
  await identify({ stripe, anonymous: 'device-1' });
  const device = (await person(payer)).ids.find((id) => id !== payer && id !== guest)!;
  const row = { source: 'crm', customerId: payer, asOf: '2025-01-01T00:00:00Z', profile: { email } };
  return {
    ...opened,
    ids: { payer, guest, device },
    state,
    isMailed,
    async subscribe(
      subscriber: string,
      { optedOut = subscriber, unasked }: { optedOut?: string; unasked: string },
    ) {
      await state(optedOut, 'mailer', 5000, { isGiven: false });
      await state(unasked, 'shop', 10_000, { isGiven: false, basis: 'unasked' });
      await state(subscriber, 'shop', 20_000, { isGiven: true, basis: 'undated' });
      expect(await isMailed(subscriber)).toBe(true);
    },
    endLinkBy: {
      identify: () => identify({ stripe, email }),
      append: () => append(payer, anEvent('email-changed', { email })),
      list: () =>
        node.store.report({ report: { ...row, import: { metadata: { list: { name: 'crm' } } } } }, anyCall),
      release: () => change('release', { email: contact }),
    },
  };
}

const WAYS = ['identify', 'append', 'list', 'release'] as const;

it.for(WAYS)("ends a guest's yes when the provisional link ends by %s", async (way) => {
  const { ids, subscribe, endLinkBy, person, isMailed } = await open();
  await subscribe(ids.guest, { unasked: ids.payer });
  await endLinkBy[way]();
  expect([(await person(ids.guest)).ids, await isMailed(ids.guest)]).toEqual([[ids.guest], false]);
});

it.for(WAYS)(
  "lets a device's opt-out end a payer's yes when the provisional link ends by %s",
  async (way) => {
    const { ids, subscribe, endLinkBy, isMailed } = await open();
    await subscribe(ids.payer, { optedOut: ids.device, unasked: ids.guest });
    await endLinkBy[way]();
    expect(await isMailed(ids.payer)).toBe(false);
  },
);

it.for(WAYS)("keeps a device's dated yes when the provisional link ends by %s", async (way) => {
  const { ids, subscribe, state, endLinkBy, person, isMailed } = await open();
  await subscribe(ids.payer, { unasked: ids.guest });
  await state(ids.device, 'site', 15_000, { isGiven: true, atMs: 15_000 });
  await endLinkBy[way]();
  expect((await person(ids.payer)).ids).not.toContain(ids.guest);
  expect(await isMailed(ids.payer)).toBe(true);
});

it('ends a yes when a device with the answer is removed', async () => {
  const { node, ids, subscribe, isMailed } = await open();
  await subscribe(ids.payer, { unasked: ids.device });
  await node.store.remove({ customerId: ids.device }, anyCall);
  expect(await isMailed(ids.payer)).toBe(false);
});

it('ends a yes when a customer without answers between the two is removed', async () => {
  const { node, ids, identify, link, subscribe, isMailed } = await open();
  await identify({}, { customerId: 'user' });
  await link(ids.payer, 'user');
  await subscribe('user', { unasked: ids.guest });
  await node.store.remove({ customerId: ids.payer }, anyCall);
  expect(await isMailed('user')).toBe(false);
});

it('needs no check after a removal, although the former partner has no profile', async () => {
  const { node, ids, identify, link, subscribe, isMailed } = await open();
  await identify({}, { customerId: 'user' });
  await link(ids.payer, 'user');
  await subscribe(ids.guest, { unasked: 'user' });
  const failure = new RingfoldError('UNAVAILABLE', 'the leader has changed');
  const check = vi
    .spyOn(node.features.people.profiles.reconciler, 'reconcile')
    .mockRejectedValueOnce(failure);
  await node.store.remove({ customerId: 'user' }, anyCall);
  expect(check).toHaveBeenCalledOnce();
  expect(await isMailed(ids.guest)).toBe(false);
});
