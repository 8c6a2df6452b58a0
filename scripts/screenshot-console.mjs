// Writes the README's pictures of the console to docs/images, from `ringfold demo`. Run `npm run build` first.
// It needs `chromium` on the PATH, or the path of a browser in CHROMIUM.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';

/** GitHub shows a README about 830 pixels wide, so the text of a wider window would be too small. */
const WIDTH = 1100;

const executablePath =
  process.env.CHROMIUM ?? execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim();
const browser = await chromium.launch({ executablePath });
const demo = spawn(process.execPath, ['dist/main.js', 'demo', '--json'], {
  stdio: ['ignore', 'pipe', 'inherit'],
});

async function save(path, { url, height, colorScheme, awaited }) {
  const viewport = { width: WIDTH, height };
  const page = await browser.newPage({ viewport, colorScheme, locale: 'en-US', timezoneId: 'UTC' });
  await page.goto(url);
  for (const text of awaited) await page.getByText(text).first().waitFor();
  await page.screenshot({ path, animations: 'disabled' });
}

try {
  const [ready] = await once(createInterface(demo.stdout), 'line');
  const { controlHttpUrl } = JSON.parse(ready);
  await save('docs/images/console-segment.png', {
    url: `${controlHttpUrl}/#/segments/lapsed?edit`,
    height: 532,
    colorScheme: 'dark',
    awaited: [/Counted among|Estimated:/],
  });
  await save('docs/images/console.png', {
    url: `${controlHttpUrl}/#/customers/ana?aggregate=customer&at=6`,
    height: 580,
    colorScheme: 'light',
    awaited: ['Lindenallee', 'Matcha'],
  });
} finally {
  demo.kill();
  await browser.close();
}
