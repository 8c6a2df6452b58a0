/** Answers that MinIO does not give, from a scripted server. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { S3Connection } from '../../../src/tools/backup/files/s3/s3-connection.js';
import { s3Error } from '../../../src/tools/backup/files/s3/s3-failure.js';
import { S3Store } from '../../../src/tools/backup/files/s3/s3-store.js';
import { S3_PART_BYTES } from '../../../src/tools/backup/files/s3/s3-writer.js';
import { s3Environment } from './minio.js';

type Answer = [status: number, body: string, headers?: Record<string, string>];

const FILE = 's3://bucket/shop/file';
const failure = (status: number, code: string): Answer => [
  status,
  `<Error><Code>${code}</Code><Message>No</Message></Error>`,
];
const result = (fields: string): Answer => [200, `<Result>${fields}</Result>`];
const range = (text: string, body: string): Answer => [
  206,
  body,
  { 'content-range': `bytes ${text}`, etag: '"1"' },
];
const DENIED = failure(403, 'AccessDenied');
const NO_OBJECTS = result('<IsTruncated>false</IsTruncated>');
const ONE_UPLOAD = result('<Upload><Key>shop/file</Key><UploadId>1</UploadId></Upload>');

/** Returns a store whose requests get these answers in turn. */
async function storeWith(answers: readonly Answer[]): Promise<S3Store> {
  const left = [...answers];
  const server = createServer((request, response) => {
    const [status, body, headers] = left.shift() ?? failure(400, 'Unexpected');
    request.resume().on('end', () => response.writeHead(status, headers).end(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
    vi.unstubAllEnvs();
  });
  const variables = { ...s3Environment((server.address() as AddressInfo).port), AWS_MAX_ATTEMPTS: '1' };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  return new S3Store(await S3Connection.open(new AbortController().signal));
}

const OPERATIONS = {
  open: (store: S3Store) => store.open(FILE, 0),
  kindOf: (store: S3Store) => store.kindOf(FILE),
  deleteFile: (store: S3Store) => store.deleteFile(FILE),
  deleteDrafts: (store: S3Store) => store.deleteDrafts('s3://bucket/shop'),
};

it.each<[keyof typeof OPERATIONS, string, Answer[], string]>([
  ['open', 'a missing file', [failure(404, 'NoSuchKey')], 'there is no such file'],
  ['open', 'another range', [range('2-3/4', 'cd')], 'not the range that was asked for'],
  ['open', 'a range without bytes', [range('0-3/4', '')], 'not the range that was asked for'],
  [
    'open',
    'a file that shrinks',
    [range('0-1/4', 'ab'), failure(416, 'InvalidRange')],
    'replaced while it was read',
  ],
  ['kindOf', 'an outage', [NO_OBJECTS, failure(500, 'InternalError')], 'keeps failing (InternalError: No)'],
  ['deleteFile', 'a refusal', [DENIED], 'refuses access'],
  ['deleteFile', 'a full bucket', [failure(403, 'QuotaExceeded')], 'is full'],
  ['deleteDrafts', 'a refused abort', [ONE_UPLOAD, DENIED], 'refuses access'],
])('%s reports %s', async (name, _, answers, message) => {
  await expect(OPERATIONS[name](await storeWith(answers))).rejects.toThrow(message);
});

it.each<[keyof typeof OPERATIONS, string, Answer[]]>([
  ['kindOf', 'rights for the prefix alone', [NO_OBJECTS, DENIED]],
  ['deleteFile', 'a missing file', [failure(404, 'NoSuchKey')]],
  ['deleteDrafts', 'a store that lists no uploads', [DENIED, failure(501, 'NotImplemented')]],
  ['deleteDrafts', 'an upload that has just ended', [ONE_UPLOAD, failure(404, 'NoSuchUpload')]],
])('%s accepts %s', async (name, _, answers) => {
  await expect(OPERATIONS[name](await storeWith(answers))).resolves.toBeUndefined();
});

it("an upload that the store has lost fails, although another writer's file has its name", async () => {
  const store = await storeWith([
    result('<UploadId>1</UploadId>'),
    [200, '', { etag: '"1"' }],
    failure(404, 'NoSuchUpload'),
    [200, '', { 'x-amz-meta-write-id': 'another' }],
  ]);
  const writer = await store.create(FILE);
  await writer.write(Buffer.alloc(S3_PART_BYTES));
  await expect(writer.commit()).rejects.toThrow('NoSuchUpload');
});

it('an unknown certificate is reported with its remedy', () => {
  const thrown = Object.assign(new Error('self-signed'), { code: 'DEPTH_ZERO_SELF_SIGNED_CERT' });
  expect(s3Error(FILE, thrown, { endpoint: undefined, region: 'eu-north-1' }, 1)).toMatchObject({
    code: 'INVALID_CONFIGURATION',
    message: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
  });
});

it.each(['shop--eun1-az1--x-s3', 'shop--eun1-az1--xa-s3'])(
  'the directory bucket %s is refused',
  async (bucket) => {
    const store = await storeWith([NO_OBJECTS, NO_OBJECTS]);
    await expect(store.kindOf(`s3://${bucket}/shop/file`)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringMatching(/is a directory bucket.*general purpose bucket/),
    });
  },
);
