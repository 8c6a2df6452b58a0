import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { BROWSER_PATH, launchBrowser, newPage } from '../support/browser.js';
import { sourceTree } from './links.js';
import { codeBlocks, ROOT } from './markdown.js';

/** Mermaid's build for browsers is one file. The package for Node.js brings a hundred others, and also needs a DOM. */
const MERMAID = join(ROOT, 'node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js');

declare const mermaid: { render(id: string, text: string): Promise<unknown> };

it.runIf(BROWSER_PATH !== undefined)('Mermaid draws every diagram', async () => {
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const tab = await newPage(browser);
  await tab.addScriptTag({ path: MERMAID });
  const errorIn = (diagram: string) =>
    tab.evaluate((text) => mermaid.render('diagram', text).then(() => '', String), diagram);

  expect(await errorIn('flowchart LR\n  a --> b[')).toContain('Parse error');
  const diagrams = [...sourceTree().keys()]
    .filter((file) => file.endsWith('.md'))
    .flatMap((page) => codeBlocks(page).map((block) => ({ page, ...block })))
    .filter(({ language }) => language === 'mermaid');
  expect(diagrams).not.toEqual([]);
  for (const { page, line, text } of diagrams) expect.soft(await errorIn(text), `${page}:${line}`).toBe('');
});
