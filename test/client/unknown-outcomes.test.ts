import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { EXCHANGE } from '../../src/api/exchange.js';
import { connect } from '../../src/client/connect.js';
import type { CallOptions, Client } from '../../src/client/types.js';
import { OPEN_GATE } from '../../src/core/access/authentication-gate.js';
import { type ErrorCode, type ErrorDetails, RingfoldError } from '../../src/core/errors.js';
import { createModel } from '../../src/core/model/model.js';
import { NOT_DONE } from '../../src/core/write-outcome.js';
import { startHttpServer } from '../../src/server/http/http-server.js';
import { RetriedWrites } from '../../src/tools/import/write/retried-writes.js';
import { run } from '../support/command-line.js';
import { FakeClient } from '../support/fake-client.js';
import { FakeCustomerStore, failing } from '../support/fake-customer-store.js';
import { dispatcherOf } from '../support/fake-dispatcher.js';
import { grpcPairs } from '../support/grpc-pair.js';
import { askHttp } from '../support/http-api.js';
import { RecordingLogger } from '../support/recording-logger.js';
import { type Step, scriptWrites } from '../support/scripted-writes.js';
import { scriptedNode } from './scripted-node.js';

const pairs = grpcPairs();
const tagged = { type: 'tagged', data: { tag: 'new' } };

/** The client gives up after this error, because its deadline comes before the delay ends. */
const last = (code: ErrorCode, details: ErrorDetails = {}) =>
  new RingfoldError(code, 'refused; nothing was stored', { details, retryAfterMs: 60_000 });

async function scripted(...steps: Step[]) {
  const pair = await pairs.open();
  scriptWrites(pair.store, () => steps.shift());
  return pair;
}

function failureOf(call: Promise<unknown>): Promise<RingfoldError> {
  return call.then(
    () => expect.unreachable(),
    (error) => error,
  );
}

type Write = (client: Client, options: CallOptions & { appendId?: string }) => Promise<unknown>;
const WRITES: Record<string, Write> = {
  append: (client, options) => client.append('ana', tagged, options),
  write: (client, options) => client.write('ana', { appends: [{ events: tagged }] }, options),
  async appendMany(client, { appendId, ...options }) {
    const [outcome] = await client.appendMany([{ customerId: 'ana', events: tagged, appendId }], options);
    if (!outcome!.ok) throw outcome!.error;
    return outcome;
  },
};

describe.for(Object.entries(WRITES))('%s', ([, write]) => {
  it.for<ErrorCode>(['NOT_OWNER', 'RESOURCE_EXHAUSTED', 'RULE_REFUSED', 'UNAUTHENTICATED'])(
    'is not denied by %s after a lost answer, and its error has the id that makes a repeat safe',
    async (code) => {
      const { client } = await scripted('lose the answer', last(code));
      const { message, ...error } = await failureOf(write(client, {}));
      expect(error).toMatchObject({ code: 'UNAVAILABLE', details: { outcome: 'unknown' } });
      const appendId = String(error.details.appendId);
      expect(message).toMatch(new RegExp(`${code}.*The outcome is unknown.\n.*${appendId}`));
      expect(message).not.toContain('nothing was');
      expect(await write(client, { appendId })).toMatchObject({ repeated: true });
    },
  );

  it('keeps its refusal if no attempt can have run', async () => {
    const electing = new RingfoldError('UNAVAILABLE', 'electing', { details: NOT_DONE });
    const { client } = await scripted(electing, last('NOT_OWNER'));
    const { code, details } = await failureOf(write(client, {}));
    expect({ code, details }).toEqual({ code: 'NOT_OWNER', details: {} });
  });
});

it('a last attempt that the deadline ends is not reported as the refusal before it', async () => {
  const { client } = await scripted(new RingfoldError('NOT_OWNER', 'not here'), 'hang');
  await client.get('ana');
  expect(await failureOf(client.append('ana', tagged, { deadlineMs: 700 }))).toMatchObject({
    code: 'DEADLINE_EXCEEDED',
    details: { outcome: 'unknown' },
  });
});

it.for([
  { expected: '2', actualRevision: 3, code: 'REVISION_CONFLICT' },
  { expected: '3', actualRevision: 2, code: 'UNAVAILABLE' },
  { expected: 'no_stream', actualRevision: 3, code: 'REVISION_CONFLICT' },
  { expected: 'stream_exists', actualRevision: 'none', code: 'UNAVAILABLE' },
])(
  'a conflict stands after a lost attempt only if that cannot succeed later: %o',
  async ({ code, ...details }) => {
    const { client } = await scripted(
      new RingfoldError('UNAVAILABLE', 'lost'),
      last('REVISION_CONFLICT', details),
    );
    expect(await failureOf(client.append('ana', tagged))).toMatchObject({ code });
  },
);

it('a call that was never sent has a known outcome', async () => {
  await using client = connect('127.0.0.1:1');
  const { code, details } = await failureOf(client.append('ana', tagged, { signal: AbortSignal.abort() }));
  expect({ code, details }).toEqual({ code: 'CANCELLED', details: {} });
});

it('each item of a batch has its own outcome', async () => {
  const { client } = await scripted(
    'lose the answer',
    new RingfoldError('NOT_OWNER', 'not here'),
    last('NOT_OWNER'),
    last('NOT_OWNER'),
  );
  const outcomes = await client.appendMany(
    ['ana', 'bob'].map((customerId) => ({ customerId, events: tagged })),
    { deadlineMs: 5_000 },
  );
  expect(outcomes.map((outcome) => outcome.ok || outcome.error.details.outcome)).toEqual([
    'unknown',
    undefined,
  ]);
});

it.for([last('NOT_OWNER'), last('RESOURCE_EXHAUSTED'), last('UNAVAILABLE', NOT_DONE)])(
  'a call of several steps is not denied by the $code of one of them',
  async (refusal) => {
    const { client, store } = await pairs.open();
    Object.assign(store, { link: () => Promise.reject(refusal) });
    expect(await failureOf(client.link('ana', 'bob'))).toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.not.stringContaining('nothing was'),
      details: { outcome: 'unknown' },
    });
  },
);

it('the command names its own option', async () => {
  const { client } = await scripted('lose the answer', last('NOT_OWNER'));
  const words = ['append', 'ana', 'tagged', '{"tag":"new"}'];
  const { stderr } = await run(words, { client: client as unknown as FakeClient });
  expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(
    /The outcome is unknown. \(UNAVAILABLE\) Repeat it with --append-id [\w-]{36}: it is applied only once. call:/,
  );
});

it('the command can repeat the change of a value, and its hint asks for no plain repeat', async () => {
  const { client, server } = await scripted('lose the answer', last('DEADLINE_EXCEEDED'));
  const words = ['values', 'ana', 'cart', '--set', '1', '--expected', 'absent'];
  const { stderr } = await run(words, { client: client as unknown as FakeClient });
  expect(stderr).not.toContain('try again');
  const [, appendId] = /--append-id\s+([\w-]{36})/.exec(stderr)!;
  const again = { client: connect(server.address) as unknown as FakeClient };
  expect(await run([...words, '--append-id', appendId!], again)).toMatchObject({ exitCode: 0 });
});

it('a command that chooses its own append ids advises no option that it lacks', async () => {
  const error = await failureOf((await scripted(last('UNAVAILABLE'))).client.append('ana', tagged));
  expect(error.message).toContain('Repeat it with');
  const client = new FakeClient();
  client.refuse = () => error;
  const { stderr } = await run(['generate', '--customers', '1', '--send', '--json'], { client });
  expect(stderr).toContain('The outcome is unknown');
  expect(stderr).not.toContain('Repeat it with');
});

it('Ctrl-C during an append gives the id for its repeat', async () => {
  const { client, store } = await pairs.open();
  const ctrlC = new AbortController();
  scriptWrites(store, () => {
    ctrlC.abort();
    return 'hang';
  });
  const options = { client: client as unknown as FakeClient, interrupted: ctrlC.signal };
  expect((await run(['append', 'ana', 'tagged', '{"tag":"new"}'], options)).stderr).toMatch(
    /^interrupted. The outcome is unknown.\nRepeat it with --append-id [\w-]{36}/,
  );
});

it('update advises no second decision', async () => {
  const { client } = await scripted('lose the answer', last('NOT_OWNER'));
  const { message, details, stack } = await failureOf(client.update('ana', () => tagged));
  expect(stack).toContain(message);
  expect(message).toMatch(new RegExp(`Do not call update again.*${details.appendId}`));
});

async function httpNode(...steps: Step[]) {
  const store = new FakeCustomerStore();
  scriptWrites(store, () => steps.shift());
  const server = await startHttpServer({
    gate: OPEN_GATE,
    calls: dispatcherOf(store).calls,
    model: createModel([]),
    ports: { client: 1, control: 2 },
    clock: systemClock,
    logger: new RecordingLogger(),
    listen: '127.0.0.1:0',
    hosts: [],
    origins: [],
    softwareVersion: '1',
    consoleDirectory: '',
  });
  onTestFinished(() => server.close(0));
  return { store, server };
}

it('HTTP gives a write without a key one that makes its repeat safe', async () => {
  const { server } = await httpNode('lose the answer');
  const post = (headers = {}) =>
    askHttp(server.url, 'POST /v1/customers/ana/events', { json: tagged, headers });
  const { status, json } = await post();
  expect({ status, outcome: json.details.outcome }).toEqual({ status: 503, outcome: 'unknown' });
  expect(json.detail).toContain(`Idempotency-Key ${json.details.appendId}`);
  expect((await post({ 'idempotency-key': json.details.appendId })).json).toMatchObject({ repeated: true });
});

it('HTTP does not deny a write at its deadline, nor a removal in a failover', async () => {
  const { store, server } = await httpNode('hang');
  const late = await askHttp(server.url, 'POST /v1/customers/ana/events?deadlineMs=1', { json: tagged });
  expect(late).toMatchObject({ status: 504, json: { details: { outcome: 'unknown' } } });
  store.before = failing('remove', 1, () => new RingfoldError('UNAVAILABLE', 'the leader has changed'));
  const removal = await askHttp(server.url, 'DELETE /v1/customers/ana');
  expect(removal).toMatchObject({ status: 503, json: { details: { outcome: 'unknown' } } });
});

it.each([
  ['DELETE /v1/customers/ana', 'remove', undefined, /Repeat a removal only after a GET/],
  ['DELETE /v1/persons/ana?version=1', 'getPerson', undefined, /GET the person again/],
  ['POST /v1/persons', 'identify', { customerId: 'ana' }, /Repeat the request: it finishes/],
  ['PUT /v1/customers/ana/links/bob', 'link', undefined, /Repeat the request: it finishes/],
  ['POST /v1/consumers/mail/skip', 'changeConsumer', undefined, /Check with a GET whether/],
])('HTTP gives %s advice that fits it', async (request, call, json, advice) => {
  const { store, server } = await httpNode();
  const fail = () => Promise.reject(new RingfoldError('UNAVAILABLE', 'the leader has changed'));
  Object.assign(store, { [call]: fail });
  expect((await askHttp(server.url, request, { json })).json.detail).toMatch(advice);
});

it('a refusal that ends the shared stream does not deny the writes that run on it', async () => {
  let frames = 0;
  const address = await scriptedNode(({ calls: [call] }, write, fail) => {
    const error = new RingfoldError('UNAUTHENTICATED', 'the account was revoked');
    if (++frames === 2) fail(error);
    else write(EXCHANGE.responseSerialize([{ id: call!.id, kind: 'error', error }]));
  });
  await using client = connect({ address, discover: false });
  expect(await failureOf(client.append('ana', tagged))).toMatchObject({ code: 'UNAUTHENTICATED' });
  expect(await failureOf(client.append('ana', tagged))).toMatchObject({
    code: 'UNAVAILABLE',
    details: { outcome: 'unknown' },
  });
});

it('an import takes the refusal of a retry for a bad line, not for an outage', async () => {
  const { client } = await scripted(new RingfoldError('UNAVAILABLE', 'lost'), last('RULE_REFUSED'));
  const [outcome] = await new RetriedWrites(client).store.appendMany([{ customerId: 'ana', events: tagged }]);
  expect(outcome).toMatchObject({ ok: false, error: { code: 'RULE_REFUSED' } });
});
