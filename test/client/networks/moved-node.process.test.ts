import { expect, it } from 'vitest';
import { hasNamespaces, NamespaceNetwork } from '../../support/network-namespaces.js';
import { startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const CLIENT = new URL('../../../dist/client/index.js', import.meta.url).href;
/** grpc-js looks a name up every 30 s, if it is let. */
const BACK_WITHIN_MS = 3_000;

/** Appends all the time, and prints the revision of each. */
const PROGRAM = `
const { connect } = await import(${JSON.stringify(CLIENT)});
const client = connect({ address: 'store:7400', deadlineMs: 60_000 });
for (;;) console.log((await client.append('ada', { type: 'tagged', data: { tag: 'x' } })).lastRevision);`;

const OLD_ADDRESSES = { refuses: false, 'swallows all packets': true };

it.runIf(hasNamespaces(true)).each(Object.entries(OLD_ADDRESSES))(
  'a client finds a node whose name has got another address while the old one %s',
  async (_, swallows) => {
    const network = NamespaceNetwork.open(['first', 'second', 'program']);
    const directory = await temporaryDirectory();
    const startAt = (host: string) => {
      network.rename('store', host);
      const args = ['--listen', '0.0.0.0:7400', '--advertise', 'store', '--partitions', '8', '--insecure'];
      return startRingfold(directory, { args, wrapper: network.wrapper(host) });
    };
    const node = await startAt('first');
    const program = network.spawn('program', [process.execPath, '--input-type=module', '--eval', PROGRAM]);
    let appends = 0;
    program.stdout!.on('data', () => appends++);
    await waitUntil(() => appends > 10, 'the program appends');
    if (swallows) network.cut({ from: 'program', to: 'first' }, { from: 'first', to: 'program' });
    await node.kill('SIGKILL');
    const before = appends;
    await startAt('second');
    const readyAtMs = performance.now();
    await waitUntil(() => appends > before + 1, 'the program goes on');
    expect(performance.now() - readyAtMs).toBeLessThan(BACK_WITHIN_MS);
  },
);
