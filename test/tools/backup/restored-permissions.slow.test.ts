import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { connectAdmin } from '../../../src/client/index.js';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { partFile } from '../../../src/tools/backup/format/manifest.js';
import {
  readRemovalLog,
  removalLogFile,
  writeRemovalLog,
} from '../../../src/tools/backup/removals/removal-log-file.js';
import { withSpillStore } from '../../../src/tools/backup/removals/spill-store.js';
import { withoutOptOuts } from '../../../src/tools/backup/removals/suppressions.js';
import { collect } from '../../support/collect.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import {
  aMomentBetween,
  aShop,
  GIVEN,
  LONG_AGO,
  PURPOSE,
  revokeAfterBackup,
  type Shop,
  WITHDRAWN,
} from './restored-permissions.js';

let source: Shop;
let repository: string;

beforeEach(async () => {
  [source, repository] = [await aShop(), await temporaryDirectory()];
});

async function restored(...words: string[]): Promise<Shop> {
  const target = await aShop({ partitions: 3 });
  await target.must('restore', ...words);
  return target;
}

async function typesOf(shop: Shop, customerId: string): Promise<string[]> {
  return (await collect(shop.client.read(customerId))).map(({ type }) => type);
}

describe('no permission comes back', () => {
  it('with --until, even without a removal log', async () => {
    const { until, expectRevoked } = await revokeAfterBackup(source, repository);
    const second = await source.backUp(repository);
    await rm(removalLogFile(repository, source.node.clusterId));
    await expectRevoked(await restored(second, '--until', until));
  });

  it('from a list of removals that is newer than every backup', async () => {
    const { first, expectRevoked } = await revokeAfterBackup(source, repository);
    const file = await source.list();
    const text = await readFile(file, 'utf8');
    expect(text).not.toMatch(/"ana"|"ben"|example/);
    await expectRevoked(await restored(first, '--removals', file));

    await writeFile(file, text.replace('"name":"app"', '"name":"ape"'));
    expect((await (await aShop()).run('restore', first, '--removals', file)).stderr).toContain('was changed');
  });

  it('from a list, if a guest of the backup has signed up since, and has opted out as the user', async () => {
    const profile = { consents: { [PURPOSE]: { given: true, at: LONG_AGO } } };
    const { customerId: guestId } = await source.client.report({
      source: 'shop',
      email: 'gia@example.com',
      profile,
    });
    for (const id of ['old', 'old-2']) await source.subscribe(id);
    await source.client.link('old', 'old-2');
    await aMomentBetween();
    const first = await source.backUp(repository);
    await source.client.report({ source: 'app', customerId: 'u-gia', profile: { email: 'gia@example.com' } });
    for (const id of ['u-gia', 'old']) await source.client.append(id, WITHDRAWN);
    const file = await source.list();
    expect(await readFile(file, 'utf8')).not.toMatch(/u-gia|example/);
    const target = await restored(first, '--removals', file);
    expect(await target.consenting(guestId, 'old')).toEqual([]);
    // The backup has this link, so the withdrawal stays with the customer who made it.
    expect(await typesOf(target, 'old-2')).toEqual(['registered', GIVEN.type]);
  });

  it('from a list, if an earlier withdrawal has ended the undated consent of a customer who was linked since', async () => {
    const report = (customerId: string, asOf: Date, given: boolean) =>
      source.client.report({
        source: customerId,
        customerId,
        asOf,
        profile: { consents: { [PURPOSE]: given } },
      });
    await report('shop', new Date(), true);
    await aMomentBetween();
    const first = await source.backUp(repository);
    await report('mailer', LONG_AGO, false);
    await source.client.link('shop', 'mailer');
    const target = await restored(first, '--removals', await source.list());
    expect(await target.consenting('shop')).toEqual([]);
  });

  it('for a consent that is dated ahead, and the customer can agree again', async () => {
    await source.client.append('ana', { ...GIVEN, occurredAt: new Date('2125-01-01') });
    const first = await source.backUp(repository);
    await source.client.append('ana', WITHDRAWN);
    const target = await restored(first, '--removals', await source.list());
    expect(await target.consenting('ana')).toEqual([]);
    await target.client.append('ana', { ...GIVEN, occurredAt: new Date() });
    expect(await target.consenting('ana')).toEqual(['ana']);
  });

  it('from a list of removals that is older than the newest backup', async () => {
    const file = await source.list();
    const { first, expectRevoked } = await revokeAfterBackup(source, repository);
    await source.backUp(repository);
    await expectRevoked(await restored(first, '--removals', file));
  });

  it('that a successor has taken away', async () => {
    await source.subscribe('cem');
    const older = await source.backUp(repository);
    const successor = await restored(older);
    const { tokens, leakedKey } = await revokeAfterBackup(successor, repository);
    await successor.client.append('cem', WITHDRAWN);
    await successor.backUp(repository);
    const target = await restored(older);
    target.use(tokens.ops);
    expect([await target.consenting('cem'), await target.tracks(leakedKey)]).toEqual([[], false]);
  });

  it.each(['restore', 'backup'])(
    'if an earlier release has written the removal log, at the next %s',
    async (next) => {
      const { first, expectRevoked } = await revokeAfterBackup(source, repository);
      await source.backUp(repository);
      await withSpillStore(async (spill) => {
        const log = (await readRemovalLog(repository, source.node.clusterId, spill))!;
        const customers = await spill.keep(withoutOptOuts(log.customers));
        await writeRemovalLog(repository, { ...log, customers, hasOptOuts: undefined }, async () => {});
      });
      if (next === 'backup') {
        await source.backUp(repository);
        expect(await readFile(removalLogFile(repository, source.node.clusterId), 'utf8')).toContain(
          '"optOuts"',
        );
      }
      await expectRevoked(await restored(first));
    },
  );

  it.each(['older', 'until'])('except with --ignore-ledger: %s', async (kind) => {
    const { first, until, tokens, leakedKey } = await revokeAfterBackup(source, repository);
    const second = await source.backUp(repository);
    const target = await restored(
      ...(kind === 'older' ? [first] : [second, '--until', until]),
      '--ignore-ledger',
    );
    target.use(kind === 'older' ? tokens.leaked : tokens.ops);
    await target.subscribe('dan', 'nobody@example.com');
    expect(await target.consenting('ana', 'ben', 'dan')).toEqual(['ana', 'ben', 'dan']);
    expect(await target.tracks(leakedKey)).toBe(true);
  });

  it('except for write keys that only a damaged backup knows, which the restore says', async () => {
    const { first, tokens } = await revokeAfterBackup(source, repository);
    const second = await source.backUp(repository);
    for (const start of [0, 2 ** 31]) await rm(join(second, partFile(start)));
    const target = await aShop();
    expect((await target.must('restore', first)).stderr).toContain(`Write keys that only ${second} knows`);
    await expect(target.clientWith(tokens.fired).get('ana')).rejects.toMatchObject({
      code: 'UNAUTHENTICATED',
    });
    target.use(tokens.ops);
    expect(await target.consenting('ana', 'ben', 'cem')).toEqual(['cem']);
  });
});

it('a repeat of a finished restore does not claim to know later revocations', async () => {
  const ops = await source.grant('ops', '--operate');
  source.use(ops);
  await source.grant('fired', '--read', '*');
  const first = await source.backUp(repository);
  const target = await aShop();
  const { knownUntil } = await target.json('restore', first);
  await source.must('access', 'revoke', 'fired');
  await source.backUp(repository);
  target.use(ops);
  expect(await target.json('restore', first)).toMatchObject({ wasComplete: true, knownUntil });
});

describe('a withdrawal of a customer that the backup lacks', () => {
  let first: string;

  beforeEach(async () => {
    await source.subscribe('ana');
    await source.client.values.put('visitor', 'cart', { items: ['tea'] });
    first = await source.backUp(repository);
  });

  async function withdraw(...customerIds: string[]): Promise<void> {
    for (const id of customerIds) {
      await source.subscribe(id);
      await source.client.append(id, WITHDRAWN);
    }
  }

  it.each(['older', 'until', 'format 1'])('is stored alone, and ends an older consent: %s', async (kind) => {
    const old = join(repository, 'old');
    if (kind === 'format 1') await backUpInFormat1(connectAdmin(source.node.controlAddress), old);
    const until = await aMomentBetween();
    await withdraw('late', 'visitor', 'returned');
    await source.client.remove('returned');
    await withdraw('returned');
    await source.subscribe('willing');
    const second = await source.backUp(repository);
    const words = kind === 'until' ? [second, '--until', until] : [kind === 'older' ? first : old];
    const target = await aShop({ partitions: 3 });
    expect((await target.must('restore', ...words)).stderr).not.toContain('could not store');
    expect(await target.client.get('willing')).toMatchObject({ status: 'not_found' });
    for (const id of ['late', 'visitor', 'returned']) {
      const { type, data, occurredAt } = (await collect(source.client.read(id))).at(-1)!;
      expect(await collect(target.client.read(id))).toMatchObject([{ type, data, occurredAt }]);
      await target.subscribe(id);
      expect(await target.consenting(id)).toEqual([]);
    }
  });

  it('is left out with --ignore-ledger', async () => {
    await withdraw('late');
    await source.backUp(repository);
    const target = await restored(first, '--ignore-ledger');
    expect(await target.client.get('late')).toMatchObject({ status: 'not_found' });
  });

  it('brings back neither a removed id nor a redacted purpose', async () => {
    await source.subscribe('heir');
    await withdraw('logged', 'listed', 'late');
    await source.client.link('late', 'heir');
    await source.client.append('late', { ...WITHDRAWN, data: { purpose: 'secret-illness' } });
    await source.backUp(repository);
    await source.client.remove('logged');
    await source.backUp(repository);
    await source.client.remove('listed');
    await source.client.redact('late', 3, 'purpose', { with: 'other' });
    const target = await aShop();
    const { stderr } = await target.must('restore', first, '--removals', await source.list());
    expect(stderr).not.toContain('could not store');
    for (const id of ['logged', 'listed'])
      expect(await target.client.get(id)).toMatchObject({ status: 'removed' });
    for (const id of ['late', 'heir'])
      expect((await collect(target.client.read(id))).map(({ data }) => data)).toEqual([
        WITHDRAWN.data,
        { purpose: 'other' },
      ]);
  });

  it('is not passed on to a linked customer who was removed after the newest backup', async () => {
    await source.subscribe('heir');
    await source.subscribe('late');
    await source.client.link('late', 'heir');
    await aMomentBetween();
    await source.client.append('late', WITHDRAWN);
    await source.backUp(repository);
    await source.client.remove('heir');
    const target = await restored(first, '--removals', await source.list());
    expect(await target.client.get('heir')).toMatchObject({ status: 'removed' });
  });

  it('is counted if only a list knows it', async () => {
    await withdraw('late', 'later', 'visitor');
    const target = await aShop();
    const { stderr } = await target.must('restore', first, '--removals', await source.list());
    expect(stderr).toContain('could not store 2 opt-outs');
    expect(await typesOf(target, 'visitor')).toEqual([WITHDRAWN.type]);
  });
});

describe('a withdrawal after the backup', () => {
  let first: string;

  beforeEach(async () => {
    for (const id of ['ana', 'ben']) await source.subscribe(id);
    first = await source.backUp(repository);
  });

  it('stands if a new consent is lost, and yields to it in the newest backup', async () => {
    await source.client.append('ana', WITHDRAWN);
    await source.client.append('ana', GIVEN);
    const second = await source.backUp(repository);
    expect(await (await restored(first)).consenting('ana', 'ben')).toEqual(['ben']);
    expect(await typesOf(await restored(second), 'ana')).toEqual(await typesOf(source, 'ana'));
  });

  it('ends a consent that a fast clock has dated in the future, but none that is really later', async () => {
    await source.client.append('ana', { ...GIVEN, occurredAt: new Date(Date.now() + 60_000) });
    const second = await source.backUp(repository);
    await source.client.append('ana', WITHDRAWN);
    await source.client.append('ben', { ...WITHDRAWN, occurredAt: new Date('2020-01-01') });
    await source.backUp(repository);
    expect(await (await restored(second)).consenting('ana', 'ben')).toEqual(['ben']);
  });

  it('outlasts the backup that has recorded it', async () => {
    await source.client.append('ana', WITHDRAWN);
    await rm(await source.backUp(repository), { recursive: true });
    expect(await (await restored(first)).consenting('ana', 'ben')).toEqual(['ben']);
  });

  it('brings no removed customer back, and does not bind one who has returned', async () => {
    for (const id of ['ana', 'ben']) await source.client.append(id, WITHDRAWN);
    await source.backUp(repository);
    for (const id of ['ana', 'ben']) await source.client.remove(id);
    await source.subscribe('ben');
    await source.client.append('ben', { ...GIVEN, occurredAt: await aMomentBetween() });
    const third = await source.backUp(repository);
    expect(await (await restored(first)).client.get('ana')).toMatchObject({ status: 'removed' });
    expect(await (await restored(third)).consenting('ana', 'ben')).toEqual(['ben']);
  });

  it('reaches a customer whose link to the withdrawing one is lost', async () => {
    for (const id of ['new', 'between', 'unlinked']) await source.subscribe(id);
    await source.client.link('new', 'between');
    await source.client.link('between', 'ana');
    await source.client.link('unlinked', 'ben');
    await source.client.unlink('unlinked', 'ben');
    for (const id of ['new', 'unlinked']) await source.client.append(id, WITHDRAWN);
    await source.backUp(repository);
    const target = await restored(first);
    expect(await target.consenting('ana', 'ben')).toEqual(['ben']);
    for (const id of ['new', 'between']) expect(await typesOf(target, id)).toEqual([WITHDRAWN.type]);
  });

  it('by address reaches a customer who gets that address back', async () => {
    await source.client.append('ana', { type: 'email-changed', data: { email: 'other@example.com' } });
    await source.optOut('ana@example.com');
    await source.backUp(repository);
    expect(await source.consenting('ana')).toEqual(['ana']);
    const target = await restored(first);
    await waitUntil(async () => (await target.consenting('ana', 'ben')).join() === 'ben', 'the check');
  });

  it('by address reaches a guest whose registration with another address is lost', async () => {
    await source.client.append('guest', [
      { type: 'email-changed', data: { email: 'guest@example.com' } },
      GIVEN,
    ]);
    const second = await source.backUp(repository);
    await source.client.append('guest', { type: 'registered', data: { email: 'other@example.com' } });
    await source.optOut('guest@example.com');
    await source.backUp(repository);
    const target = await restored(second);
    await waitUntil(async () => (await target.consenting('guest', 'ben')).join() === 'ben', 'the check');
  });

  it('does not keep or bring back its redacted purpose', async () => {
    await source.client.append('ana', { ...WITHDRAWN, data: { purpose: 'secret-illness' } });
    const second = await source.backUp(repository);
    const olderList = await source.list();
    await source.client.redact('ana', 2, 'purpose', { with: 'other' });
    const eventsOf = async (shop: Shop) => (await collect(shop.client.read('ana'))).map(({ data }) => data);
    const events = await eventsOf(source);
    expect(events.at(-1)).toEqual({ purpose: 'other' });
    expect(await eventsOf(await restored(second, '--removals', await source.list()))).toEqual(events);

    const third = await source.backUp(repository);
    expect(await readFile(removalLogFile(repository, source.node.clusterId), 'utf8')).not.toContain('secret');
    expect(await eventsOf(await restored(first, '--removals', olderList))).toEqual(events);
    await source.must('restore', third, '--customer', 'ana');
    expect(await eventsOf(source)).toEqual(events);
  });

  it("is not written in part for a model's own customer, which the restore says", async () => {
    const schema = z.object({ purpose: z.string(), channels: z.array(z.string()) });
    const customer = defineAggregate({
      type: 'customer',
      stateVersion: 1,
      initial: { channels: 0 },
      events: {
        'consent-given': { schema, fold: (_, { data }) => ({ channels: data.channels.length }) },
        'consent-withdrawn': { schema, fold: (_, { data }) => ({ channels: -data.channels.length }) },
      },
    });
    const [own, target] = [await aShop({ aggregates: [customer] }), await aShop({ aggregates: [customer] })];
    const data = { purpose: 'news', channels: ['sms'] };
    await own.client.append('ana', { ...GIVEN, data });
    const older = await own.backUp(repository);
    await own.client.append('ana', { ...WITHDRAWN, data });
    await own.backUp(repository);
    expect((await target.must('restore', older)).stderr).toContain('the model replaces `customer`');
    expect(await target.client.get('ana')).toMatchObject({ state: { channels: 1 } });
  });

  it('stands after restore --customer, which adds it once', async () => {
    await source.client.append('ana', WITHDRAWN);
    await source.backUp(repository);
    const types = await typesOf(source, 'ana');
    await source.must('restore', first, '--customer', 'ana');
    expect(await typesOf(source, 'ana')).toEqual(types);
    await source.client.remove('ana');
    for (const _ of [1, 2]) await source.must('restore', first, '--customer', 'ana');
    expect([await typesOf(source, 'ana'), await source.consenting('ana')]).toEqual([types, []]);
    // The cluster itself keeps the withdrawal of a removed customer, whatever the backups know.
    await source.client.remove('ana');
    await source.must('restore', first, '--customer', 'ana', '--ignore-ledger');
    expect([await typesOf(source, 'ana'), await source.consenting('ana')]).toEqual([types, []]);
  });

  it('stands with --until in a backup that is one file', async () => {
    const until = await aMomentBetween();
    await source.client.append('ana', WITHDRAWN);
    const file = join(await temporaryDirectory(), 'one.backup');
    await writeFile(file, (await source.run('backup', '-')).stdoutBytes);
    expect(await (await restored(file, '--until', until)).consenting('ana', 'ben')).toEqual(['ben']);
  });

  it('stands if both backups are of format 1', async () => {
    const other = await temporaryDirectory();
    const backUp = (name: string) =>
      backUpInFormat1(connectAdmin(source.node.controlAddress), join(other, name));
    await backUp('monday');
    await source.client.append('ana', WITHDRAWN);
    await backUp('tuesday');
    expect(await (await restored(join(other, 'monday'))).consenting('ana', 'ben')).toEqual(['ben']);
  });

  it('is given once to a consumer that was up to date, also after a second restore', async () => {
    const handled = async (shop: Shop, last: string) => {
      const seen: string[] = [];
      const consumer = shop.client.consume('mails', { from: 'beginning' }, ({ customerId, type }) => {
        seen.push(`${customerId} ${type}`);
      });
      await shop.client.append('ana', { type: 'tagged', data: { tag: last } });
      await waitUntil(() => seen.includes('ana tagged'), 'the last event');
      await consumer.close();
      return seen.filter((text) => text.startsWith('ana'));
    };
    await handled(source, 'one');
    const second = await source.backUp(repository);
    await source.client.append('ana', WITHDRAWN);
    await source.backUp(repository);
    const target = await restored(second);
    expect(await handled(target, 'two')).toEqual(['ana consent-withdrawn', 'ana tagged']);
    const again = await restored(await target.backUp(await temporaryDirectory()));
    expect(await handled(again, 'three')).toEqual(['ana tagged']);
  });
});
