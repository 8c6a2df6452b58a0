import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import type { NamespaceNetwork } from '../support/network-namespaces.js';
import { type FinishedCommand, finished } from '../support/ringfold-process.js';
import { type ComposeService, readDockerfile } from './compose-file.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** Where the image has the project, and its command. */
const ROOT_OF_IMAGE = '/ringfold/';
/** The image's user `node`. */
export const USER_ID = 1000;
const IMAGE = readDockerfile(`${ROOT}Dockerfile`);
const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  ringfold: [process.execPath, `${ROOT}dist/main.js`],
  node: [process.execPath],
};
/** An engine waits a little longer each time; nothing here ends more than twice. */
const RESTART_DELAY_MS = 100;
const RESTARTS_MAX = 10;

/** A service's process on its host in the network, kept running as its restart policy says. */
export class ComposeContainer {
  readonly service: ComposeService;
  /** What each process that ended left. */
  readonly ended: FinishedCommand[] = [];
  private readonly network: NamespaceNetwork;
  private readonly directories: ReadonlyMap<string, string>;
  private readonly roots: string | undefined;
  private child: ChildProcess | undefined;
  private isStopped = false;

  /**
   * @param directories for each volume
   * @param roots a directory for root file systems. With it, a process runs as the image's user, and sees only the image
   * and its mounts
   */
  constructor(
    service: ComposeService,
    network: NamespaceNetwork,
    directories: ReadonlyMap<string, string>,
    roots?: string,
  ) {
    this.roots = roots;
    this.service = service;
    this.network = network;
    this.directories = directories;
    onTestFinished(() => this.stop('SIGKILL'));
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  start(): void {
    this.isStopped = false;
    this.child = this.spawn(this.service.command);
    void finished(this.child).then((end) => this.noteEnd(end));
  }

  /** Runs the healthcheck once: whether the container is healthy, and what it said. */
  async checkHealth(): Promise<{ isHealthy: boolean; output: string }> {
    const { command, timeoutMs } = this.service.healthcheck!;
    const child = this.spawn(command);
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
    const { exitCode, stdout } = await finished(child).finally(() => clearTimeout(timer));
    return { isHealthy: exitCode === 0, output: stdout };
  }

  /** Runs a command as `docker compose exec` does. */
  async exec(...command: readonly string[]): Promise<FinishedCommand> {
    return await finished(this.spawn(command));
  }

  /** Ends the process, which stays down until `start`. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.isStopped = true;
    if (this.child?.kill(signal)) await once(this.child, 'close');
  }

  private noteEnd(end: FinishedCommand): void {
    this.ended.push(end);
    this.child = undefined;
    if (this.isStopped || this.ended.length > RESTARTS_MAX) return;
    if (this.service.restart !== 'unless-stopped')
      throw new Error(`restart policy ${this.service.restart} is not understood here`);
    setTimeout(() => this.isStopped || this.start(), RESTART_DELAY_MS);
  }

  private spawn([command = '', ...args]: readonly string[]): ChildProcess {
    if (this.roots !== undefined) return this.spawnInImage(this.roots, [command, ...args]);
    const program = COMMANDS[command];
    if (program === undefined) throw new Error(`${command} is not in the image`);
    const env = Object.fromEntries(
      Object.entries(this.service.environment).map(([name, value]) => [name, this.placed(value)]),
    );
    return this.network.spawn(
      this.service.name,
      [...program, ...args.map((argument) => this.placed(argument))],
      env,
    );
  }

  private spawnInImage(roots: string, command: readonly string[]): ChildProcess {
    const { name, environment, volumes, workingDirectory = ROOT_OF_IMAGE } = this.service;
    const root = mkdtempSync(join(roots, name));
    chmodSync(root, 0o755);
    for (const path of ['etc', 'opt']) mkdirSync(join(root, path));
    for (const path of ['bin', 'lib', 'lib64']) symlinkSync(`usr/${path}`, join(root, path));
    symlinkSync('/ringfold/dist/main.js', join(root, 'opt/ringfold'));
    writeFileSync(join(root, 'etc/nsswitch.conf'), 'hosts: files\n');
    const mounts = [
      ...['/usr', '/etc/hosts'].map((path) => ['ro', path, path]),
      ['rw', '/dev/null', '/dev/null'],
      ['ro', process.execPath, '/opt/node'],
      ...IMAGE.files.map((path) => ['ro', ROOT + path, ROOT_OF_IMAGE + path]),
      ...volumes.map(({ volume, path }) =>
        this.directories.has(volume) ? ['rw', this.directories.get(volume)!, path] : ['ro', volume, path],
      ),
    ];
    const variables = Object.entries({ PATH: '/opt:/usr/bin', ...environment }).map((pair) => pair.join('='));
    return this.network.spawn(name, [
      ...['unshare', '--mount', 'sh', join(import.meta.dirname, 'kubernetes/container.sh')],
      ...[root, `${USER_ID}:${USER_ID}`, ...mounts.flat(), '--'],
      ...['/usr/bin/env', '-i', `--chdir=${workingDirectory}`, ...variables, ...command],
    ]);
  }

  /** Paths in the image, as they are on this machine: nothing is mounted. */
  private placed(text: string): string {
    if (IMAGE.files.some((path) => text.startsWith(ROOT_OF_IMAGE + path)))
      return ROOT + text.slice(ROOT_OF_IMAGE.length);
    const volume = this.service.volumes.find(({ path }) => text === path || text.startsWith(`${path}/`));
    return volume === undefined ? text : this.directories.get(volume.volume) + text.slice(volume.path.length);
  }
}
