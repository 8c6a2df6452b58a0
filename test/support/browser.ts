import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { reportNotInstalled } from './not-tested.js';
import { WAIT_MS_MAX } from './wait-until.js';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome'];

/** Undefined: none is installed. */
export const BROWSER_PATH =
  process.env.CHROMIUM ??
  (process.env.PATH ?? '')
    .split(delimiter)
    .flatMap((directory) => NAMES.map((name) => join(directory, name)))
    .find(existsSync);
if (BROWSER_PATH === undefined) reportNotInstalled('chromium (or set CHROMIUM to a browser)');

/** It leads to loopback, but the browser treats it as an insecure origin. */
export const PROXY_NAME = 'ringfold.example.com';

export function launchBrowser(): Promise<Browser> {
  // Playwright already turns off background networking, updates and sync.
  const args = [
    '--disable-gpu',
    '--disable-quic',
    `--host-resolver-rules=MAP ${PROXY_NAME} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`,
  ];
  return chromium.launch({ executablePath: BROWSER_PATH, args });
}

/** Opens a page that waits for elements as long as tests wait for anything. */
export async function newPage(browser: Browser, options?: BrowserContextOptions): Promise<Page> {
  const page = await browser.newPage(options);
  page.setDefaultTimeout(WAIT_MS_MAX);
  return page;
}
