/**
 * A program: the least HTTP service that stores a tracking library's batches in the shop's tables. Its argument is
 * `ServiceOptions` as JSON, and it prints its URL.
 */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import pg from 'pg';
import type { Message } from './messages.js';
import { queryOfMessages } from './postgresql-statements.js';

export interface ServiceOptions {
  readonly pool: pg.PoolConfig;
  readonly writeKey: string;
}

/** As on Ringfold's tracking port, so that connections stay open during the other system's turn. */
const KEEP_ALIVE_MS = 75_000;

const options: ServiceOptions = JSON.parse(process.argv[2]!);
const pool = new pg.Pool(options.pool);
pool.on('error', () => undefined);

const server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS }, (request, response) => {
  const chunks: Buffer[] = [];
  const answer = (status: number, body: object) => {
    response.statusCode = status;
    response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
  };
  request
    .on('data', (chunk) => chunks.push(chunk))
    .on('end', () =>
      store(Buffer.concat(chunks).toString()).then(
        () => answer(200, { success: true }),
        (error) => answer(500, { error: String(error) }),
      ),
    );
});
server.listen(0, '127.0.0.1', () =>
  console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
);

async function store(json: string): Promise<void> {
  const { batch, writeKey }: { batch: Message[]; writeKey: string } = JSON.parse(json);
  if (writeKey !== options.writeKey) throw new Error('the write key is wrong');
  await pool.query(queryOfMessages(batch));
}
