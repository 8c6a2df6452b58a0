import { beforeEach, expect, it } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import { NO_BYTES, parseJsonBytes } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import {
  type LatestEvents,
  type LatestRequest,
  type LatestSource,
  latestEvents,
} from '../../src/service/subscribe/latest-events.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, aRemove, aSubscription } from '../support/store-requests.js';
import { type Database, newDatabase, openNode } from './engine.js';
import { SteppedClock } from './stepped-clock.js';

/** More than the first round reads of one partition. */
const BUSY_APPENDS = 20;

let database: Database;
let clock: SteppedClock;
let node: RingfoldNode;
beforeEach(async () => {
  database = newDatabase();
  clock = new SteppedClock(1_700_000_000_000);
  node = await openNode({ database, clock });
  return () => node.close();
});

async function note(customerId: string, ...texts: string[]): Promise<void> {
  clock.jump(1);
  const events = texts.map((text) => anEvent('note-added', { text }));
  await node.store.append(anAppend(customerId, events), anyCall);
}
const redact = (customerId: string) =>
  node.store.redact(
    { customerId, aggregateType: 'customer', revision: 0, path: ['text'], replacement: NO_BYTES },
    anyCall,
  );
const busyTexts = Array.from({ length: BUSY_APPENDS }, (_, at) => `busy ${at}`);
const keepBusy = () => Promise.all(busyTexts.map((text) => note('busy', text)));
const textOf = ({ data }: { data: Uint8Array }) => parseJsonBytes<{ text: string }>(data).text;
const textsOf = ({ events }: LatestEvents) => events.map(textOf);

function latest(more: Partial<LatestRequest> = {}, source: LatestSource = node.store) {
  const request = { aggregateTypes: [], eventTypes: [], matches: () => true, limit: 5, sizeBytesMax: 1e6 };
  return latestEvents(source, clock, { ...request, ...more }, anyCall);
}

async function textsAfter({ checkpoint }: LatestEvents): Promise<string[]> {
  const texts: string[] = [];
  const request = aSubscription({ start: { kind: 'checkpoint', checkpoint } });
  for await (const { events, caughtUp } of node.store.subscribe(request, anyCall)) {
    texts.push(...events.map(({ event }) => textOf(event)));
    if (caughtUp) break;
  }
  return texts;
}

it('lists the newest events of all partitions, also after a restart, and a feed goes on from there', async () => {
  expect(await latest()).toMatchObject({ events: [], isComplete: true });
  for (const id of 'abcdefgh') await note(id, id);
  await note('a', 'first', 'second');
  await node.close();
  node = await openNode({ database, clock });
  const found = await latest();
  expect([textsOf(found), found.isComplete]).toEqual([['second', 'first', 'h', 'g', 'f'], true]);
  await note('b', 'later');
  expect(await textsAfter(found)).toEqual(['later']);
  expect(textsOf(await latest({ sizeBytesMax: 20 }))).toEqual(['later', 'second']);
});

it('reads further back only if it must, and says when its time has run out', async () => {
  await note('busy', 'rare');
  await keepBusy();
  const rare: Partial<LatestRequest> = { matches: (event) => textOf(event) === 'rare' };
  const found = await latest(rare);
  expect([textsOf(found), found.isComplete]).toEqual([['rare'], true]);

  const withOneRound = (): LatestSource => {
    let rounds = 0;
    return {
      subscribe(request, context) {
        if (request.start.kind !== 'now' && ++rounds > 1)
          throw new RingfoldError('DEADLINE_EXCEEDED', 'late');
        return node.store.subscribe(request, context);
      },
    };
  };
  expect(await latest({}, withOneRound())).toMatchObject({ events: { length: 5 }, isComplete: true });
  const sample = await latest(rare, withOneRound());
  expect(sample).toMatchObject({ events: [], isComplete: false });
  await note('ana', 'later');
  expect(await textsAfter(sample)).toEqual(['later']);
});

it('keeps what a round has found in the partitions that it has finished in time', async () => {
  const ids = [...'abcdefghijklmnop'];
  for (const id of ids) await note(id, id);
  const finished: string[] = [];
  const source: LatestSource = {
    async *subscribe(request, context) {
      for await (const step of node.store.subscribe(request, context)) {
        if (finished.length >= ids.length / 2) throw new RingfoldError('DEADLINE_EXCEEDED', 'late');
        finished.push(...step.events.map(({ event }) => textOf(event)));
        yield step;
      }
    },
  };
  const sample = await latest({ limit: ids.length }, source);
  expect(sample.isComplete).toBe(false);
  expect(sample.events.length).toBeGreaterThan(0);
  expect(textsOf(sample)).toEqual(ids.filter((id) => textsOf(sample).includes(id)).reverse());
  for (const id of ids) await note(id, 'later');
  expect(await textsAfter(sample)).toEqual(ids.map(() => 'later'));
});

it('has no removed event and no redacted text', async () => {
  for (const id of ['ana', 'bo', 'cy']) await note(id, id);
  await node.store.remove(aRemove('ana'), anyCall);
  await redact('bo');
  const found = await latest();
  expect([textsOf(found), found.isComplete]).toEqual([['cy', '[redacted]'], true]);
});

it.each([
  ['removed', () => node.store.remove(aRemove('ana'), anyCall)],
  ['redacted', () => redact('ana')],
])('drops an event that is %s during the search, since no feed would report it', async (_, erase) => {
  await note('ana', 'secret');
  await note('bo', 'public');
  const source: LatestSource = {
    async *subscribe(request, context) {
      let isErased = false;
      for await (const step of node.store.subscribe(request, context)) {
        if (step.events.some(({ event }) => event.customerId === 'ana')) await erase();
        isErased ||= (step.removals?.length ?? 0) > 0;
        // Another partition could take this long to catch up.
        yield { ...step, caughtUp: false };
        if (isErased) yield { ...step, events: [], removals: [], caughtUp: true };
      }
    },
  };
  const texts = textsOf(await latest({}, source));
  expect(texts.filter((text) => text !== '[redacted]')).toEqual(['public']);
});
