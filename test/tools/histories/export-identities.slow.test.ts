import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { run } from '../../support/command-line.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { ImportedFiles } from '../imported-files.js';

const [ANA, GONE] = ['ana@example.com', 'gone@example.com'];

const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const line = (customerId: string, occurredAt?: string) =>
  JSON.stringify({ customerId, ...tagged('new'), occurredAt });

async function cluster() {
  const node = await startRealNode({ partitions: 2 });
  const files = new ImportedFiles(node);
  onTestFinished(() => files.close());
  const exported = async (...words: string[]) =>
    (await runAt(node, ['export', ...words])).stdout.trim().split('\n');
  return { node, files, client: files.client, exported };
}

/** Ana has an account and a device. Another person was removed after `before` was exported. */
async function source() {
  const from = await cluster();
  const { client } = from;
  const device = (await client.identify({ anonymous: 'device-1' })).customerId;
  await client.identify({ customerId: 'ana', email: ANA, anonymous: 'device-1' });
  await client.identify({ customerId: 'gone', email: GONE });
  for (const id of ['ana', 'gone', device])
    await client.append(id, tagged(id === device ? 'visitor' : 'vip'));
  await client.values.put('gone', 'cart', ['rug']);
  const before = await from.exported('--customer', 'gone');
  await client.persons.remove((await client.person('gone'))!);
  return { ...from, before };
}

describe('an export', () => {
  it.each([
    ['an empty cluster', false],
    ['a cluster with identifiers of its own', true],
  ])('carries identifiers, links and removed persons into %s', async (_, hasOwn) => {
    const [from, to] = [await source(), await cluster()];
    if (hasOwn) await to.client.identify({ customerId: 'bo', email: 'bo@example.com' });
    const lines = await from.exported();
    const summary = await to.files.import(lines);
    expect(summary, summary.printed).toMatchObject({ exitCode: 0, events: 2 });
    expect(summary.identityEvents).toBeGreaterThan(0);
    const again = await to.files.import(lines);
    expect([again.exitCode, again.events, again.repeatedEvents, again.identityEvents]).toEqual([
      0,
      0,
      2,
      undefined,
    ]);

    // A node looks for the keys of other clusters once a second.
    const isSuppressed = async () =>
      (await to.client.identify({ email: GONE }, { passive: true, dryRun: true })).status === 'suppressed';
    await waitUntil(isSuppressed, 'the removed person is known');
    const ana = await from.client.person('ana');
    expect(await to.client.person({ email: ANA })).toEqual(ana);
    expect(await to.client.person({ anonymous: 'device-1' })).toEqual(ana);
    expect((await to.client.person({ email: 'bo@example.com' }))?.id).toBe(hasOwn ? 'bo' : undefined);
    expect(await to.files.customerIds()).toEqual(await from.files.customerIds());
    expect(await to.files.import([line(GONE)])).toMatchObject({ exitCode: 1, events: 0, removedEvents: 1 });
  });

  it('of one customer gives that customer its identifiers', async () => {
    const [from, to] = [await source(), await cluster()];
    await to.files.import(await from.exported('--customer', 'ana'), '--dry-run');
    expect(await to.exported()).toEqual(['']);
    await to.files.import(await from.exported('--customer', 'ana'));
    expect((await to.client.person({ email: ANA }))?.id).toBe('ana');
  });

  it.each([
    ['links a guest', {}, 'linked', 3],
    ['reports an account', { customerId: 'other' }, 'identifier-shared-identifier', 1],
  ])('%s that has one of its identifiers already', async (_, ids, remark, customerCount) => {
    const [from, to] = [await source(), await cluster()];
    const { customerId } = await to.client.identify({ ...ids, email: ANA });
    const { reconciliation } = await to.files.import(await from.exported());
    expect(reconciliation.remarks).toMatchObject([{ code: remark }]);
    const { customers } = (await to.client.person({ email: ANA }))!;
    expect(customers.map((customer) => customer.customerId)).toContain(customerId);
    expect(customers).toHaveLength(customerCount);
  });

  it('from before a removal does not bring the person back', async () => {
    const [from, to] = [await source(), await cluster()];
    await to.client.identify({ customerId: 'gone' });
    await to.client.persons.remove((await to.client.person('gone'))!);
    expect(await to.files.import(from.before)).toMatchObject({ exitCode: 1, events: 0, removedEvents: 1 });
    expect((await to.exported()).join()).not.toMatch(/gone|rug/);
  });

  it('counts the events of identifiers and links apart', async () => {
    const { node } = await source();
    const { stdout } = await runAt(node, [
      'export',
      '--output',
      join(await temporaryDirectory(), 'all.jsonl'),
    ]);
    expect(stdout).toMatch(/^2 events written to .*, with \d+ events of identifiers, links and segments$/m);
  });
});

it('`rehearse` leaves identifiers and links out', async () => {
  const { node } = await source();
  const model = join(await temporaryDirectory(), 'model.mjs');
  writeFileSync(model, "export { customer } from 'ringfold/model';\n");
  const { exitCode, stdout, stderr } = await runAt(node, ['rehearse', model]);
  expect([exitCode, stdout + stderr]).toEqual([0, expect.not.stringContaining('$')]);
});

describe('with access control', () => {
  async function guarded(customerId: string) {
    const { node, client } = await source();
    await client.append(customerId, tagged('vip'));
    const as = (token: string, words: string[], stdin = '') =>
      run(words, {
        connect,
        connectAdmin,
        stdin,
        environment: token === '' ? {} : { RINGFOLD_TOKEN: token },
      });
    const grant = (token: string, ...words: string[]) =>
      as(token, ['access', 'grant', ...words, '--control', node.controlAddress]);
    const ops = (await grant('', 'ops', '--operate', '--read', '*')).stdout.trim();
    const importAs = (token: string, text: string) =>
      as(token, ['import', '-', '--address', node.address], text);
    return { node, grant, ops, importAs };
  }

  it('granting a masked account warns if ids are email addresses', async () => {
    const { grant, ops } = await guarded('bo@example.com');
    const warning = /sees\semail\saddresses:\sthey\sare\sin\s1\sof\s3\sids/;
    expect((await grant(ops, 'billing', '--read', 'customer', '--masked')).stderr).toMatch(warning);
    expect(
      JSON.parse((await grant(ops, 'billing', '--read', 'activity', '--json')).stdout).warnings[0],
    ).toMatch(warning);
    expect((await grant(ops, 'billing', '--unmasked')).stderr).not.toContain('Masks');
    expect((await grant(ops, 'shop', '--read', 'customer')).stderr).not.toContain('Masks');
  });

  it('it is silent about other ids, and says if it cannot see them', async () => {
    const { node, grant, ops } = await guarded('bo');
    expect((await grant(ops, 'billing', '--read', 'customer', '--masked')).stderr).not.toContain('Masks');
    const { exitCode, stderr } = await run(
      ['access', 'grant', 'billing', '--masked', '--control', node.controlAddress],
      {
        connectAdmin,
        environment: { RINGFOLD_TOKEN: ops },
        connectError: new RingfoldError('UNAVAILABLE', 'the data port is closed'),
      },
    );
    expect([exitCode, stderr]).toEqual([0, expect.stringMatching(/could\snot\sbe\schecked/)]);
  });
});
