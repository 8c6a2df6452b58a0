/** Account × call × port, cell by cell. The console is a page on the two HTTP ports, and makes these same requests. */

import {
  credentials,
  Client as GrpcClient,
  status as grpcStatus,
  Metadata,
  type ServiceError,
} from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { CONTROL_CALLS } from '../../../src/api/control-calls.js';
import { DATA_CALLS } from '../../../src/api/data-calls.js';
import {
  type AdminClient,
  type Client,
  customer,
  defineProjection,
  type Rights,
} from '../../../src/client/index.js';
import { ROLES } from '../../../src/core/access/roles.js';
import { customerHash } from '../../../src/core/hash.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { orderReport } from '../../support/reports.js';
import { waitUntil } from '../../support/wait-until.js';

const ACCOUNTS = {
  monitor: {},
  reader: { read: ['customer'] },
  auditor: { read: ['*'] },
  other: { read: ['activity'], append: ['activity'], remove: ['activity'] },
  writer: { append: ['customer'] },
  eraser: { remove: ['*'] },
  masked: { read: ['*'], masked: true },
  granted: { masked: true, indexes: ['email'], projections: ['count'], values: ['cart'] },
  worker: { read: ['customer'], consumers: ['mail'] },
  ops: { operate: true },
  keeper: { writeValues: ['mail'] },
  ...ROLES,
} satisfies Record<string, Partial<Rights>>;
type Name = keyof typeof ACCOUNTS;

const EVERYBODY = Object.keys(ACCOUNTS) as Name[];
const UNMASKED: Name[] = ['reader', 'auditor', 'worker', 'support', 'marketing', 'app'];
const READERS: Name[] = [...UNMASKED, 'masked', 'analyst'];
const WRITERS: Name[] = ['writer', 'app'];
const WORKERS: Name[] = ['worker', 'app'];
const VIP = { state: 'tags', contains: 'vip' };
const TAGGED = { type: 'tagged', data: { tag: 'vip' } };
const POINTS = { type: 'loyalty-points-earned', data: { points: 1 } };
const EMAIL = { email: 'ana@example.com' };
const HISTORY = {
  customerId: 'bo',
  customerHash: customerHash('', 'bo'),
  customerDigest: NO_BYTES,
  removals: [],
  removedAppends: [],
  events: [],
};

/** Who may; the call over gRPC; the request over HTTP, as `METHOD path body`. */
type Row<Caller> = [
  allowed: Name[],
  grpc: ((caller: Caller, token: string) => Promise<unknown>) | undefined,
  http?: string,
];

/** A row for each call of the table, under its name, and further rows for requests that need other rights. */
const DATA: Record<string, Row<Client>> = {
  get: [READERS, (client) => client.get('ana'), 'GET /v1/customers/{id}'],
  getMany: [READERS, (client) => client.getMany(['ana']).then(throwFirstError)],
  read: [READERS, (client) => collect(client.read('ana')), 'GET /v1/customers/{id}/events'],
  'a short read': [READERS, (client) => collect(client.read('ana', { limit: 1 }))],
  explain: [READERS, (client) => client.explain('ana', 'tags'), 'GET /v1/customers/{id}/why?path=tags'],
  subscribe: [
    READERS,
    (client) => first(client.subscribe({ aggregates: ['customer'] })),
    'GET /v1/feed?aggregate=customer',
  ],
  'subscribe to all': [[...READERS, 'other'], (client) => first(client.subscribe()), 'GET /v1/feed'],
  'latest events': [READERS, undefined, 'GET /v1/feed/latest?aggregate=customer'],
  'subscribe to links': [READERS, (client) => first(client.subscribe({ aggregates: ['$identity'] }))],
  getPersonOverview: [
    READERS,
    (client) => client.person('ana', { include: { segments: true, orders: 1 } }),
    'GET /v1/persons/{id}?segments&orders=1',
  ],
  getAccessReport: [
    ['auditor', 'support', 'app'],
    (client) => client.persons.accessReport('ana'),
    'GET /v1/persons/{id}/access-report',
  ],
  getConsumerStates: [
    ['auditor', 'support', 'app'],
    plainCall(DATA_CALLS.getConsumerStates, { customerId: 'ana' }),
    'GET /v1/customers/{id}/consumer-states',
  ],
  getReadableModel: [[...READERS, 'other'], (client) => client.readableModel()],
  append: [
    [...WRITERS, 'support'],
    (client) => client.append('ana', TAGGED),
    `POST /v1/customers/{id}/events ${JSON.stringify(TAGGED)}`,
  ],
  appendMany: [
    [...WRITERS, 'support'],
    (client) => client.appendMany([{ customerId: 'ana', events: TAGGED }]).then(throwFirstError),
  ],
  checkAppends: [
    [...WRITERS, 'support'],
    (client) => client.checkAppends([{ customerId: 'ana', events: TAGGED }]).then(throwFirstError),
  ],
  'check points beside a tag': [
    WRITERS,
    (client) =>
      client
        .checkAppends([POINTS, TAGGED].map((events) => ({ customerId: 'ana', events })))
        .then(throwFirstError),
  ],
  'append a tag and points': [
    WRITERS,
    (client) => client.append('ana', [TAGGED, POINTS]),
    `POST /v1/customers/{id}/events ${JSON.stringify([TAGGED, POINTS])}`,
  ],
  'append points in a batch': [
    WRITERS,
    (client) =>
      client
        .appendMany([
          { customerId: 'ana', events: POINTS },
          { customerId: 'ana', events: TAGGED },
        ])
        .then(throwFirstError),
  ],
  'write a tag': [
    [...WRITERS, 'support'],
    (client) => client.write('ana', { appends: [{ events: TAGGED }] }),
    `POST /v1/customers/{id}/writes ${JSON.stringify({ appends: [{ events: [TAGGED] }] })}`,
  ],
  'write points': [
    WRITERS,
    (client) => client.write('ana', { appends: [{ events: POINTS }] }),
    `POST /v1/customers/{id}/writes ${JSON.stringify({ appends: [{ events: [POINTS] }] })}`,
  ],
  'write another value': [
    WRITERS,
    (client) => client.values.put('ana', 'cart', 1),
    'PUT /v1/customers/{id}/values/cart 1',
  ],
  'write to two aggregates': [
    ['app'],
    (client) =>
      client.write('ana', { appends: [{ events: TAGGED }, { aggregate: 'activity', events: TAGGED }] }),
    `POST /v1/customers/{id}/writes ${JSON.stringify({ appends: [{ events: [TAGGED] }, { aggregate: 'activity', events: [TAGGED] }] })}`,
  ],
  write: [
    [...WRITERS, 'keeper'],
    (client) => client.values.put('ana', 'mail', 1),
    'PUT /v1/customers/{id}/values/{name} 1',
  ],
  'delete a value': [
    [...WRITERS, 'keeper'],
    (client) => client.values.delete('ana', 'mail'),
    'DELETE /v1/customers/{id}/values/{name}',
  ],
  getValues: [UNMASKED, (client) => client.values.get('ana', 'mail'), 'GET /v1/customers/{id}/values/{name}'],
  'list values': [
    [...UNMASKED, 'granted'],
    (client) => client.values.list('ana'),
    'GET /v1/customers/{id}/values',
  ],
  remove: [['eraser'], (client) => client.remove('ana'), 'DELETE /v1/customers/{id}'],
  'remove a stream': [
    ['eraser', 'other'],
    (client) => client.remove('ana', { aggregate: 'activity' }),
    'DELETE /v1/customers/{id}?aggregate=activity',
  ],
  redact: [
    ['other'],
    (client) => client.redact('ana', 0, '', { aggregate: 'activity' }),
    'POST /v1/customers/{id}/events/{revision}/redact?aggregate=activity {"path":"url"}',
  ],
  awaitErasure: [['eraser', 'other'], (client) => client.awaitErasure(['ana'], { waitMs: 0 })],
  identify: [
    [...WRITERS, 'support'],
    (client) => client.identify({ customerId: 'ana' }),
    'POST /v1/persons {"customerId":"ana"}',
  ],
  report: [
    WRITERS,
    (client) => client.report(orderReport()),
    `POST /v1/reports ${JSON.stringify(orderReport())}`,
  ],
  listOrders: [READERS, (client) => client.orders('ana'), 'GET /v1/persons/{id}/orders'],
  'orders by an identifier': [
    UNMASKED,
    (client) => client.orders(EMAIL),
    'GET /v1/persons/{id}/orders?by=email',
  ],
  link: [
    [...WRITERS, 'support'],
    (client) => client.link('ana', 'x'),
    'PUT /v1/customers/{id}/links/{otherId}',
  ],
  unlink: [
    [...WRITERS, 'support'],
    (client) => client.unlink('ana', 'x'),
    'DELETE /v1/customers/{id}/links/{otherId}',
  ],
  getPerson: [READERS, (client) => client.person('ana'), 'GET /v1/persons/{id}'],
  'person by an identifier': [UNMASKED, (client) => client.person(EMAIL), 'GET /v1/persons/{id}?by=email'],
  readPerson: [READERS, (client) => collect(client.persons.read('ana')), 'GET /v1/persons/{id}/events'],
  explainPerson: [
    READERS,
    (client) => client.persons.explain('ana', 'tags'),
    'GET /v1/persons/{id}/why?path=tags',
  ],
  removePerson: [['eraser'], (client) => client.persons.remove({ id: '$ringfold/x', customers: [] })],
  'read and remove a person': [[], undefined, 'DELETE /v1/persons/{id}?version=0'],
  listSegments: [READERS, (client) => client.segments.list(), 'GET /v1/segments'],
  getSegment: [READERS, (client) => client.segments.get('x'), 'GET /v1/segments/{name}'],
  defineSegment: [
    ['marketing', 'app'],
    (client) => client.segments.define('x', VIP),
    'PUT /v1/segments/{name} {"condition":{}}',
  ],
  deleteSegment: [
    ['marketing', 'app'],
    (client) => client.segments.delete('x'),
    'DELETE /v1/segments/{name}',
  ],
  listSegmentMembers: [
    READERS,
    (client) => collect(client.segments.members('x')),
    'GET /v1/segments/{name}/members',
  ],
  explainSegment: [READERS, (client) => client.segments.why('x', 'ana'), 'GET /v1/segments/{name}/why/{id}'],
  getPersonSegments: [READERS, (client) => client.segmentsOf('ana'), 'GET /v1/customers/{id}/segments'],
  previewSegment: [
    READERS,
    (client) => client.segments.preview(VIP),
    'POST /v1/segment-previews {"condition":{}}',
  ],
  listRefusals: [UNMASKED, (client) => collect(client.identifiers.review()), 'GET /v1/refusals'],
  changeIdentifier: [
    ['support', 'app'],
    (client) => client.identifiers.release(EMAIL),
    'DELETE /v1/identifiers/{kind}/{value}',
  ],
  block: [
    ['support', 'app'],
    (client) => client.identifiers.block(EMAIL),
    'PUT /v1/blocked-identifiers/{kind}/{value}',
  ],
  unblock: [
    ['support', 'app'],
    (client) => client.identifiers.unblock(EMAIL),
    'DELETE /v1/blocked-identifiers/{kind}/{value}',
  ],
  list: [[...READERS, 'ops'], (client) => client.list().toArray(), 'GET /v1/customers'],
  find: [
    [...UNMASKED, 'granted'],
    (client) => client.find('email', 'a').toArray(),
    'GET /v1/customers?index=email&key=a',
  ],
  listPersons: [
    READERS,
    plainCall(DATA_CALLS.listPersons, {
      sort: 'paid',
      descending: true,
      recount: false,
      partial: true,
      limit: 1,
    }),
    'GET /v1/persons',
  ],
  search: [
    [...READERS, 'other', 'granted'],
    plainCall(DATA_CALLS.search, { text: 'a' }),
    'GET /v1/search?q=a',
  ],
  readTotals: [UNMASKED, (client) => client.totals('phone').toArray(), 'GET /v1/totals/{index}'],
  'granted totals': [
    [...UNMASKED, 'granted'],
    (client) => client.totals('email').toArray(),
    'GET /v1/totals/email',
  ],
  readProjection: [UNMASKED, (client) => client.for('mail').get('all'), 'GET /v1/projections/{name}'],
  'granted projection': [
    [...UNMASKED, 'granted'],
    (client) => client.for('count').get('all'),
    'GET /v1/projections/count',
  ],
  export: [['auditor', 'ops', 'support', 'app'], (client) => collect(client.histories())],
  restore: [['ops'], (client) => client.restore([HISTORY]).then(throwFirstError)],
  restoreBackup: [
    ['ops'],
    (client) => client.restoreBackup({ kind: 'check', restoreId: 'monday', cutVersions: [] }),
  ],
  takeEvents: [WORKERS, consumeOne],
  finishEvents: [
    WORKERS,
    (client, token) =>
      plainCall(DATA_CALLS.finishEvents, {
        nodeId: guarded.node.nodeId,
        consumer: 'mail',
        sessionId: 'x',
        deliveries: [],
      })(client, token),
  ],
  listConsumers: [[...WORKERS, 'ops'], (client) => client.consumers.list(), 'GET /v1/consumers'],
  changeConsumer: [
    [...WORKERS, 'ops'],
    (client) => client.consumers.retry('mail'),
    'POST /v1/consumers/{name}/retry',
  ],
  skip: [[...WORKERS, 'ops'], (client) => client.consumers.skip('mail'), 'POST /v1/consumers/{name}/skip'],
  narrow: [
    [...WORKERS, 'ops'],
    (client) => client.consumers.narrow('mail'),
    'POST /v1/consumers/{name}/narrow',
  ],
  forget: [[...WORKERS, 'ops'], (client) => client.consumers.forget('mail'), 'DELETE /v1/consumers/{name}'],
  watchRoutes: [EVERYBODY, plainCall(DATA_CALLS.watchRoutes, {})],
  me: [EVERYBODY, undefined, 'GET /v1/me'],
  model: [EVERYBODY, undefined, 'GET /v1/model'],
};

/** Changes name a node or partition that does not exist. */
const CONTROL: Record<keyof typeof CONTROL_CALLS, Row<AdminClient>> = {
  listMembers: [['ops'], (admin) => admin.listMembers(), 'GET /v1/cluster'],
  listPartitions: [['ops'], (admin) => admin.listPartitions()],
  describeNode: [['ops'], (admin) => admin.describeNode(), 'GET /v1/cluster/load'],
  watchTopology: [['ops'], (admin) => first(admin.watchTopology())],
  watchMembers: [['ops'], (admin) => first(admin.watchMembers())],
  transferLeader: [
    ['ops'],
    (admin) => admin.transferLeader(9, 'x'),
    'POST /v1/cluster/partitions/{partition}/transfer-leader?to=x',
  ],
  drain: [['ops'], (admin) => admin.drain('x'), 'POST /v1/cluster/nodes/{nodeId}/drain'],
  undrain: [['ops'], (admin) => admin.undrain('x'), 'POST /v1/cluster/nodes/{nodeId}/undrain'],
  upgrade: [['ops'], (admin) => admin.upgrade()],
  splitPartition: [
    ['ops'],
    (admin) => admin.splitPartition({ partition: 9 }),
    'POST /v1/cluster/partitions/{partition}/split',
  ],
  setReplicationFactor: [['ops'], (admin) => admin.setReplicationFactor(3)],
  movePartition: [['ops'], (admin) => admin.movePartition({ partition: 9, fromNodeId: 'x', toNodeId: 'y' })],
  snapshot: [['ops'], (admin) => collect(admin.snapshot({ partition: 0 }))],
  beginBackup: [['ops'], (admin) => admin.backups.begin({ clusterId: 'x', fromHash: 0 })],
  readBackup: [
    ['ops'],
    (admin) => collect(admin.backups.read({ clusterId: 'x', momentId: 'x', partition: 0, nodeId: 'x' })),
  ],
  keepBackup: [['ops'], (admin) => admin.backups.keep({ momentId: 'x', nodeIds: [] })],
  endBackup: [['ops'], (admin) => admin.backups.end({ momentId: 'x', nodeIds: [] })],
  recordBackup: [
    ['ops'],
    (admin) => admin.recordBackup({ clusterId: 'x', backup: { id: 'x', location: 'x', takenAtMs: 1 } }),
  ],
  listAccounts: [['ops'], (admin) => admin.access.list()],
  changeAccess: [['ops'], (admin) => admin.access.grant('new', {})],
  createWriteKey: [['ops'], (admin) => admin.writeKeys.create('no name'), 'POST /v1/cluster/write-keys'],
  listWriteKeys: [['ops'], (admin) => admin.writeKeys.list(), 'GET /v1/cluster/write-keys'],
  revokeWriteKey: [['ops'], (admin) => admin.writeKeys.revoke('x'), 'DELETE /v1/cluster/write-keys/{name}'],
  listRejectedMessages: [
    ['ops'],
    (admin) => admin.writeKeys.rejected('x'),
    'GET /v1/cluster/write-keys/{name}/rejected',
  ],
  listMessageWarnings: [
    ['ops'],
    (admin) => admin.writeKeys.warnings('x'),
    'GET /v1/cluster/write-keys/{name}/warnings',
  ],
  acceptWebhookSites: [['ops'], (admin) => admin.writeKeys.accept('x', ['shop.example'])],
  dismissWebhookLoss: [['ops'], (admin) => admin.writeKeys.dismiss('x')],
  listDeletionRequests: [
    ['ops'],
    (admin) => admin.writeKeys.deletions(),
    'GET /v1/cluster/deletion-requests',
  ],
};

const PARAMETERS: Record<string, string> = {
  id: 'ana',
  otherId: 'x',
  kind: 'email',
  value: 'x',
  name: 'mail',
  index: 'phone',
  partition: '9',
  revision: '0',
  nodeId: 'x',
};

interface Caller {
  name: string;
  token: string;
  client: Client;
  admin: AdminClient;
}

let guarded: GuardedNode;
const callers: Caller[] = [];

beforeAll(async () => {
  const counter = (name: string) =>
    defineProjection({
      name,
      version: 1,
      from: { aggregate: customer },
      key: () => 'all',
      initial: 0,
      add: (n) => n + 1,
      merge: (a, b) => a + b,
    });
  guarded = await startGuardedNode({ aggregates: [counter('count'), counter('mail')] });
  const { grant, access, clientWith, adminWith } = guarded;
  const add = (name: string, token: string) =>
    callers.push({ name, token, client: clientWith(token), admin: adminWith(token) });
  const mighty = { operate: true, read: ['*'] };
  add('expired', (await access.grant('expired', mighty, { validMs: 1 })).token!);
  add('revoked', await grant('revoked', mighty));
  await access.revoke('revoked');
  add('none', '');
  add('wrong', 'rf_wrong');
  for (const name of EVERYBODY) add(name, await grant(name, ACCOUNTS[name]));
});

afterAll(() => guarded.stop());

it.each(Object.keys({ ...DATA_CALLS, ...DATA }))('%s', async (name) => {
  if (name in DATA_CALLS) expect(DATA[name]?.[1], 'give this call a row').toBeDefined();
  const [allowed, grpc, http] = DATA[name]!;
  await guarded.root.append('ana', TAGGED);
  if (grpc !== undefined) await expectRow(allowed, ({ client, token }) => codeOf(grpc(client, token)));
  if (http === undefined) return;
  await expectRow(allowed, ({ token }) => codeOver(guarded.node.httpUrl!, http, token));
  const operators = allowed.filter((name) => name === 'ops');
  await expectRow(operators, ({ token }) => codeOver(guarded.node.controlHttpUrl!, http, token));
});

it.each(Object.entries(CONTROL))('control: %s', async (_, [allowed, grpc, http]) => {
  await expectRow(allowed, ({ admin, token }) => codeOf(grpc!(admin, token)));
  if (http === undefined) return;
  await expectRow(allowed, ({ token }) => codeOver(guarded.node.controlHttpUrl!, http, token));
  expect(await statusOf(guarded.node.httpUrl!, http, guarded.rootToken)).toBe(404);
});

it('metrics need any account, health checks none', async () => {
  await expectRow(EVERYBODY, ({ token }) =>
    codeOver(`http://${guarded.node.metricsAddress}`, 'GET /metrics', token),
  );
  expect(await statusOf(`http://${guarded.node.metricsAddress}`, 'GET /readyz', '')).toBe(200);
});

it('has a row for every operation of the HTTP API', async () => {
  const { paths } = (await (await fetch(`${guarded.node.controlHttpUrl}/openapi.json`)).json()) as {
    paths: object;
  };
  const served = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const tested = [...Object.values(DATA), ...Object.values(CONTROL)].map(([, , http]) =>
    http?.split(/[ ?]/, 2).join(' '),
  );
  expect(served.filter((operation) => !tested.includes(operation))).toEqual([]);
});

async function expectRow(
  allowed: readonly string[],
  call: (caller: Caller) => Promise<string>,
): Promise<void> {
  for (const caller of callers) {
    const refusal = caller.name in ACCOUNTS ? 'PERMISSION_DENIED' : 'UNAUTHENTICATED';
    expect(await call(caller), caller.name).toBe(allowed.includes(caller.name) ? 'allowed' : refusal);
  }
}

/** Being told that there is no such node or consumer means that the call was let in. */
function codeOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => 'allowed',
    ({ code }) => (code === 'INVALID_ARGUMENT' ? 'allowed' : code),
  );
}

async function codeOver(origin: string, request: string, token: string): Promise<string> {
  const status = await statusOf(origin, request, token);
  return (
    { 401: 'UNAUTHENTICATED', 403: 'PERMISSION_DENIED' }[status] ??
    (status < 500 ? 'allowed' : String(status))
  );
}

async function statusOf(origin: string, request: string, token: string): Promise<number> {
  const [method, path = '', body] = request.split(' ');
  const url = `${origin}${path.replace(/\{(\w+)\}/g, (_, name) => PARAMETERS[name]!)}`;
  const headers = {
    ...(token && { authorization: `Bearer ${token}` }),
    ...(body && { 'content-type': 'application/json' }),
  };
  let status = 0;
  await waitUntil(async () => {
    const response = await fetch(url, { method, headers, body });
    await response.body?.cancel();
    status = response.status;
    return status !== 429;
  }, 'the control plane takes another call');
  return status;
}

/** For calls that the client does not offer by themselves. On the wire, a single answer is a stream of one. */
function plainCall<Request>(
  { path, requestSerialize }: { path: string; requestSerialize(request: Request): Buffer },
  request: NoInfer<Request>,
) {
  return async (_: Client, token: string) => {
    const client = new GrpcClient(guarded.node.address, credentials.createInsecure());
    const metadata = new Metadata();
    if (token !== '') metadata.set('authorization', `Bearer ${token}`);
    const answers = client.makeServerStreamRequest(
      path,
      requestSerialize,
      (bytes) => bytes,
      request,
      metadata,
    );
    try {
      await first(answers);
    } catch (thrown) {
      throw { code: grpcStatus[(thrown as ServiceError).code] };
    } finally {
      answers.on('error', () => undefined).cancel();
      client.close();
    }
  };
}

async function first(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items) return;
}

function throwFirstError([outcome]: readonly object[]): void {
  if (outcome instanceof Error) throw outcome;
  if (outcome !== undefined && 'error' in outcome) throw outcome.error;
}

function consumeOne(client: Client): Promise<void> {
  const consumer = client.consume('mail', { from: 'beginning' }, (): void => void consumer.close());
  return consumer.closed;
}
