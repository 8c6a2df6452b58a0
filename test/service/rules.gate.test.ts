import { afterAll, beforeAll, expect, it } from 'vitest';
import { customer } from '../../src/core/model/index.js';
import { collect } from '../support/collect.js';
import { byAddress } from '../support/customer-ids.js';
import { type GuardedNode, startGuardedNode } from '../support/guarded-node.js';
import { day, orderReport } from '../support/reports.js';

const ruled = customer.extend({
  stateVersion: 1,
  initial: {},
  events: {
    tagged: {
      allow: (_, { data }) => data.tag === 'ok' || (data.tag === 'bug' ? JSON.parse('secret') : 'secret'),
    },
    'order-placed': { allow: (_, { data }) => data.total.amountMinor < 5000 || 'secret' },
    'note-added': { fold: (_, { data }) => JSON.parse(data.text) },
    'email-changed': { allow: (_, { customerId }) => customerId !== 'eve' || 'secret' },
    'name-changed': {
      allow: ({ profile }, { data }) => (data.name !== profile.name && data.name !== 'X') || 'secret',
    },
  },
});
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } }) as const;

let shop: GuardedNode;
beforeAll(async () => {
  shop = await startGuardedNode({ aggregates: [ruled], trackingListen: '127.0.0.1:0' });
});
afterAll(() => shop.stop());

it.each([
  ['reader', { read: ['customer'] }, true],
  ['masked', { read: ['customer'], masked: true }, false],
  ['writer', { read: ['activity'] }, false],
])('shows the account %s a reason only if it may see the state', async (name, rights, isShown) => {
  const token = await shop.grant(name, { append: ['customer'], ...rights });
  const outcomes = await shop
    .clientWith(token)
    .appendMany(['no', 'bug', 'ok'].map((tag) => ({ customerId: name, events: tagged(tag) })));
  expect(outcomes).toMatchObject([
    { error: { code: 'RULE_REFUSED' } },
    { error: { code: 'RULE_FAILED' } },
    { ok: true },
  ]);
  const response = await fetch(`${shop.node.httpUrl}/v1/reports`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify(
      [9000, 10].map((totalMinor) => orderReport({ id: name, totalMinor }, { customerId: name })),
    ),
  });
  const reports = await response.text();
  expect(reports).toMatch(/RULE_REFUSED.*"stored"/);
  const checks = await shop.clientWith(token).checkAppends([{ customerId: name, events: tagged('no') }]);
  expect(checks).toMatchObject([{ rules: { error: { code: 'RULE_REFUSED' } } }]);
  for (const answer of [...outcomes.slice(0, 2), reports, Object(checks[0]).rules])
    expect(JSON.stringify(answer).includes('secret')).toBe(isShown);
});

it.each([true, false])("shows a consumer's account the reason unless it is masked (%s)", async (masked) => {
  const name = `consumer-${masked}`;
  const client = shop.clientWith(
    await shop.grant(name, { read: ['customer'], append: ['customer'], consumers: [name], masked }),
  );
  const heard: { error: Error; event: unknown }[] = [];
  await using _ = client.consume(
    name,
    {
      from: 'beginning',
      eventTypes: ['email-changed'],
      onError: (error, event) => heard.push({ error, event }),
    },
    ({ customerId }) =>
      customerId === name ? { append: [{ customerId: 'other', events: tagged('no') }] } : undefined,
  );
  await shop.root.append(name, { type: 'email-changed', data: { email: `${name}@example.com` } });
  await expect
    .poll(() => heard)
    .toMatchObject([{ error: { code: 'RULE_REFUSED' }, event: { customerId: name } }]);
  const [listed] = (await client.consumers.list())[0]!.events;
  expect(listed).toMatchObject({ isParked: true });
  for (const text of [JSON.stringify(heard[0]!.error), listed!.message])
    expect(text.includes('secret')).toBe(!masked);
  expect(JSON.stringify(Object(heard[0]!.event).data).includes('@example.com')).toBe(!masked);
  const operator = await shop.grant(`operator-${masked}`, {
    operate: true,
    read: masked ? ['activity'] : ['customer'],
  });
  expect((await shop.command(operator, ['consumers', '--json'])).stdout.includes('secret')).toBe(!masked);
});

it('rejects a tracked message without the reason, and stores the others', async () => {
  const { writeKeys } = shop.adminWith(shop.rootToken);
  const { key } = await writeKeys.create('site');
  const batch = [90, 10].map((total) => ({
    type: 'track',
    event: 'Order Completed',
    userId: 'tom',
    properties: { order_id: `t${total}`, total, currency: 'EUR' },
  }));
  const response = await fetch(`${shop.node.trackingUrl}/v1/batch`, {
    method: 'POST',
    body: JSON.stringify({ writeKey: key, batch }),
  });
  const answer = await response.json();
  expect(answer).toMatchObject({ rejected: [{ index: 0, reason: 'refused-by-model' }] });
  for (const told of [answer, await writeKeys.rejected('site')]) {
    expect(JSON.stringify(told)).toContain("the rule of event 'order-placed' refused it");
    expect(JSON.stringify(told)).not.toContain('secret');
  }
});

it('reports a refused line of an import, and imports the others once', async () => {
  const lines = ['ok', 'no', 'ok'].map((tag, at) =>
    JSON.stringify({ customerId: 'ida', ...tagged(tag), occurredAt: day(at + 1) }),
  );
  for (let round = 0; round < 2; round++) {
    const { stderr } = await shop.command(shop.rootToken, ['import', '-'], lines.join('\n'));
    expect(stderr).toMatch(/line 2.*refused it: secret/s);
    expect(await collect(shop.root.read('ida'))).toHaveLength(2);
  }
});

const dryRun = async (lines: readonly string[], ...words: string[]) => {
  const { exitCode, stdout, stderr } = await shop.command(
    shop.rootToken,
    ['import', '-', '--dry-run', '--keep-going', '--json', ...words],
    lines.join('\n'),
  );
  return { ...JSON.parse(stdout), exitCode, printed: stdout + stderr };
};
const renamings = (customerId: string, names: readonly string[]) =>
  names.map((name) => JSON.stringify({ customerId, type: 'name-changed', data: { name } }));

it('runs the rules in a dry run, on the stored events and the earlier lines', async () => {
  await shop.root.append('dora', { type: 'name-changed', data: { name: 'A' } });
  const summary = await dryRun(renamings('dora', ['A', 'B', 'B', 'A']));
  expect(summary).toMatchObject({ exitCode: 1, events: 2, failed: 2 });
  expect(summary.printed).not.toContain('without some earlier lines');
  expect(await collect(shop.root.read('dora'))).toHaveLength(1);
});

it('only warns in a dry run if a rule has not seen the earlier lines', async () => {
  await shop.root.append('dirk', { type: 'name-changed', data: { name: 'A' } });
  const [first, last] = renamings('dirk', ['B', 'A']);
  const fullBatch = Array(500).fill(JSON.stringify({ customerId: 'dirk', ...tagged('ok') }));
  const summary = await dryRun([first!, ...fullBatch, last!]);
  expect(summary).toMatchObject({ exitCode: 0, events: 502, failed: 0 });
  expect(summary.printed).toContain(
    "They refused 1, such as for customer dirk: the rule of event 'name-changed'",
  );
});

it('warns in a dry run that a rule has not seen the lines of an export', async () => {
  await shop.root.append('exported', { type: 'name-changed', data: { name: 'A' } });
  const { stdout } = await shop.command(shop.rootToken, ['export', '--customer', 'exported']);
  const lines = stdout.trimEnd().replaceAll('"exported"', '"copy"').split('\n');
  const summary = await dryRun([...lines, ...renamings('copy', ['A'])]);
  expect(summary).toMatchObject({ events: 2 });
  expect(summary.printed).toContain('without some earlier lines');
});

it('runs the rules in the dry run of a dated list', async () => {
  const list = (name: string) => [
    'Customer ID,First Name,Last Name,Email,Accepts Email Marketing,Total Spent,Total Orders',
    `77,${name},,dana@example.com,no,0,0`,
  ];
  await shop.command(
    shop.rootToken,
    ['import', '-', '--as-of', '2025-01-01T00:00:00Z'],
    list('Dana').join('\n'),
  );
  expect(await dryRun(list('X'), '--as-of', '2025-02-01T00:00:00Z')).toMatchObject({
    exitCode: 1,
    failed: 1,
  });
  expect(await dryRun(list('Y'), '--as-of', '2025-02-01T00:00:00Z')).toMatchObject({
    exitCode: 0,
    events: 1,
  });
});

it("stores an order although a rule refuses its buyer's address", async () => {
  const report = orderReport({ id: 'e1' }, { customerId: 'eve', email: 'eve@example.com' });
  expect(await shop.root.report(report)).toMatchObject({ status: 'stored' });
});

it("lets Ringfold restate a linked customer's value, and no caller", async () => {
  const report = (customerId: string, atDay: number, name: string) =>
    shop.root.report({ source: 'crm', customerId, asOf: day(atDay), profile: { name } });
  for (const atDay of [1, 20]) await report('zoe', atDay, 'Zoe');
  await report('bea', 10, 'Bea');
  await shop.root.link('zoe', 'bea');
  expect(await shop.root.person('bea')).toMatchObject({ state: { profile: { name: 'Zoe' } } });
  const event = { type: 'name-changed', data: { name: 'Zoe' }, metadata: { restated: true } } as const;
  await expect(shop.root.append('zoe', event)).rejects.toMatchObject({ code: 'RULE_REFUSED' });
  await expect(report('zoe', 30, 'X')).rejects.toMatchObject({ code: 'RULE_REFUSED' });
});

it('imports no money of a refused order', async () => {
  const rows = [10, 90, 20].map(
    (total, at) =>
      `#${total},ivo@example.com,partially_refunded,EUR,${total}.00,1.00,${day(at + 1)},1,Tea,${total}.00`,
  );
  const head =
    'Name,Email,Financial Status,Currency,Total,Refunded Amount,Created at,Lineitem quantity,Lineitem name,Lineitem price';
  for (let round = 0; round < 2; round++) {
    const { stderr } = await shop.command(
      shop.rootToken,
      ['import', '-', '--keep-going'],
      [head, ...rows].join('\n'),
    );
    expect(stderr).toContain('refused it: secret');
    const events = await collect(byAddress(shop.root).read('ivo@example.com'));
    expect(events.flatMap(({ data }) => Object(data).orderId ?? []).join('')).toBe('#10#10#10#20#20#20');
  }
});

it.each(['command', 'http'])('removes a person whose fold fails (%s)', async (id) => {
  await shop.root.append(id, { type: 'note-added', data: { text: 'no JSON' } });
  if (id === 'command') await shop.command(shop.rootToken, ['remove', '--person', id, '--yes']);
  else {
    const url = `${shop.node.httpUrl}/v1/persons/${id}`;
    const headers = { authorization: `Bearer ${shop.rootToken}` };
    const { version } = Object(await (await fetch(`${url}?aggregate=activity`, { headers })).json());
    await fetch(`${url}?version=${version}`, { method: 'DELETE', headers });
  }
  expect(await shop.root.get(id)).toMatchObject({ status: 'removed' });
});

it.each(['dated', 'undated'])('imports the withdrawal in a refused row of a list (%s)', async (kind) => {
  const email = `${kind}@example.com`;
  const importRow = (row: string, atDay: number) =>
    shop.command(
      shop.rootToken,
      ['import', '-', ...(kind === 'dated' ? ['--as-of', day(atDay)] : ['--on-change', 'correct'])],
      `Email,First Name,Last Name,Accepts Email Marketing,Total Spent,Total Orders\n${email},${row},0,0`,
    );
  expect(await importRow('Lea,,yes', 1)).toMatchObject({ exitCode: 0 });
  for (let round = 0; round < 2; round++)
    expect((await importRow('X,,no', 2)).stderr).toContain('refused it');
  const events = await collect(byAddress(shop.root).read(email));
  expect(events.filter(({ type }) => type === 'consent-withdrawn')).toHaveLength(1);
});
