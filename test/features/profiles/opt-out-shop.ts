import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { runOn } from '../../support/backup-repository.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { membersOf } from '../reports/law/readers.js';

export const NEWS = 'email-marketing';
export const CLEO = 'cleo@example.com';

const purpose = { purpose: { value: NEWS } };
const withdrawn = { type: 'consent-withdrawn', key: 'opt-out', data: purpose };
const agreed = { type: 'consent-given', key: 'news', when: [{ column: 'News', is: ['yes'] }], data: purpose };
const registered = { type: 'registered', key: 'registered', data: { email: 'Email' } };

export const MAPPINGS = {
  optOuts: { customerId: 'Email', events: [{ ...withdrawn, time: 'At' }] },
  undatedOptOuts: { customerId: 'Email', events: [withdrawn] },
  optOutsById: { customerId: 'Id', events: [{ ...withdrawn, time: 'At' }] },
  subscribers: { customerId: 'Email', events: [registered, agreed] },
  users: { customerId: 'Id', events: [registered, agreed] },
};

export const month = (number: number) => new Date(Date.UTC(2024, number - 1, 1));
export const codesOf = ({ warnings = [] }: { warnings?: readonly { code: string }[] }) =>
  warnings.map(({ code }) => code);

/** Opens a shop until the test ends. With `shared`, its first users have agreed with Cleo's address in March. */
export async function openShop(shared = 2, options: StartNodeOptions = {}, start = TrackedShop.start) {
  const shop = await start(options);
  onTestFinished(() => shop.close());
  const { client } = shop;
  await client.segments.define('news', { consent: NEWS });
  const directory = await temporaryDirectory();
  const answer = (given: boolean, at: Date) => ({ consents: { [NEWS]: { given, at } } });
  const agree = (customerId: string, at: Date, email = CLEO) =>
    client.report({ source: 'app', customerId, asOf: at, profile: { email, ...answer(true, at) } });
  for (let number = 1; number <= shared; number++) await agree(`u-${number}`, month(3));
  return {
    shop,
    client,
    directory,
    agree,
    optOut: (who: { customerId: string } | { email: string }, at = month(6)) =>
      client.report({ source: 'mailer', ...who, asOf: at, profile: answer(false, at) }),
    run: (...words: string[]) => runOn(shop.node, words),
    async importWith(mapping: keyof typeof MAPPINGS, text: string, ...words: string[]) {
      const path = join(directory, `${mapping}.json`);
      await writeFile(path, JSON.stringify(MAPPINGS[mapping]));
      return await shop.import(text, '--mapping', path, ...words);
    },
    /** Returns the persons on the mailing list. */
    async subscribed(): Promise<string[]> {
      return (await membersOf(shop, 'news')).map(({ personId }) => personId).sort();
    },
  };
}
