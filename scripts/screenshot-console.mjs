// Writes docs/images/console.png: a generated customer in the console. Run `npm run build` first.
// It needs `chromium` on the PATH, or the path of a browser in CHROMIUM.
import { execFile, execFileSync } from 'node:child_process';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';
import { startNode } from '../dist/embedded.js';

const TARGET = 'docs/images/console.png';
const SAMPLE = ['--seed', '7', '--customers', '20', '--events-per-customer', '12'];
/** At this revision the customer's email changed, so the state shows a change. */
const ROUTE = 'customers/c-0000016?at=4';
/** GitHub shows a README about 830 pixels wide, so the text of a wider window would be too small. */
const VIEWPORT = { width: 1040, height: 660 };

const executablePath =
  process.env.CHROMIUM ?? execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim();
const node = await startNode({ ephemeral: true, listen: '127.0.0.1:0', logLevel: 'warn' });
let browser;
try {
  const generate = ['dist/main.js', 'generate', ...SAMPLE, '--send', '--address', node.address];
  await promisify(execFile)(process.execPath, generate);
  browser = await chromium.launch({ executablePath });
  const page = await browser.newPage({
    viewport: VIEWPORT,
    deviceScaleFactor: 1.25,
    locale: 'en-US',
    timezoneId: 'UTC',
  });
  await page.goto(`${node.controlHttpUrl}/#/${ROUTE}`);
  await page.locator('del').waitFor();
  // The list of events begins with a whole row.
  await page.locator('li', { hasText: 'order-cancelled' }).evaluate((row) => {
    row.scrollIntoView();
    window.scrollTo(0, 0);
  });
  await page.screenshot({ path: TARGET, animations: 'disabled' });
} finally {
  await browser?.close();
  await node.stop();
}
