import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Client, type ConsumeOptions, type Consumer, connect } from '../../../src/client/index.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { RunningNode } from '../../../src/embedded.js';
import type { Consumers } from '../../../src/service/consumers/consumers.js';
import { onNodeOpened } from '../../support/opened-nodes.js';
import { startRealNode } from '../../support/real-node.js';

let node: RunningNode;
let client: Client;
beforeAll(async () => {
  node = await startRealNode({ partitions: 4 });
  client = connect({ address: node.address });
});
afterAll(async () => {
  await client.close();
  await node.stop();
});

const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const tagsOf = async (customerId: string) => {
  const found = await client.get<{ tags: string[] }>(customerId);
  return found.status === 'found' ? found.state.tags : [];
};

/** Resolves when the handler was called for so many events; with all that it was called for. */
function gatherer(count: number) {
  const seen: string[] = [];
  let enough = () => {};
  const all = new Promise<string[]>((resolve) => {
    enough = () => resolve(seen);
  });
  const note = (text: string) => {
    seen.push(text);
    if (seen.length === count) enough();
  };
  return { note, all, seen };
}

const closing = <Kind extends Consumer>(consumer: Kind): Kind => {
  onTestFinished(() => consumer.close());
  return consumer;
};

describe('client.consume', () => {
  it('shares events among processes, and gives each customer’s one after the other', async () => {
    const { note, all } = gatherer(60);
    const busy = new Set<string>();
    const consumers = [0, 1, 2].map((process) =>
      closing(
        client.consume('shared', { concurrency: 2 }, async ({ customerId, revision }) => {
          expect(busy.has(customerId)).toBe(false);
          busy.add(customerId);
          await new Promise((resolve) => setTimeout(resolve, 1));
          busy.delete(customerId);
          note(`${customerId} ${revision} ${process}`);
        }),
      ),
    );
    for (let revision = 0; revision < 6; revision++)
      for (let customer = 0; customer < 10; customer++)
        await client.append(`shared-${customer}`, tagged(`t${revision}`));
    const seen = (await all).map((text) => text.split(' '));
    for (let customer = 0; customer < 10; customer++) {
      const own = seen.filter(([customerId]) => customerId === `shared-${customer}`);
      expect(own.map(([, revision]) => revision)).toEqual(['0', '1', '2', '3', '4', '5']);
    }
    expect(new Set(seen.map(([, , process]) => process)).size).toBeGreaterThan(1);
    await Promise.all(consumers.map((consumer) => consumer.close()));
  });

  it('appends what a handler returns once, though it fails and is attempted again', async () => {
    const { note, all } = gatherer(2);
    const consumer = client.consume(
      'thanks',
      { retryMs: 10 },
      async ({ customerId, data }, { attempt, state }) => {
        if (!customerId.startsWith('buyer')) return;
        if (attempt < 3) throw new Error('not yet');
        const { tag } = data as { tag: string };
        note(`${tag} ${state}`);
        return { state: tag, append: [{ customerId: 'friend', events: tagged(`from-${tag}`) }] };
      },
    );
    await client.append('buyer', tagged('one'));
    await client.append('buyer', tagged('two'));
    expect(await all).toEqual(['one undefined', 'two one']);
    await consumer.close();
    await expect.poll(() => tagsOf('friend')).toEqual(['from-one', 'from-two']);
    // None passes for an id that begins with its time.
    for await (const { appendId } of client.read('friend')) expect(appendId[14]).toBe('8');
  });

  it('goes on with other customers while one waits, and with that one when an operator says so', async () => {
    const { note, seen } = gatherer(0);
    const failed: string[] = [];
    const options = {
      retryMs: 3_600_000,
      retryMsMax: 3_600_000,
      onError: (error: Error) => void failed.push(error.message),
    };
    let isBroken = true;
    const consumer = closing(
      client.consume('mail', options, ({ customerId, data }) => {
        const { tag } = data as { tag: string };
        if (!customerId.startsWith('mailed')) return;
        if (tag === 'bad' && isBroken) throw new Error('no such address');
        note(`${customerId} ${tag}`);
      }),
    );
    for (const tag of ['bad', 'after']) await client.append('mailed-ana', tagged(tag));
    await client.append('mailed-bob', tagged('good'));
    await expect.poll(() => [...seen, ...failed]).toEqual(['mailed-bob good', 'no such address']);
    const mail = async () => (await client.consumers.list()).find(({ name }) => name === 'mail');
    expect(await mail()).toMatchObject({
      processes: 1,
      waiting: 1,
      parked: 0,
      events: [{ customerId: 'mailed-ana', revision: 0n, attempts: 1, message: 'no such address' }],
    });
    isBroken = false;
    expect(await client.consumers.retry('mail', { customerId: 'nobody' })).toBe(0);
    expect(await client.consumers.retry('mail')).toBe(1);
    await expect.poll(() => seen).toEqual(['mailed-bob good', 'mailed-ana bad', 'mailed-ana after']);
    await client.append('mailed-ana', tagged('later'));
    await expect.poll(() => seen.at(-1)).toBe('mailed-ana later');
    expect(await mail()).toMatchObject({ waiting: 0, events: [] });
    await consumer.close();
  });

  it('parks an event after some attempts, and gives it up when told to', async () => {
    const attempts: number[] = [];
    const { note, all } = gatherer(1);
    const options = { onFailure: 'park', attempts: 2, retryMs: 5 } as const;
    closing(
      client.consume('stock', options, ({ customerId, data }, { attempt }) => {
        if (customerId !== 'parked') return;
        if ((data as { tag: string }).tag === 'good') return note('good');
        attempts.push(attempt);
        throw new Error('sold out');
      }),
    );
    await client.append('parked', tagged('bad'));
    await client.append('parked', tagged('good'));
    expect(await all).toEqual(['good']);
    expect(attempts).toEqual([1, 2]);
    const stock = async () => (await client.consumers.list()).find(({ name }) => name === 'stock');
    expect(await stock()).toMatchObject({ waiting: 0, parked: 1, events: [{ isParked: true, attempts: 2 }] });
    expect(await client.consumers.retry('stock')).toBe(1);
    await expect.poll(() => attempts).toEqual([1, 2, 3]);
    await expect.poll(stock).toMatchObject({ parked: 1, events: [{ attempts: 3 }] });
    expect(await client.consumers.skip('stock', { customerId: 'parked' })).toBe(1);
    expect(await stock()).toMatchObject({ waiting: 0, parked: 0 });
  });

  it('calls later, unless that is not wanted any more', async () => {
    const { note, all, seen } = gatherer(1);
    closing(
      client.consume(
        'carts',
        {
          onTimer: ({ customerId, name, data }, { state }) => note(`${customerId} ${name} ${data} ${state}`),
        },
        ({ customerId, data }) => {
          if (!customerId.startsWith('cart')) return;
          const { tag } = data as { tag: string };
          if (tag === 'bought') return { cancel: ['left'] };
          return { state: tag, later: [{ name: 'left', afterMs: tag === 'soon' ? 50 : 400, data: 7 }] };
        },
      ),
    );
    await client.append('cart-bob', tagged('late'));
    await client.append('cart-bob', tagged('bought'));
    await client.append('cart-ana', tagged('late'));
    await client.append('cart-ana', tagged('soon'));
    expect(await all).toEqual(['cart-ana left 7 soon']);
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect(seen).toEqual(['cart-ana left 7 soon']);
  });

  it('refuses what the model refuses, and chains without an end', async () => {
    const failures: string[] = [];
    const onError = (error: Error) => void failures.push(error.message);
    const options = { onError, onFailure: 'park', attempts: 1 } as const;
    closing(
      client.consume('wrong', options, ({ customerId }) => {
        if (customerId === 'wrong') return { append: [{ customerId, events: { type: 'tagged', data: 5 } }] };
        return customerId === 'loop' ? { append: [{ customerId, events: tagged('again') }] } : undefined;
      }),
    );
    await client.append('wrong', tagged('first'));
    await expect.poll(() => failures).toHaveLength(1);
    expect(failures[0]).toMatch(/event 'tagged' is not valid/);
    await client.append('loop', tagged('first'));
    await expect.poll(() => failures).toHaveLength(2);
    expect(failures[1]).toMatch(/chain of 16 consumers.*wrong, wrong/);
  });

  it('finishes events without effects in the call for the next ones, or apart if that fails', async () => {
    let consumers!: Consumers;
    onNodeOpened((opened) => {
      consumers = opened.consumers;
    });
    await using own = await startRealNode({ partitions: 4 });
    await using client = connect({ address: own.address });
    const take = consumers.takeEvents.bind(consumers);
    let calls = 0;
    const finish = vi.spyOn(consumers, 'finishEvents');
    vi.spyOn(consumers, 'takeEvents').mockImplementation(async (request, context) => {
      if (request.doneIds.length > 0 && ++calls === 1) throw new RingfoldError('UNAVAILABLE', 'lost');
      return await take(request, context);
    });
    const { note, all } = gatherer(4);
    await using _plain = client.consume('plain', ({ revision }) => note(`${revision}`));
    await client.append('plain', ['a', 'b', 'c', 'd'].map(tagged));
    expect(await all).toEqual(['0', '1', '2', '3']);
    expect(finish).toHaveBeenCalledOnce();
  });

  it('ends an attempt that takes too long', async () => {
    const { note, all } = gatherer(2);
    closing(
      client.consume('slow', { timeoutMs: 50, retryMs: 5 }, async ({ customerId }, { attempt, signal }) => {
        if (customerId !== 'slow') return;
        if (attempt === 2) return note('done');
        signal.addEventListener('abort', () => note(String(signal.reason.message)));
        await new Promise(() => undefined);
      }),
    );
    await client.append('slow', tagged('first'));
    expect(await all).toEqual(['the handler has taken longer than 50 ms', 'done']);
  });

  it('is forgotten only when no process runs, and then begins anew', async () => {
    const first = client.consume('one', { eventTypes: ['tagged'] }, () => undefined);
    await expect
      .poll(async () => (await client.consumers.list()).some(({ name }) => name === 'one'))
      .toBe(true);
    await expect(client.consumers.forget('one')).rejects.toThrow(/in use by 1 process/);
    await first.close();
    await client.consumers.forget('one');
    const again = client.consume('one', () => undefined);
    await expect
      .poll(async () => (await client.consumers.list()).find(({ name }) => name === 'one'))
      .toMatchObject({
        eventTypes: [],
      });
    await again.close();
  });

  it('is refused with a misspelt event type, and accepted once that is corrected', async () => {
    await expect(client.consume('typo', { eventTypes: ['taged'] }, () => undefined).closed).rejects.toThrow(
      "Did you mean 'tagged'?",
    );
    const { note, all } = gatherer(1);
    closing(
      client.consume(
        'typo',
        { eventTypes: ['tagged'] },
        ({ customerId }) => customerId === 'typo' && note('seen'),
      ),
    );
    await client.append('typo', tagged('first'));
    expect(await all).toEqual(['seen']);
  });

  it('warns of failed attempts once if there is no onError', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    const { note, all } = gatherer(1);
    closing(
      client.consume('loud', { retryMs: 1 }, ({ customerId }, { attempt }) => {
        if (customerId !== 'loud') return;
        if (attempt < 3) throw new Error('no paper');
        note('done');
      }),
    );
    await client.append('loud', tagged('first'));
    await all;
    expect(warn.mock.calls).toMatchObject([
      [expect.stringContaining("'loud'"), { detail: expect.stringMatching(/no paper\n +at /) }],
    ]);
  });

  it('begins where it is told to, and goes on from there', async () => {
    await client.append('begin', tagged('before'));
    const take = async (options: ConsumeOptions, count: number) => {
      const { note, all } = gatherer(count);
      const consumer = client.consume('begin', options, ({ customerId, data }) => {
        if (customerId === 'begin') note((data as { tag: string }).tag);
      });
      const seen = await all;
      await consumer.close();
      return seen;
    };
    expect(await take({ from: 'beginning' }, 1)).toEqual(['before']);
    await client.append('begin', tagged('meanwhile'));
    expect(await take({ from: 'now' }, 1)).toEqual(['meanwhile']);
  });

  it.each([
    [{ concurrency: 0 }, /concurrency must be a whole number from 1 to 1000/],
    [{ aggregates: [] }, /aggregates is empty/],
    [{ eventType: 'tagged' }, /eventType/],
    [{ onFailure: 'ignore' }, /onFailure/],
  ])('refuses %j', (options, message) => {
    expect(() => client.consume('bad', options as ConsumeOptions, () => undefined)).toThrow(message);
    expect(() => client.consume('bad name', {}, () => undefined)).toThrow(/characters/);
  });
});
