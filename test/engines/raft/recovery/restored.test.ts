import { beforeEach, describe, expect, it } from 'vitest';
import { sha256Digest } from '../../../../src/adapters/sha256-digest.js';
import type { CustomerHistory, RemovedAppend } from '../../../../src/core/customer-store.js';
import { aHistory, aRemoval, aStoredEvent } from '../../../support/histories.js';
import { HurtStore, keysOf, verdictOf } from '../../../support/hurt-store.js';
import { anyCall } from '../../../support/open-node.js';
import { anAppend, anOrder, appendIdOf, eventsOf } from '../../../support/store-requests.js';

const CUSTOMER = 'ada';

let hurt: HurtStore;
beforeEach(() => {
  hurt = new HurtStore();
});

function aRemovedAppend(number: number, revision: number): RemovedAppend {
  const requestDigest = Buffer.alloc(16, number);
  return { appendId: appendIdOf(number), firstRevision: revision, lastRevision: revision, requestDigest };
}

const restore = (...pieces: Partial<CustomerHistory>[]) =>
  hurt.use(async (node) => {
    for (const piece of pieces) await node.store.restore(aHistory(CUSTOMER, piece), anyCall);
  });

const removed = {
  removals: [aRemoval(CUSTOMER, 1)],
  removedAppends: [aRemovedAppend(1, 0), aRemovedAppend(2, 1)],
};

describe('a store with restored histories is healthy', () => {
  it.each<[string, Partial<CustomerHistory>[]]>([
    ['that begin later than at revision 0', [{ events: [aStoredEvent(CUSTOMER, 5, 1)] }]],
    ['of removed customers', [removed]],
    ['of removed customers, in pieces', [removed, { removedAppends: [aRemovedAppend(3, 1)] }]],
    ['of customers that came back', [removed, { events: [aStoredEvent(CUSTOMER, 2, 3)] }]],
  ])('%s', async (_, pieces) => {
    await restore(...pieces);
    expect(verdictOf(await hurt.look())).toEqual({ healthy: true, lost: {} });
  });

  it('of customers that were removed elsewhere and live here', async () => {
    await hurt.use((node) => node.store.append(anAppend(CUSTOMER, [anOrder('own')]), anyCall));
    await restore(removed);
    expect(verdictOf(await hurt.look())).toEqual({ healthy: true, lost: {} });
  });

  it.each([
    ['', []],
    [' after a removal here', ['earlier']],
  ])('of somebody known by digest only, whose first append%s came at the same time', async (_, earlier) => {
    const customerDigest = sha256Digest(Buffer.from(`\0${CUSTOMER}`));
    const nameless = aHistory(CUSTOMER, { ...removed, customerId: '', customerDigest });
    await hurt.use(async (node) => {
      for (const order of earlier) await node.store.append(anAppend(CUSTOMER, [anOrder(order)]), anyCall);
      await node.store.remove({ customerId: CUSTOMER }, anyCall);
      const restored = node.store.restore(nameless, anyCall);
      await node.store.append(anAppend(CUSTOMER, [anOrder('own')]), anyCall);
      await restored;
    });
    const { healthy, findings } = await hurt.look();
    expect({ healthy, findings }).toEqual({ healthy: true, findings: [] });
  });
});

it('keeps late repeats of restored removals out after a recovery as well', async () => {
  await restore(removed);
  await hurt.lose(await anyCommitOfAnother());
  await hurt.accept();
  await hurt.use(async (node) => {
    const late = anAppend(CUSTOMER, [anOrder('1')], { appendId: appendIdOf(1) });
    // Its digest is that of other events, which only a row that is there can tell.
    await expect(node.store.append(late, anyCall)).rejects.toMatchObject({ code: 'APPEND_ID_REUSED' });
    expect(await eventsOf(node.store, CUSTOMER)).toEqual([]);
  });
});

/** Of a customer whose loss makes the store one to be recovered. */
async function anyCommitOfAnother(): Promise<Uint8Array> {
  await hurt.use((node) => node.store.append(anAppend('bob', [anOrder('1')]), anyCall));
  return keysOf('bob').commit(0);
}
