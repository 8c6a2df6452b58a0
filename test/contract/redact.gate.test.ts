import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import type { CustomerHistory, SubscribeRequest } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import { LIMITS } from '../../src/core/limits.js';
import { createModel, customer, defineAggregate, defineIndex, z } from '../../src/core/model/index.js';
import { encodeKey } from '../../src/core/model/ordered-key.js';
import { parsePath } from '../../src/core/model/path-text.js';
import type { RedactRequest } from '../../src/core/redaction.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { collect } from '../support/collect.js';
import { NOTES_VIEWS, notes, SECRET } from '../support/notes-model.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import {
  anAppend,
  anEvent,
  anOrder,
  appendIdOf,
  aRemove,
  aSubscription,
  aWrite,
  eventsOf,
  stateOf,
} from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { type NodeOptions, newDatabase, openNode } from './engine.js';

const visits = defineAggregate({
  type: 'visits',
  stateVersion: 1,
  initial: {},
  retain: { maxCount: 2 },
  events: { noted: { schema: z.strictObject({ text: z.string() }), fold: (state) => state } },
});
const byVisit = defineIndex({ name: 'visit', version: 1, of: visits, eventKeys: ({ data }) => [data.text] });
const model = createModel([customer, notes, visits], [...NOTES_VIEWS, byVisit]);
const NOTES = { aggregateType: 'notes' };

let node: RingfoldNode;
let database = newDatabase();
const open = async (options: NodeOptions = {}) => {
  node = await openNode({ database, model, ...options });
};
const start = () => node.start({ client: 'localhost:1', control: 'localhost:2' });
afterEach(async () => {
  await node.close();
  database = newDatabase();
});

const noted = (text: string, cents?: number) => anEvent('noted', { text, cents });
const note = (text: string, more = {}) =>
  node.store.append(anAppend('ana', [noted(text)], { ...NOTES, ...more }), anyCall);
const redact = (revision: number, path: string, value?: unknown, more: Partial<RedactRequest> = {}) => {
  const replacement = value === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(value));
  const request = { customerId: 'ana', ...NOTES, revision, path: parsePath(path), replacement, ...more };
  return node.store.redact(request, anyCall);
};
const texts = async () => (await stateOf(node.store, 'ana', NOTES)).state.texts as string[];
const ALL = { keys: {}, limit: 100, pageToken: '', isDescending: false };
const keysIn = async (index: string) =>
  (await onceBuilt(() => node.queries.find({ ...ALL, index }, anyCall))).customers.map(({ key }) => key);
const exported = async (): Promise<CustomerHistory[]> =>
  (await collect(node.store.export({ customerId: 'ana', after: NO_BYTES }, anyCall))).flatMap(
    ({ customers }) => customers,
  );
const erasure = (waitMs: number) =>
  node.store.awaitErasure({ customerHashes: [customerHash('', 'ana')], waitMs }, anyCall);

/** What a subscription sends until it has caught up, and its checkpoint then. */
async function followed(more: Partial<SubscribeRequest>) {
  const items: string[] = [];
  for await (const step of node.store.subscribe(aSubscription(more), anyCall)) {
    for (const { removal: one } of step.removals ?? [])
      items.push(`${one.isRedaction ? 'redacted' : 'removed'} ${one.customerId}@${one.lastRevision}`);
    items.push(...step.events.map(({ event }) => JSON.parse(utf8Text(event.data)).text));
    if (step.caughtUp) return { items, start: { kind: 'checkpoint', checkpoint: step.checkpoint } as const };
  }
  throw new Error('the subscription has ended');
}

describe('a redaction', () => {
  it('changes one value, and nothing else of the events', async () => {
    await open();
    const metadata = utf8Bytes(`{ "ip": "${SECRET}", "app": "shop" }`);
    await node.store.append(anAppend('ana', [noted('a'), { ...noted(SECRET, 5), metadata }], NOTES), anyCall);
    const [first, second] = await eventsOf(node.store, 'ana', NOTES);
    expect(await redact(1, 'text')).toMatchObject({ repeated: false });
    expect(await redact(1, 'metadata.ip', null)).toMatchObject({ repeated: false });
    expect(await redact(1, 'data.text')).toMatchObject({ repeated: true });
    const after = await eventsOf(node.store, 'ana', NOTES);
    const readable = (event = after[1]!) => ({
      ...event,
      data: utf8Text(event.data),
      metadata: utf8Text(event.metadata),
    });
    expect(after.map(readable)).toEqual([
      readable(first),
      { ...second, data: '{"text":"[redacted]","cents":5}', metadata: '{ "ip": null, "app": "shop" }' },
    ]);
    expect(await note('next')).toMatchObject({ firstRevision: 2 });
  });

  it('refuses what the schema, the stream or a limit does not allow, and changes nothing', async () => {
    await open();
    await note('removed');
    await node.store.remove(aRemove('ana'), anyCall);
    await note(SECRET);
    for (const [attempt, code] of [
      [() => redact(1, 'cents'), 'INVALID_EVENT'],
      [() => redact(1, 'text', 5), 'INVALID_EVENT'],
      [() => redact(1, 'text', undefined, { replacement: utf8Bytes('{') }), 'INVALID_EVENT'],
      [() => redact(1, 'txt'), 'INVALID_ARGUMENT'],
      [() => redact(1, 'text.length'), 'INVALID_ARGUMENT'],
      [() => redact(1, 'metadata.ip'), 'INVALID_ARGUMENT'],
      [() => redact(1, ''), 'INVALID_ARGUMENT'],
      [() => redact(1, 'text', 'x'.repeat(LIMITS.replacementBytesMax - 1)), 'REQUEST_TOO_LARGE'],
      [() => redact(0, 'text'), 'CUSTOMER_REMOVED'],
      [() => redact(2, 'text'), 'REVISION_NOT_REACHED'],
      [() => redact(0, 'text', undefined, { customerId: 'nobody' }), 'REVISION_NOT_REACHED'],
      [() => redact(1, 'text', undefined, { aggregateType: 'none' }), 'UNKNOWN_AGGREGATE'],
    ] as const)
      await expect(attempt()).rejects.toMatchObject({ code, message: expect.not.stringContaining(SECRET) });
    expect(await texts()).toEqual([SECRET]);
  });

  it("is refused when the customer's redactions are too large", async () => {
    await open();
    const count = LIMITS.redactionsBytesMax / LIMITS.replacementBytesMax;
    await node.store.append(anAppend('ana', Array(count).fill(noted('a')), NOTES), anyCall);
    const large = 'x'.repeat(LIMITS.replacementBytesMax - 2);
    for (let revision = 1; revision < count; revision++) await redact(revision, 'text', large);
    await expect(redact(0, 'text', large)).rejects.toMatchObject({ code: 'REQUEST_TOO_LARGE' });
  });

  it('reaches cached, stored and earlier states and both kinds of index, and leaves totals alone', async () => {
    await open();
    await start();
    await node.store.append(anAppend('ana', [noted(SECRET, 5), noted('b'), noted('c')], NOTES), anyCall);
    expect([await texts(), await keysIn('first-note')]).toEqual([[SECRET, 'b', 'c'], [SECRET]]);
    const scope = node.local.ofCustomer('ana')!.scope();
    const isStored = async () => (await scope.page(scope.keys.all('foldedState'), { limit: 1 })).length > 0;
    await waitUntil(isStored, 'the state is stored');
    await note('b', { events: [noted('b', 2)] });
    await redact(3, 'cents', 100);
    await redact(0, 'text');
    await redact(1, 'text', 'z');
    const check = async () => {
      expect(await texts()).toEqual(['[redacted]', 'z', 'c', 'b']);
      const early = await stateOf(node.store, 'ana', { ...NOTES, asOf: { kind: 'revision', revision: 2 } });
      expect(early.state.texts).toEqual(['[redacted]', 'z', 'c']);
      expect(await keysIn('first-note')).toEqual(['[redacted]']);
      expect(await keysIn('any-note')).toEqual(['[redacted]', 'b', 'c', 'z']);
      const { entries } = await onceBuilt(() =>
        node.queries.readProjection({ ...ALL, projection: 'cents' }, anyCall),
      );
      expect(utf8Text(entries[0]!.value)).toBe('7');
    };
    await check();
    await node.close();
    await open();
    await check();
  });

  it('outdates a state that a caller holds, for good, but not one that was read afterwards', async () => {
    await open();
    await note(SECRET);
    const held = async () => ({
      revision: 0,
      stateVersion: 1,
      sessionToken: (await stateOf(node.store, 'ana', NOTES)).result.sessionToken,
    });
    const before = await held();
    await redact(0, 'text');
    const after = await held();
    const statuses = async () => {
      const all = [before, { ...before, sessionToken: '' }, after];
      const lookups = all.map((notModifiedSince) =>
        stateOf(node.store, 'ana', { ...NOTES, notModifiedSince }),
      );
      return (await Promise.all(lookups)).map(({ result }) => result.status);
    };
    expect(await statuses()).toEqual(['found', 'found', 'not_modified']);
    await node.close();
    await open();
    expect(await statuses()).toEqual(['found', 'found', 'not_modified']);
  });

  it('holds against lookups, searches, appends and other redactions that run beside it', async () => {
    await open();
    await start();
    // One turn folds 128 commits, so the lookups below are under way when the redactions are applied.
    await Promise.all(Array.from({ length: 600 }, (_, at) => note(at < 3 ? `${SECRET}${at}` : 'b')));
    let isDone = false;
    const repeat = async (work: () => Promise<unknown>) => {
      while (!isDone) await setImmediate(await work());
    };
    const others = [texts, () => keysIn('any-note'), () => keysIn('first-note'), () => note('b')].map(repeat);
    await Promise.all([0, 1, 2].map((revision) => redact(revision, 'text')));
    isDone = true;
    await Promise.all(others);
    expect(new Set(await texts())).toEqual(new Set(['[redacted]', 'b']));
    expect([await keysIn('first-note'), await keysIn('any-note')]).toEqual([
      ['[redacted]'],
      ['[redacted]', 'b'],
    ]);
  });

  it('refuses a truncation and index keys that were computed before it', async () => {
    await open();
    await note(SECRET);
    await note('b');
    const scope = node.local.ofCustomer('ana')!.scope();
    const earlier = scope.appliedIndex;
    await redact(0, 'text');
    await keysIn('first-note');
    const common = { space: '', customerId: 'ana', stampedAtMs: 0, actor: '' };
    const state = utf8Bytes(JSON.stringify({ texts: [SECRET] }));
    const truncation = await scope.propose({
      ...common,
      ...NOTES,
      firstRevision: 1,
      expectedFirstRevision: 0,
      countedIndex: 0,
      foldedAtIndex: earlier,
      kind: 'cut',
      nextAppendId: NO_BYTES,
      before: { revision: 0, stateVersion: 1, recordedAtMs: 0, state },
    });
    const index = scope.checkpoints().keepers.find(({ id }) => id === 'index/first-note/1')!;
    const customers = [{ customerId: 'ana', keys: [encodeKey(SECRET)], areAdded: false }];
    const keys = await scope.propose({
      ...common,
      cursor: index.cursor,
      derivedAtIndex: earlier,
      dropped: [],
      kind: 'set',
      keepers: [{ ...index, customers, totals: [] }],
    });
    expect([truncation, keys]).toMatchObject([{ isApplied: false }, { isApplied: false }]);
  });

  it('is reported to subscribers who ask, from memory and from the store, and resends no event', async () => {
    await open();
    await note(SECRET);
    const { start } = await followed({ removals: true });
    await redact(0, 'text');
    await note('b');
    const check = async () => {
      expect((await followed({ start, removals: true, redactions: true })).items).toEqual([
        'redacted ana@0',
        'b',
      ]);
      expect((await followed({ start, removals: true })).items).toEqual(['b']);
      expect((await followed({})).items).toEqual(['[redacted]', 'b']);
    };
    await check();
    await node.close();
    await open();
    await check();
  });

  it('empties the digest of a whole write, and neither a retry nor an old export brings anything back', async () => {
    await open();
    await start();
    const streamsWith = (text: string) => [
      { aggregateType: 'customer', expected: { kind: 'any' } as const, events: [anOrder('1')] },
      { ...NOTES, expected: { kind: 'any' } as const, events: [noted(text)] },
    ];
    const write = (text: string) =>
      node.store.write(
        aWrite('ana', [{ name: 'cart', value: 1 }], { appendId: appendIdOf(1), streams: streamsWith(text) }),
        anyCall,
      );
    const digests = async () => (await exported()).flatMap(({ knownAppends = [] }) => knownAppends);
    const { streams, valueVersion } = await write(SECRET);
    const old = await exported();
    expect(await digests()).toHaveLength(2);
    await redact(0, 'text');

    const importOld = async () => {
      for (const history of old) await node.store.restore(history, anyCall);
    };
    const retry = async (text: string) =>
      expect(await write(text)).toMatchObject({ repeated: true, streams, valueVersion });
    // A wrong guess gets the same answer as the right one.
    for (const again of [() => retry(SECRET), () => retry('a guess'), importOld]) {
      expect(await erasure(10_000)).toMatchObject({ isComplete: true });
      await again();
      // The request is in the log, which is cleared again.
      expect(await erasure(0)).toMatchObject({ isComplete: false });
      expect([await texts(), await digests()]).toEqual([['[redacted]'], []]);
    }
  });

  it('names a truncated event, and keeps the index keys of truncated events', async () => {
    await open({ settings: { truncationIntervalMs: 10, deriveIntervalMs: 10 } });
    await start();
    const VISITS = { aggregateType: 'visits' };
    for (let at = 0; at < 15; at++) await note(at === 0 ? 'first' : 'b', VISITS);
    // The 16th event has the stream checked. The rest come with it, so the check cannot overtake them.
    const rest = ['b', 'b', 'b', 'b', SECRET].map((text) => noted(text));
    await node.store.append(anAppend('ana', rest, VISITS), anyCall);
    const isTruncated = async () =>
      (await eventsOf(node.store, 'ana', VISITS).catch(() => []))[0]?.revision === 15;
    await waitUntil(isTruncated, 'the stream is truncated');
    await expect(redact(0, 'text', undefined, VISITS)).rejects.toThrow('was not retained');
    await redact(19, 'text', undefined, VISITS);
    expect(await keysIn('visit')).toEqual(['[redacted]', 'b', 'first']);
  });
});
