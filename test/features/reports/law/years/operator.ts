/** What the operator of the towns' store does, through commands and public calls. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { connectAdmin } from '../../../../../src/client/index.js';
import type { CustomerState } from '../../../../../src/core/model/index.js';
import { runAt } from '../../../../support/real-node.js';
import { temporaryDirectory } from '../../../../support/temporary-directory.js';
import type { TrackedShop } from '../../../../support/tracked-shop.js';
import { membersOf } from '../readers.js';
import type { Trial } from '../trial.js';
import { FAULTS, type SeenPerson } from './oracle.js';
import { iso, PRICE_MINOR, PURPOSE, streetOf } from './render.js';
import { endOf, type Human, QUARTERS, type Town } from './town.js';

const SEGMENTS = {
  'mailing-list': { consent: PURPOSE },
  lapsed: { state: 'orders.lastAtMs', lt: 'now-30d' },
  regulars: { state: 'orders.placed', gte: 3 },
  'not-vip': { not: { state: 'tags', contains: 'vip' } },
} as const;

export class Operator {
  readonly #shop: TrackedShop;

  constructor(shop: TrackedShop) {
    this.#shop = shop;
  }

  async defineSegments(): Promise<void> {
    for (const [name, condition] of Object.entries(SEGMENTS))
      await this.#shop.client.segments.define(name, condition);
  }

  mailingList() {
    return membersOf(this.#shop, 'mailing-list');
  }

  async lookUp({ address }: Human): Promise<SeenPerson | undefined> {
    const person = await this.#shop.client.person<CustomerState>({ email: address });
    if (person === undefined) return undefined;
    const { profile, spend } = person.state ?? {};
    const { placedMinor = 0, cancelledMinor = 0 } = spend?.EUR ?? {};
    const street = profile?.address?.street;
    return { id: person.id, name: profile?.name, placedMinor: placedMinor - cancelledMinor, street };
  }

  /** Returns the lines of a whole export, once the segments are current. */
  async exported(): Promise<string[]> {
    await Promise.all(Object.keys(SEGMENTS).map((name) => membersOf(this.#shop, name)));
    const { exitCode, stdout, stderr } = await runAt(this.#shop.node, ['export']);
    expect(exitCode, stderr).toBe(0);
    return stdout.split('\n').filter(Boolean);
  }

  /** Returns false if no event has the street. */
  async redactStreet({ log }: Trial, { tag, address }: Human): Promise<boolean> {
    const { client } = this.#shop;
    let isRedacted = false;
    for (const { customerId } of (await client.person({ email: address }))?.customers ?? [])
      for (const { revision, data } of await this.#shop.events(customerId)) {
        if (Object(data).address?.street !== streetOf(tag)) continue;
        await client.redact(customerId, revision, 'address.street');
        log.push(`redact ${customerId} ${revision} address.street`);
        isRedacted = true;
      }
    return isRedacted;
  }

  /** Returns the backup's directory. */
  async backUp(): Promise<string> {
    const { node } = this.#shop;
    const directory = join(await temporaryDirectory(), 'backup');
    const { exitCode, stderr } = await runAt(node, ['backup', directory, '--control', node.controlAddress], {
      connectAdmin,
    });
    expect(exitCode, stderr).toBe(0);
    return directory;
  }

  /** Returns the removed customers, or undefined if the command has stopped. */
  async remove(trial: Trial, address: string): Promise<string[] | undefined> {
    const words = ['remove', '--person', `email=${address}`, '--alone', '--yes', '--json'];
    const { exitCode, stdout } = await this.#run(trial, words);
    return exitCode === 0 ? JSON.parse(stdout).customerIds : undefined;
  }

  async restore(trial: Trial, backup: string, customerIds: readonly string[]): Promise<void> {
    for (const id of customerIds) {
      const words = ['restore', backup, '--customer', id];
      const { exitCode } = await this.#run(trial, words);
      if (exitCode !== 0) trial.faults.push(`${FAULTS.command}: restore of ${id}`);
    }
  }

  /** Loads a till's old orders for each human, and an old subscriber whose device has ordered before she signed in. */
  async loadHistory(town: Town, key: string): Promise<void> {
    const { client } = this.#shop;
    const asOf = iso(endOf(QUARTERS));
    const till = { source: 'till', asOf, history: true };
    const [userId, anonymousId] = [`u-${town.newNumber()}`, `device-${town.newNumber()}`];
    const completed = (sender: object) => ({
      ...sender,
      type: 'track',
      event: 'Order Completed',
      properties: { order_id: town.newNumber(), total: PRICE_MINOR / 100, currency: 'EUR' },
    });
    const messages: object[] = [completed({ anonymousId }), completed({ userId }), completed({ userId })];
    messages.push({ type: 'identify', userId, anonymousId, traits: { email: `${userId}@example.com` } });
    for (const { address: email, accounts } of town.humans) {
      const order = { id: town.newNumber(), currency: 'EUR', totalMinor: PRICE_MINOR };
      await client.report({ ...till, email, order });
      if (accounts.app) messages.push(completed({ userId: accounts.app.id }));
    }
    for (const message of messages) {
      const { status, body } = await this.#shop.post(
        'import',
        { batch: [{ ...message, timestamp: asOf }] },
        key,
      );
      expect([status, body.rejected ?? []]).toEqual([200, []]);
    }
    await client.report({ ...till, customerId: userId, profile: { consents: { [PURPOSE]: true } } });
  }

  async #run({ log }: Trial, words: string[]) {
    const result = await runAt(this.#shop.node, words, { connectAdmin });
    log.push(`${words.join(' ')} -> ${result.exitCode} ${result.stdout.trim()} ${result.stderr.trim()}`);
    return result;
  }
}
