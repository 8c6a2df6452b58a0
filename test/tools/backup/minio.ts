import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CreateBucketCommand, PutBucketPolicyCommand, S3Client } from '@aws-sdk/client-s3';
import { expect } from 'vitest';
import { freePorts } from '../../../bench/free-ports.js';
import { findProgram } from '../../../bench/server-process.js';
import { reportNotInstalled } from '../../support/not-tested.js';
import { waitUntil } from '../../support/wait-until.js';

/** Undefined: it is not installed. */
export const MINIO_PATH = findProgram('minio');
if (MINIO_PATH === undefined) reportNotInstalled('minio');

const ACCESS_KEY = 'ringfold-test';
export const SECRET_KEY = 'secret-of-the-test';
export const MINIO_REGION = 'eu-north-1';

export interface Minio {
  readonly port: number;
  /** For what a test does beside Ringfold. */
  readonly client: S3Client;
  /** Returns the name of a new bucket. Anybody may list it, so that a proxy can change the signed query of a listing. */
  createBucket(): Promise<string>;
  /** Returns the variables for temporary credentials that have only the rights of these policy statements. */
  credentialsFor(statements: readonly object[]): Promise<Record<string, string>>;
  stop(): Promise<void>;
}

/** The variables that lead to a server on loopback, and keep the SDK from all other sources of settings. */
export function s3Environment(port: number): Record<string, string | undefined> {
  const inherited = Object.keys(process.env).filter((name) => name.startsWith('AWS_'));
  return {
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    AWS_ENDPOINT_URL: `http://localhost:${port}`,
    AWS_REGION: MINIO_REGION,
    AWS_ACCESS_KEY_ID: ACCESS_KEY,
    AWS_SECRET_ACCESS_KEY: SECRET_KEY,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    no_proxy: '*',
  };
}

/** Runs an S3 server on loopback. */
export async function startMinio(): Promise<Minio> {
  const [port] = (await freePorts(1)) as [number];
  const directory = await mkdtemp(join(tmpdir(), 'ringfold-minio-'));
  const server = spawn(MINIO_PATH!, ['server', '--address', `127.0.0.1:${port}`, join(directory, 'data')], {
    stdio: 'ignore',
    env: {
      HOME: directory,
      MINIO_ROOT_USER: ACCESS_KEY,
      MINIO_ROOT_PASSWORD: SECRET_KEY,
      MINIO_SITE_REGION: MINIO_REGION,
      MINIO_UPDATE: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
      MINIO_BROWSER: 'off',
    },
  });
  const exited = once(server, 'exit');
  const endpoint = `http://127.0.0.1:${port}`;
  const client = new S3Client({
    endpoint,
    region: MINIO_REGION,
    forcePathStyle: true,
    defaultsMode: 'standard',
    credentials: { accessKeyId: ACCESS_KEY, secretAccessKey: SECRET_KEY },
  });
  const stop = async () => {
    client.destroy();
    server.kill('SIGKILL');
    await exited;
    await rm(directory, { recursive: true });
  };
  const isReady = () =>
    fetch(`${endpoint}/minio/health/cluster`).then(
      ({ ok }) => ok,
      () => false,
    );
  await waitUntil(isReady, 'MinIO answers').catch(async (error) => {
    await stop();
    throw error;
  });
  let buckets = 0;
  const createBucket = async () => {
    const Bucket = `bucket-${++buckets}`;
    await client.send(new CreateBucketCommand({ Bucket }));
    const listing = {
      Effect: 'Allow',
      Principal: '*',
      Action: 's3:ListBucket',
      Resource: `arn:aws:s3:::${Bucket}`,
    };
    const Policy = JSON.stringify({ Version: '2012-10-17', Statement: [listing] });
    await client.send(new PutBucketPolicyCommand({ Bucket, Policy }));
    return Bucket;
  };
  const credentialsFor = async (Statement: readonly object[]) => {
    const Policy = JSON.stringify({ Version: '2012-10-17', Statement });
    const body = new URLSearchParams({ Action: 'AssumeRole', Version: '2011-06-15', Policy }).toString();
    const { protocol, hostname, host } = new URL(endpoint);
    const request = {
      method: 'POST',
      protocol,
      hostname,
      port,
      path: '/',
      body,
      headers: { host, 'content-type': 'application/x-www-form-urlencoded' },
    };
    const { headers } = await (await client.config.signer()).sign(request, { signingService: 'sts' });
    const answer = await (await fetch(endpoint, { method: 'POST', headers, body })).text();
    const field = (name: string) => new RegExp(`<${name}>(.*?)<`).exec(answer)?.[1] ?? expect.fail(answer);
    return {
      AWS_ACCESS_KEY_ID: field('AccessKeyId'),
      AWS_SECRET_ACCESS_KEY: field('SecretAccessKey'),
      AWS_SESSION_TOKEN: field('SessionToken'),
    };
  };
  return { port, client, createBucket, credentialsFor, stop };
}
