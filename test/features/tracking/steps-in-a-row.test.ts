/** How many calls a message waits for one after another, and the races of the calls that start together. */
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { AttemptBudget } from '../../../src/core/retry-budget.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { digestKeys } from '../../../src/features/identity/aggregates.js';
import { Reporter } from '../../../src/features/reports/reporter.js';
import { SaleWriter } from '../../../src/features/reports/sale-writer.js';
import { WebhookReceiver } from '../../../src/features/webhooks/webhook-receiver.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall, silentLogger } from '../../support/open-node.js';
import { anIdentify, onDay } from '../../support/people.js';
import { trackerOn } from '../../support/tracker.js';
import { openFeatureNode } from '../feature-node.js';
import { shopifyOrder } from '../webhooks/connected-shop.js';

const KEY = { name: 'shop', digest: '', key: '', isBrowser: false, rate: 1000, createdAtMs: 0 };
const ACCOUNT = { shopify: '7' };
const CONTACT = { email: 'ada@example.com' };

/** Answers calls in rounds, as if each took the same time. */
class Rounds {
  count = 0;
  #open: { answers: Promise<unknown>[]; ended: Promise<unknown> } | undefined;

  async add<Result>(call: () => Result): Promise<Awaited<Result>> {
    this.#open ??= { answers: [], ended: this.#end() };
    const { answers, ended } = this.#open;
    const answer = Promise.resolve().then(call);
    answers.push(answer.catch(() => undefined));
    await ended;
    return await answer;
  }

  async #end(): Promise<void> {
    this.count++;
    await setImmediate();
    for (const answer of this.#open!.answers) await answer;
    this.#open = undefined;
  }
}

async function open() {
  const opened = await openFeatureNode(builtInModel);
  await opened.reader.services.hiddenIds.loadOrCreate(anyCall);
  return opened;
}

describe('the calls in a row of', () => {
  async function openCounted() {
    const { node, calls, owner, reader: people } = await open();
    const { ownCalls } = node;
    const { writeKeys: keys } = node.features;
    const rounds = new Rounds();
    owner.readCustomer = (...given) => rounds.add(() => node.readCustomer(...given));
    calls.append = (...given) => rounds.add(() => ownCalls.append(...given));
    calls.write = (...given) => rounds.add(() => ownCalls.write(...given));
    calls.find = (...given) => rounds.add(() => onceBuilt(async () => ownCalls.find(...given)));
    // The keys are read once a second, whatever the message.
    calls.get = (...given) =>
      given[0].aggregateType === digestKeys.type
        ? ownCalls.get(...given)
        : rounds.add(() => ownCalls.get(...given));
    const parts = { ...node.features.deliveryParts, calls, people };
    const reporter = new Reporter(parts, new SaleWriter(parts));
    const receiver = new WebhookReceiver({
      ...parts,
      reporter,
      keys,
      secrets: { of: async () => [] },
      logger: silentLogger,
    });
    await keys.createWriteKey({ ...KEY, webhook: { vendor: 'shopify' } }, anyCall);
    return {
      async track(...batch: object[]) {
        rounds.count = 0;
        expect((await trackerOn(node, { store: calls, people }).track(KEY, undefined, { batch })).size).toBe(
          0,
        );
        return rounds.count;
      },
      async deliver(id: number) {
        const [, topic, order] = shopifyOrder(id, CONTACT.email, { id: 7 }, { id });
        const body = Buffer.from(JSON.stringify({ ...order, billing_address: { name: 'Ada' }, phone: null }));
        const key = await keys.findWebhook(KEY.name);
        rounds.count = 0;
        expect(
          await receiver.store(key!, { headers: { 'x-shopify-topic': topic }, body }, { destroyed: false }),
        ).toBe('stored');
        return rounds.count;
      },
    };
  }

  it("a visitor's first log-in, the next one, and an order", async () => {
    const { track } = await openCounted();
    const timestamp = '2024-01-01T00:00:00Z';
    const logIn = { type: 'identify', userId: 'ada', anonymousId: 'phone', traits: CONTACT, timestamp };
    const properties = { orderId: 'A', total: 40, currency: 'EUR' };
    const order = { type: 'track', event: 'Order Completed', userId: 'ada', properties };
    await track({ type: 'page', anonymousId: 'phone' });
    expect([await track(logIn), await track(logIn), await track(order)]).toEqual([8, 5, 4]);
  });

  it("a new buyer's webhook, and the next one", async () => {
    const { deliver } = await openCounted();
    expect([await deliver(1), await deliver(2)]).toEqual([10, 17]);
  });
});

describe('a new account with a contact,', () => {
  /** Entries 0 and 1 are the two claims, and 2 and 3 begin the account and the contact's guest. */
  async function openWith(
    at: number,
    interfere: (opened: Awaited<ReturnType<typeof open>>) => Promise<unknown>,
  ) {
    const opened = await open();
    const { calls, node, reader } = opened;
    let count = 0;
    calls.append = async (...given) => {
      if (count++ === at) await interfere(opened);
      return await node.ownCalls.append(...given);
    };
    const request = anIdentify(ACCOUNT, { contact: CONTACT.email, occurredAtMs: 1 });
    return { ...opened, buy: () => reader.identify(request, anyCall) };
  }

  describe.each([0, 1, 2, 3])('if before entry %i', (at) => {
    it('the node dies, is linked by a retry', async () => {
      const { buy, person } = await openWith(at, () =>
        Promise.reject(new RingfoldError('UNAVAILABLE', 'died')),
      );
      await expect(buy()).rejects.toThrow('died');
      const { customerId } = await buy();
      expect((await person(CONTACT)).ids).toContain(customerId);
    });

    it('another call identifies both, is linked once', async () => {
      const { buy, person } = await openWith(at, ({ identify }) =>
        identify(ACCOUNT, { contact: CONTACT.email }),
      );
      const { customerId } = await buy();
      expect(await person(CONTACT)).toMatchObject({ ids: expect.arrayContaining([customerId]), links: [{}] });
    });

    it('it is removed, leaves neither a customer nor a claim', async () => {
      const { buy, person, reader } = await openWith(at, async ({ identify, removePerson }) =>
        removePerson((await identify(ACCOUNT)).customerId),
      );
      expect(await buy()).toMatchObject({ status: 'suppressed' });
      expect([(await person(ACCOUNT)).ids, (await person(CONTACT)).ids]).toEqual([[], []]);
      const lookup = reader.services.claims.lookUp({ kind: 'email', value: CONTACT.email }, anyCall);
      expect(await lookup.claim()).toBeUndefined();
    });

    it('it gets another address of its own, keeps no link to the contact', async () => {
      const { buy, reader } = await openWith(at, async ({ identify, append }) =>
        append((await identify(ACCOUNT)).customerId, onDay(2, 'email-changed', { email: 'bob@example.com' })),
      );
      const { customerId } = await buy();
      expect((await reader.services.identities.read(customerId, anyCall)).links).toEqual([]);
    });
  });
});

describe('an early read', () => {
  it('does not fail a call that does not need it', async () => {
    const { identify, reader, fail } = await open();
    const { customerId } = await identify({ ...ACCOUNT, email: 'bob@example.com' });
    const guest = await identify(CONTACT);
    fail('get', 'UNAVAILABLE', (request) => [CONTACT.email, guest.customerId].includes(request.customerId));
    const request = anIdentify(ACCOUNT, { contact: CONTACT.email });
    expect(await reader.identify(request, anyCall)).toMatchObject({ customerId });
  });

  it('that fails does not count as a miss', async () => {
    const { reader, fail } = await open();
    fail('get', 'UNAVAILABLE', ({ customerId }) => customerId === CONTACT.email);
    await expect(reader.identify(anIdentify(CONTACT), anyCall)).rejects.toThrow('get has failed');
  });

  it('serves neither other names nor a later attempt', async () => {
    const { identify, reader, removePerson } = await open();
    const { customerId } = await identify(CONTACT);
    const context = { ...anyCall, attempts: new AttemptBudget() };
    const request = anIdentify(CONTACT, { isPassive: true });
    reader.earlyReads.start(request, context);
    expect(await reader.identify(anIdentify(ACCOUNT), context)).toMatchObject({ status: 'created' });
    await removePerson(customerId);
    expect(await reader.identify(request, context)).toMatchObject({ status: 'suppressed' });
  });
});
