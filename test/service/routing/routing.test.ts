import { beforeEach, describe, expect, it } from 'vitest';
import { DATA_CALLS } from '../../../src/api/data-calls.js';
import type { CallContext, CustomerStore } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { equalKeyRanges } from '../../../src/core/key-range.js';
import { PartitionMap } from '../../../src/core/partition-map.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { LookupRuns } from '../../../src/service/routing/lookup-runs.js';
import { OwnerWatch } from '../../../src/service/routing/owner-watch.js';
import { Router } from '../../../src/service/routing/router.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { ManualClock } from '../../support/manual-clock.js';
import { anyCall } from '../../support/open-node.js';
import { aGet, anAppend, anOrder, appendIdOf, aRead, aRemove } from '../../support/store-requests.js';

let here: RingfoldError;
let there: RingfoldError | undefined;
let owner: string | undefined;
/** Whether this node leads when a request arrives. `owner` is whom it knows after a failure. */
let isLeading: boolean;
let triedCount: number;
let hasOthers: boolean;
let passedOn: string[];
let store: CustomerStore;
let call: CallContext;

const ANSWERS: Record<string, Uint8Array> = {
  Append: NO_BYTES,
  Get: DATA_CALLS.get.responseSerialize({ status: 'not_found', sessionToken: '' }),
  Remove: NO_BYTES,
  Read: NO_BYTES,
};

const failing = (code: ConstructorParameters<typeof RingfoldError>[0]) =>
  new RingfoldError(code, `${code} for a test`);

beforeEach(() => {
  call = anyCall;
  [isLeading, triedCount] = [true, 0];
  [here, there, owner, hasOthers, passedOn] = [failing('NOT_OWNER'), undefined, 'b', true, []];
  const ask = async (method: string, nodeId: string) => {
    passedOn.push(`${method} ${nodeId}`);
    if (there !== undefined) throw there;
    return ANSWERS[method]!;
  };
  const refusal = () => {
    triedCount++;
    return here;
  };
  const local = {
    append: () => Promise.reject(refusal()),
    get: () => {
      throw refusal();
    },
    remove: () => Promise.reject(refusal()),
    // biome-ignore lint/correctness/useYield: it fails
    read: async function* () {
      throw refusal();
    },
  };
  const peers = {
    call: (nodeId: string, method: string) => ask(method, nodeId),
    async *stream(nodeId: string, method: string) {
      yield await ask(method, nodeId);
    },
    seemsFailed: () => false,
    follow: () => undefined,
  };
  const engine = {
    nodeId: 'a',
    peers,
    ownership: {
      map: new PartitionMap(equalKeyRanges(1)),
      ownerOf: () => owner,
      owns: () => isLeading,
      hasOtherCopies: () => hasOthers,
      follow: () => undefined,
    },
    catalog: {
      confirmRefusal: async (error: unknown) => error,
    },
  } as never;
  const clock = new ManualClock();
  const watch = new OwnerWatch(engine, clock);
  const router = new Router(
    engine,
    { ofCustomer: () => undefined },
    watch,
    new LookupRuns(peers as never, watch, clock),
  );
  store = dispatcherOf(local, { router }).calls;
});

const append = (more: Parameters<typeof anAppend>[2] = {}) =>
  store.append(anAppend('ada', [anOrder('1')], more), call);
const requests: Record<string, () => Promise<unknown>> = {
  append: () => append(),
  appendWithId: () => append({ appendId: appendIdOf(1) }),
  get: async () => await store.get(aGet('ada'), call),
  read: async () => {
    for await (const _ of store.read(aRead('ada'), call));
  },
  remove: () => store.remove(aRemove('ada'), call),
};

/** What became of each request: passed on, or the code it failed with. */
async function outcomes(): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for (const [name, request] of Object.entries(requests)) {
    passedOn = [];
    const code = await request().then(
      () => '',
      (error: RingfoldError) => error.code,
    );
    found[name] = [passedOn.length === 0 ? 'here' : passedOn.length === 1 ? 'there' : 'twice', code]
      .join(' ')
      .trim();
  }
  return found;
}

const all = (outcome: string) => Object.fromEntries(Object.keys(requests).map((name) => [name, outcome]));

describe('a request for a partition that another node owns', () => {
  beforeEach(() => {
    isLeading = false;
  });

  it.each(['append', 'appendWithId', 'get', 'read'])('is not tried here: %s', async (name) => {
    await requests[name]!();
    expect([triedCount, passedOn.length]).toEqual([0, 1]);
  });

  it('is tried here if a copy may answer it, or if its caller asks owners itself', async () => {
    for (const consistency of ['eventual', 'session'] as const)
      await store.get(aGet('ada', { consistency }), call);
    expect(triedCount).toBe(2);
    call = { ...anyCall, isForOwner: true };
    expect(await outcomes()).toEqual(all('here NOT_OWNER'));
    expect(triedCount).toBe(7);
  });

  it.each([
    { customerId: 'ada\ud800' },
    { aggregateType: '' },
    { expected: { kind: 'exact', revision: 0.5 } as const },
    { events: [{ ...anOrder('1'), occurredAtMs: 0.5 }] },
    { events: [{ ...anOrder('1'), version: 1.5 }] },
    { events: [{ ...anOrder('1'), version: 0 }] },
  ])('is refused here if encoding would change it (%#)', async (change) => {
    here = failing('INVALID_ARGUMENT');
    await expect(append(change)).rejects.toBe(here);
    expect(passedOn).toEqual([]);
  });

  it("does not overtake its customer's write that is still being tried here", async () => {
    const ofAnother = () => store.append(anAppend('bob', [anOrder('1')]), call);
    await Promise.all([requests.remove!(), append(), ofAnother()]);
    expect(passedOn).toEqual(['Append b', 'Remove b', 'Append b']);
    await append();
    expect(triedCount).toBe(2);
  });
});

describe('a request that fails here', () => {
  it('because another node is the owner is passed on, once, and what that one says is the answer', async () => {
    expect(await outcomes()).toEqual(all('there'));
    for (const code of ['UNAVAILABLE', 'NOT_OWNER', 'REVISION_CONFLICT'] as const) {
      there = failing(code);
      expect(await outcomes()).toEqual(all(`there ${code}`));
    }
  });

  it('is not passed on when nobody else is known, or when another node would say the same', async () => {
    here = failing('INVALID_ARGUMENT');
    expect(await outcomes()).toEqual(all('here INVALID_ARGUMENT'));
    [here, owner] = [failing('NOT_OWNER'), undefined];
    expect(await outcomes()).toEqual(all('here NOT_OWNER'));
  });

  it('with an unknown fate is passed on only if it changes nothing', async () => {
    here = failing('UNAVAILABLE');
    expect(await outcomes()).toEqual({
      append: 'here UNAVAILABLE',
      appendWithId: 'here UNAVAILABLE',
      get: 'there',
      read: 'there',
      remove: 'here UNAVAILABLE',
    });
  });

  it('because the copy is damaged is passed on if it is safe to repeat, else it is to be tried again', async () => {
    here = failing('STORAGE_DAMAGED');
    expect(await outcomes()).toEqual({
      append: 'here UNAVAILABLE',
      appendWithId: 'there',
      get: 'there',
      read: 'there',
      remove: 'here UNAVAILABLE',
    });
    // The owner's copy is, too: while there are others, one of them takes over.
    there = failing('STORAGE_DAMAGED');
    expect(await outcomes()).toMatchObject({ appendWithId: 'there UNAVAILABLE', get: 'there UNAVAILABLE' });
    [owner, hasOthers] = [undefined, false];
    expect(await outcomes()).toEqual(all('here STORAGE_DAMAGED'));
  });

  it('because the disk refuses is passed on if it only reads, else it is to be tried again', async () => {
    here = failing('STORAGE_FAILED');
    expect(await outcomes()).toEqual({
      append: 'here UNAVAILABLE',
      appendWithId: 'here UNAVAILABLE',
      get: 'there',
      read: 'there',
      remove: 'here UNAVAILABLE',
    });
    there = failing('STORAGE_FAILED');
    expect(await outcomes()).toMatchObject({ get: 'there UNAVAILABLE', read: 'there UNAVAILABLE' });
    // The only copy: waiting does not help.
    [owner, hasOthers] = [undefined, false];
    expect(await outcomes()).toEqual(all('here STORAGE_FAILED'));
  });

  it('because the disk is full is passed on if it is safe to repeat and another node has taken over', async () => {
    here = failing('STORAGE_FULL');
    const refused = 'here STORAGE_FULL';
    expect(await outcomes()).toEqual({ ...all('there'), append: refused, remove: refused });
    owner = undefined;
    expect(await outcomes()).toEqual(all(refused));
  });

  it('in a way that may have stored it is not denied by the owner', async () => {
    [here, there] = [failing('STORAGE_FULL'), failing('NOT_OWNER')];
    expect(await outcomes()).toMatchObject({ appendWithId: 'there UNAVAILABLE', get: 'there NOT_OWNER' });
  });

  it('of a caller who asks owners itself is passed on all the same when it is the replica here that is hurt', async () => {
    call = { ...anyCall, isForOwner: true };
    expect(await outcomes()).toEqual(all('here NOT_OWNER'));
    here = failing('UNAVAILABLE');
    expect(await outcomes()).toMatchObject({ append: 'here UNAVAILABLE', get: 'there', read: 'there' });
    here = failing('STORAGE_DAMAGED');
    expect(await outcomes()).toMatchObject({
      append: 'here UNAVAILABLE',
      appendWithId: 'there',
      get: 'there',
    });
  });
});
