import { describe, expect, it } from 'vitest';
import type { ConsumerStatus, Consumers } from '../../src/client/consume-types.js';
import { run } from '../support/command-line.js';
import { FakeClient } from '../support/fake-client.js';

const mail: ConsumerStatus = {
  name: 'mail',
  aggregates: ['customer'],
  eventTypes: [],
  processes: 2,
  appendsBehind: 12,
  behindMs: 1250,
  waiting: 1,
  parked: 1,
  events: [
    {
      customerId: 'ana',
      aggregate: 'customer',
      revision: 7n,
      timer: undefined,
      isParked: false,
      attempts: 4,
      message: 'no such\naddress',
      retryAt: new Date(0),
    },
    {
      customerId: 'bob',
      aggregate: 'customer',
      revision: 2n,
      timer: 'left',
      isParked: true,
      attempts: 5,
      message: 'gone',
      retryAt: undefined,
    },
  ],
};

class ConsumedClient extends FakeClient {
  readonly calls: unknown[][] = [];
  readonly known: ConsumerStatus[];

  constructor(known: ConsumerStatus[]) {
    super();
    this.known = known;
  }

  override get consumers(): never {
    const note =
      (name: string) =>
      async (...given: unknown[]) => {
        this.calls.push([name, ...given]);
        return this.known.length;
      };
    const consumers = {
      list: async () => this.known,
      retry: note('retry'),
      skip: note('skip'),
      inventory: async () => undefined,
      forget: note('forget'),
    };
    return consumers as unknown as Consumers as never;
  }
}

describe('ringfold consumers', () => {
  it('shows how far they are, and what they fail for', async () => {
    const { exitCode, stdout } = await run(['consumers'], { client: new ConsumedClient([mail]) });
    expect(exitCode).toBe(0);
    expect(stdout).toBe(
      [
        'consumer  processes  appends behind  oldest event  waiting  parked',
        'mail              2              12     1.3 s ago        1       1',
        '',
        'consumer  customer  event       attempts  next attempt              failed with',
        'mail      ana       customer@7         4  1970-01-01T00:00:00.000Z  no such\\u000aaddress',
        'mail      bob       timer left         5  parked                    gone',
        '',
      ].join('\n'),
    );
  });

  it('prints them for scripts', async () => {
    const { stdout } = await run(['consumers', '--json'], { client: new ConsumedClient([mail]) });
    expect(JSON.parse(stdout)).toMatchObject({
      name: 'mail',
      events: [{ customerId: 'ana', revision: 7 }, {}],
    });
  });

  it('says when there are none', async () => {
    const { exitCode, stderr } = await run(['consumers'], { client: new ConsumedClient([]) });
    expect(exitCode).toBe(3);
    expect(stderr).toContain('there are no consumers');
  });

  it.each(['retry', 'skip'])('tells a script when there is nothing to %s', async (command) => {
    const words = ['consumers', command, 'mail', '--customer', 'nobody'];
    expect(await run(words, { client: new ConsumedClient([]) })).toMatchObject({ exitCode: 3 });
  });

  it('retries, skips and forgets', async () => {
    const client = new ConsumedClient([mail]);
    const { stderr } = await run(['consumers', 'retry', 'mail', '--customer', 'ana'], { client });
    expect(stderr).toContain('1 event attempted again');
    await run(['consumers', 'skip', 'mail'], { client });
    await run(['consumers', 'forget', 'mail'], { client });
    expect(client.calls).toEqual([
      ['retry', 'mail', expect.objectContaining({ customerId: 'ana' })],
      ['skip', 'mail', expect.objectContaining({ customerId: undefined })],
      ['forget', 'mail', expect.anything()],
    ]);
  });
});
