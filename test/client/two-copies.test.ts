/** A process with two copies of the package: the built one, and the sources that the tests load. */
import { createRequire } from 'node:module';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import * as own from '../../src/client/index.js';
import { type Client, type ErrorCode, RingfoldError } from '../../src/client/index.js';
import { SilentNode } from '../../src/client/transport/silence-timeout.js';
import type * as model from '../../src/core/model/index.js';
import { checkProjection, given } from '../../src/core/model/index.js';
import { PostponedCall } from '../../src/core/model/loop-guard.js';
import type { RunningNode } from '../../src/embedded.js';
import { startRealNode } from '../support/real-node.js';

const require = createRequire(import.meta.url);
const other: typeof own = require('../../dist/client/index.js');
const { z }: typeof model = require('../../dist/model.js');

const counter = other.defineAggregate({
  type: 'counter',
  stateVersion: 1,
  initial: { count: 0 },
  events: {
    counted: {
      schema: z.strictObject({ by: z.int() }),
      allow: (_, { data }) => data.by >= 0 || 'it only grows',
      fold: ({ count }, { data }) => ({ count: count + data.by }),
    },
  },
});
const byCount = other.defineIndex({
  name: 'count',
  version: 1,
  of: counter,
  keys: ({ count }) => [count],
  normalize: (key) => {
    if (key === 'many') throw new Error('that is no number');
    return key;
  },
});
const laterError = () => new other.RingfoldError('LATER_CODE' as ErrorCode, 'a later release says no');
const ofLaterRelease = {
  ...counter,
  type: 'later',
  check: () => {
    throw laterError();
  },
};
const counted = (by: number, occurredAt?: string) => ({ type: 'counted' as const, data: { by }, occurredAt });

let node: RunningNode;
let client: Client;
let otherClient: Client;

beforeAll(async () => {
  node = await startRealNode({ partitions: 1, aggregates: [counter, byCount, ofLaterRelease] });
  client = own.connect({ address: node.address });
  otherClient = other.connect({ address: node.address });
});
afterAll(async () => {
  await Promise.all([client.close(), otherClient.close()]);
  await node.stop();
});

describe('instanceof RingfoldError', () => {
  it("holds for the other copy's conflict, in both directions", async () => {
    expect(other.RingfoldError).not.toBe(RingfoldError);
    for (const one of [client, otherClient]) {
      const error = await one
        .for(counter)
        .append('ada', counted(1), { expected: 9n })
        .catch((thrown) => thrown);
      expect(error.code).toBe('REVISION_CONFLICT');
      expect([error instanceof RingfoldError, error instanceof other.RingfoldError]).toEqual([true, true]);
    }
  });

  it('holds for a code that this copy lacks', () => {
    expect(laterError() instanceof RingfoldError).toBe(true);
  });

  const fields = new RingfoldError('REVISION_CONFLICT', 'no').toJSON();
  class LibraryError extends Error {
    readonly code = 'UNAVAILABLE';
    get retryable() {
      return true;
    }
  }

  it.each<[string, unknown]>([
    ["another library's error with a code", new LibraryError()],
    ['an error with the same name and fields', Object.assign(new Error(), fields)],
    ['the fields alone', fields],
    ['a text', 'RingfoldError'],
    ['null', null],
  ])('is false for %s', (_, value) => {
    expect(value instanceof RingfoldError).toBe(false);
    expect(RingfoldError.from(value).code).toBe('INTERNAL');
  });

  it('leaves subclasses exact', () => {
    const errors = [
      new PostponedCall('a fold'),
      new SilentNode('a:1', 1, undefined),
      new RingfoldError('CLOSED', ''),
      laterError(),
    ];
    expect(errors.map((error) => error instanceof PostponedCall)).toEqual([true, false, false, false]);
    expect(errors.every((error) => error instanceof other.RingfoldError)).toBe(true);
  });
});

describe("the other copy's definitions", () => {
  it('fail on a node with their own codes', async () => {
    const counters = client.for(counter);
    await expect(counters.append('bob', counted(0.5))).rejects.toMatchObject({
      code: 'INVALID_EVENT',
      details: { path: 'by' },
    });
    await expect(counters.append('bob', counted(-1))).rejects.toMatchObject({ code: 'RULE_REFUSED' });
    await expect(client.find(byCount, 'many').toArray()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it('fail as INTERNAL with a code that the node lacks', async () => {
    const error = {
      code: 'INTERNAL',
      retryable: false,
      message: expect.stringContaining('a later release says no'),
    };
    await expect(client.append('bob', counted(1), { aggregate: 'later' })).rejects.toMatchObject(error);
    const items = [{ customerId: 'bob', aggregate: 'later', events: [counted(1)] }];
    expect(await client.appendMany(items)).toMatchObject([{ error }]);
  });

  it('can be tested by this copy', () => {
    given(counter, [counted(2)])
      .when(counted(1))
      .then({ count: 3 });
    const failing = other.defineProjection({
      name: 'failing',
      version: 1,
      from: { aggregate: counter },
      initial: 0,
      add: (): number => {
        throw new Error('no');
      },
    });
    expect(() => checkProjection(failing, [{ customerId: 'ada', ...counted(1) }])).toThrow(RingfoldError);
  });
});

describe("the other copy's results", () => {
  it('do not pass a past state for the present one', async () => {
    await client.for(counter).append('cy', [counted(1, '2026-04-01'), counted(2, '2026-02-01')]);
    const march = await otherClient.for(counter).get('cy', { occurredBy: '2026-03-31' });
    if (march.status !== 'found') throw new Error('there is a state');
    expect(await client.for(counter).get('cy', { notModifiedSince: march })).toMatchObject({
      state: { count: 3 },
    });
  });

  it('do not let a former address remove a person', async () => {
    for (const email of ['old@example.com', 'new@example.com'])
      await client.report({ source: 'crm', customerId: 'di', profile: { email } });
    const person = await otherClient.person({ email: 'old@example.com' });
    await expect(client.persons.remove(person!)).rejects.toMatchObject({
      details: { reason: 'other-address' },
    });
  });
});
