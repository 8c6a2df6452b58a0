import { beforeEach, describe, expect, expectTypeOf, it, vi } from 'vitest';
import { call, rowsOf, type Submit } from '../../src/api/call.js';
import { CALLS, type CallName, type Calls } from '../../src/api/calls.js';
import { DATA_CALLS } from '../../src/api/data-calls.js';
import { EXCHANGE, EXCHANGED_CALLS, type ExchangeKind } from '../../src/api/exchange.js';
import { ringfold } from '../../src/codec/generated/messages.js';
import { removeCodec } from '../../src/codec/wire/remove.js';
import { ALL, NO_RIGHTS, type Rights, rightLists } from '../../src/core/access/account.js';
import { type Gate, OPEN_GATE } from '../../src/core/access/authentication-gate.js';
import { Caller } from '../../src/core/access/caller.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { builtInModel as model } from '../../src/core/shop/built-in-model.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import type { Handlers } from '../../src/service/dispatch.js';
import { dispatcherOf } from '../support/fake-dispatcher.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend } from '../support/store-requests.js';

const ALL_RIGHTS: Rights = { ...NO_RIGHTS, ...rightLists(() => [ALL]), operate: true };

function guarded(service: object, rights: Rights, state: Partial<Gate> = {}) {
  const gate = { ...OPEN_GATE, callerOf: () => new Caller('shop', rights), ...state };
  return dispatcherOf(service, { access: { gate, model, readLog: undefined } });
}

describe('every call of the table', () => {
  /** It has the fields that any right reads. */
  const request = {
    customerId: 'ana',
    aggregateType: 'customer',
    aggregateTypes: [],
    appends: [{ aggregateType: 'customer', events: [{ type: 'tagged' }] }],
    names: [],
    streams: [],
    values: [],
    replacement: [],
    index: 'email',
    projection: 'count',
    restoreId: 'r',
    deliveries: [],
    consumer: 'mail',
    who: 'ana',
    identifier: { kind: 'email' },
  };
  const projections = [{ name: 'count', aggregateType: 'customer' }];
  const REACHED = new Error('the handler ran');

  async function outcomeOf(name: CallName, rights: Rights, state: Partial<Gate> = {}): Promise<unknown> {
    const gate = { ...OPEN_GATE, callerOf: () => new Caller('shop', rights), ...state };
    const handler = () => {
      throw REACHED;
    };
    const access = { gate, model: { ...model, projections } as never, readLog: undefined };
    const asked = name === 'takeEvents' ? { consumer: { name: 'mail', aggregateTypes: [] } } : request;
    try {
      return await dispatcherOf({ [name]: handler }, { access }).calls[name](asked as never, anyCall);
    } catch (thrown) {
      return thrown;
    }
  }

  const names = rowsOf(CALLS).map(([name]) => name);

  it.each(names.filter((name) => name !== 'watchRoutes'))(
    'refuses a caller without its right: %s',
    async (name) => {
      expect(await outcomeOf(name, NO_RIGHTS)).toMatchObject({ code: 'PERMISSION_DENIED' });
      expect(await outcomeOf(name, ALL_RIGHTS)).toBe(REACHED);
    },
  );

  it('is closed to such a caller in every state of the node, with three exceptions', async () => {
    const openIn = async (state: Partial<Gate>) => {
      const outcomes = await Promise.all(names.map((name) => outcomeOf(name, NO_RIGHTS, state)));
      return names.filter((_, at) => outcomes[at] === REACHED);
    };
    expect(await openIn({ restore: { restoreId: 'another' } as never })).toEqual(['watchRoutes']);
    expect(await openIn({ restore: { restoreId: 'r' } as never })).toEqual(['restoreBackup', 'watchRoutes']);
    expect(await openIn({ isJoining: true })).toEqual(['watchRoutes', 'describeNode']);
  });

  it('needs a right and a handler to compile', () => {
    // @ts-expect-error: the right is missing
    call({ kind: 'command', codec: removeCodec, route: 'any_node' });
    expectTypeOf<Calls>().toExtend<Handlers>();
    expectTypeOf<Omit<Calls, 'remove'>>().not.toExtend<Handlers>();
    expectTypeOf<Omit<Calls, 'remove'> & { remove: Calls['append'] }>().not.toExtend<Handlers>();
  });

  it('has the field in the multiplexed stream that the .proto gives it', () => {
    const inProto = Object.keys(DATA_CALLS).filter((name) => name in new ringfold.v1.ExchangeCall());
    expect(Object.keys(EXCHANGED_CALLS)).toEqual(inProto);
    for (const kind of inProto as ExchangeKind[]) {
      const calls = [{ id: 1, kind, request: NO_BYTES, deadlineMs: 0, passOn: false }];
      const [sent] = ringfold.v1.ExchangeRequest.decode(
        EXCHANGE.requestSerialize({ calls, cancelled: [] }),
      ).calls;
      expect(Object.keys(sent!)).toContain(kind);
    }
  });
});

it('answers synchronously when the handler does', () => {
  const found = { status: 'not_found', sessionToken: '' };
  expect(guarded({ get: () => found }, ALL_RIGHTS).calls.get(aGet('ana'), anyCall)).toBe(found);
});

describe('a submitted call', () => {
  function answersTo(submit: Submit, rights: Rights): unknown[] {
    const answers: unknown[] = [];
    guarded({ append: { submit } }, rights).submit.append(anAppend('ana', []), anyCall, {
      resolve: (result) => answers.push(result),
      reject: (error) => answers.push({ error }),
    });
    return answers;
  }

  it('gets its answer without waiting for a promise', () => {
    expect(answersTo((_, __, reply) => reply.resolve('done'), ALL_RIGHTS)).toEqual(['done']);
  });

  it('needs its right', () => {
    const submit = vi.fn();
    expect(answersTo(submit, NO_RIGHTS)).toMatchObject([{ error: { code: 'PERMISSION_DENIED' } }]);
    expect(submit).not.toHaveBeenCalled();
  });

  it('fails once when its handler throws', () => {
    const error = new Error('broken');
    const submit = () => {
      throw error;
    };
    expect(answersTo(submit, ALL_RIGHTS)).toEqual([{ error }]);
  });
});

describe('a call that needs a feature level', () => {
  const NEEDED = FEATURE_LEVEL + 1;
  const handler = vi.fn(async () => 'done');

  beforeEach(() => {
    handler.mockClear();
    const when = ({ name }: { name: string }) => name === 'new';
    Object.assign(CALLS.deleteSegment, { needs: [{ level: NEEDED, to: 'do new things', when }] });
    return () => Reflect.deleteProperty(CALLS.deleteSegment, 'needs');
  });

  async function callAt(featureLevel: number, { agreedLevel = featureLevel, name = 'new' } = {}) {
    const requireLevel = async (level: number, to: string) => {
      if (agreedLevel < level) throw new Error(to);
    };
    const { calls } = dispatcherOf({ deleteSegment: handler }, { catalog: { featureLevel, requireLevel } });
    return await calls.deleteSegment({ name }, anyCall);
  }

  it('reaches its handler only from that level on', async () => {
    await expect(callAt(NEEDED - 1)).rejects.toThrow('do new things');
    expect(handler).not.toHaveBeenCalled();
    expect(await callAt(NEEDED)).toBe('done');
  });

  it('passes on a node that has only missed the upgrade', async () => {
    expect(await callAt(NEEDED - 1, { agreedLevel: NEEDED })).toBe('done');
  });

  it('passes if the need is about other requests', async () => {
    expect(await callAt(NEEDED - 1, { name: 'old' })).toBe('done');
  });
});
