/** An opt-out reaches the receivers of a forwarder, however it came in. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { LocalCluster } from '../../support/local-cluster.js';
import { runAt } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { SECRET, TestReceiver } from './test-receiver.js';

const PURPOSE = 'email-marketing';
const MAPPING = {
  customerId: 'Email',
  events: [{ type: 'consent-withdrawn', key: 'opt-out', time: 'At', data: { purpose: { value: PURPOSE } } }],
};

describe.for([1, 3])('on %i nodes', (nodes) => {
  it('sends an imported and an appended opt-out, and takes their addresses off the list', async () => {
    const cluster = await LocalCluster.start(nodes);
    const { client, process } = cluster.nodes[0]!;
    const interruption = new AbortController();
    const ends: Promise<unknown>[] = [];
    onTestFinished(async () => {
      interruption.abort();
      await Promise.all(ends);
    });
    const forward = async (name: string, ...more: string[]) => {
      const receiver = await new TestReceiver().listen();
      const options = { environment: { RINGFOLD_WEBHOOK_SECRET: SECRET }, interrupted: interruption.signal };
      ends.push(
        runAt(process, ['forward', name, '--url', receiver.url, '--from-beginning', ...more], options),
      );
      return (pattern: RegExp) =>
        receiver.accepted
          .flatMap(({ type, data }) => (pattern.test(type) ? `${type} ${Object(data.person).email}` : []))
          .sort();
    };
    const listed = async () =>
      (await Array.fromAsync(client.segments.members('news'))).map(({ email }) => email).sort();
    await client.segments.define('news', { consent: PURPOSE });
    await expect.poll(() => client.segments.list()).toMatchObject([{ status: 'live' }]);
    const profile = { consents: { [PURPOSE]: { given: true, at: new Date(Date.now() - 3_600_000) } } };
    for (const name of ['cleo', 'eva', 'twin', 'twin-2'])
      await client.report({ source: 'app', email: `${name}@example.com`, profile });
    await expect.poll(listed).toHaveLength(4);
    const twins = await Promise.all(
      ['twin', 'twin-2'].map((name) => client.identify({ email: `${name}@example.com` })),
    );
    await client.link(twins[0]!.customerId!, twins[1]!.customerId!);
    await expect.poll(listed).toHaveLength(3);

    const mapping = join(await temporaryDirectory(), 'opt-outs.json');
    await writeFile(mapping, JSON.stringify(MAPPING));
    // The twin has agreed since this opt-out, so no receiver may act on it.
    const stdin = `Email,At\ntwin@example.com,2023-01-01T00:00:00Z\ncleo@example.com,${new Date(Date.now() - 60_000).toISOString()}\n`;
    expect(
      await runAt(process, ['import', '-', '--mapping', mapping, '--identify'], { stdin }),
    ).toMatchObject({
      exitCode: 0,
    });
    await client.append('u-eva', { type: 'registered', data: { email: 'eva@example.com' } });
    const { warnings } = await client.append('u-eva', {
      type: 'consent-withdrawn',
      data: { purpose: PURPOSE },
    });
    expect(warnings).toBeUndefined();
    await expect.poll(listed).toEqual([expect.stringContaining('twin')]);

    const events = await forward('events');
    const list = await forward('list', '--segment', 'news', '--type', 'entered', '--type', 'left');
    await expect
      .poll(() => events(/withdrawn/))
      .toEqual(['consent-withdrawn cleo@example.com', 'consent-withdrawn eva@example.com']);
    await expect
      .poll(() => client.consumers.list())
      .toMatchObject([{ appendsBehind: 0 }, { appendsBehind: 0 }]);
    expect(events(/withdrawn/)).toHaveLength(2);
    // The twins have become one member, so their address has not left.
    await expect.poll(() => list(/left/)).toEqual(['backfill-left cleo@example.com', 'left eva@example.com']);
  });
});
