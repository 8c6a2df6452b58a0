import { execSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { codeBlocks } from '../docs/markdown.js';
import { hasNamespaces, NamespaceNetwork } from '../support/network-namespaces.js';
import { installedPostgres, sql } from '../support/postgres-server.js';
import { publishPorts } from '../support/published-ports.js';
import { finished } from '../support/ringfold-process.js';
import { waitUntil } from '../support/wait-until.js';
import { ComposeContainer } from './compose-container.js';
import { readComposeFile } from './compose-file.js';
import { startPostgresOn } from './postgres-host.js';

const FILE = 'deploy/docker-compose.postgres.yml';
const GUIDE_BLOCK = codeBlocks('docs/guides/postgres.md').find(({ text }) => text.includes(FILE))!;
/** The test stands in for Docker in the second command, with the installed PostgreSQL in place of its image. */
const [EXPORT_PASSWORD, UP] = GUIDE_BLOCK.text.trim().split('\n');
const POSTGRES_PASSWORD = execSync(`${EXPORT_PASSWORD}; printenv POSTGRES_PASSWORD`, {
  encoding: 'utf8',
}).trim();
const WAIT_MS_MAX = 60_000;
const IDS = Array.from({ length: 50 }, (_, at) => `customer-${at}`);

describe(FILE, () => {
  it('wants a password, and says how to make one', () => {
    expect(() => readComposeFile(FILE, {})).toThrow(/POSTGRES_PASSWORD is missing a value.*openssl rand/);
  });

  it('gives only the database a volume, and publishes only ports of nodes, to this machine alone', () => {
    const { services, others, volumes } = readComposeFile(FILE, { POSTGRES_PASSWORD });
    expect(services.flatMap((service) => service.volumes)).toEqual([]);
    expect(others.postgres!.volumes).toEqual(volumes.map((volume) => `${volume}:/var/lib/postgresql`));
    expect(others.postgres!.ports).toBeUndefined();
    const ports = services.flatMap((service) => service.ports);
    expect(new Set(ports.map(({ host }) => host))).toEqual(new Set(['127.0.0.1']));
    expect(new Set(ports.map(({ hostPort }) => hostPort)).size).toBe(ports.length);
  });

  it.runIf(hasNamespaces() && installedPostgres())(
    'starts nodes that lose nothing when one is killed',
    async () => {
      expect(UP).toBe(`docker compose -f ${FILE} up --build --wait`);
      const { services, others } = readComposeFile(FILE, { POSTGRES_PASSWORD });
      const { environment, healthcheck } = others.postgres!;
      const network = NamespaceNetwork.open(['postgres', ...services.map(({ name }) => name)]);
      const login = { user: environment.POSTGRES_USER!, password: environment.POSTGRES_PASSWORD! };
      const url = await startPostgresOn(network, 'postgres', login);
      expect(await finished(network.spawn('postgres', healthcheck!.test.slice(1)))).toMatchObject({
        exitCode: 0,
      });

      const containers = services.map((service) => new ComposeContainer(service, network, new Map()));
      for (const container of containers) container.start();
      const [first, second] = containers as [ComposeContainer, ComposeContainer];
      await formCluster(containers);
      const target = `${network.addressOf(second.service.name)}:7400`;
      const address = (await publishPorts(network, [target])).get(target)!;
      await using client = connect({ address, discover: false });
      const tagAll = (tag: string) =>
        Promise.all(
          IDS.map((id) => client.append(id, { type: 'tagged', data: { tag } }, { deadlineMs: WAIT_MS_MAX })),
        );

      await tagAll('before');
      first.kill('SIGKILL');
      await tagAll('meanwhile');
      await formCluster(containers);
      expect([...first.ended, ...second.ended]).toMatchObject([{ signal: 'SIGKILL' }]);
      const tags =
        "select revision::int, data->>'tag' as tag, count(*)::int from ringfold.events group by 1, 2 order by 1";
      expect(await sql(url, tags)).toEqual([
        { revision: 0, tag: 'before', count: IDS.length },
        { revision: 1, tag: 'meanwhile', count: IDS.length },
      ]);
      expect(await second.track(7417)).toBe('{"success":true}\n');
    },
  );
});

/** Waits until each container is healthy, and its `ringfold status` names all nodes and no problem. */
async function formCluster(containers: readonly ComposeContainer[]): Promise<void> {
  for (const container of containers) {
    let said = '';
    const hasJoined = async () => {
      const { isHealthy, output } = await container.checkHealth();
      said = output;
      if (!isHealthy) return false;
      const { exitCode, stdout } = await container.exec('ringfold', 'status');
      said = stdout;
      return exitCode === 0 && containers.every(({ service }) => stdout.includes(`${service.name}:7400`));
    };
    const ends = () => container.ended.map(({ stderr }) => stderr).join('\n');
    await waitUntil(hasJoined, () => `${said}\n${ends()}\na healthy ${container.service.name}`);
  }
}
