import type { ChildProcess } from 'node:child_process';
import { chownSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { NamespaceNetwork } from '../support/network-namespaces.js';
import { publishOn } from '../support/published-ports.js';
import { finished } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { times } from '../support/thorough.js';
import { waitUntil } from '../support/wait-until.js';
import { ComposeContainer, USER_ID } from './compose-container.js';
import type { ComposeFile, ComposeService } from './compose-file.js';
import { startPostgresOn } from './postgres-host.js';

/**
 * Stands in for Docker. As with Docker Desktop, the host knows no container's name and has no route to its address: it
 * reaches only the published ports.
 */
export class ComposeProject {
  readonly network: NamespaceNetwork;
  /** The directory of each volume. */
  readonly volumes = new Map<string, string>();
  readonly #host = NamespaceNetwork.open([]);
  #containers: ComposeContainer[] = [];
  #roots: string | undefined;

  /**
   * Creates the network, the volumes and the published ports. Services with a directory of the host run in the image's
   * layout and as its user, because their rights matter then.
   */
  static async create(file: ComposeFile): Promise<ComposeProject> {
    const project = new ComposeProject(file);
    const { network, volumes } = project;
    for (const volume of file.volumes) volumes.set(volume, await temporaryDirectory());
    if (file.services.some((service) => service.volumes.some(({ volume }) => !volumes.has(volume)))) {
      project.#roots = await temporaryDirectory();
      for (const directory of volumes.values()) chownSync(directory, USER_ID, USER_ID);
    }
    const ports = file.services.flatMap(({ name, ports }) =>
      ports.map(({ hostPort, port }) => [hostPort, `${network.addressOf(name)}:${port}`] as const),
    );
    await publishOn(project.#host, network, ports);
    return project;
  }

  private constructor({ services, others }: ComposeFile) {
    this.network = NamespaceNetwork.open([...services, ...others].map(({ name }) => name));
  }

  get nodes(): ComposeContainer[] {
    return this.#containers.filter(({ service }) => service.command[1] === 'start');
  }

  container(name: string): ComposeContainer {
    return this.#containers.find(({ service }) => service.name === name)!;
  }

  /** `up --wait`. @param startOthers starts the services with other images, and waits until they are healthy */
  async up({ services }: ComposeFile, startOthers?: () => Promise<void>): Promise<void> {
    this.#containers = services.map((service) => this.#containerOf(service));
    const isTask = ({ service }: ComposeContainer) =>
      this.nodes.every((node) => node.service.dependsOn[service.name] === 'service_completed_successfully');
    for (const task of this.#containers.filter(isTask))
      expect(await task.exec(...task.service.command)).toMatchObject({ exitCode: 0, stderr: '' });
    await startOthers?.();
    for (const node of this.nodes) node.start();
    await this.untilHealthy();
    for (const other of this.#containers) if (!isTask(other) && !this.nodes.includes(other)) other.start();
  }

  /** The installed PostgreSQL stands in for its image. Returns the database's URL. */
  async startPostgres({ others }: ComposeFile): Promise<string> {
    const { environment, healthcheck } = others[0]!;
    const path = environment.POSTGRES_PASSWORD_FILE!.replace('/secrets', this.volumes.get('secrets')!);
    const login = { user: environment.POSTGRES_USER!, password: readFileSync(path, 'utf8') };
    const url = await startPostgresOn(this.network, 'postgres', login);
    expect((await finished(this.network.spawn('postgres', healthcheck!.command))).exitCode).toBe(0);
    return url;
  }

  /** `up --no-deps --wait NAME`, after the service's settings have changed. */
  async recreate({ services }: ComposeFile, name: string): Promise<void> {
    const earlier = this.container(name);
    await earlier.stop();
    const next = this.#containerOf(services.find((service) => service.name === name)!);
    this.#containers = this.#containers.map((one) => (one === earlier ? next : one));
    next.start();
    await waitUntil(
      async () => (await next.checkHealth()).isHealthy,
      () => `${next.ended.at(-1)?.stderr}\na healthy ${name}`,
    );
  }

  #containerOf(service: ComposeService): ComposeContainer {
    // The files leave the default. With fewer partitions to spread, a test takes less time.
    const environment = { ...service.environment, RINGFOLD_PARTITIONS: `${times(8, 64)}` };
    return new ComposeContainer({ ...service, environment }, this.network, this.volumes, this.#roots);
  }

  /** `down`, which keeps the volumes. */
  async down(): Promise<void> {
    await Promise.all(this.#containers.map((container) => container.stop()));
  }

  /** Waits until each node passes its health check, and `ringfold status` names all nodes and no problem. */
  async untilHealthy(): Promise<void> {
    const { nodes } = this;
    let said = '';
    const report = () =>
      [said, ...nodes.map(({ ended }) => ended.at(-1)?.stderr), 'healthy nodes'].join('\n');
    for (const node of nodes) {
      await waitUntil(async () => {
        const { isHealthy, output } = await node.checkHealth();
        said = output;
        return isHealthy;
      }, report);
    }
    await waitUntil(async () => {
      const { exitCode, stdout } = await nodes.at(-1)!.exec('ringfold', 'status');
      said = stdout;
      return exitCode === 0 && nodes.every(({ service }) => stdout.includes(`${service.name}:7400`));
    }, report);
  }

  onHost(command: readonly string[], environment?: NodeJS.ProcessEnv): ChildProcess {
    return this.#host.spawn(undefined, command, environment);
  }

  /** The words that run a command in a container's network, or on the host. */
  wrapper(container?: string): string[] {
    return container === undefined ? this.#host.wrapper() : this.network.wrapper(container);
  }

  /** The number of requests that the nodes have forwarded to owners. */
  async forwardedCount(): Promise<number> {
    const ports = this.nodes.map(({ service }) => service.ports.find(({ port }) => port === 7404)!.hostPort);
    const text = await this.#curl(...ports.map((port) => `127.0.0.1:${port}/metrics`));
    const counts = [...text.matchAll(/^ringfold_proxied_requests_total (\d+)/gm)];
    expect(counts).toHaveLength(ports.length);
    return counts.reduce((sum, [, count]) => sum + Number(count), 0);
  }

  /** Creates a write key, and sends a message from the host. Returns the answer. */
  async track(hostPort: number): Promise<string> {
    const key = (await this.nodes[0]!.exec('ringfold', 'write-key', 'create', 'shop')).stdout.trim();
    const message = '{"userId":"ana","event":"Seen"}';
    // Senders repeat a request after 503, which a node may answer while partitions change their owners.
    const retries = ['--fail', '--retry', '5'];
    const url = `127.0.0.1:${hostPort}/v1/track`;
    return await this.#curl(...retries, '--user', `${key}:`, '--data', message, url);
  }

  async #curl(...words: string[]): Promise<string> {
    return (await finished(this.onHost(['curl', '--noproxy', '*', ...words]))).stdout;
  }
}
