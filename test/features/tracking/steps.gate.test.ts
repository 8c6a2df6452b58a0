/** What tracking costs, and what happens between the writes for a new user. */
import { describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { digestKeys, identity } from '../../../src/features/identity/aggregates.js';
import { anyCall } from '../../support/open-node.js';
import { anIdentify, orderOnDay, SIGN_UP } from '../../support/people.js';
import { eventsOf } from '../../support/store-requests.js';
import { trackerOn } from '../../support/tracker.js';
import { openFeatureNode } from '../feature-node.js';

const KEY = { name: 'shop', digest: '', key: '', isBrowser: false, rate: 1000, createdAtMs: 0 };
const VIEW = { type: 'page', userId: 'ada', anonymousId: 'phone' };
const DEVICE = { anonymous: 'phone' };
const ADA = { customerId: 'ada', ...DEVICE };

const viewOn = (day: number) => ({ ...VIEW, timestamp: `2020-01-0${day}T00:00:00Z` });

async function open() {
  const opened = await openFeatureNode(builtInModel);
  const { node, calls, reader: people, owner } = opened;
  await people.services.hiddenIds.loadOrCreate(anyCall);
  let steps = { entries: 0, gets: 0 };
  const beforeEntry = new Map<number, () => Promise<unknown>>();
  calls.get = (request, context) => {
    if (request.aggregateType !== digestKeys.type) steps.gets++;
    return node.ownCalls.get(request, context);
  };
  owner.readCustomer = (wanted, context) => {
    steps.gets++;
    return node.readCustomer(wanted, context);
  };
  calls.append = async (request, context) => {
    await beforeEntry.get(steps.entries++)?.();
    return await node.ownCalls.append(request, context);
  };
  calls.write = (request, context) => {
    steps.entries++;
    return node.ownCalls.write(request, context);
  };
  const newTracker = () => trackerOn(node, { store: calls, people });
  return {
    ...opened,
    beforeEntry,
    newTracker,
    logIn: () => people.identify(anIdentify(ADA, { isPassive: true }), anyCall),
    halvesOf: async (id: string) => (await people.services.identities.read(id, anyCall)).links,
    async stepsOf(message: object, isBrowser = false, tracker = newTracker()) {
      steps = { entries: 0, gets: 0 };
      await tracker.track({ ...KEY, isBrowser }, undefined, { batch: [message] });
      return steps;
    },
  };
}

describe('the steps of', () => {
  it('a new user, and a returning one', async () => {
    const { stepsOf } = await open();
    expect(await stepsOf(VIEW)).toEqual({ entries: 4, gets: 4 });
    expect(await stepsOf(VIEW)).toEqual({ entries: 1, gets: 4 });
  });

  it('a new visitor', async () => {
    const { stepsOf } = await open();
    expect(await stepsOf({ type: 'page', anonymousId: 'phone' }, true)).toEqual({ entries: 3, gets: 2 });
  });

  it("a user's next page view in a browser", async () => {
    const { stepsOf, newTracker } = await open();
    const tracker = newTracker();
    await stepsOf(VIEW, true, tracker);
    expect(await stepsOf({ ...VIEW, messageId: 'next' }, true, tracker)).toEqual({ entries: 1, gets: 2 });
  });

  it('a delayed page view, unless it is older than the one that has identified its sender', async () => {
    const { stepsOf, newTracker } = await open();
    const tracker = newTracker();
    await stepsOf(viewOn(2), false, tracker);
    expect(await stepsOf(viewOn(3), false, tracker)).toEqual({ entries: 1, gets: 0 });
    expect(await stepsOf(viewOn(1), false, tracker)).toEqual({ entries: 1, gets: 4 });
  });

  it("a user's next page view on another user's device", async () => {
    const { stepsOf, newTracker, identify } = await open();
    const tracker = newTracker();
    await identify({ ...DEVICE, customerId: 'bob' });
    await stepsOf(VIEW, false, tracker);
    expect(await stepsOf(VIEW, false, tracker)).toEqual({ entries: 1, gets: 7 });
  });

  it.each(['null', 'phone'])(
    "a user's next page view on the junk or blocked device '%s'",
    async (anonymousId) => {
      const { stepsOf, newTracker, change } = await open();
      const tracker = newTracker();
      await change('block', DEVICE);
      await stepsOf({ ...VIEW, anonymousId }, false, tracker);
      expect(await stepsOf({ ...VIEW, anonymousId }, false, tracker)).toEqual({ entries: 1, gets: 0 });
    },
  );

  it("a server's identify", async () => {
    const { stepsOf } = await open();
    const message = {
      ...VIEW,
      type: 'identify',
      timestamp: '2024-01-01T00:00:00Z',
      traits: { email: 'ada@example.com' },
    };
    await stepsOf(VIEW);
    await stepsOf(message);
    expect(await stepsOf(message)).toEqual({ entries: 1, gets: 10 });
  });
});

describe.each([0, 1, 2])('before entry %i for a new user and device,', (at) => {
  it('the node dies, and a retry links them', async () => {
    const { beforeEntry, logIn, person, halvesOf } = await open();
    beforeEntry.set(at, () => Promise.reject(new RingfoldError('UNAVAILABLE', 'the node has died')));
    await expect(logIn()).rejects.toThrow('died');
    const { linked } = await logIn();
    expect((await person(DEVICE)).ids).toEqual(['ada', ...linked]);
    expect(await halvesOf('ada')).toHaveLength(1);
  });

  it.each([[DEVICE], [ADA]])('another call identifies %o, and they are linked once', async (ids) => {
    const { beforeEntry, logIn, identify, person, halvesOf } = await open();
    beforeEntry.set(at, () => identify(ids));
    await logIn();
    expect((await person(DEVICE)).personId).toBe('ada');
    expect(await halvesOf('ada')).toHaveLength(1);
  });

  it('another user takes the device, and keeps it', async () => {
    const { beforeEntry, logIn, identify, person, halvesOf } = await open();
    beforeEntry.set(at, () => identify({ ...ADA, customerId: 'bob' }));
    expect(await logIn()).toMatchObject({ linked: [], refusals: [{ reason: 'shared-device' }] });
    expect((await person(DEVICE)).personId).toBe('bob');
    expect(await halvesOf('ada')).toEqual([]);
  });

  it('the device is blocked, and stays free', async () => {
    const { beforeEntry, logIn, change, person, halvesOf } = await open();
    beforeEntry.set(at, () => change('block', DEVICE));
    expect(await logIn()).toMatchObject({ linked: [], refusals: [{ reason: 'blocked' }] });
    expect((await person(DEVICE)).ids).toEqual([]);
    expect(await halvesOf('ada')).toEqual([]);
  });

  it('the user is removed, and neither is left', async () => {
    const { beforeEntry, logIn, append, removePerson, person, people } = await open();
    beforeEntry.set(at, () => append('ada', orderOnDay(1, 'A', 100)).then(() => removePerson('ada')));
    expect(await logIn()).toMatchObject({ status: 'suppressed' });
    expect((await person('ada')).ids).toEqual([]);
    expect(
      await people.services.claims.lookUp({ kind: 'anonymous', value: 'phone' }, anyCall).claim(),
    ).toBeUndefined();
  });
});

describe.each([0, 1, 2])('before entry %i for a new user with an address and a known device,', (at) => {
  const ADDRESS = { email: 'ada@example.com' };

  async function visit() {
    const opened = await open();
    await opened.identify(DEVICE);
    const request = anIdentify({ ...ADA, ...ADDRESS }, { isPassive: true });
    return { ...opened, logIn: () => opened.reader.identify(request, anyCall) };
  }

  async function crash() {
    const opened = await visit();
    opened.beforeEntry.set(at, () => Promise.reject(new RingfoldError('UNAVAILABLE', 'the node has died')));
    await expect(opened.logIn()).rejects.toThrow('died');
    return opened;
  }

  it('the node dies, and a retry finishes the claim and the link', async () => {
    const { logIn, person, halvesOf } = await crash();
    const { linked } = await logIn();
    expect((await person(ADDRESS)).ids).toEqual(['ada', ...linked]);
    expect(await halvesOf('ada')).toHaveLength(1);
  });

  it('the node dies, and the claim does not bring the user back after a removal', async () => {
    const { append, removePerson, identify, person } = await crash();
    await append('ada', orderOnDay(1, 'A', 100));
    await removePerson('ada');
    await identify({ ...ADDRESS, customerId: 'bob' }, SIGN_UP);
    expect([(await person('ada')).ids, (await person(ADDRESS)).ids]).toEqual([[], ['bob']]);
  });

  it.each([[ADDRESS], [ADA], [{ ...ADA, ...ADDRESS }]])('another call identifies %o', async (ids) => {
    const { beforeEntry, logIn, identify, person } = await visit();
    beforeEntry.set(at, () => identify(ids));
    expect(await logIn()).toMatchObject({ customerId: 'ada', refusals: [] });
    expect((await person(ADDRESS)).ids).toContain('ada');
    expect((await person(DEVICE)).ids).toEqual((await person(ADDRESS)).ids);
  });

  it('another user takes the device, and keeps it', async () => {
    const { beforeEntry, logIn, identify, person, halvesOf } = await visit();
    beforeEntry.set(at, () => identify({ ...ADA, customerId: 'bob' }));
    expect(await logIn()).toMatchObject({ linked: [], refusals: [{ reason: 'shared-device' }] });
    expect([(await person(DEVICE)).personId, (await person(ADDRESS)).ids]).toEqual(['bob', ['ada']]);
    expect(await halvesOf('ada')).toEqual([]);
  });

  it('the user is removed, and no claim names her', async () => {
    const { beforeEntry, logIn, append, removePerson, person, people } = await visit();
    beforeEntry.set(at, () => append('ada', orderOnDay(1, 'A', 100)).then(() => removePerson('ada')));
    expect(await logIn()).toMatchObject({ status: 'suppressed' });
    expect((await person('ada')).ids).toEqual([]);
    expect(
      await people.services.claims.lookUp({ kind: 'email', value: ADDRESS.email }, anyCall).claim(),
    ).toBeUndefined();
  });
});

describe('a delayed page view of a cached sender stays out', () => {
  it('after the person was removed and has returned', async () => {
    const { stepsOf, newTracker, node, clock, removePerson, identify } = await open();
    const tracker = newTracker();
    await stepsOf(viewOn(1), false, tracker);
    await removePerson('ada');
    clock.jump(1000);
    await identify(ADA, SIGN_UP);
    await stepsOf({ ...VIEW, messageId: 'new' });
    await stepsOf(viewOn(2), false, tracker);
    expect(await eventsOf(node.store, 'ada', { aggregateType: 'activity' })).toHaveLength(1);
  });

  it("after a guest's device was unlinked and removed", async () => {
    const { stepsOf, newTracker, person, unlink, removePerson, clock } = await open();
    const tracker = newTracker();
    const view = { ...VIEW, userId: undefined, context: { traits: { email: 'guest@example.com' } } };
    await stepsOf(view, false, tracker);
    const [guestId, deviceId] = (await person(DEVICE)).ids;
    const timestamp = new Date(clock.nowMs() + 1000).toISOString();
    clock.jump(2000);
    await unlink(guestId!, deviceId!);
    await removePerson(deviceId!);
    expect((await stepsOf({ ...view, timestamp }, false, tracker)).entries).toBe(0);
  });

  it("after the owner of a guest's device was removed", async () => {
    const { stepsOf, newTracker, removePerson, clock } = await open();
    const tracker = newTracker();
    const guest = { userId: undefined, context: { traits: { email: 'guest@example.com' } } };
    await stepsOf(VIEW);
    await stepsOf({ ...viewOn(1), ...guest }, false, tracker);
    const timestamp = new Date(clock.nowMs() + 1000).toISOString();
    clock.jump(2000);
    await removePerson('ada');
    for (const view of [{ ...VIEW, timestamp }, viewOn(2)])
      expect((await stepsOf({ ...view, ...guest }, false, tracker)).entries).toBe(0);
  });
});

describe("a user's next page view links a removed person's device that is in use again,", () => {
  async function removeOwner(earlierView?: object) {
    const opened = await open();
    await opened.identify({ ...DEVICE, customerId: 'bob' });
    const tracker = opened.newTracker();
    const track = (message: object) => opened.stepsOf(message, false, tracker);
    if (earlierView !== undefined) await track(earlierView);
    await opened.removePerson('bob');
    opened.clock.jump(1000);
    return { ...opened, track };
  }

  it('after a view while the device had its owner', async () => {
    const { identify, track, person } = await removeOwner(VIEW);
    await identify(DEVICE, SIGN_UP);
    await track(VIEW);
    expect((await person(DEVICE)).personId).toBe('ada');
  });

  it('after a view from before the removal', async () => {
    const { identify, track, person } = await removeOwner();
    await identify(DEVICE, SIGN_UP);
    await track(viewOn(1));
    expect((await person('ada')).ids).toEqual(['ada']);
    await track(VIEW);
    expect((await person(DEVICE)).personId).toBe('ada');
    expect(await track(VIEW)).toEqual({ entries: 1, gets: 0 });
  });

  it('after a view that has left the device free', async () => {
    const { identify, track, person } = await removeOwner();
    await track(VIEW);
    expect((await person(DEVICE)).ids).toEqual([]);
    await identify(DEVICE, SIGN_UP);
    await track(VIEW);
    expect((await person(DEVICE)).personId).toBe('ada');
  });
});

it('a call that completes the claim second finds the linked device', async () => {
  const { beforeEntry, logIn, people } = await open();
  let visit: Promise<unknown> | undefined;
  beforeEntry.set(
    2,
    () =>
      new Promise<void>((resume) => {
        beforeEntry.set(3, () => {
          resume();
          return loggedIn;
        });
        visit = people.identify(anIdentify(DEVICE), anyCall);
      }),
  );
  const loggedIn = logIn();
  const { linked } = await loggedIn;
  expect(await visit).toMatchObject({ customerId: linked[0] });
});

it('a second log-in that loses the race for the device leaves the link of the first', async () => {
  const { beforeEntry, identify, reader, person } = await open();
  await identify(DEVICE);
  const logIn = () => reader.identify(anIdentify(ADA, { isPassive: true }), anyCall);
  let second: Promise<unknown> | undefined;
  // Entries 1 and 3 are the device's halves of the two calls.
  beforeEntry.set(
    1,
    () =>
      new Promise<void>((resume) => {
        beforeEntry.set(3, () => {
          resume();
          return first;
        });
        second = logIn().catch(() => undefined);
      }),
  );
  // If the second call withdrew its half, it would die here before it could link them again.
  beforeEntry.set(6, () => Promise.reject(new RingfoldError('UNAVAILABLE', 'the node has died')));
  const first = logIn();
  const { linked } = await first;
  await second;
  expect((await person(DEVICE)).ids).toEqual(['ada', linked[0]]);
});

describe('the claim of a crashed log-in, whose user is removed before her first event,', () => {
  const address = { email: 'ada@example.com' };
  const COMPLETION = 2;

  async function crash() {
    const opened = await open();
    const { beforeEntry, reader, people } = opened;
    beforeEntry.set(1, () => Promise.reject(new RingfoldError('UNAVAILABLE', 'the node has died')));
    const logIn = reader.identify(anIdentify({ customerId: 'ada', ...address }), anyCall);
    await expect(logIn).rejects.toThrow('died');
    const removal = { customerId: 'ada', expectedCustomerIds: ['ada'], expectedIdentifiers: 0 };
    return {
      ...opened,
      remove: () => people.removePerson(removal, anyCall),
      visitAsGuest: () => reader.identify(anIdentify(address), anyCall),
      async identityEvents() {
        const events: unknown[] = [];
        for await (const { data } of people.services.streams.events('ada', identity, anyCall))
          events.push(data);
        return events;
      },
    };
  }

  it('does not begin her afterwards', async () => {
    const { remove, identify, person } = await crash();
    await remove();
    await identify({ ...address, customerId: 'bob' });
    expect([(await person('ada')).ids, (await person(address)).ids]).toEqual([[], ['bob']]);
  });

  it('is taken back if the removal comes just before its completion', async () => {
    const { beforeEntry, remove, visitAsGuest, person, identityEvents } = await crash();
    beforeEntry.set(COMPLETION, remove);
    const { customerId } = await visitAsGuest();
    expect([(await person('ada')).ids, (await person(address)).ids]).toEqual([[], [customerId]]);
    expect(await identityEvents()).toEqual([]);
  });

  it.each(['identified', 'ordered'])('leaves no address with her if she has %s since', async (how) => {
    const { beforeEntry, remove, identify, append, visitAsGuest, person, identityEvents } = await crash();
    beforeEntry.set(COMPLETION, async () => {
      await remove();
      await (how === 'ordered'
        ? append('ada', orderOnDay(10_000, 'A', 100))
        : identify({ customerId: 'ada' }, SIGN_UP));
    });
    const { customerId } = await visitAsGuest();
    expect([(await person('ada')).ids, (await person(address)).ids]).toEqual([['ada'], [customerId]]);
    expect(JSON.stringify(await identityEvents())).not.toContain(address.email);
  });
});

it('a user with events is not new, and keeps its age', async () => {
  const { append, logIn, people } = await open();
  await append('ada', orderOnDay(10_000, 'A', 100));
  expect(await logIn()).toMatchObject({ status: 'found', linked: [expect.any(String)] });
  expect((await people.services.identities.read('ada', anyCall)).sinceMs).toBe(10_000 * 86_400_000);
});
