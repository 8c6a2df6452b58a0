import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Client, connect } from '../../../src/client/index.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { run } from '../../support/command-line.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { shopifyOrder, table } from '../../support/shop-exports.js';
import { TrackedShop } from '../../support/tracked-shop.js';

const [ANA, BEN] = ['ana@example.com', 'ben@example.com'];
const ORDER = table([shopifyOrder(ANA, 1, 20)]);
const REASON = 'this call has failed';
const failure = (code: RingfoldError['code'] = 'INTERNAL') => new RingfoldError(code, REASON);
const throwing = (error: Error) => (): never => {
  throw error;
};

let shop: TrackedShop;
/** The import's own client, which the command closes. */
let client: Client;
beforeEach(async () => {
  shop = await TrackedShop.start({ partitions: 1 });
  client = connect({ address: shop.node.address });
  await shop.client.append(ANA, { type: 'tagged', data: { tag: 'vip' } });
  await shop.client.identify({ customerId: ANA, email: ANA });
});
afterEach(() => shop.close());

const importing = (stdin: string, ...words: string[]) =>
  run(['import', '-', '--json', ...words], { stdin, connect: () => client });

function failIdentify(error: Error, applies: (...given: Parameters<Client['identify']>) => boolean): void {
  const identify = client.identify.bind(client);
  client.identify = (...given) => (applies(...given) ? Promise.reject(error) : identify(...given));
}

it.each<[string, () => unknown]>([
  ['search an index', () => vi.spyOn(client, 'find').mockImplementationOnce(throwing(failure()))],
  ['read the stored events', () => vi.spyOn(client, 'read').mockImplementationOnce(throwing(failure()))],
  [
    'read the feed of payments in place of an index',
    () => {
      const feed = { checkpoint: '', close() {}, [Symbol.asyncIterator]: throwing(failure()) };
      Object.assign(client, {
        subscribe: () => feed,
        find: throwing(new RingfoldError('INVALID_ARGUMENT', 'no such index')),
      });
    },
  ],
  [
    'find linked customers',
    async () => {
      const data = { orderId: '#1', itemCount: 1, total: { amountMinor: 2000, currency: 'EUR' } };
      await shop.client.append(BEN, { type: 'order-placed', data });
      vi.spyOn(client, 'person').mockRejectedValue(failure());
    },
  ],
  ['ask whether anybody was removed', () => vi.spyOn(client, 'identify').mockRejectedValueOnce(failure())],
  ['ask whether the buyer was removed', () => failIdentify(failure(), ({ email }) => email === ANA)],
  [
    'ask whether the model has items',
    () =>
      vi
        .spyOn(client, 'checkAppends')
        .mockResolvedValueOnce([{ status: 'refused', error: failure('UNAVAILABLE') }]),
  ],
  [
    'list the consumers before it is cancelled',
    () => vi.spyOn(client.consumers, 'list').mockRejectedValueOnce(failure('CANCELLED')),
  ],
])('an import stores no order if it cannot %s', async (_, breakCall) => {
  await breakCall();
  expect((await importing(ORDER)).stderr).toContain(REASON);
  expect(await shop.sums(ANA)).toMatchObject({ orders: 0 });
});

it('an import reads again if the node was unavailable', async () => {
  vi.spyOn(client, 'read').mockImplementationOnce(throwing(failure('UNAVAILABLE')));
  expect(await importing(ORDER)).toMatchObject({ exitCode: 0 });
});

it('--identify stops at a record whose identifiers the node refuses', async () => {
  failIdentify(failure('INVALID_ARGUMENT'), ({ email }, options) => email === BEN && !options?.dryRun);
  const { stderr } = await importing(
    table([shopifyOrder(BEN, 1, 20), shopifyOrder(ANA, 2, 30)]),
    '--identify',
  );
  expect(stderr).toContain(`line 2: ${REASON}`);
  expect(await shop.sums(ANA)).toMatchObject({ orders: 0 });
});

describe('an export with an identifier that another customer has', () => {
  it.each([
    ['claiming', () => failIdentify(failure(), (_, options) => !options?.dryRun)],
    ['linking', () => failIdentify(failure('INVALID_ARGUMENT'), ({ email }) => email === ANA)],
  ])('is not complete if %s fails', async (_, breakCall) => {
    await using other = await startRealNode({ partitions: 1 });
    await using writer = connect({ address: other.address });
    await writer.identify({ customerId: 'u-7', email: ANA });
    const { stdout } = await runAt(other, ['export', '--customer', 'u-7']);
    breakCall();
    expect((await importing(stdout)).stderr).toContain(REASON);
  });
});
