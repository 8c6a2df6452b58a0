import { Redis } from 'ioredis';
import {
  checkState,
  customerNames,
  EVENTS_PER_CUSTOMER,
  foldHistory,
  historyOf,
  orderEvent,
  writerNames,
} from '../customers.js';
import { Delivered } from '../delivered.js';
import { freePorts } from '../free-ports.js';
import { checkThat } from '../harness.js';
import { pidsOf, ServerProcess } from '../server-process.js';
import {
  type Connection,
  eachOf,
  type Holding,
  type Operation,
  type Peer,
  programOf,
  type RunningPeer,
} from './peer.js';

/** One node, every command on disk before its answer; the client sends the commands of a turn together. */
export const redis: Peer = {
  name: 'Redis',
  programs: ['redis-server'],
  debianPackage: 'redis-server',

  async start({ directory, customers, eventCount }) {
    const [port] = await freePorts(1);
    const server = new ServerProcess(programOf(redis, 'redis-server'), [
      ...['--port', String(port), '--bind', '127.0.0.1', '--dir', directory],
      ...['--appendonly', 'yes', '--appendfsync', 'always'],
      // Nothing else that would cost it something.
      ...['--save', '', '--auto-aof-rewrite-percentage', '0'],
    ]);
    const address = `redis://127.0.0.1:${port}`;
    const client = clientOf(address);
    try {
      await server.answers(async () => {
        if (client.status !== 'ready') await client.connect();
        await client.ping();
      });
      if (eventCount !== 0) await fill(client, customers);
      return { ...(await running(client, server, customers)), target: { client: 'redis', address } };
    } catch (error) {
      client.disconnect();
      await server.stop();
      throw error;
    }
  },
};

export async function connectToRedis(address: string, { customers }: Holding): Promise<Connection> {
  const client = clientOf(address);
  await client.connect();
  return { lookup: lookups(client, customers)[0]!, ...countedAppends(client, writerNames(customers)) };
}

function clientOf(address: string): Redis {
  // The caller retries a connection that fails.
  const client = new Redis(address, {
    enableAutoPipelining: true,
    lazyConnect: true,
    retryStrategy: () => null,
  });
  return client.on('error', () => undefined);
}

function countedAppends(client: Redis, writers: readonly string[]): Omit<Connection, 'lookup'> {
  let appended = 0;
  return {
    append: {
      how: 'RPUSH, appendfsync always',
      call: async () => {
        const at = appended++;
        await client.rpush(`events:${writers[at % writers.length]}`, JSON.stringify(orderEvent(at)));
      },
    },
    async check() {
      let found = 0;
      await eachOf(writers.length, 256, async (at) => {
        const length = await client.llen(`events:${writers[at]}`);
        found += length;
      });
      checkThat(found === appended, `Redis has ${found} of ${appended} appended events`);
    },
  };
}

async function running(client: Redis, server: ServerProcess, customers: number): Promise<RunningPeer> {
  const writers = writerNames(customers);
  const { append, check } = countedAppends(client, writers);
  return {
    version: /redis_version:(\S+)/.exec(await client.info('server'))?.[1] ?? 'unknown',
    pids: pidsOf([server]),
    lookups: lookups(client, customers),
    appends: [append],
    valuePuts: [
      {
        how: 'SET, appendfsync always',
        call: (at) => client.set(`value:${writers[at % customers]}`, JSON.stringify({ at })),
      },
    ],
    valueGets: [
      {
        how: 'GET, JSON.parse',
        call: async (at) => {
          const value = JSON.parse((await client.get(`value:${writers[at % customers]}`))!);
          checkThat(typeof value.at === 'number', 'a value of Redis is what was put');
        },
      },
    ],
    deliveries: [await delivery(client, writers)],
    check,
    async stop() {
      client.disconnect();
      await server.stop();
    },
  };
}

const GROUP = 'bench';
const STREAM = 'deliveries';
const EVENTS_PER_READ = 256;

/** A consumer group of one process. */
async function delivery(client: Redis, writers: readonly string[]): Promise<Operation> {
  await client.xgroup('CREATE', STREAM, GROUP, '$', 'MKSTREAM');
  const delivered = new Delivered();
  let appended = 0;
  let isReading = false;
  const read = async () => {
    // It blocks its connection.
    const reader = client.duplicate({ lazyConnect: false, enableAutoPipelining: false });
    reader.on('error', () => undefined);
    client.once('end', () => reader.disconnect());
    for (;;) {
      const batches = await reader.xreadgroup(
        ...(['GROUP', GROUP, 'one', 'COUNT', EVENTS_PER_READ, 'BLOCK', 0, 'STREAMS', STREAM, '>'] as const),
      );
      const entries = (batches as [string, [string, string[]][]][])[0]![1];
      for (const [, [, name, , data]] of entries) {
        JSON.parse(data!);
        delivered.note(name!);
      }
      await reader.xack(STREAM, GROUP, ...entries.map(([id]) => id));
    }
  };
  return {
    how: 'XADD, XREADGROUP, XACK; appendfsync always',
    call: async () => {
      if (!isReading) {
        isReading = true;
        read().catch(() => undefined);
      }
      const at = appended++;
      const isHandled = delivered.wait(String(at));
      const customer = writers[at % writers.length]!;
      await client.xadd(
        STREAM,
        '*',
        'name',
        String(at),
        'data',
        JSON.stringify({ customer, ...orderEvent(at) }),
      );
      await isHandled;
    },
  };
}

function lookups(client: Redis, customers: number): Operation[] {
  const names = customerNames(customers);
  return [
    {
      how: 'GET of a ready-made state, JSON.parse',
      call: async (at) => {
        const name = names[at % customers]!;
        checkState(name, JSON.parse((await client.get(`state:${name}`))!));
      },
    },
    {
      how: 'LRANGE of the events, folded by the client',
      call: async (at) => {
        const name = names[at % customers]!;
        const events = await client.lrange(`events:${name}`, 0, -1);
        checkThat(events.length === EVENTS_PER_CUSTOMER, `${events.length} events of ${name}`);
        checkState(
          name,
          foldHistory(
            name,
            events.map((event) => JSON.parse(event)),
          ),
        );
      },
    },
  ];
}

async function fill(client: Redis, customers: number): Promise<void> {
  const names = customerNames(customers);
  await eachOf(customers, 256, async (at) => {
    const name = names[at]!;
    const events = historyOf(name);
    await Promise.all([
      client.rpush(`events:${name}`, ...events.map((event) => JSON.stringify(event))),
      client.set(`state:${name}`, JSON.stringify(foldHistory(name, events))),
    ]);
  });
}
