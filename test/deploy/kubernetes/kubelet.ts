import { chmodSync, chownSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import type { NamespaceNetwork } from '../../support/network-namespaces.js';
import { publishPorts } from '../../support/published-ports.js';
import { finished } from '../../support/ringfold-process.js';
import type { ControlPlane } from './control-plane.js';
import type { Metadata, Pod, Service, Variable, Volume } from './objects.js';
import { type Mount, RunningPod } from './running-pod.js';

const API = '/api/v1/namespaces/default';
const POLL_MS = 200;
/** DNS lags behind the pods: a name is unknown at first, and keeps its old address for a while. */
const DNS_DELAY_MS = 2000;

/** Stands in for the scheduler, the kubelet and DNS. Each new pod gets the address that has been free the longest. */
export class Kubelet {
  /** All pods that it has started, in order. */
  readonly started: RunningPod[] = [];
  /** Lines such as `ringfold-2 stops` and `ringfold-2 is ready`. */
  readonly events: string[] = [];
  /** What DNS answers, as lines of /etc/hosts. */
  dns = '';
  /** The scheduler's choice for a new pod. */
  machineOf = (pod: string) => `machine-of-${pod}`;
  /** What each image adds to Ringfold's own. */
  readonly images = new Map<string, { mounts: Mount[]; environment: Record<string, string> }>();
  private readonly running = new Map<string, RunningPod>();
  private readonly freeHosts: string[];
  private readonly network: NamespaceNetwork;
  private readonly plane: ControlPlane;
  private readonly directory: string;
  private readonly published: ReadonlyMap<string, string>;
  private isStopped = false;

  static async start(network: NamespaceNetwork, plane: ControlPlane, directory: string): Promise<Kubelet> {
    const targets = network.hosts.flatMap((host) =>
      [7400, 7404].map((port) => `${network.addressOf(host)}:${port}`),
    );
    const kubelet = new Kubelet(network, plane, directory, await publishPorts(network, targets));
    const polling = kubelet.poll();
    onTestFinished(async () => {
      kubelet.isStopped = true;
      for (const pod of kubelet.running.values()) pod.isStopping = true;
      await polling;
    });
    return kubelet;
  }

  private constructor(
    network: NamespaceNetwork,
    plane: ControlPlane,
    directory: string,
    published: ReadonlyMap<string, string>,
  ) {
    this.network = network;
    this.plane = plane;
    this.directory = directory;
    this.published = published;
    this.freeHosts = [...network.hosts];
  }

  get pods(): RunningPod[] {
    return [...this.running.values()];
  }

  /** Returns the directory behind a PersistentVolumeClaim, or undefined if the claim cannot be used. */
  async claimDirectory(name: string): Promise<string | undefined> {
    const claim = await this.plane.call<{ metadata: Metadata }>(
      'GET',
      `${API}/persistentvolumeclaims/${name}`,
    );
    return claim && !claim.metadata.deletionTimestamp ? join(this.directory, claim.metadata.uid) : undefined;
  }

  private async poll(): Promise<void> {
    while (!this.isStopped) {
      for (const pod of await this.list<Pod>('pods')) {
        const running = this.running.get(pod.metadata.uid);
        if (running !== undefined && pod.metadata.deletionTimestamp && !running.isStopping) {
          this.events.push(`${running.name} stops`);
          void running.stop();
        }
        if (!this.started.some(({ setup }) => setup.pod.metadata.uid === pod.metadata.uid))
          await this.admit(pod);
      }
      const records = this.dnsRecords(await this.list<Service>('services'));
      setTimeout(() => this.publishDns(records), DNS_DELAY_MS).unref();
      await pause(POLL_MS);
    }
  }

  private async admit(pod: Pod): Promise<void> {
    const { name, uid } = pod.metadata;
    const image = this.images.get(pod.spec.containers[0].image);
    const mounts = [...(image?.mounts ?? [])];
    for (const { name, mountPath, readOnly } of pod.spec.containers[0].volumeMounts) {
      const source = await this.volumeDirectory(
        pod,
        pod.spec.volumes.find((volume) => volume.name === name)!,
      );
      if (source === undefined) return;
      mounts.push([readOnly ? 'ro' : 'rw', source, mountPath]);
    }
    pod.spec.nodeName = this.machineOf(name);
    await this.plane.call('POST', `${API}/pods/${name}/binding`, {
      metadata: { name },
      target: { name: pod.spec.nodeName },
    });
    const host = this.freeHosts.shift()!;
    await this.setLink(host, 'up');
    const running: RunningPod = new RunningPod({
      pod,
      network: this.network,
      host,
      root: join(this.directory, uid),
      mounts,
      environment: {
        ...image?.environment,
        ...(await this.environmentOf(pod, this.network.addressOf(host))),
      },
      reach: (port) => this.published.get(`${this.network.addressOf(host)}:${port}`)!,
      onChange: () => this.report(running),
    });
    this.started.push(running);
    this.running.set(uid, running);
    running.setDns(this.dns);
    void running.run().then(() => this.remove(running));
  }

  private async remove({ name, setup, isStopping }: RunningPod): Promise<void> {
    if (this.isStopped) return;
    this.running.delete(setup.pod.metadata.uid);
    // The address of a deleted pod does not even refuse connections.
    await this.setLink(setup.host, 'down');
    this.freeHosts.push(setup.host);
    if (isStopping) await this.plane.call('DELETE', `${API}/pods/${name}`, { gracePeriodSeconds: 0 });
  }

  private async report(running: RunningPod): Promise<void> {
    if (this.isStopped) return;
    const { name, isReady, isRunning, ended, setup } = running;
    if (isReady) this.events.push(`${name} is ready`);
    else if (running.hasStarted && !running.isStopping)
      writeFileSync(join(this.directory, `${name}.exec`), running.execWords.join('\n'));
    const [container] = setup.pod.spec.containers;
    const exitCode = ended.at(-1)?.exitCode ?? 137;
    const isOver = !isRunning && setup.pod.spec.restartPolicy === 'Never';
    const lastState = ended.length > 0 ? { terminated: { exitCode } } : {};
    const status = {
      phase: isOver ? (exitCode === 0 ? 'Succeeded' : 'Failed') : 'Running',
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: new Date() }],
      containerStatuses: [{ name: container.name, image: container.image, ready: isReady, lastState }],
    };
    await this.plane.call('PATCH', `${API}/pods/${name}/status`, { status });
  }

  private async volumeDirectory({ metadata, spec }: Pod, volume: Volume): Promise<string | undefined> {
    if (volume.persistentVolumeClaim) {
      const directory = await this.claimDirectory(volume.persistentVolumeClaim.claimName);
      if (directory === undefined || existsSync(directory)) return directory;
      // A new ext4 file system, which stays root's. Only `fsGroup` lets the pod write to it.
      mkdirSync(join(directory, 'lost+found'), { recursive: true, mode: 0o700 });
      chownSync(directory, 0, spec.securityContext.fsGroup ?? 0);
      chmodSync(directory, 0o2775);
      return directory;
    }
    const directory = join(this.directory, `${metadata.uid}-${volume.name}`);
    if (existsSync(directory)) return directory;
    mkdirSync(directory);
    chmodSync(directory, 0o777);
    const files = {
      ...(volume.secret && (await this.secret(volume.secret.secretName))),
      ...(volume.configMap && (await this.entries(`configmaps/${volume.configMap.name}`))),
    };
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(join(directory, '..data'), { recursive: true });
      writeFileSync(join(directory, '..data', name), content);
      symlinkSync(`..data/${name}`, join(directory, name));
    }
    return directory;
  }

  private async environmentOf(pod: Pod, address: string): Promise<Record<string, string>> {
    const { env, envFrom = [] } = pod.spec.containers[0];
    const all: Record<string, string> = {};
    for (const { secretRef } of envFrom) Object.assign(all, await this.secret(secretRef.name));
    for (const { name, value = '', valueFrom } of env)
      all[name] = valueFrom
        ? await this.valueFrom(pod, address, valueFrom)
        : value.replace(/\$\((\w+)\)/g, (whole, earlier: string) => all[earlier] ?? whole);
    return all;
  }

  private async valueFrom(
    { metadata, spec }: Pod,
    address: string,
    { secretKeyRef, fieldRef }: NonNullable<Variable['valueFrom']>,
  ): Promise<string> {
    if (secretKeyRef) return (await this.secret(secretKeyRef.name))[secretKeyRef.key]!;
    if (fieldRef!.fieldPath === 'metadata.name') return metadata.name;
    if (fieldRef!.fieldPath === 'spec.nodeName') return spec.nodeName!;
    if (fieldRef!.fieldPath === 'status.podIP') return address;
    const [, label] = /^metadata\.labels\['(.*)'\]$/.exec(fieldRef!.fieldPath)!;
    return metadata.labels?.[label!] ?? '';
  }

  /** Lines for /etc/hosts. The name of an ordinary Service leads to one of its pods. */
  private dnsRecords(services: readonly Service[]): string {
    const records = services.flatMap(({ metadata: { name }, spec }) => {
      const selected = this.pods.filter(
        ({ isReady, isStopping, setup }) =>
          (spec.publishNotReadyAddresses || (isReady && !isStopping)) &&
          spec.selector !== undefined &&
          Object.entries(spec.selector).every(([key, value]) => setup.pod.metadata.labels?.[key] === value),
      );
      const domain = `${name}.default.svc.cluster.local`;
      if (spec.clusterIP !== 'None')
        return selected.slice(0, 1).map((pod) => `${pod.address} ${domain} ${name}`);
      const named = selected.filter(({ setup }) => setup.pod.spec.subdomain === name);
      return named.map((pod) => `${pod.address} ${pod.name}.${domain}`);
    });
    return records.join('\n');
  }

  private publishDns(records: string): void {
    if (this.isStopped || records === this.dns) return;
    this.dns = records;
    for (const pod of this.pods) pod.setDns(records);
  }

  private async setLink(host: string, state: 'up' | 'down'): Promise<void> {
    await finished(this.network.spawn(host, ['ip', 'link', 'set', 'eth0', state]));
  }

  private async list<Item>(kind: string): Promise<Item[]> {
    return (await this.plane.call<{ items: Item[] }>('GET', `${API}/${kind}`))!.items;
  }

  private async entries(path: string): Promise<Record<string, string>> {
    const found = await this.plane.call<{ data: Record<string, string> }>('GET', `${API}/${path}`);
    if (found === undefined) throw new Error(`a pod needs ${path}, which does not exist`);
    return found.data;
  }

  private async secret(name: string): Promise<Record<string, string>> {
    const encoded = Object.entries(await this.entries(`secrets/${name}`));
    return Object.fromEntries(encoded.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
  }
}
