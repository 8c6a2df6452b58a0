import { describe, expect, it } from 'vitest';
import { codeBlocks } from '../docs/markdown.js';
import { hasNamespaces } from '../support/network-namespaces.js';
import { installedPostgres, sql } from '../support/postgres-server.js';
import { CUSTOMERS, startClient } from './compose-client.js';
import { readComposeFiles } from './compose-file.js';
import { ComposeProject } from './compose-project.js';

const FILE = 'deploy/docker-compose.postgres.yml';
const GUIDE_BLOCK = codeBlocks('docs/guides/postgres.md').find(({ text }) => text.includes(FILE))!;

describe(FILE, () => {
  it("keeps the data in the database's volume, and publishes only ports of nodes, to this machine alone", () => {
    const { services, others } = readComposeFiles([FILE]);
    const secrets = { volume: 'secrets', path: '/secrets' };
    const mounts = services.flatMap(({ volumes }) => volumes).filter(({ volume }) => volume !== 'no-model');
    expect(mounts).toEqual(services.map(() => secrets));
    expect(others).toMatchObject([
      {
        volumes: [{ volume: 'postgres', path: '/var/lib/postgresql' }, secrets],
        ports: [],
        dependsOn: { setup: 'service_completed_successfully' },
      },
    ]);
    const ports = services.flatMap((service) => service.ports);
    expect(new Set(ports.map(({ host }) => host))).toEqual(new Set(['127.0.0.1']));
    expect(new Set(ports.map(({ hostPort }) => hostPort)).size).toBe(ports.length);
  });

  it('needs one command', () => {
    expect(GUIDE_BLOCK.text.trim()).toBe(`docker compose -f ${FILE} up --wait`);
  });

  it.runIf(hasNamespaces() && installedPostgres())(
    'starts nodes that lose nothing when one is killed',
    async () => {
      const file = readComposeFiles([FILE]);
      const project = await ComposeProject.create(file);
      let url = '';
      await project.up(file, async () => {
        url = await project.startPostgres(file);
      });
      expect((await project.nodes[0]!.exec('ringfold', 'status')).stdout).not.toContain('other machines');
      const client = startClient(project);
      await client.tagAll('before');
      await client.untilDirect();

      const first = project.container('ringfold-1');
      await first.stop('SIGKILL');
      await client.tagAll('meanwhile');
      first.start();
      await project.untilHealthy();
      expect(project.nodes.flatMap(({ ended }) => ended)).toMatchObject([{ signal: 'SIGKILL' }]);
      const tags =
        "select revision::int, data->>'tag' as tag, count(*)::int from ringfold.events group by 1, 2 order by 1";
      expect(await sql(url, tags)).toEqual([
        { revision: 0, tag: 'before', count: CUSTOMERS },
        { revision: 1, tag: 'meanwhile', count: CUSTOMERS },
      ]);
      expect(await project.track(7417)).toBe('{"success":true}\n');
    },
  );
});
