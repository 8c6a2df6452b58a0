import { describe, expect, it } from 'vitest';
import { codeBlocks } from '../docs/markdown.js';
import { hasNamespaces } from '../support/network-namespaces.js';
import { startClient } from './compose-client.js';
import { readComposeFiles } from './compose-file.js';
import { ComposeProject } from './compose-project.js';

const FILE = 'docker-compose.yml';
const GUIDE_BLOCK = codeBlocks('docs/guides/run-a-cluster.md').find(
  ({ attributes }) => 'tested-by' in attributes,
)!;
const [UP, EXEC] = GUIDE_BLOCK.text.trim().split('\n') as [string, string];
const KEY = Buffer.alloc(32, 7).toString('base64');

describe(FILE, () => {
  it('has three nodes with the same settings, each with a volume, reached from this machine alone', () => {
    const file = readComposeFiles([FILE], { RINGFOLD_GOSSIP_KEY: KEY });
    const services = file.services.filter(({ name }) => name !== 'setup');
    expect(services.map(({ name }) => name)).toEqual(['ringfold-1', 'ringfold-2', 'ringfold-3']);
    for (const { name, volumes } of services) expect(volumes).toContainEqual({ volume: name, path: '/data' });
    const ports = services.flatMap((one) => one.ports);
    expect(new Set(ports.map(({ host }) => host))).toEqual(new Set(['127.0.0.1']));
    expect(new Set(ports.map(({ hostPort }) => hostPort)).size).toBe(ports.length);
    // Nodes reach each other without: these are nobody else's.
    expect(ports.filter(({ port }) => port === 7402 || port === 7403)).toEqual([]);
    for (const { name, command, environment, restart } of services) {
      expect(command).toEqual(services[0]!.command);
      for (const service of services) expect(command).toContain(`${service.name}:7403`);
      expect(environment).toMatchObject({ RINGFOLD_ADVERTISE: name, RINGFOLD_GOSSIP_KEY: KEY });
      expect(restart).toBe('unless-stopped');
    }
  });

  it.each([FILE, 'deploy/docker-compose.postgres.yml'])(
    'tells the nodes of each port that %s publishes',
    (path) => {
      const nodes = readComposeFiles([path]).services.filter(({ name }) => name !== 'setup');
      const pairs = nodes.flatMap(({ name, ports }) =>
        ports.map(({ port, host, hostPort }) => `${name}:${port}=${host}:${hostPort}`),
      );
      for (const { environment } of nodes)
        expect(environment.RINGFOLD_PUBLISHED_ADDRESS).toBe(pairs.join(', '));
    },
  );

  it.runIf(hasNamespaces())(
    'starts a cluster that has all that was appended when a node was killed and came back',
    async () => {
      expect(UP).toBe('docker compose up --wait');
      const file = readComposeFiles([FILE]);
      const project = await ComposeProject.create(file);
      await project.up(file);
      const client = startClient(project);
      expect(await client.tagAll('before')).toEqual(['before']);
      await client.untilDirect();

      const first = project.container('ringfold-1');
      await first.stop('SIGKILL');
      expect(await client.tagAll('meanwhile')).toEqual(['before,meanwhile']);
      first.start();
      await project.untilHealthy();
      expect(project.nodes.flatMap(({ ended }) => ended)).toMatchObject([{ signal: 'SIGKILL' }]);
      expect(await client.tags()).toEqual(['before,meanwhile']);

      const [name, ...command] = EXEC.replace('docker compose exec ', '').split(' ');
      const { stdout } = await project.container(name!).exec(...command);
      expect(stdout).toContain('3 nodes');
      expect(stdout + first.ended[0]!.stderr).not.toContain('other machines');
      expect(first.ended[0]!.stdout).toContain('console     http://127.0.0.1:7406\n');
      expect(first.ended[0]!.stdout).not.toMatch(/0\.0\.0\.0|Ctrl-C/);
      expect(await project.track(7417)).toBe('{"success":true}\n');
    },
  );
});
