// own-machine.gate.test.ts tries every call, with a simulated address. Here the other machine is a real network namespace.
import { expect, it } from 'vitest';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { hasNamespaces, NamespaceNetwork } from '../support/network-namespaces.js';
import { finished, spawnRingfold, startRingfold, succeed } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

it.runIf(hasNamespaces())('another machine can neither export nor make the first account', async () => {
  const network = NamespaceNetwork.open(['node', 'other']);
  const [own, other] = [network.wrapper('node'), network.wrapper('other')];
  const host = network.addressOf('node');
  await startRingfold(await temporaryDirectory(), {
    args: ['--listen', `${host}:7400`, '--peer-listen', '127.0.0.1:0', '--gossip-listen', '127.0.0.1:0'],
    wrapper: own,
  });
  const exportAll = ['export', '--address', `${host}:7400`];
  const grant = ['access', 'grant', 'ops', '--operate', '--control', `${host}:7401`];
  for (const words of [exportAll, grant]) {
    const { exitCode, stderr } = await finished(spawnRingfold(words, other));
    expect(exitCode).not.toBe(EXIT.ok);
    expect(stderr.replace(/\s+/g, ' ')).toContain(`\`ringfold ${grant.join(' ')}\``);
  }
  await succeed(exportAll, own);
  await succeed(grant, own);
});
