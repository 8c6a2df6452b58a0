import { expect, it, onTestFinished } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import { shortId } from '../../src/core/short-id.js';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { LocalCluster } from '../support/local-cluster.js';
import { card, openConsole, tabTo, textsOf } from './console-page.js';

it.runIf(BROWSER_PATH)(
  'the ring finds a customer, shows a killed node, and says when it is out of date',
  async () => {
    const cluster = await LocalCluster.start(3, { partitionCount: 4 });
    const [serving, killed] = [cluster.nodes[0]!, cluster.nodes[2]!];
    const id = 'Zoë & 李+🙂';
    await serving.client.append(id, [{ type: 'tagged', data: { tag: 'vip' } }]);
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const page = await openConsole(browser, `customers/${encodeURIComponent(id)}`, {
      url: serving.process.controlHttpUrl!,
      width: 390,
      expectedError: /Failed to load resource/,
    });
    await page.getByRole('link', { name: 'Show on the ring' }).click();
    expect(await page.getByLabel('Where does a customer live?').inputValue()).toBe(id);

    // The customer's hash becomes the first one of partition 4.
    const atHash = customerHash('', id);
    const parent = Math.floor(atHash / 2 ** 30);
    await serving.admin.splitPartition({ partition: parent, atHash });
    await page.getByText('at the pin in partition 4').waitFor();
    const ring = page.getByRole('slider');
    await tabTo(page, ring);
    await page.keyboard.press('ArrowLeft');
    await expect.poll(() => ring.getAttribute('aria-valuetext')).toContain(`Partition ${parent}, led by`);

    const name = shortId(killed.nodeId);
    await killed.kill();
    await textsOf(ring.locator('.lane.problem')).toEqual([`✕ ${name}`]);
    await card(page, 'Nodes').getByText(`Node ${name} does not answer`).waitFor();
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);

    await page.route('**/v1/cluster', () => {});
    await page.getByText('The page is waiting for the node').waitFor();
    await textsOf(page.locator('.verdict')).toEqual(['Out of date']);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  },
);
