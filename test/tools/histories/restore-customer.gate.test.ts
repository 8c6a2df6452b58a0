import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const REUSED = { code: 'APPEND_ID_REUSED' };
const tagged = (tag: string) => [{ type: 'tagged', data: { tag } }];

async function start(partitions = 1) {
  const node = await startRealNode({ partitions });
  const client = connect({ address: node.address });
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  const adminAt = () => connectAdmin(node.controlAddress);
  /** Returns what the command has printed, on one line. */
  const ringfold = async (words: string[], exitCode: number = EXIT.ok) => {
    const result = await runAt(node, words, { adminAt });
    const text = `${result.stderr} ${result.stdout}`.replace(/\s+/g, ' ');
    expect(result.exitCode, text).toBe(exitCode);
    return text;
  };
  const cart = async () => {
    const { value, version } = (await client.values.get('ida', 'cart')) ?? {};
    return { value, version };
  };
  return { node, client, ringfold, cart };
}

/** A customer whose value was put twice. */
async function startWithIda() {
  const cluster = await start();
  const [append, put] = [{ appendId: randomUUID() }, { appendId: randomUUID() }];
  for (const tag of ['a', 'b', 'c']) await cluster.client.append('jon', tagged(tag));
  await cluster.client.append('ida', tagged('new'), append);
  const { version: firstVersion } = await cluster.client.values.put('ida', 'cart', 'tea', put);
  await cluster.client.values.put('ida', 'cart', 'soap');
  const repository = await temporaryDirectory();
  const at = (name: string) => join(repository, name);
  return { ...cluster, append, put, firstVersion, before: await cluster.cart(), repository, at };
}

describe('ringfold restore --customer', () => {
  it('claims the identifiers that are still free again', async () => {
    const { client, ringfold, at } = await startWithIda();
    const [email, phone] = ['ida@example.com', '+49305550142'];
    await client.identify({ customerId: 'ida', email, phone });
    await ringfold(['backup', at('one')]);
    await client.remove('ida');
    await client.identify({ customerId: 'jon', phone });
    await ringfold(['restore', at('one'), '--customer', 'ida']);
    expect((await client.person({ email }))?.customers).toMatchObject([
      { customerId: 'ida', identifiers: [{ value: email }] },
    ]);
    expect((await client.person({ phone }))?.id).toBe('jon');
  });

  it('brings versions and append ids into another cluster, from a chain, once', async () => {
    const { client, ringfold, at, append, put, firstVersion, before } = await startWithIda();
    await ringfold(['backup', at('one')]);
    await client.append('ida', tagged('vip'));
    await ringfold(['backup', at('two'), '--since', at('one')]);
    const copy = await start(2);
    const restore = ['restore', at('two'), '--customer', 'ida'];
    expect(await copy.ringfold(restore)).toContain('2 events restored, 0 already there; 1 value restored');
    expect(await copy.ringfold(restore)).toContain('0 events restored, 2 already there; 0 values restored');
    expect(await copy.client.values.put('ida', 'cart', 'tea', put)).toMatchObject({
      repeated: true,
      version: firstVersion,
    });
    expect(await copy.cart()).toEqual(before);
    expect(await copy.client.append('ida', tagged('new'), append)).toMatchObject({ repeated: true });
    await expect(copy.client.append('ida', tagged('old'), append)).rejects.toMatchObject(REUSED);
    expect(await copy.client.get('jon')).toMatchObject({ status: 'not_found' });
    expect((await copy.client.values.put('ida', 'cart', 'salt')).version).toBeGreaterThan(before.version!);
  });

  it('leaves out later events and their ids with --until', async () => {
    const { client, ringfold, at, put } = await startWithIda();
    const untilMs = Date.now();
    await waitUntil(() => Date.now() > untilMs);
    const late = { appendId: randomUUID() };
    await client.append('ida', tagged('late'), late);
    await ringfold(['backup', at('one')]);
    const copy = await start();
    const restore = ['restore', at('one'), '--customer', 'ida', '--until', new Date(untilMs).toISOString()];
    expect(await copy.ringfold(restore)).toContain('1 event restored');
    expect(await copy.client.values.put('ida', 'cart', 'tea', put)).toMatchObject({ repeated: true });
    expect(await copy.cart()).toMatchObject({ value: 'soap' });
    expect(await copy.client.append('ida', tagged('late'), late)).toMatchObject({ repeated: false });
  });

  it('brings back a removed customer who had only a value, from a backup of format 1', async () => {
    const { node, client, ringfold, cart } = await start();
    const backup = join(await temporaryDirectory(), 'one');
    await client.values.put('ida', 'cart', 'tea');
    await backUpInFormat1(connectAdmin(node.controlAddress), backup);
    await client.remove('ida');
    expect(await ringfold(['restore', backup, '--customer', 'ida'])).toContain('1 value restored');
    expect(await cart()).toMatchObject({ value: 'tea' });
  });

  it('undoes a removal for later backups too, until a scrub has erased the customer', async () => {
    const { client, ringfold, cart, at, repository, before } = await startWithIda();
    await ringfold(['backup', at('one')]);
    await client.remove('ida');
    await ringfold(['backup', at('two'), '--since', at('one')]);
    const restore = ['restore', at('one'), '--customer', 'ida'];
    expect(await ringfold(restore)).toMatch(/ida was removed after this backup.* has brought that data back/);
    expect(await cart()).toEqual(before);
    await ringfold(['backup', at('three'), '--since', at('two')]);
    await ringfold(['backup', 'scrub', repository, '--removed-before', '0s']);
    expect(await ringfold(restore, EXIT.notFound)).toContain('A scrub has erased that data');
    const copy = await start(2);
    await copy.ringfold(['restore', at('three')]);
    expect(await copy.cart()).toEqual(before);
  });
});

it('a chain has an append id once that an import has completed between its backups', async () => {
  const source = await startWithIda();
  const lines = (await runAt(source.node, ['export'])).stdout;
  const { node, ringfold } = await start();
  await runAt(node, ['import', '-'], { stdin: lines.replace(/^\{"appends".*\n/gm, '') });
  await ringfold(['backup', source.at('one')]);
  await runAt(node, ['import', '-'], { stdin: lines });
  await ringfold(['backup', source.at('two'), '--since', source.at('one')]);
  await ringfold(['backup', 'verify', source.at('two')]);
  const copy = await start();
  await copy.ringfold(['restore', source.at('two')]);
  expect((await runAt(copy.node, ['export'])).stdout).toBe(lines);
});

describe.each([1, 2])('a whole backup of format %d', (format) => {
  it('keeps versions in a new cluster, and refuses an old append id with other events', async () => {
    const { node, client, ringfold, at, append, before } = await startWithIda();
    const deleted = { appendId: randomUUID() };
    await client.values.put('eva', 'cart', 'tea', deleted);
    await client.values.delete('eva', 'cart');
    if (format === 1) await backUpInFormat1(connectAdmin(node.controlAddress), at('one'));
    else await ringfold(['backup', at('one')]);
    const copy = await start(2);
    await copy.ringfold(['restore', at('one')]);
    expect(await copy.cart()).toEqual(before);
    expect((await copy.client.values.put('ida', 'cart', 'salt')).version).toBeGreaterThan(before.version!);
    expect(await copy.client.values.put('eva', 'cart', 'tea', deleted)).toMatchObject({ repeated: true });
    await expect(copy.client.append('ida', tagged('old'), append)).rejects.toMatchObject(REUSED);
  });
});
