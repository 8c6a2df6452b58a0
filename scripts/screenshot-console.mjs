// Writes the README's pictures of the console to docs/images. Run `npm run build` first.
// It needs `chromium` on the PATH, or the path of a browser in CHROMIUM.
import { execFile, execFileSync } from 'node:child_process';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';
import { connect } from '../dist/client/index.js';
import { startNode } from '../dist/embedded.js';

const SAMPLE = ['--seed', '7', '--customers', '300', '--events-per-customer', '12'];
/** GitHub shows a README about 830 pixels wide, so the text of a wider window would be too small. */
const WIDTH = 1100;
const HOUR_MS = 3_600_000;
const SEGMENTS = {
  'lapsed-regulars': {
    all: [
      { netSales: 'EUR', gte: 10_000 },
      { consent: 'email-marketing' },
      { not: { did: 'order-placed', within: '90d' } },
    ],
  },
  newsletter: { consent: 'email-marketing' },
};

const euros = (amountMinor) => ({ amountMinor, currency: 'EUR' });
const event = (hoursAgo, type, data) => ({
  type,
  data,
  occurredAt: new Date(Date.now() - hoursAgo * HOUR_MS),
});

async function addPerson(client) {
  const address = { street: 'Lindenweg 7', city: 'Kiel', postalCode: '24105', country: 'DE' };
  const items = [
    { name: 'Gooseneck kettle', quantity: 1, price: euros(8900) },
    { name: 'Ethiopia Guji, 500 g', quantity: 2, price: euros(2290) },
  ];
  const orderId = '#1042';
  await client.append('mia', [
    event(7000, 'registered', { name: 'Mia Lindqvist', email: 'mia@example.com', address }),
    event(7000, 'consent-given', { purpose: 'email-marketing' }),
    event(2000, 'tagged', { tag: 'VIP' }),
    event(290.1, 'order-placed', { orderId, itemCount: 3, total: euros(13_480), items }),
    event(290, 'payment-received', { orderId, amount: euros(13_480), method: 'card' }),
    event(75.2, 'note-added', { text: 'Called because one bag arrived torn. Prefers email.', author: 'Sam' }),
    event(75.1, 'payment-refunded', { orderId, amount: euros(2290) }),
  ]);
  await client.append(
    'guest-7731',
    event(900, 'order-placed', { orderId: '#0977', itemCount: 1, total: euros(4990) }),
  );
  await client.link('mia', 'guest-7731');
}

const executablePath =
  process.env.CHROMIUM ?? execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim();
const node = await startNode({ ephemeral: true, listen: '127.0.0.1:0', logLevel: 'warn' });
const client = connect(node.address);
let browser;

async function save(path, { route, height, colorScheme, awaited }) {
  const viewport = { width: WIDTH, height };
  const page = await browser.newPage({ viewport, colorScheme, locale: 'en-US', timezoneId: 'UTC' });
  await page.goto(`${node.controlHttpUrl}/#/${route}`);
  for (const text of awaited) await page.getByText(text).first().waitFor();
  await page.screenshot({ path, animations: 'disabled' });
}

try {
  const generate = ['dist/main.js', 'generate', ...SAMPLE, '--send', '--address', node.address];
  await promisify(execFile)(process.execPath, generate);
  await addPerson(client);
  for (const [name, condition] of Object.entries(SEGMENTS)) await client.segments.define(name, condition);
  browser = await chromium.launch({ executablePath });
  await save('docs/images/console-segment.png', {
    route: 'segments/lapsed-regulars?edit',
    height: 532,
    colorScheme: 'dark',
    awaited: ['Counted among'],
  });
  await save('docs/images/console.png', {
    route: 'customers/mia',
    height: 1076,
    colorScheme: 'light',
    awaited: ['Gooseneck', 'Why?', 'Sources'],
  });
} finally {
  await browser?.close();
  await client.close();
  await node.stop();
}
