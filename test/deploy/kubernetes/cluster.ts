import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { type Client, type ConnectOptions, connect } from '../../../src/client/index.js';
import { ROOT } from '../../docs/markdown.js';
import { NamespaceNetwork } from '../../support/network-namespaces.js';
import { type FinishedCommand, finished } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { ControlPlane } from './control-plane.js';
import { Kubelet } from './kubelet.js';

const STEP_MS_MAX = 180_000;

/** No image is built, and `kubectl exec POD [-i] -- COMMAND` enters the namespaces of the pod directly. */
const STAND_INS = `
docker() { :; }
kubectl() {
  if [ "$1" != exec ]; then command kubectl "$@"; return; fi
  mapfile -t enter <"$2.exec"
  if [ "$3" = -i ]; then "\${enter[@]}" "\${@:5}"; else "\${enter[@]}" "\${@:4}" </dev/null; fi
}`;

/** A Kubernetes cluster, and the shell of its operator. */
export class Cluster {
  readonly directory: string;
  readonly kubelet: Kubelet;
  readonly network: NamespaceNetwork;
  private readonly kubeconfig: string;
  private readonly connected = new Map<string, Client>();

  static async start(): Promise<Cluster> {
    const directory = await temporaryDirectory();
    for (const name of ['deploy', 'dist']) symlinkSync(join(ROOT, name), join(directory, name));
    const network = NamespaceNetwork.open(Array.from({ length: 8 }, (_, at) => `pod-${at}`));
    const plane = await ControlPlane.start(network, directory);
    const kubelet = await Kubelet.start(network, plane, directory);
    onTestFailed(() => {
      for (const { name, address, log } of kubelet.started)
        console.log(`${name} at ${address}:\n${log.slice(-2000)}`);
    });
    const cluster = new Cluster(directory, network, plane.kubeconfig, kubelet);
    onTestFinished(async () => {
      for (const client of cluster.connected.values()) await client.close();
    });
    return cluster;
  }

  private constructor(directory: string, network: NamespaceNetwork, kubeconfig: string, kubelet: Kubelet) {
    this.directory = directory;
    this.network = network;
    this.kubeconfig = kubeconfig;
    this.kubelet = kubelet;
  }

  async attempt(script: string): Promise<FinishedCommand> {
    const { directory, kubeconfig } = this;
    const shell = ['bash', '-euo', 'pipefail', '-c', `cd ${directory}\n${STAND_INS}\n${script}`];
    const command = ['timeout', `${STEP_MS_MAX / 1000}`, ...shell];
    return await finished(
      this.network.spawn(undefined, command, { HOME: directory, KUBECONFIG: kubeconfig }),
    );
  }

  /** Returns the output of a script that must succeed. */
  async run(script: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.attempt(script);
    expect(exitCode, `${script}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  /** Repeats a script until it succeeds, and returns its output. */
  async retry(script: string): Promise<string> {
    let last = await this.attempt(script);
    const hasSucceeded = async () => {
      if (last.exitCode !== 0) last = await pause(500).then(() => this.attempt(script));
      return last.exitCode === 0;
    };
    await waitUntil(hasSucceeded, () => `${last.stdout}${last.stderr}\n${script}`);
    return last.stdout;
  }

  /** Returns a client for each pod that the Service would choose. */
  clients(options: Partial<ConnectOptions> = {}): Client[] {
    const ready = this.kubelet.pods.filter(({ isReady, isStopping }) => isReady && !isStopping);
    return ready.map(({ setup }) => {
      const client =
        this.connected.get(setup.root) ??
        connect({ address: setup.reach(7400), discover: false, ...options });
      this.connected.set(setup.root, client);
      return client;
    });
  }

  /** Starts MinIO with the bucket `backups`, and writes the guide's `backup.env`. */
  async startS3(token: string): Promise<void> {
    const address = `${this.network.gatewayAddress}:9000`;
    const [user, password] = ['ringfold-test', 'secret-of-the-test'];
    mkdirSync(join(this.directory, 's3/backups'), { recursive: true });
    const server = this.network.spawn(
      undefined,
      ['minio', 'server', '--quiet', '--address', address, join(this.directory, 's3')],
      {
        HOME: this.directory,
        MINIO_ROOT_USER: user,
        MINIO_ROOT_PASSWORD: password,
        MINIO_UPDATE: 'off',
        MINIO_CALLHOME_ENABLE: 'off',
        MINIO_BROWSER: 'off',
      },
    );
    void finished(server);
    const variables = [
      `AWS_ENDPOINT_URL=http://${address}`,
      `AWS_ACCESS_KEY_ID=${user}`,
      `AWS_SECRET_ACCESS_KEY=${password}`,
      'AWS_EC2_METADATA_DISABLED=true',
      `RINGFOLD_TOKEN=${token}`,
    ];
    writeFileSync(join(this.directory, 'backup.env'), variables.join('\n'));
    await this.retry(`curl --fail http://${address}/minio/health/cluster`);
  }
}
