import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { NamespaceNetwork } from '../../support/network-namespaces.js';
import { publishPorts } from '../../support/published-ports.js';
import { waitUntil } from '../../support/wait-until.js';

/** A real Kubernetes API server, with the controllers that the chart relies on. They run on the network's switch. */
export class ControlPlane {
  /** For `kubectl` and `helm` on the switch. */
  readonly kubeconfig: string;
  private readonly token = randomUUID();
  private readonly address: string;
  private log = '';

  static async start(network: NamespaceNetwork, directory: string): Promise<ControlPlane> {
    const server = `${network.gatewayAddress}:6443`;
    const published = await publishPorts(network, [server]);
    const plane = new ControlPlane(published.get(server)!, join(directory, 'kubeconfig'));
    const [key, tokens] = [join(directory, 'accounts.key'), join(directory, 'tokens.csv')];
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    writeFileSync(key, privateKey.export({ type: 'sec1', format: 'pem' }));
    writeFileSync(tokens, `${plane.token},admin,admin,system:masters\n`);
    plane.writeKubeconfig(server);

    plane.run(network, 'etcd', { 'data-dir': join(directory, 'etcd'), 'unsafe-no-fsync': 'true' });
    plane.run(network, 'kube-apiserver', {
      'etcd-servers': 'http://localhost:2379',
      'advertise-address': network.gatewayAddress,
      'service-cluster-ip-range': '10.96.0.0/24',
      'cert-dir': directory,
      'token-auth-file': tokens,
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
      'service-account-issuer': `https://${server}`,
      'disable-admission-plugins': 'ServiceAccount',
    });
    const isUp = async () => {
      await pause(200);
      return (await plane.call('GET', '/api/v1/namespaces/default').catch(() => undefined)) !== undefined;
    };
    await waitUntil(isUp, () => `${plane.log}\nthe API server is up`);
    plane.run(network, 'kube-controller-manager', {
      kubeconfig: plane.kubeconfig,
      controllers: 'statefulset,deployment,replicaset,job,disruption,pvc-protection',
      'leader-elect': 'false',
      'secure-port': '0',
    });
    return plane;
  }

  private constructor(address: string, kubeconfig: string) {
    this.address = address;
    this.kubeconfig = kubeconfig;
  }

  /** Returns undefined if the object does not exist. */
  async call<Answer>(method: string, path: string, body?: object): Promise<Answer | undefined> {
    const content = body === undefined ? '' : JSON.stringify(body);
    const headers = {
      authorization: `Bearer ${this.token}`,
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(content),
    };
    // The server has signed its own certificate.
    const sent = request(`https://${this.address}${path}`, { method, headers, rejectUnauthorized: false });
    const [response] = (await once(sent.end(content), 'response')) as [IncomingMessage];
    const answer = await text(response);
    if (response.statusCode === 404) return undefined;
    if (response.statusCode! >= 300) throw new Error(`${method} ${path}: ${answer}`);
    return JSON.parse(answer);
  }

  private writeKubeconfig(server: string): void {
    const name = 'test';
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name, cluster: { server: `https://${server}`, 'insecure-skip-tls-verify': true } }],
      users: [{ name, user: { token: this.token } }],
      contexts: [{ name, context: { cluster: name, user: name } }],
      'current-context': name,
    };
    writeFileSync(this.kubeconfig, JSON.stringify(config), { mode: 0o600 });
  }

  /** The program ends with the network. */
  private run(network: NamespaceNetwork, program: string, options: Record<string, string>): void {
    const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    const child = network.spawn(undefined, [program, ...flags]);
    child.stdout!.resume();
    child.stderr!.on('data', (chunk) => {
      this.log = `${this.log}${chunk}`.slice(-4000);
    });
  }
}
