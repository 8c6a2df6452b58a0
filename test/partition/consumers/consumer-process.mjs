/**
 * A process of the consumer `totals`: adds each order's amount as points to one of a few customers, and says what it was called for:
 * `node consumer-process.mjs address…`. With one address it asks that node alone. After SIGUSR2 it finishes nothing.
 */
import { writeSync } from 'node:fs';
import { connect } from '../../../dist/client/index.js';

const addresses = process.argv.slice(2);
const client = connect({ addresses, discover: addresses.length > 1 });
const say = (line) => void writeSync(1, `${line}\n`);
const options = {
  concurrency: 32,
  retryMs: 100,
  from: 'beginning',
  eventTypes: ['order-placed'],
  onTimer: ({ customerId, name }) => say(`timer ${customerId} ${name}`),
  // Three kills in a row may hit the same event; it is then attempted again.
  onError: (error) => error.code === 'CANCELLED' || say(`failed ${error.message}`),
};
let isStalled = false;
process.on('SIGUSR2', () => {
  isStalled = true;
});
const consumer = client.consume('totals', options, ({ customerId, revision, data }, { id, state }) => {
  const points = data.total.amountMinor;
  const source = `${customerId}/${revision}`;
  if (isStalled) return new Promise(() => say(`holds ${source}`));
  // What is kept comes with the next event: none was left out, and none came twice.
  const expected = state === undefined ? 0 : state.revision + 1;
  if (Number(revision) !== expected) say(`wrong ${source} after ${JSON.stringify(state)}`);
  say(`called ${source} ${id}`);
  const later = customerId === 'later-0' ? [{ name: `t${revision}`, afterMs: points }] : [];
  const events = { type: 'loyalty-points-earned', data: { points }, metadata: { source } };
  return {
    later,
    state: { revision: Number(revision) },
    append: [{ customerId: `total-${customerId.at(-1)}`, events }],
  };
});
say('ready');
await consumer.closed;
