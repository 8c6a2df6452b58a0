import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import type { FakeClient } from '../../support/fake-client.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { postTracked } from '../../support/tracked-shop.js';
import { waitUntil } from '../../support/wait-until.js';

export const PURPOSE = 'email-marketing';
export const GIVEN = { type: 'consent-given', data: { purpose: PURPOSE } };
export const WITHDRAWN = { type: 'consent-withdrawn', data: { purpose: PURPOSE } };
export const LONG_AGO = new Date('2024-03-01T10:00:00Z');

export type Shop = Awaited<ReturnType<typeof aShop>>;

/** A real node that ends with the test. Its commands and its client use the token that was set last. */
export async function aShop(options: StartNodeOptions = {}) {
  const node = await startRealNode({ partitions: 2, trackingListen: '127.0.0.1:0', ...options });
  const opened: { close(): Promise<void> }[] = [];
  onTestFinished(() => Promise.all(opened.map((one) => one.close())).then(() => node.stop()));
  const clientWith = (token?: string) => {
    const client = connect({ address: node.address, token });
    opened.push(client);
    return client;
  };
  let token: string | undefined;
  const shop = {
    node,
    clientWith,
    client: clientWith(),
    use(next: string) {
      token = next;
      shop.client = clientWith(next);
    },
    run: (...words: string[]) =>
      run(words, {
        client: clientWith(token) as unknown as FakeClient,
        adminAt: () => connectAdmin({ address: node.controlAddress, token }),
      }),
    async must(...words: string[]) {
      const { exitCode, stdout, stderr } = await shop.run(...words);
      expect(exitCode, `${words.join(' ')}: ${stderr}`).toBe(0);
      return { stdout: stdout.trim(), stderr: stderr.replaceAll(/\s+/g, ' ') };
    },
    json: async (...words: string[]) =>
      JSON.parse((await shop.must(...words, '--json')).stdout.split('\n')[0]!),
    backUp: async (repository: string): Promise<string> =>
      (await shop.json('backup', repository, '--once')).directory,
    grant: async (...words: string[]) => (await shop.must('access', 'grant', ...words)).stdout,
    subscribe: (customerId: string, email = `${customerId}@example.com`) =>
      shop.client.append(customerId, [
        { type: 'registered', data: { email }, occurredAt: LONG_AGO },
        { ...GIVEN, occurredAt: LONG_AGO },
      ]),
    optOut: (email: string) =>
      shop.client.report({ source: 'mailer', email, profile: { consents: { [PURPOSE]: false } } }),
    /** Returns those of the customers whose own consent is in force. */
    async consenting(...customerIds: string[]): Promise<string[]> {
      const found = await Promise.all(customerIds.map((id) => shop.client.get(id)));
      return customerIds.filter((_, at) => {
        const consent = Object(found[at]).state?.consents[PURPOSE];
        return consent !== undefined && consent.withdrawnAtMs === undefined;
      });
    },
    tracks: async (key: string) =>
      (await postTracked(`${node.trackingUrl}/v1/page`, { anonymousId: 'device' }, key)).status === 200,
    /** Returns the name of a file with the list of `ringfold removals`. */
    async list(): Promise<string> {
      const file = join(await temporaryDirectory(), 'removals.jsonl');
      await writeFile(file, (await shop.must('removals')).stdout);
      return file;
    },
  };
  return shop;
}

/** Returns a time that is after all earlier writes, and before all later ones. */
export async function aMomentBetween(): Promise<string> {
  const nowMs = Date.now();
  await waitUntil(() => Date.now() > nowMs, 'the next millisecond');
  return new Date(nowMs).toISOString();
}

/** Backs a shop up, and then takes every kind of permission away. */
export async function revokeAfterBackup(source: Shop, repository: string) {
  const ops = await source.grant('ops', '--operate', '--read', '*', '--append', '*');
  source.use(ops);
  const tokens = {
    ops,
    fired: await source.grant('fired', '--read', '*'),
    leaked: await source.grant('app', '--read', '*', '--append', '*'),
  };
  const createKey = async (name: string): Promise<string> =>
    (await source.json('write-key', 'create', name)).key;
  const [leakedKey, keptKey] = [await createKey('web'), await createKey('kept')];
  for (const id of ['ana', 'ben', 'cem']) await source.subscribe(id);
  await source.client.segments.define('subscribers', { consent: PURPOSE });
  await waitUntil(async () => (await source.client.segments.get('subscribers')).count === 3, 'the segment');
  const first = await source.backUp(repository);
  const until = await aMomentBetween();

  await source.client.append('ana', WITHDRAWN);
  await source.optOut('ben@example.com');
  await source.optOut('nobody@example.com');
  await source.must('access', 'revoke', 'fired');
  await source.must('access', 'revoke', 'app', '--append', '*');
  const rotated = (await source.must('access', 'rotate', 'app', '--grace', '0')).stdout;
  await source.must('write-key', 'revoke', 'web');
  const newKey = await createKey('web');

  async function expectRevoked(target: Shop): Promise<void> {
    target.use(ops);
    expect(await target.consenting('ana', 'ben', 'cem')).toEqual(['cem']);
    expect(await collect(target.client.segments.members('subscribers'))).toMatchObject([{ personId: 'cem' }]);
    await waitUntil(async () => (await target.client.segments.get('subscribers')).count === 1, 'the count');
    // An older consent that arrives later meets the opt-out of its address.
    await target.subscribe('dan', 'nobody@example.com');
    expect(await target.consenting('dan')).toEqual([]);
    for (const token of [tokens.fired, tokens.leaked])
      await expect(target.clientWith(token).get('ana')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    await expect(target.clientWith(rotated).append('ana', GIVEN)).rejects.toMatchObject({
      code: 'PERMISSION_DENIED',
    });
    expect(await Promise.all([leakedKey, keptKey, newKey].map(target.tracks))).toEqual([false, true, true]);
    await target.client.append('ana', { ...GIVEN, occurredAt: new Date() });
    expect(await target.consenting('ana')).toEqual(['ana']);
  }
  return { first, until, tokens, leakedKey, expectRevoked };
}
