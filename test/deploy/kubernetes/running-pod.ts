import type { ChildProcess } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ROOT } from '../../docs/markdown.js';
import type { NamespaceNetwork } from '../../support/network-namespaces.js';
import { type FinishedCommand, finished } from '../../support/ringfold-process.js';
import { readDockerfile } from '../compose-file.js';
import type { Container, Pod, Probe } from './objects.js';

/** The length of a second in the periods of probes and in pauses. Timeouts keep their real length. */
const SECOND_MS = 100;
const IMAGE = readDockerfile(join(ROOT, 'Dockerfile'));

export type Mount = readonly [mode: 'ro' | 'rw', source: string, target: string];

export interface PodSetup {
  pod: Pod;
  network: NamespaceNetwork;
  host: string;
  /** A new directory for the container's root. */
  root: string;
  mounts: readonly Mount[];
  environment: Record<string, string>;
  /** Returns the address at which this process reaches a port of the pod. */
  reach: (port: number) => string;
  onChange: () => Promise<void>;
}

/** The container of a pod: a process with the files of the image, its probes, and its restarts. */
export class RunningPod {
  readonly setup: PodSetup;
  readonly name: string;
  readonly address: string;
  readonly ended: FinishedCommand[] = [];
  /** Its startup probe has succeeded. */
  hasStarted = false;
  isReady = false;
  isStopping = false;
  /** Standard error of all its processes. */
  log = '';
  private readonly container: Container;
  private child: ChildProcess | undefined;

  constructor(setup: PodSetup) {
    this.setup = setup;
    this.name = setup.pod.metadata.name;
    this.address = setup.network.addressOf(setup.host);
    [this.container] = setup.pod.spec.containers;
    for (const path of ['etc', 'opt']) mkdirSync(join(setup.root, path), { recursive: true });
    for (const path of ['bin', 'lib', 'lib64']) symlinkSync(`usr/${path}`, join(setup.root, path));
    symlinkSync('/ringfold/dist/main.js', join(setup.root, 'opt/ringfold'));
    writeFileSync(join(setup.root, 'etc/nsswitch.conf'), 'hosts: files\n');
    writeFileSync(join(setup.root, 'etc/passwd'), 'node:x:1000:1000::/home/node:/bin/bash\n');
  }

  get isRunning(): boolean {
    return this.child !== undefined;
  }

  /** As in Kubernetes, a pod knows its own name and its aliases from the start, and the name of any address resolves. */
  setDns(lines: string): void {
    const own = `${this.address} ${this.name}.${this.setup.pod.spec.subdomain}.default.svc.cluster.local`;
    const { network, pod } = this.setup;
    const { hostAliases = [] } = pod.spec;
    const aliases = hostAliases.map(({ ip, hostnames }) => `${ip} ${hostnames.join(' ')}`);
    const byAddress = network.hosts
      .map((host) => network.addressOf(host))
      .map((address) => `${address} ${address.replaceAll('.', '-')}.default.pod.cluster.local`);
    const known = [`${this.name}.`, ...hostAliases.flatMap(({ hostnames }) => hostnames)];
    const others = lines.split('\n').filter((line) => !known.some((name) => line.includes(` ${name}`)));
    writeFileSync(
      join(this.setup.root, 'etc/hosts'),
      ['127.0.0.1 localhost', own, ...aliases, ...byAddress, ...others, ''].join('\n'),
    );
  }

  /** Resolves when the container has ended for good. */
  async run(): Promise<void> {
    do {
      const child = this.spawn();
      this.child = child;
      await Promise.all([this.awaitEnd(child), this.probe(child), this.setup.onChange()]);
      this.isReady = false;
      await this.setup.onChange();
      if (this.setup.pod.spec.restartPolicy === 'Never') return;
      if (!this.isStopping) await pause(10 * 2 ** this.ended.length * SECOND_MS);
    } while (!this.isStopping);
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await pause((this.container.lifecycle?.preStop.sleep.seconds ?? 0) * SECOND_MS);
    if (this.child === undefined) return;
    const { child } = this;
    process.kill(this.pid, 'SIGTERM');
    setTimeout(() => child.kill('SIGKILL'), this.setup.pod.spec.terminationGracePeriodSeconds * 1000).unref();
  }

  /** The words that run a command in the container, as `kubectl exec` does. */
  get execWords(): string[] {
    const { runAsUser, runAsGroup } = this.setup.pod.spec.securityContext;
    const user = [`--setuid=${runAsUser}`, `--setgid=${runAsGroup}`];
    return ['nsenter', `--target=${this.pid}`, '--net', '--pid', '--root', '--wd', ...user, ...this.envWords];
  }

  /** The container's first process, as this machine numbers it. */
  private get pid(): number {
    const { pid } = this.child!;
    return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
  }

  private get envWords(): string[] {
    const variables = { PATH: '/opt:/usr/bin', ...IMAGE.environment, ...this.setup.environment };
    return ['/usr/bin/env', '-i', ...Object.entries(variables).map(([name, value]) => `${name}=${value}`)];
  }

  private spawn(): ChildProcess {
    const { network, host, root, pod } = this.setup;
    const { runAsUser, runAsGroup } = pod.spec.securityContext;
    const mounts: Mount[] = [
      ['ro', '/usr', '/usr'],
      ['rw', '/dev/null', '/dev/null'],
      ['ro', process.execPath, '/opt/node'],
      ...IMAGE.files.map((path): Mount => ['ro', join(ROOT, path), `/ringfold/${path}`]),
      ...this.setup.mounts,
    ];
    return network.spawn(host, [
      ...['unshare', '--mount', '--pid', '--kill-child', 'sh', join(import.meta.dirname, 'container.sh')],
      ...[root, `${runAsUser}:${runAsGroup}`, ...mounts.flat(), '--'],
      ...[...this.envWords, ...(this.container.command ?? IMAGE.entrypoint), ...this.container.args],
    ]);
  }

  private async awaitEnd(child: ChildProcess): Promise<void> {
    child.stderr!.on('data', (chunk) => {
      this.log += chunk;
    });
    this.ended.push(await finished(child));
    this.child = undefined;
    this.hasStarted = false;
  }

  private async probe(child: ChildProcess): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = this.container;
    if (!startupProbe || !livenessProbe || !readinessProbe) return;
    for await (const isUp of this.verdicts(startupProbe, child)) {
      if (isUp) break;
      child.kill('SIGKILL');
    }
    if (this.child !== child) return;
    this.hasStarted = true;
    await this.setup.onChange();
    const keepAlive = async () => {
      for await (const isAlive of this.verdicts(livenessProbe, child)) if (!isAlive) child.kill('SIGKILL');
    };
    const reportReadiness = async () => {
      for await (const isReady of this.verdicts(readinessProbe, child)) {
        if (isReady === this.isReady) continue;
        this.isReady = isReady;
        await this.setup.onChange();
      }
    };
    await Promise.all([keepAlive(), reportReadiness()]);
  }

  /** Yields each result of a probe that has reached its threshold, until the process ends. */
  private async *verdicts(probe: Probe, child: ChildProcess): AsyncGenerator<boolean> {
    const { containerPort } = this.container.ports!.find(({ name }) => name === probe.httpGet.port)!;
    const url = `http://${this.setup.reach(containerPort)}${probe.httpGet.path}`;
    let [successes, failures] = [0, 0];
    while (this.child === child) {
      const isOk = await fetch(url, { signal: AbortSignal.timeout(probe.timeoutSeconds * 1000) })
        .then(async (response) => (await response.text()) !== '' && response.ok)
        .catch(() => false);
      [successes, failures] = isOk ? [successes + 1, 0] : [0, failures + 1];
      if (successes >= probe.successThreshold || failures >= probe.failureThreshold) yield isOk;
      await pause(probe.periodSeconds * SECOND_MS);
    }
  }
}
