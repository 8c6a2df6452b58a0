import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { defineAggregate, z } from '../../src/core/model/index.js';
import { parseExposition } from '../support/exposition.js';
import { askHttp } from '../support/http-api.js';
import { startRealNode } from '../support/real-node.js';

function aLedger(type: string) {
  return defineAggregate({
    type,
    stateVersion: 1,
    initial: {},
    events: {
      paid: { schema: z.int(), fold: (state) => state, allow: (_, { data }) => data > 0 || 'too little' },
    },
  });
}

const paid = (data = 1) => ({ type: 'paid', data });
const tagged = { type: 'tagged', data: { tag: 'vip' } };

async function open(types = ['account']) {
  const node = await startRealNode({
    partitions: 1,
    aggregates: types.map(aLedger),
    httpListen: '127.0.0.1:0',
  });
  const client = connect({ address: node.address });
  onTestFinished(() => client.close().then(() => node.stop()));
  const series = async (name: string) => {
    const { text } = await askHttp(`http://${node.metricsAddress}`, 'GET /metrics');
    const { samples } = parseExposition(text).get(name)!;
    return samples.map(
      ({ labels, value }) => [[labels.aggregate, labels.result].join(' ').trim(), value] as const,
    );
  };
  const counted = async (name: string) =>
    Object.fromEntries((await series(name)).filter(([, value]) => value > 0));
  return {
    node,
    client,
    series,
    appends: () => counted('ringfold_appends_total'),
    events: () => counted('ringfold_appended_events_total'),
  };
}

it('every entrance counts its appends and refusals for the aggregate', async () => {
  const { node, client, appends, events } = await open();
  const aggregate = 'account';
  for (const data of [1, 0]) {
    await Promise.allSettled([
      client.append('ana', paid(data), { aggregate }),
      client.appendMany([{ customerId: 'bo', events: paid(data), aggregate }]),
      client.write('cy', { appends: [{ events: paid(data), aggregate }] }),
      askHttp(node.httpUrl!, 'POST /v1/customers/di/events?aggregate=account', { json: paid(data) }),
    ]);
  }
  expect(await appends()).toEqual({ 'account appended': 4, 'account RULE_REFUSED': 4 });
  expect(await events()).toEqual({ account: 4 });
});

it("a report and a consumer's result count, but not their reserved streams", async () => {
  const { client, appends, events } = await open();
  await client.report({ source: 'shop', customerId: 'ana', asOf: new Date(), profile: { name: 'Ana' } });
  const stored = (await Array.fromAsync(client.read('ana'))).length;
  expect(await events()).toEqual({ customer: stored });
  client.consume('pay', { from: 'beginning', aggregates: ['customer'] }, () => ({
    append: [{ customerId: 'bo', aggregate: 'account', events: paid() }],
  }));
  await expect.poll(events).toEqual({ customer: stored, account: stored });
  expect(await appends()).toEqual({ 'customer appended': 1, 'account appended': stored });
});

it('a write to two aggregates counts once, and its events for each', async () => {
  const { client, appends, events } = await open();
  const write = (data: number) =>
    client.write('ana', {
      appends: [{ events: tagged }, { aggregate: 'account', events: [paid(data), paid()] }],
    });
  await write(1);
  await expect(write(0)).rejects.toMatchObject({ code: 'RULE_REFUSED' });
  await client.values.put('ana', 'cart', 1);
  expect(await appends()).toEqual({
    'customer appended': 1,
    'account RULE_REFUSED': 1,
    '(others) appended': 1,
  });
  expect(await events()).toEqual({ customer: 1, account: 2 });
});

it('unknown aggregates and those past the limit share one label, and the others begin at zero', async () => {
  const types = Array.from({ length: 101 }, (_, at) => `ledger-${at}`);
  const { client, series, appends } = await open(types);
  const before = await series('ringfold_appended_events_total');
  expect(before).toHaveLength(101);
  expect(before).toContainEqual(['ledger-0', 0]);
  expect(await series('ringfold_appends_total')).toContainEqual(['ledger-0 appended', 0]);
  for (const aggregate of ['ledger-100', 'made-up', 'made-up-too'])
    await client.append('ana', paid(), { aggregate }).catch(() => undefined);
  expect(await appends()).toEqual({ '(others) appended': 1, '(others) UNKNOWN_AGGREGATE': 2 });
  expect(await series('ringfold_appended_events_total')).toHaveLength(101);
});
