import { beforeEach, describe, expect, it } from 'vitest';
import { HurtStore, keysOf, verdictOf } from '../../../support/hurt-store.js';
import { anyCall } from '../../../support/open-node.js';
import { appendIdOf, aRemove, aWrite, valuesOf } from '../../../support/store-requests.js';

const ada = keysOf('ada');
const healthy = { healthy: true, findings: [], lost: {} };
/** In the order of their names. */
const valueRows = async () => (await hurt.rows(ada.slot.all('value'))).map(({ key }) => key);

let hurt: HurtStore;
beforeEach(async () => {
  hurt = new HurtStore();
  await put(1, 'cart', 'tea');
  await put(2, 'seen', 5, 3_600_000);
});

const put = (id: number, name: string, value: unknown, ttlMs = 0) =>
  hurt.use(({ store }) =>
    store.write(aWrite('ada', [{ name, value, ttlMs }], { appendId: appendIdOf(id) }), anyCall),
  );
const values = () => hurt.use(({ store }) => valuesOf(store, 'ada'));

describe('a recovery', () => {
  it('finds nothing wrong with values, whether they are there or not any more', async () => {
    expect(await hurt.look()).toMatchObject(healthy);
    await hurt.use(({ store }) => store.write(aWrite('ada', [{ name: 'cart' }]), anyCall));
    expect(await hurt.look()).toMatchObject(healthy);
    await hurt.use(({ store }) => store.remove(aRemove('ada'), anyCall));
    expect(await hurt.look()).toMatchObject(healthy);
  });

  it('tells of a value that is lost, and keeps the others', async () => {
    await hurt.lose((await valueRows())[0]!);
    const looked = await hurt.look();
    expect(verdictOf(looked)).toEqual({ healthy: false, lost: { values: 1 } });
    expect(looked.findings.map(({ what }) => what)).toContain('the value "cart" is lost');
    await hurt.accept();
    expect(await values()).toMatchObject({ seen: { value: 5 } });
    expect(Object.keys(await values())).toEqual(['seen']);
    // Its retry is no repeat any more.
    expect(await put(1, 'cart', 'tea')).toMatchObject({ repeated: false });
    expect(await hurt.look()).toMatchObject(healthy);
  });

  it('puts the row of the customer together from the values', async () => {
    const before = await values();
    await hurt.lose(ada.customer);
    expect(verdictOf(await hurt.look())).toEqual({ healthy: false, lost: {} });
    await hurt.accept();
    expect(await values()).toEqual(before);
    expect(await hurt.look()).toMatchObject(healthy);
  });

  it('remembers a customer that had only values, so that no late retry brings them back', async () => {
    await hurt.use(({ store }) => store.remove(aRemove('ada'), anyCall));
    await hurt.lose(ada.tombstone);
    expect(verdictOf(await hurt.look())).toEqual({ healthy: false, lost: { tombstones: 1 } });
    await hurt.accept();
    expect(await put(1, 'cart', 'tea')).toMatchObject({ repeated: true });
    expect(await values()).toEqual({});
  });
});
