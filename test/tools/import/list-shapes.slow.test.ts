import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { ImportedFiles } from '../imported-files.js';

let files: ImportedFiles;
beforeAll(async () => {
  files = new ImportedFiles(await startRealNode({ partitions: 1 }));
});
afterAll(() => files.close());

describe('traits', () => {
  const titles = [
    'Ring no. (customer.metafields.custom.ring_size)',
    'Tier (customer.metafields.club.tier)',
    'Metafield: spa.tier [single_line_text_field]',
    'Login (customer.metafields.app.access_token)',
  ];

  it.each([
    [1, '*', { ring_size: 54, club_tier: 'gold', spa_tier: 'day' }],
    [2, 'ring_size,spa_tier', { ring_size: 54, spa_tier: 'day' }],
    [3, titles[0]!, { ring_size: 54 }],
  ])('from metafields have short names (%i: %s)', async (number, names, traits) => {
    const email = `${number}@shop.test`;
    await files.import(
      [`Email,Accepts Email Marketing,${titles}`, `${email},yes,54,gold,day,x`],
      '--traits',
      names,
    );
    expect((await files.state(email)).profile.traits).toEqual(traits);
  });

  it('of a very wide dated row fill the profile, and still change a stored one', async () => {
    const names = Array.from({ length: 10_100 }, (_, at) => `t${at}`);
    const header = 'Email,Accepts Email Marketing';
    await files.import([`${header},last`, 'wide@shop.test,yes,old'], '--traits', '*');
    const lines = [`${header},${names},last`, `wide@shop.test,yes,${names},new`];
    const { exitCode, printed } = await files.import(
      lines,
      '--traits',
      '*',
      '--as-of',
      '2025-01-01T00:00:00Z',
    );
    expect(exitCode, printed).toBe(0);
    expect(printed).toMatch(/10,?001 traits left out/);
    expect((await files.state('wide@shop.test')).profile.traits).toMatchObject({ t98: 't98', last: 'new' });
  });
});

describe('JSON', () => {
  async function read(json: object, ...words: string[]) {
    const { client, stdout, stderr } = await run(['import', '-', ...words], { stdin: JSON.stringify(json) });
    return { ids: client.log.map(({ customerId }) => customerId), printed: stdout + stderr };
  }

  async function readMapped(json: object) {
    const path = join(await temporaryDirectory(), 'mapping.json');
    const events = [{ type: 'registered', key: 'registered', data: { name: 'nick' } }];
    writeFileSync(path, JSON.stringify({ customerId: 'login', events }));
    return await read(json, '--mapping', path);
  }

  const [al, bo] = ['al', 'bo'].map((login) => ({ id: 1, login, nick: login }));
  const account = { id: 3, email: 'cy@shop.test', date_created_gmt: '2025-01-01T00:00:00' };

  it.each([
    [{ _links: [{ rel: 'self' }], readers: [al, bo], total: 2 }, ['al', 'bo']],
    [{ editors: [{ login: 'root' }], _embedded: { readers: [al, bo] } }, ['al', 'bo']],
    [{ type: 'list', items: [{ sku: 1 }], readers: [al, bo] }, ['al', 'bo']],
    [{ friends: [bo], Login: 'al', nick: 'al' }, ['al']],
    [{ data: { friends: [bo], ...al } }, ['al']],
  ])("has its records where the mapping's fields are: %j", async (json, ids) => {
    expect(await readMapped(json)).toMatchObject({ ids });
  });

  it('with two such lists names the unread one', async () => {
    expect((await readMapped({ added: [al], updated: [bo] })).printed).toContain('such as "updated"');
  });

  it.each([
    { data: account },
    { success: true, status: 200, result: account },
    { data: { customer: account }, extensions: {} },
  ])('may have one record inside an object: %j', async (json) => {
    expect(await read(json)).toMatchObject({ ids: ['cy@shop.test'] });
  });
});
