import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { currentVoters } from '../../src/cli/status/voter-findings.js';
import type { MemberView, PartitionView } from '../../src/core/cluster-admin.js';
import { SOFTWARE_VERSION } from '../../src/wiring/software-version.js';
import { codeBlocks } from '../docs/markdown.js';
import { AppendLoad } from '../support/append-load.js';
import { hasNamespaces } from '../support/network-namespaces.js';
import { hasProgram } from '../support/not-tested.js';
import { installedPostgres, sql } from '../support/postgres-server.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { times } from '../support/thorough.js';
import { waitUntil } from '../support/wait-until.js';
import { USER_ID } from './compose-container.js';
import { Cluster } from './kubernetes/cluster.js';
import type { Variable } from './kubernetes/objects.js';
import { writeModelVersions } from './model-versions.js';
import { startPostgresOn } from './postgres-host.js';

const CHART = 'deploy/helm/ringfold';
const KEY = Buffer.alloc(32, 7).toString('base64');
const REQUIRED = `image.repository=registry.example.com/ringfold,gossipKey.value=${KEY}`;
const ON_POSTGRES = 'gossipKey.value=,postgres.existingSecret=database';
const UPGRADE = `helm upgrade ringfold ${CHART} --reset-then-reuse-values`;

const hasHelm = hasProgram('helm', 'version');
const hasKubernetes = () =>
  hasProgram('kubectl', '--help') &&
  ['kube-apiserver', 'kube-controller-manager', 'etcd', 'minio', 'nsenter'].every((name) => hasProgram(name));

describe.runIf(hasHelm)('the Helm chart', () => {
  const helm = (...words: string[]) => spawnSync('helm', words, { encoding: 'utf8' });

  it.each([
    REQUIRED,
    `${REQUIRED},tls.existingSecret=tls,model.source=text,backup.existingClaim=backups,backup.scrubAfter=7d`,
    `${REQUIRED},${ON_POSTGRES},replicas=1,tls.existingSecret=tls,model.source=text,backup.s3=s3://backups`,
  ])('passes helm lint with %s', (values) => {
    const { status, stdout } = helm('lint', '--strict', '--kube-version=1.30.0', CHART, '--set', values);
    expect(status, stdout).toBe(0);
  });

  it('annotates each Service', () => {
    const neg = { 'cloud.google.com/neg': '{"ingress": true}' };
    const values = `service.annotations=${JSON.stringify(neg)},headlessService.annotations={"scrape":"true"}`;
    const { stdout } = helm(
      'template',
      '--kube-version=1.30.0',
      CHART,
      '--set',
      REQUIRED,
      '--set-json',
      values,
    );
    const services = parseAllDocuments(stdout)
      .map((one) => one.toJS())
      .filter(({ kind }) => kind === 'Service');
    expect(services.map(({ metadata }) => metadata.annotations)).toEqual([neg, { scrape: 'true' }]);
  });

  it("runs forwarders apart from the nodes, and gives the nodes the shops' secrets", () => {
    const settings = [
      'url=https://example.com/in?a=1&b=2;c|*',
      'existingSecret=signing',
      'args={--segment,lapsed}',
    ];
    const values = [
      REQUIRED,
      'tls.existingSecret=tls,webhooks.existingSecret=shops,signIn.existingSecret=provider',
      ...settings.map((one) => `forwarders.crm.${one}`),
    ];
    const { stdout, stderr } = helm(
      'template',
      'ringfold',
      '--kube-version=1.30.0',
      CHART,
      '--set',
      values.join(),
    );
    expect(stderr).toBe('');
    const objects = parseAllDocuments(stdout).map((one) => one.toJS());
    const [forwarder, node] = ['Deployment', 'StatefulSet'].map(
      (kind) => objects.find((one) => one.kind === kind).spec.template,
    );
    expect(forwarder.spec.containers[0]).toMatchObject({
      args: ['forward', 'crm', '--url', 'https://example.com/in?a=1&b=2;c|*', '--segment', 'lapsed'],
      envFrom: [{ secretRef: { name: 'signing' } }],
      env: expect.arrayContaining([{ name: 'RINGFOLD_CA', value: '/etc/ringfold/tls/ca.crt' }]),
    });
    for (const { kind, spec } of objects)
      if (kind === 'Service') expect(forwarder.metadata.labels).not.toMatchObject(spec.selector);
    const [{ env, volumeMounts }] = node.spec.containers;
    const mountPath = '/etc/ringfold/webhooks';
    expect(env).toContainEqual({ name: 'RINGFOLD_WEBHOOK_SECRETS', value: mountPath });
    expect(volumeMounts).toContainEqual({ name: 'webhooks', mountPath, readOnly: true });
    expect(node.spec.volumes).toContainEqual({ name: 'webhooks', secret: { secretName: 'shops' } });
    expect(node.spec.containers[0]).toMatchObject({ envFrom: [{ secretRef: { name: 'provider' } }] });
  });

  it('has the version of the software', () => {
    expect(helm('show', 'chart', CHART).stdout).toContain(`appVersion: ${SOFTWARE_VERSION}\n`);
  });

  it.each([
    ['image.repository=', 'set image.repository'],
    ['gossipKey.value=', 'set either gossipKey.existingSecret or gossipKey.value'],
    ['gossipKey.existingSecret=key', 'set either gossipKey.existingSecret or gossipKey.value'],
    ['gossipKey.value=secret', 'gossipKey'],
    ['replicas=2', 'replicas'],
    ['postgres.existingSecret=database', 'gossipKey does not go with postgres.existingSecret'],
    [`${ON_POSTGRES},replicas=0`, 'replicas'],
    ['replicaCount=5', 'replicaCount'],
    ['backup.s3=backups/shop', 's3'],
    ['backup.keep=forever', 'keep'],
    ['backup.s3=s3://backups,backup.existingClaim=backups', 'not both'],
    ['backup.existingClaim=backups', 'Set backup.existingSecret'],
  ])('refuses %s', (value, message) => {
    const { status, stderr } = helm('template', CHART, '--set', REQUIRED, '--set', value);
    expect(status).toBe(1);
    expect(stderr).toContain(message);
  });

  it('passes on a model and options unchanged', async () => {
    const file = join(await temporaryDirectory(), 'values.json');
    const source = '  // {{ .Values }}: "<é>"\n\texport {};\n\n';
    const env = { RINGFOLD_MAILBOX_REQUESTS_MAX: 1_000_000 };
    writeFileSync(file, JSON.stringify({ model: { source, files: ['/models/cart.ts'] }, env }));
    const { stdout } = helm('template', CHART, '--set', REQUIRED, '--values', file);
    const objects = parseAllDocuments(stdout).map((document) => document.toJS());
    const objectOf = (kind: string) => objects.find((object) => object.kind === kind);
    expect(objectOf('ConfigMap').data).toEqual({ 'model.ts': source, 'next.ts': source });
    expect(objectOf('Secret').data).toEqual({ RINGFOLD_GOSSIP_KEY: btoa(KEY) });
    expect(objectOf('StatefulSet').spec.template.spec.containers[0].env).toEqual(
      expect.arrayContaining([
        { name: 'RINGFOLD_MAILBOX_REQUESTS_MAX', value: '1000000' },
        { name: 'RINGFOLD_MODEL', value: '/models/cart.ts,/etc/ringfold/model/model.ts' },
      ]),
    );
  });

  it.each([
    ['model.previousSource=old', 'old', '/etc/ringfold/model/next.ts', '/etc/ringfold/model/model.ts'],
    ['model.previousFiles={built-in}', 'new', '/etc/ringfold/model/model.ts', 'built-in'],
  ])('takes the first step of a rollout with %s', (value, written, model, previous) => {
    const { stdout } = helm('template', CHART, '--set', `${REQUIRED},model.source=new,${value}`);
    const objects = parseAllDocuments(stdout).map((document) => document.toJS());
    const objectOf = (kind: string) => objects.find((object) => object.kind === kind);
    expect(objectOf('ConfigMap').data).toEqual({ 'model.ts': written, 'next.ts': 'new' });
    expect(objectOf('StatefulSet').spec.template.spec.containers[0].env).toEqual(
      expect.arrayContaining([
        { name: 'RINGFOLD_MODEL', value: model },
        { name: 'RINGFOLD_PREVIOUS_MODEL', value: previous },
      ]),
    );
  });

  it.each([
    ['', 'eu-1a', 'machine-1', 'eu-1a'],
    ['', '', 'machine-1', 'machine-1'],
    [',env.RINGFOLD_ZONE=', 'eu-1a', 'machine-1', 'machine-1'],
    [',env.RINGFOLD_ZONE=rack', 'eu-1a', 'machine-1', 'rack'],
    ['', '', `${'a'.repeat(64)}1`, expect.stringMatching(/^a{47}-[0-9a-f]{16}$/)],
  ])(
    'chooses the zone with "%s", the label "%s" and the machine %s',
    async (values, label, machine, zone) => {
      const { stdout } = helm('template', CHART, '--set', REQUIRED + values);
      const objects = parseAllDocuments(stdout).map((document) => document.toJS());
      const [{ command, env }] = objects.find(({ kind }) => kind === 'StatefulSet').spec.template.spec
        .containers;
      const directory = await temporaryDirectory();
      writeFileSync(join(directory, 'ringfold'), '#!/bin/sh\nprintf %s "$RINGFOLD_ZONE"', { mode: 0o755 });
      const variables = {
        PATH: `${directory}:${process.env.PATH}`,
        MACHINE_NAME: machine,
        RINGFOLD_ZONE: env
          .find(({ name }: Variable) => name === 'RINGFOLD_ZONE')
          .value.replace('$(POD_ZONE)', label),
      };
      expect(
        execFileSync(command[0], ['--norc', ...command.slice(1)], { env: variables, encoding: 'utf8' }),
      ).toEqual(zone);
    },
  );

  it.runIf(hasNamespaces() && hasKubernetes())(
    'moves replicas apart after an upgrade and after a pod has changed its machine, and runs an image with a model',
    { timeout: 900_000 },
    async () => {
      const [install, , , dockerfile, deployImage] = blocksOf('docs/guides/kubernetes.md');
      const cluster = await Cluster.start();
      const { kubelet, directory } = cluster;
      // Machines often have long names that differ only at the end.
      const machines = [0, 1, 2, 0].map((at) => `${'m'.repeat(64)}${at}`);
      kubelet.machineOf = (pod) => machines[Number(pod.at(-1))]!;
      const mostReplicasOnAMachine = async () => {
        const { members, partitions }: { members: MemberView[]; partitions: PartitionView[] } = JSON.parse(
          await cluster.retry('kubectl exec ringfold-1 -- ringfold status --json'),
        );
        const machineOf = (id: string) => {
          const { addresses } = members.find(({ nodeId }) => nodeId === id)!;
          return kubelet.machineOf(addresses.peer.split('.')[0]!);
        };
        const groups = partitions.flatMap((row) => [...Map.groupBy(currentVoters(row), machineOf).values()]);
        return Math.max(...groups.map(({ length }) => length));
      };
      const untilMostReplicasAre = (count: number) =>
        waitUntil(
          async () => (await mostReplicasOnAMachine()) === count,
          `at most ${count} replicas on a machine`,
        );

      // As with the previous chart, each pod is a zone of its own.
      await cluster.run(`${install},replicas=4,env.RINGFOLD_PARTITIONS=8,'env.RINGFOLD_ZONE=$(POD_NAME)'`);
      await untilMostReplicasAre(2);

      const [, owner, source, target, name, value] =
        /^FROM \S+:0.1.0\nCOPY --chown=(\w+) (\S+) (\S+)\nENV (\w+)=(\S+)$/.exec(dockerfile!)!;
      writeModelVersions(join(directory, source!));
      await cluster.run(`chown -R ${owner === 'node' ? USER_ID : 0} ${source}`);
      kubelet.images.set('registry.example.com/ringfold:0.1.0-model-1', {
        mounts: [['ro', join(directory, source!), target!]],
        environment: { [name!]: value! },
      });
      // Four restarts can outlast the limit of one step.
      await cluster.run(`${deployImage!.replace(' --wait', '')},'env.RINGFOLD_ZONE=$(POD_ZONE)'`);
      await cluster.run('kubectl wait sts/ringfold --for=jsonpath={.status.updatedReplicas}=3 --timeout=1h');
      await cluster.run('kubectl rollout status sts/ringfold');
      await untilMostReplicasAre(1);
      await cluster.run('kubectl exec ringfold-1 -- ringfold append ada stamped {} --aggregate card');

      machines[3] = machines[2]!;
      await cluster.run('kubectl delete pod ringfold-3');
      await untilMostReplicasAre(1);
      const card = await cluster.run('kubectl exec ringfold-1 -- ringfold get ada --aggregate card --json');
      expect(JSON.parse(card).state).toEqual({ stamps: 1 });
    },
  );

  // One cluster goes through all steps, because starting it takes longer than most of them.
  it.runIf(hasNamespaces() && hasKubernetes())(
    'runs a cluster through the guide and the README, and loses nothing',
    { timeout: 900_000 },
    async () => {
      const [install, firstAccount, deployModel, , , backUp, scaleUp, scaleDown, ...otherTasks] =
        blocksOf('docs/guides/kubernetes.md');
      const [askPod, loseVolume, restartAll, ...otherCases] = blocksOf(`${CHART}/README.md`);
      expect([...otherTasks, ...otherCases]).toEqual([]);
      const cluster = await Cluster.start();
      const { kubelet } = cluster;

      await cluster.run('kubectl label namespace default pod-security.kubernetes.io/enforce=restricted');
      await cluster.run(install!);
      await cluster.retry('kubectl exec ringfold-0 -- ringfold status');
      await cluster.run('kubectl wait pdb/ringfold --for=jsonpath={.status.disruptionsAllowed}=1');
      const { address } = kubelet.pods[0]!;
      const curl = `curl --resolve ringfold:7405:${address} http://ringfold:7405/v1/customers`;
      expect(await cluster.run(curl)).toContain('ringfold access grant ops --operate');
      // Each script has a shell of its own, so it must define the guide's function again.
      const [grant, inPod, status] = firstAccount!.split('\n');
      const asOperator = (script: string) => `${inPod}\n${script}`;
      await cluster.run(grant!);
      const token = (await cluster.run('cat ops.token')).trim();
      await cluster.run(asOperator('in_pod ringfold access grant ops --read "*" --append "*" --remove "*"'));
      await cluster.run(`${curl} --fail-with-body --header 'Authorization: Bearer ${token}'`);
      // A new cluster still moves its leaders, so the request is retried after a 503, as the libraries do.
      await cluster.run(`${inPod}
        key=$(in_pod ringfold write-key create shop)
        port=$(kubectl get service ringfold --output=jsonpath='{.spec.ports[?(@.name=="tracking")].targetPort}')
        curl --fail-with-body --retry 30 --user $key: http://${address}:$port/v1/track --data '{"userId":"ana","event":"Seen"}'`);
      const query = "select distinct customer_id from events where aggregate = 'activity'";
      expect(await cluster.run(asOperator(`in_pod ringfold sql --csv "${query}"`))).toContain('ana');

      const load = AppendLoad.onAll(
        { clients: () => cluster.clients({ token }), partitionCount: 8 },
        { pauseMs: times(600, 200), attemptDeadlineMs: 2000 },
      ).start();
      onTestFinished(() => load.stop());
      const restartedAtMs = performance.now();
      kubelet.events.length = 0;
      writeFileSync(join(cluster.directory, 'model.ts'), MODEL);
      await cluster.run(deployModel!);
      const inOrder = [2, 1, 0].flatMap((at) => [`ringfold-${at} stops`, `ringfold-${at} is ready`]);
      // On a busy machine, a pod can miss a probe and become ready again before its turn.
      const sinceStop = kubelet.events.filter(
        (event, at, all) => all.lastIndexOf(event.replace('is ready', 'stops'), at) >= 0,
      );
      expect([...new Set(sinceStop)]).toEqual(inOrder);
      expect(new Set(kubelet.started.map(({ address }) => address)).size).toBe(6);
      expect(load.writableAtMs(restartedAtMs)).not.toContain(undefined);
      await cluster.retry(asOperator('in_pod ringfold append ada stamped {} --aggregate card --json'));

      await cluster.run(scaleUp!);
      expect((await cluster.attempt(`${UPGRADE} --set replicas=3`)).stderr).toContain(
        'ringfold-3 is still a node',
      );
      await cluster.run(asOperator(scaleDown!));

      await cluster.run(loseVolume!);
      const advice = await cluster.retry(`(${askPod} || true) | grep -o 'ringfold drain [0-9a-f-]*'`);
      await cluster.run(asOperator(`in_pod ${advice}`));
      await cluster.retry(asOperator(status!));
      await load.stop();
      expect(load.failures).toEqual([]);

      await cluster.startS3(token);
      await cluster.run(backUp!);
      const [backup] = readdirSync(join(cluster.directory, 's3/backups/shop')).filter((name) =>
        /^\d/.test(name),
      );
      await cluster.run(`env $(cat backup.env) node dist/main.js backup verify s3://backups/shop/${backup}`);

      await cluster.run(tlsSecret('*.ringfold-nodes.default.svc.cluster.local'));
      await cluster.run(CLAIM);
      await cluster.run(
        `${UPGRADE} --set tls.existingSecret=tls,backup.s3=,backup.existingClaim=backups,backup.scrubAfter=7d`,
      );
      await cluster.run(restartAll!);
      await cluster.run('kubectl rollout status statefulset/ringfold');
      await cluster.retry(asOperator(status!));
      await cluster.run('kubectl create job second-backup --from=cronjob/ringfold-backup');
      await cluster.run('kubectl wait job/second-backup --for=condition=complete --timeout=1h');
      await cluster.run(`node dist/main.js backup verify ${await kubelet.claimDirectory('backups')}/2*`);

      const [client] = cluster.clients({ token, tls: clientTls(cluster) });
      expect(await load.history.violations(client!)).toEqual([]);
      // No process has crashed or was killed. The drained node ends with 8.
      const ends = kubelet.started.flatMap(({ name, ended }) =>
        ended.map(({ exitCode }) => `${name}: ${exitCode}`),
      );
      expect(ends.filter((end) => !end.endsWith(': 0') && end !== 'ringfold-3: 8')).toEqual([]);
    },
  );

  it.runIf(hasNamespaces() && hasKubernetes() && installedPostgres())(
    'runs nodes on PostgreSQL through an update, a change of their number and a change to TLS, and loses nothing',
    { timeout: 900_000 },
    async () => {
      const install = codeBlocks('docs/guides/postgres.md').find(({ text }) => text.includes(CHART))!.text;
      const cluster = await Cluster.start();
      const { kubelet, network } = cluster;
      const url = await startPostgresOn(network, undefined, { user: 'shop', password: 'secret' });
      let token = '';
      const inPod = () => `kubectl exec ${kubelet.pods[0]!.name} -- env RINGFOLD_TOKEN=${token}`;
      const hasNodes = async (count: number) => {
        const isSettled = () => kubelet.pods.length === count && kubelet.pods.every(({ isReady }) => isReady);
        await waitUntil(isSettled, `${count} ready pods`);
        await cluster.retry(`${inPod()} ringfold status | grep '${count} nodes'`);
      };

      await cluster.run('kubectl label namespace default pod-security.kubernetes.io/enforce=restricted');
      await cluster.run(`IMAGE=registry.example.com/ringfold
        RINGFOLD_POSTGRES=postgres://shop:secret@${network.gatewayAddress}/shop?sslmode=disable
        ${install}`);
      await hasNodes(2);
      await cluster.run('kubectl wait pdb/ringfold --for=jsonpath={.status.disruptionsAllowed}=1');
      expect(await cluster.run('kubectl get statefulset,pvc --output=name')).toBe('');
      const toEmbedded = `${UPGRADE} --set postgres.existingSecret=,gossipKey.value=${KEY},replicas=3`;
      expect((await cluster.attempt(toEmbedded)).stderr).toContain('the data would stay behind');

      const grant = 'ringfold access grant ops --operate --read "*" --append "*" --remove "*"';
      token = (await cluster.run(`${inPod()} ${grant}`)).trim();
      const load = AppendLoad.onAll(
        { clients: () => cluster.clients({ token }), partitionCount: 8 },
        { pauseMs: times(600, 200), attemptDeadlineMs: 2000 },
      ).start();
      onTestFinished(() => load.stop());
      writeFileSync(join(cluster.directory, 'model.ts'), MODEL);
      await cluster.run(`${UPGRADE} --wait --set-file model.source=model.ts`);
      await hasNodes(2);
      expect(kubelet.started).toHaveLength(4);
      await cluster.retry(
        `${inPod()} ringfold append ada stamped {} --aggregate card --append-id ${randomUUID()}`,
      );
      await cluster.run(`${UPGRADE} --wait --set replicas=1`);
      await waitUntil(() => kubelet.pods.length === 1, 'the end of a pod');
      await load.stop();

      expect(load.failures).toEqual([]);
      expect(await load.history.violations(cluster.clients({ token })[0]!)).toEqual([]);
      const stamps = await sql(url, "select customer_id from ringfold.events where aggregate = 'card'");
      expect(stamps).toEqual([{ customer_id: 'ada' }]);
      expect(kubelet.started.flatMap(({ ended }) => ended.map(({ exitCode }) => exitCode))).toEqual([
        0, 0, 0,
      ]);

      await cluster.run(tlsSecret('*.default.pod.cluster.local'));
      await cluster.run(`${UPGRADE} --wait --set replicas=2,tls.existingSecret=tls`);
      await hasNodes(2);
      // Each of these clients asks one node, which forwards to the other.
      for (const client of cluster.clients({ token, tls: clientTls(cluster) }))
        expect(await load.history.violations(client)).toEqual([]);
    },
  );
});

function blocksOf(page: string): string[] {
  return codeBlocks(page).map(({ text }) => text.trim());
}

function clientTls({ directory }: Cluster) {
  const certificate = readFileSync(join(directory, 'tls.crt'));
  return {
    certificateAuthorities: certificate,
    certificate,
    privateKey: readFileSync(join(directory, 'tls.key')),
  };
}

const MODEL = `import { defineAggregate } from 'ringfold/model';
import { z } from 'zod';

export const card = defineAggregate({
  type: 'card',
  stateVersion: 1,
  initial: { stamps: 0 },
  events: { stamped: { schema: z.object({}), fold: ({ stamps }) => ({ stamps: stamps + 1 }) } },
});
`;

/** The certificate has the names that values.yaml asks for, and the address at which this process reaches the pods. */
const tlsSecret = (podNames: string) => `
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ringfold -keyout tls.key -out tls.crt \\
  -addext 'subjectAltName=DNS:ringfold.default.svc.cluster.local,DNS:${podNames},IP:127.0.0.1'
kubectl create secret generic tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt=tls.crt`;

const CLAIM = `
kubectl create --filename - <<END
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: backups }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
END`;
