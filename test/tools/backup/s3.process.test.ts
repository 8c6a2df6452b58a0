import { createCipheriv } from 'node:crypto';
import {
  CreateMultipartUploadCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutBucketVersioningCommand,
} from '@aws-sdk/client-s3';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '../../../bench/free-ports.js';
import type { RunningNode } from '../../../src/embedded.js';
import {
  createFile,
  keepsOldVersions,
  kindOf,
  openFile,
  readText,
  stopRequestsOn,
  writeText,
} from '../../../src/tools/backup/files/files.js';
import { S3Connection } from '../../../src/tools/backup/files/s3/s3-connection.js';
import { S3Store } from '../../../src/tools/backup/files/s3/s3-store.js';
import { S3_PART_BYTES } from '../../../src/tools/backup/files/s3/s3-writer.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { backUpDaysAgo, backupsIn, runOn, runOneRound } from '../../support/backup-repository.js';
import { run } from '../../support/command-line.js';
import { checkedRowsOf } from '../../support/node-backups.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith } from '../../support/unpacked-backups.js';
import { MINIO_PATH, MINIO_REGION, type Minio, SECRET_KEY, s3Environment, startMinio } from './minio.js';
import { type S3Fault, type S3Proxy, startS3Proxy } from './s3-proxy.js';

const MIB = 1024 * 1024;
const never = new AbortController().signal;

describe.skipIf(MINIO_PATH === undefined)('S3', () => {
  let minio: Minio;
  let shop: RunningNode;
  let proxy: S3Proxy;
  let Bucket: string;
  let repository: string;
  beforeAll(async () => {
    [minio, shop] = await Promise.all([startMinio(), startRealNode({ partitions: 2 })]);
    await runOn(shop, ['generate', '--customers', '10', '--seed', '3', '--send']);
  });
  afterAll(() => Promise.all([minio.stop(), shop.stop()]));
  beforeEach(async () => {
    [proxy, Bucket] = [await startS3Proxy(minio.port), await minio.createBucket()];
    repository = `s3://${Bucket}/shop ü+1`;
    setVariables(s3Environment(proxy.port));
    return () => vi.unstubAllEnvs();
  });

  function setVariables(variables: Record<string, string | undefined>): void {
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    stopRequestsOn(never);
  }

  /** Gives each request that matches a pattern the next of its faults. Returns the faults that have not happened yet. */
  function failInTurn(...plan: [RegExp, ...S3Fault[]][]): () => S3Fault[] {
    const queues = plan.map(([pattern, ...faults]) => ({ pattern, faults }));
    proxy.faultOf = (request) => queues.find(({ pattern }) => pattern.test(request))?.faults.shift();
    return () => queues.flatMap(({ faults }) => faults);
  }

  const keys = async () =>
    ((await minio.client.send(new ListObjectsV2Command({ Bucket }))).Contents ?? []).map(({ Key }) => Key!);
  const uploadsOf = async (Prefix: string) =>
    (await minio.client.send(new ListMultipartUploadsCommand({ Bucket, Prefix }))).Uploads ?? [];
  const noise = (sizeBytes: number) =>
    createCipheriv('aes-128-ctr', Buffer.alloc(16, 7), Buffer.alloc(16)).update(Buffer.alloc(sizeBytes));

  it('is scrubbed, also of what killed processes have left, with a warning if the bucket keeps old versions', async () => {
    await runOn(shop, ['append', 'forget-me', 'tagged', '{"tag":"a private matter"}']);
    await runOn(shop, ['backup', `${repository}/one`]);
    await runOn(shop, ['backup', `${repository}/two`, '--since', `${repository}/one`]);
    await runOn(shop, ['remove', 'forget-me', '--yes']);
    await runOn(shop, ['backup', `${repository}/three`]);
    const Key = 'shop ü+1/one/range-00000000.7.backup';
    await minio.client.send(new CreateMultipartUploadCommand({ Bucket, Key }));
    expect(await filesWith(repository, 'a private matter')).toHaveLength(1);
    const words = ['backup', 'scrub', repository, '--removed-before', '0s'];
    const scrubbed = await run(words);
    expect(scrubbed).toMatchObject({ exitCode: 0, stderr: '' });
    expect(scrubbed.stdout).toContain('3 backups checked: 2 rewritten');
    for (const text of ['forget-me', 'a private matter'])
      expect(await filesWith(repository, text)).toEqual([]);
    expect(await uploadsOf(Key)).toEqual([]);
    await checkedRowsOf(`${repository}/two`);

    await minio.client.send(
      new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }),
    );
    expect((await run(words)).stderr).toContain('the bucket keeps old versions');
  });

  describe('a repository', () => {
    it('takes a chain and restores it, although the store throttles, drops connections and has short pages', async () => {
      proxy.pageSize = 2;
      const faultsLeft = failInTurn(
        [/^PUT .*range-/, 'throttle', 'drop request', 'lose answer'],
        [/^PUT .*manifest/, 'lose answer'],
        [/^GET .*range-/, 'drop answer', 'throttle'],
        [/^GET .*two\/manifest/, 'drop answer'],
        [/continuation-token/, 'throttle', 'drop answer'],
      );
      const [one, two] = [`${repository}/one`, `${repository}/two`];
      expect(await runOn(shop, ['backup', one])).toMatchObject({ exitCode: 0 });
      await runOn(shop, ['append', 'ana', 'tagged', '{"tag":"late"}']);
      expect(await runOn(shop, ['backup', `${two}/`, '--since', one])).toMatchObject({ exitCode: 0 });
      expect((await run(['backup', 'verify', two])).stdout).toContain('continues the one before');
      expect((await run(['backup', 'list', repository])).stdout).toMatch(
        /^one .* whole\ntwo .* one .* whole$/m,
      );
      expect((await run(['restore', repository])).stderr).toContain(`the newest is ${two}`);

      const copy = await startRealNode({ partitions: 3 });
      onTestFinished(() => copy.stop());
      expect(await runOn(copy, ['restore', two])).toMatchObject({ exitCode: 0 });
      expect((await runOn(copy, ['export'])).stdout).toBe((await runOn(shop, ['export'])).stdout);
      expect(faultsLeft()).toEqual([]);
      expect((await keys()).filter((key) => key.includes('.lock'))).toEqual([]);
    });

    it('is kept by --every and --keep', async () => {
      const old = await backUpDaysAgo(shop, repository, 12);
      const last = await backUpDaysAgo(shop, repository, 10);
      const { made } = await runOneRound(shop, repository, '--keep', '7d');
      expect(await backupsIn(repository)).toEqual([last, made]);
      expect(await kindOf(old)).toBeUndefined();
    });

    it('holds the base of a backup on disk, and a backup from a pipe', async () => {
      const onDisk = await temporaryDirectory();
      await runOn(shop, ['backup', `s3://${Bucket}`]);
      await runOn(shop, ['backup', onDisk, '--since', `s3://${Bucket}/`]);
      expect((await run(['backup', 'verify', onDisk])).stdout).toContain(`s3://${Bucket}: complete`);
      const file = await createFile(`${repository}.backup`);
      await file.write((await runOn(shop, ['backup', '-'])).stdoutBytes);
      await file.commit();
      expect(await run(['backup', 'verify', `${repository}.backup`])).toMatchObject({ exitCode: 0 });
    });

    it('refuses the second of two processes', async () => {
      let second: ReturnType<typeof runOn> | undefined;
      proxy.faultOf = async (request) => {
        if (!/^PUT .*range-8/.test(request)) return undefined;
        second ??= runOn(shop, ['backup', repository]);
        await second;
        return undefined;
      };
      expect(await runOn(shop, ['backup', repository])).toMatchObject({ exitCode: 0 });
      expect(await second).toMatchObject({
        exitCode: EXIT.unavailable,
        stderr: expect.stringContaining('is in use by'),
      });
      expect(await run(['backup', 'verify', repository])).toMatchObject({ exitCode: 0 });
    });

    it('is restored with credentials that may only read', async () => {
      await runOn(shop, ['backup', `${repository}/one`]);
      await runOn(shop, ['backup', `${repository}/two`, '--since', `${repository}/one`]);
      proxy.faultOf = (request) => (request.startsWith('GET') ? undefined : 'refuse');
      const copy = await startRealNode({ partitions: 1 });
      onTestFinished(() => copy.stop());
      expect(await runOn(copy, ['restore', `${repository}/two`])).toMatchObject({ exitCode: 0 });
    });

    it('needs only the documented rights for its own prefix, also before the first backup', async () => {
      const [Effect, Resource] = ['Allow', `arn:aws:s3:::${Bucket}`];
      setVariables(
        await minio.credentialsFor([
          {
            Effect,
            Resource,
            Action: ['s3:ListBucket'],
            Condition: { StringLike: { 's3:prefix': ['shop/*'] } },
          },
          { Effect, Resource, Action: ['s3:ListBucketMultipartUploads', 's3:GetBucketVersioning'] },
          {
            Effect,
            Resource: `${Resource}/shop/*`,
            Action: ['s3:GetObject', 's3:PutObject', 's3:DeleteObject', 's3:AbortMultipartUpload'],
          },
        ]),
      );
      const own = `s3://${Bucket}/shop`;
      const scrub = ['backup', 'scrub', own, '--removed-before', '0s'];
      expect(await run(['backup', 'list', own])).toMatchObject({
        exitCode: 0,
        stderr: `${own} has no backups\n`,
      });
      for (const words of [scrub, ['backup', 'verify', own]])
        expect((await run(words)).exitCode).toBe(EXIT.invalid);
      expect((await run(['backup', 'list', `s3://${Bucket}/other`])).exitCode).toBe(EXIT.denied);
      const round = ['backup', own, '--once', '--keep', '1d', '--json'];
      for (const words of [round, round, scrub, ['backup', 'list', own]])
        expect(await runOn(shop, words)).toMatchObject({ exitCode: 0, stderr: '' });
    });

    it('has nothing left of a backup that failed', async () => {
      failInTurn([/^PUT .*manifest/, 'refuse']);
      expect(await runOn(shop, ['backup', repository])).toMatchObject({ exitCode: EXIT.denied, stdout: '' });
      expect(await keys()).toEqual([]);
    });

    it('is not taken for empty or broken when a read fails', async () => {
      await runOn(shop, ['backup', `${repository}/one`]);
      await runOn(shop, ['backup', `${repository}/two`, '--since', `${repository}/one`]);
      setVariables({ AWS_MAX_ATTEMPTS: '1' });
      for (const pattern of [/^GET .*one\/manifest/, /list-type=2.*one%2F/]) {
        proxy.faultOf = (request) => (pattern.test(request) ? 'throttle' : undefined);
        for (const words of [
          ['list', repository],
          [`${repository}/three`, '--since', `${repository}/two`],
        ]) {
          const result = await runOn(shop, ['backup', ...words]);
          expect(result).toMatchObject({ exitCode: EXIT.storage, stdout: '' });
          expect(result.stderr).toContain('keeps throttling');
        }
      }
    });
  });

  describe('a large file', () => {
    const content = noise(2 * S3_PART_BYTES + MIB);

    it('is uploaded in equal parts and read in ranges, whatever is dropped', async () => {
      const faultsLeft = failInTurn(
        [/partNumber=1/, 'drop request', 'throttle'],
        [/partNumber=3/, 'lose answer'],
        [/^POST .*uploadId/, 'lose answer'],
        [/^GET/, 'drop answer', 'drop answer', 'lose answer', 'drop answer'],
      );
      const location = `${repository}/large`;
      const file = await createFile(location);
      for (let at = 0; at < content.length; at += 3 * MIB)
        await file.write(content.subarray(at, at + 3 * MIB));
      await file.commit();
      await file.discard();
      const sizes = [1, 2, 3].map(
        async (PartNumber) =>
          (await minio.client.send(new HeadObjectCommand({ Bucket, Key: 'shop ü+1/large', PartNumber })))
            .ContentLength,
      );
      expect(await Promise.all(sizes)).toEqual([S3_PART_BYTES, S3_PART_BYTES, MIB]);
      const reader = await openFile(location, 5);
      expect((await reader.read(content.length)).equals(content.subarray(5))).toBe(true);
      expect(await (await openFile(location, content.length)).read(1)).toHaveLength(0);
      expect(faultsLeft()).toEqual([]);
    });

    it('leaves no parts when its upload fails', async () => {
      failInTurn([/partNumber=2/, 'refuse']);
      const file = await createFile(`s3://${Bucket}/large`);
      await expect(file.write(content).then(() => file.commit())).rejects.toThrow('refuses access');
      expect(await uploadsOf('large')).toHaveLength(1);
      await file.discard();
      expect(await uploadsOf('large')).toEqual([]);
      expect(await keys()).toEqual([]);
    });

    it('of a killed backup is deleted by the next backup there', async () => {
      const [killed, running] = ['one', 'one-more'].map((name) => `${name}/range-00000000.backup`) as [
        string,
        string,
      ];
      for (const Key of [killed, running])
        await minio.client.send(new CreateMultipartUploadCommand({ Bucket, Key }));
      await runOn(shop, ['backup', `s3://${Bucket}/one`]);
      expect(await uploadsOf(killed)).toEqual([]);
      expect(await uploadsOf(running)).toHaveLength(1);
    });

    it('is not mixed with the file that replaces it', async () => {
      const location = `${repository}/large`;
      await writeText(location, 'a'.repeat(MIB));
      const reader = await openFile(location);
      await writeText(location, 'b'.repeat(MIB));
      await expect(reader.read(MIB)).rejects.toThrow('replaced while it was read');
    });
  });

  it('says whether a bucket keeps old versions', async () => {
    expect(await keepsOldVersions(repository)).toBe(false);
    await minio.client.send(
      new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }),
    );
    expect(await keepsOldVersions(repository)).toBe(true);
    proxy.faultOf = () => 'refuse';
    expect(await keepsOldVersions(repository)).toBeUndefined();
  });

  it('takes AWS_ENDPOINT_URL_S3 before AWS_ENDPOINT_URL, and AWS_DEFAULT_REGION', async () => {
    setVariables({
      AWS_ENDPOINT_URL_S3: `http://127.0.0.1:${minio.port}`,
      AWS_REGION: undefined,
      AWS_DEFAULT_REGION: MINIO_REGION,
    });
    expect(await readText(`${repository}/none`)).toBeUndefined();
    expect(proxy.requests).toEqual([]);
  });

  describe('a silent server', () => {
    it('is asked again, and then given up', async () => {
      const file = `${repository}/file`;
      await writeText(file, 'the whole text');
      const store = new S3Store(await S3Connection.open(never, 400));
      const faultsLeft = failInTurn([/^GET/, 'stall answer']);
      expect(String(await (await store.open(file, 0)).read(100))).toBe('the whole text');
      expect(faultsLeft()).toEqual([]);
      proxy.faultOf = () => 'hang';
      await expect(store.readText(file)).rejects.toThrow('does not answer (timeout, 3 attempts)');
    });

    it('does not hold up an interrupted command', async () => {
      const stop = new AbortController();
      proxy.faultOf = () => {
        stop.abort();
        return 'hang';
      };
      const result = await run(['backup', 'list', repository], { interrupted: stop.signal });
      expect(result).toMatchObject({ exitCode: EXIT.interrupted, stderr: 'interrupted\n' });
    });
  });

  describe('an error names its cause and remedy', () => {
    async function expectError(exitCode: number, pattern: RegExp, location = repository): Promise<void> {
      for (const words of [
        ['backup', location],
        ['backup', 'list', location],
        ['restore', location],
      ]) {
        const result = await runOn(shop, [...words, '--verbose']);
        expect(result).toMatchObject({ exitCode, stdout: '', stderr: expect.stringMatching(pattern) });
        expect(result.stderr).not.toMatch(/secret-of|hint: .*(node|ringfold access)/);
      }
    }

    it.each<[string, Record<string, string | undefined>, number, RegExp]>([
      [
        'a wrong secret',
        { AWS_SECRET_ACCESS_KEY: 'secret-of-another' },
        EXIT.denied,
        /rejects the credentials.*Check AWS_/,
      ],
      ['an unknown key', { AWS_ACCESS_KEY_ID: 'nobody' }, EXIT.denied, /rejects the credentials/],
      [
        'no credentials',
        { AWS_ACCESS_KEY_ID: undefined },
        EXIT.denied,
        /no credentials.*Set AWS_ACCESS_KEY_ID/,
      ],
      [
        'no region',
        { AWS_REGION: undefined },
        EXIT.invalid,
        /not in the region us-east-1.*Set AWS_REGION=eu-north-1/,
      ],
      ['no URL', { AWS_ENDPOINT_URL: 'localhost:9000' }, EXIT.invalid, /must be a URL/],
    ])('%s', async (_, variables, exitCode, pattern) => {
      setVariables(variables);
      await expectError(exitCode, pattern);
    });

    it.each<[S3Fault, number, RegExp]>([
      ['refuse', EXIT.denied, /refuses access to the bucket bucket-\d+ .*s3:ListBucket/],
      ['throttle', EXIT.storage, /keeps throttling requests \(SlowDown, 2 attempts\)\. Try again later/],
      ['lose answer', EXIT.storage, /keeps dropping the connection/],
      ['web page', EXIT.storage, /AWS_ENDPOINT_URL/],
    ])('a store that answers with "%s"', async (fault, exitCode, pattern) => {
      setVariables({ AWS_MAX_ATTEMPTS: '2' });
      proxy.faultOf = () => fault;
      await expectError(exitCode, pattern);
    });

    it('a missing bucket, also at the start of --every', async () => {
      await expectError(EXIT.invalid, /has no bucket missing\. Create it/, 's3://missing/shop');
      await expectError(EXIT.invalid, /does not accept my as the name of a bucket/, 's3://my/shop');
      expect(await runOn(shop, ['backup', 's3://missing', '--every', '1h'])).toMatchObject({
        exitCode: EXIT.invalid,
      });
    });

    it('a server that does not run', async () => {
      const [port] = await freePorts(1);
      setVariables({ AWS_ENDPOINT_URL: `http://me:${SECRET_KEY}@127.0.0.1:${port}` });
      await expectError(EXIT.storage, /127\.0\.0\.1:\d+ cannot be reached \(ECONNREFUSED, 3 attempts\)/);
    });

    it('credentials in the location', async () => {
      await expectError(
        EXIT.invalid,
        /is written s3:\/\/bucket\/prefix/,
        `s3://me:${SECRET_KEY}@${Bucket}/shop`,
      );
    });
  });
});
