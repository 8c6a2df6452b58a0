import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedFiles } from '../imported-files.js';
import { storeUnder } from './earlier-version.js';

const LIST = 'Customer ID,First Name,Last Name,Email,Phone,Accepts Email Marketing,Total Orders';
const ORDERS = 'Name,Email,Billing Name,Phone,Total,Created at,Financial Status,Currency,Lineitem quantity';
const CHARGES = 'id,Customer ID,Customer Email,Amount,Created date (UTC),Currency,Status';

/** In all rows, `~` stands for the number of a trial. So many trials share one node, and even one file. */
const PHONE = '+1202555~';
const address = (name: string) => name && `${name}~@p.test`;
const row = (number: string, name: string, mailbox: string, phone = '', consent = '') =>
  `${number},${name.replace(' ', ',') || ','},${address(mailbox)},${phone},${consent},0`;
const order = (euros: number, mailbox: string, name: string, phone = PHONE) =>
  `#${euros}-~,${address(mailbox)},${name},${phone},${euros}.00,2024-01-01 09:30:12 +0000,paid,EUR,1`;
const charge = (euros: number, payer: string, mailbox: string) =>
  `ch_${euros}x~,${payer},${address(mailbox)},${euros}.00,2024-02-01 09:30:15,eur,Paid`;

let files: ImportedFiles;
let lastTrial = 1000;
beforeAll(async () => {
  files = new ImportedFiles(await startRealNode({ partitions: 2 }));
});
afterAll(() => files.close());

function newTrial(): (text: string) => string {
  const number = String(++lastTrial);
  return (text) => text.replaceAll('~', number);
}

function permutations<Item>(items: readonly Item[]): Item[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, at) => permutations(items.toSpliced(at, 1)).map((rest) => [item, ...rest]));
}

async function imported(lines: readonly string[], ...words: string[]) {
  const summary = await files.import(lines, ...words);
  expect(summary.exitCode, summary.printed).toBe(0);
  return summary;
}

/** Describes each person that the work creates by its name, mailbox, euros paid and consent. */
async function personsFrom(work: () => Promise<unknown>): Promise<string[]> {
  const before = new Set(await files.customerIds());
  await work();
  const persons = new Map<string, string>();
  for (const customerId of await files.customerIds()) {
    if (before.has(customerId)) continue;
    const { id, state } = (await files.client.person<CustomerState>(customerId))!;
    const { profile, spend, consents } = state!;
    const consent = consents['email-marketing'];
    const hasConsent = consent !== undefined && consent.withdrawnAtMs === undefined;
    const facts = [profile.name, profile.email?.replace(/\d*@.*/, '@'), (spend.EUR?.paidMinor ?? 0) / 100];
    persons.set(id, [...facts, hasConsent && 'yes'].filter(Boolean).join(' '));
  }
  return [...persons.values()].sort();
}

describe.each([[[]], [['--identify']]])('an import with the options %j', (words) => {
  describe.each([
    {
      title: 'a couple and an order without a name',
      lines: [ORDERS, order(5, '', ''), order(40, 'max', 'Max Noor'), order(70, 'ola', 'Ola Pratt')],
      persons: ['5', 'Max Noor max@ 40', 'Ola Pratt ola@ 70'],
    },
    {
      title: 'relatives without addresses',
      lines: [ORDERS, order(1, '', 'Ria Sato'), order(2, '', 'Ken Sato'), order(4, '', 'Ken Sato')],
      persons: ['Ken Sato 6', 'Ria Sato 1'],
    },
    {
      title: 'a couple and a row without a name',
      lines: [
        LIST,
        row('', '', '', PHONE),
        row('', 'Jon Kaye', 'jon', PHONE, 'no'),
        row('', 'Lia Munro', 'lia', PHONE, 'yes'),
      ],
      persons: ['', 'Jon Kaye jon@', 'Lia Munro lia@ yes'],
    },
    {
      title: 'namesakes and a relative in a list',
      lines: [
        LIST,
        row('', 'Cai Wong', '', PHONE, 'no'),
        row('', 'Cai Wong', 'cai', PHONE, 'yes'),
        row('', 'Mei Wong', '', PHONE),
      ],
      persons: ['Cai Wong', 'Cai Wong cai@ yes', 'Mei Wong'],
    },
  ])('keeps apart $title, who share a phone number,', ({ lines: [header, ...rows], persons }) => {
    it.each(['one file', 'a file each'])('in every order of the rows, in %s', async (form) => {
      const trials = permutations(rows).map((shuffled) => shuffled.map(newTrial()));
      const parts =
        form === 'one file' ? [trials.flat()] : rows.map((_, at) => trials.map((trial) => trial[at]!));
      const found = await personsFrom(async () => {
        for (const part of parts) await imported([header!, ...part], ...words);
        expect(await imported([header!, ...trials.flat().reverse()], ...words)).toMatchObject({ events: 0 });
      });
      expect(found).toEqual(trials.flatMap(() => persons).sort());
    });
  });

  it('gives each order by phone to the relative whom it names', async () => {
    const rows = [order(1, '', 'Max Noor'), order(2, '', 'Ola Noor'), order(40, 'max', 'Max Noor')];
    const trials = permutations(rows).map((shuffled) => shuffled.map(newTrial()));
    const found = await personsFrom(async () => {
      const { events } = await imported([ORDERS, ...trials.flat()], '--dry-run', ...words);
      expect(await imported([ORDERS, ...trials.flat()], ...words)).toMatchObject({ events });
      expect(await imported([ORDERS, ...trials.flat()], ...words)).toMatchObject({ events: 0 });
    });
    expect(found).toEqual(trials.flatMap(() => ['Max Noor max@ 41', 'Ola Noor 2']).sort());
  });

  async function personsOf(...all: string[][]): Promise<string[]> {
    const trial = newTrial();
    return await personsFrom(async () => {
      for (const lines of all) {
        await imported(lines.map(trial), ...words);
        expect(await imported(lines.map(trial), ...words)).toMatchObject({ events: 0 });
      }
    });
  }

  it('gives a stored order by phone only one address', async () => {
    const namesakes = [
      ORDERS,
      order(2, 'father', 'Max Noor'),
      order(4, 'son', 'Max Noor'),
      order(8, '', 'Ola Noor'),
    ];
    expect(await personsOf([ORDERS, order(1, '', 'Max Noor')], namesakes)).toEqual([
      'Max Noor father@ 3',
      'Max Noor son@ 4',
      'Ola Noor 8',
    ]);
  });

  it('refuses a second address for stored orders that only a phone number has joined', async () => {
    const trial = newTrial();
    await imported([ORDERS, order(1, '', ''), order(2, '', '')].map(trial), ...words);
    const later = [ORDERS, order(1, 'max', 'Max Noor'), order(2, 'ola', 'Ola Pratt')].map(trial);
    expect(await files.import(later, ...words)).toMatchObject({ exitCode: 4 });
  });

  it('links a listed customer to her orders once the list has her address', async () => {
    const found = await personsOf(
      [LIST, row('1~', 'Ria Sato', '', PHONE)],
      [ORDERS, order(3, 'ria', 'Ria Sato')],
      [LIST, row('1~', 'Ria Sato', 'ria', PHONE, 'yes')],
    );
    expect(found).toEqual(['Ria Sato ria@ 3 yes']);
  });

  it('keeps apart two people who have one address after each other', async () => {
    const found = await personsOf(
      [LIST, row('1~', 'Ria Sato', 'office', '', 'yes')],
      [LIST, row('2~', 'Ken Ono', 'office', '', 'no'), row('1~', 'Ria Sato', 'ria', '', 'yes')],
      [ORDERS, order(3, 'office', 'Ken Ono', '')],
    );
    expect(found).toEqual(['Ken Ono office@ 3', 'Ria Sato ria@ yes']);
  });

  it('keeps a removed person out under both her addresses', async () => {
    const trial = newTrial();
    const lists = ['old', 'new'].map((mailbox) => [LIST, row('1~', 'Ria Sato', mailbox)].map(trial));
    const found = await personsFrom(async () => {
      for (const lines of lists) await imported(lines, ...words);
      await files.client.persons.remove((await files.client.person({ email: trial(address('new')) }))!);
      for (const lines of lists)
        expect(await files.import(lines, ...words)).toMatchObject({ exitCode: 1, events: 0 });
    });
    expect(found).toEqual([]);
  });

  it("does not give a removed person's orders to another customer with her address", async () => {
    const trial = newTrial();
    const [email, lines] = [trial(address('ria')), [ORDERS, order(3, 'ria', 'Ria Sato', '')].map(trial)];
    await imported(lines, ...words);
    await files.client.append(trial('till-~'), { type: 'email-changed', data: { email } });
    await files.client.persons.remove((await files.client.person({ email }))!, { alone: true });
    expect(await files.import(lines, ...words)).toMatchObject({ exitCode: 1, events: 0 });
  });

  async function logIn(trial: (text: string) => string, mailbox: string, occurredAt?: string): Promise<void> {
    const [customerId, email] = [trial('u-~'), trial(address(mailbox))];
    await files.client.identify({ customerId, email }, { occurredAt });
    await files.client.append(customerId, { type: 'email-changed', data: { email }, occurredAt });
  }
  type Step = (trial: (text: string) => string) => Promise<unknown>;
  const login =
    (mailbox: string, occurredAt?: string): Step =>
    (trial) =>
      logIn(trial, mailbox, occurredAt);
  const listed =
    (number: string, mailbox: string, ...more: string[]): Step =>
    (trial) =>
      imported([LIST, row(number, 'Ria Sato', mailbox)].map(trial), ...more, ...words);
  const dated = [
    listed('1~', 'old', '--as-of', '2024-01-01T00:00:00Z'),
    listed('1~', 'new', '--as-of', '2024-02-01T00:00:00Z'),
  ];

  const asAccounts = ['--customer-id', 'Customer ID', '--as-of', '2024-01-01T00:00:00Z'];
  const reported: Step = (trial) =>
    files.client.report({ source: 'crm', email: trial(address('old')), profile: { name: 'Ria Sato' } });

  it("stores a dated row for its account, and not for a stranger's phone number", async () => {
    const trial = newTrial();
    await imported([LIST, row('', '', '', PHONE)].map(trial));
    await imported([LIST, row('u-~', 'Ria Sato', '', PHONE)].map(trial), ...asAccounts, ...words);
    expect((await files.state(trial('u-~'))).profile.name).toBe('Ria Sato');
  });

  it.each([
    [
      'a dated list has her account, and a report her address',
      [listed('u-~', 'old', ...asAccounts), reported],
    ],
    ['a list has her former address', [login('old'), login('new'), listed('', 'old')]],
    ['she logs in with the newer address of two lists', [...dated, login('new')]],
    [
      'she logs in with the former address between two lists',
      [...dated, login('old', '2024-01-15T00:00:00Z')],
    ],
    ['a third list has only her newer address', [...dated, listed('', 'new', '--source', 'letters')]],
  ])('finds one person in every order if %s', async (_, steps) => {
    for (const turns of permutations([...steps.keys()])) {
      const trial = newTrial();
      const found = await personsFrom(async () => {
        for (const at of turns) await steps[at]!(trial);
      });
      expect(found, turns.join()).toHaveLength(1);
    }
  });
});

describe('--identify', () => {
  it("stores a payer's address, and finds her by each of her ids at Stripe", async () => {
    const rows = [charge(1, 'cus_a~', 'pia'), charge(2, 'cus_b~', 'pia'), charge(4, 'cus_b~', '')];
    for (const shuffled of permutations(rows)) {
      const trial = newTrial();
      const lines = [CHARGES, ...shuffled].map(trial);
      expect(await personsFrom(() => imported(lines, '--identify')), lines.join()).toEqual(['pia@ 7']);
      for (const stripe of ['cus_a~', 'cus_b~'].map(trial))
        expect(await files.client.person({ stripe })).toMatchObject({
          state: { spend: { EUR: { paidMinor: 700 } } },
        });
      expect(await imported(lines, '--identify')).toMatchObject({ events: 0 });
    }
  });

  it("does not replace a list's address with that of a receipt", async () => {
    const trial = newTrial();
    const found = await personsFrom(async () => {
      await imported([LIST, row('', 'Pia Lund', 'pia', '', 'yes')].map(trial), '--identify');
      await imported(
        [CHARGES, charge(1, 'cus_a~', 'pia'), charge(2, 'cus_a~', 'bills')].map(trial),
        '--identify',
      );
    });
    expect(found).toEqual(['Pia Lund pia@ 3 yes']);
  });

  it.each([
    [
      [ORDERS, order(1, 'X', '', ''), order(2, 'X', 'Per Quint', '')],
      ['1', 'Per Quint 2'],
    ],
    [
      [LIST, row('', 'Ria Sato', 'X'), row('', 'Ken Ono', 'X')],
      ['Ken Ono', 'Ria Sato'],
    ],
    [
      [CHARGES, charge(1, '', 'X'), charge(2, 'cus_a~', 'X'), charge(4, 'cus_a~', 'X')],
      ['1', '6'],
    ],
  ])('stores people with a placeholder for an address apart, and without it (%#)', async (rows, persons) => {
    const lines = rows.map((line) => line.replace('X~@', 'noemail@')).map(newTrial());
    const found = await personsFrom(async () => {
      expect((await imported(lines, '--identify')).printed).toContain('identifier-junk');
      expect(await imported(lines, '--identify')).toMatchObject({ events: 0 });
    });
    expect(found).toEqual(persons);
  });
});

it.for([{ words: [] }, { words: ['--customer-id=Email'] }])(
  'keeps people with a placeholder apart, with the options $words',
  async ({ words }) => {
    const rows = [order(40, 'X', 'Max Noor', ''), order(70, 'X', 'Ola Pratt', '')];
    const lines = [ORDERS, ...rows.map((one) => one.replace('X~@', 'none@'))].map(newTrial());
    expect(await personsFrom(() => imported(lines, ...words))).toEqual(['Max Noor 40', 'Ola Pratt 70']);
  },
);

it('reports relatives whom an earlier version has joined, with a remedy that works', async () => {
  const trial = newTrial();
  const lines = [ORDERS, order(40, 'max', 'Max Noor'), order(70, 'ola', 'Ola Pratt')].map(trial);
  const found = await personsFrom(async () => {
    await storeUnder(files.client, trial(PHONE), lines.join('\n'));
    const { events, printed } = await imported(lines);
    expect([events, printed]).toEqual([0, expect.stringContaining('several-people')]);
    expect((await files.client.person(trial(PHONE)))!.customers[0]!.identifiers).toEqual([]);
    await files.client.remove(trial(PHONE));
    await imported(lines, '--on-removed', 'restore');
  });
  expect(found).toEqual(['Max Noor max@ 40', 'Ola Pratt ola@ 70']);
});
