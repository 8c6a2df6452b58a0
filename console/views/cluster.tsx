import { useState } from 'preact/hooks';
import { ageText } from '../../src/lib/time/duration.js';
import { ask, type Cluster, type Member, type Partition } from '../api.js';
import { counted, numberText, printable, sentence, sizeText } from '../format.js';
import { Change } from '../parts/dialog.js';
import { ForOperators } from '../parts/for-operators.js';
import { LoadCharts } from '../parts/load-charts.js';
import { Card, Figures, Heading, Progress, Table, withCode } from '../parts/page.js';
import { Share } from '../parts/share.js';
import { useResource } from '../resource.js';
import { withQuery } from '../route.js';

const REFRESH_MS = 2000;
/** From green to purple: red and amber mean trouble. */
const NODE_HUES = [270, 175, 320, 230, 140, 295, 200];

/** For the problems and warnings whose message does not say what to do. */
const REMEDIES: Readonly<Record<string, string>> = {
  'problem no_leader': 'A partition needs a majority of its replicas. Start the nodes that are down.',
  'problem no_tolerance': 'Start the missing nodes, or add one with `--join`.',
  'problem too_few_voters':
    'The cluster adds replicas by itself. If this lasts, check the logs and disks of the nodes.',
  'problem member_failed':
    'Start it again, or check its network. If it will not come back, add a new node and drain this one.',
  'problem member_silent': 'Check that it runs, and that this node can reach its peer port.',
  'problem replica_problem':
    'Check the disk and the log of that node. `ringfold recover` examines a stopped node.',
  'warning member_suspect': 'If this lasts, check its load and its gossip port.',
  'warning even_voters': 'This is normal while a replica moves.',
};

/** The database holds the data, so nodes have no replicas, majorities or disks to look after. */
const REMEDIES_ON_POSTGRES: Readonly<Record<string, string>> = {
  'problem no_leader': 'Another node takes over within seconds. If this lasts, check the database.',
  'problem member_silent': REMEDIES['problem member_silent']!,
  'warning member_suspect': 'If this lasts, check its load and its connection to the database.',
};

interface ClusterProps {
  cluster: Cluster;
  onDone(): void;
}

const shortId = (nodeId: string) => nodeId.slice(0, 8);
const operate = (path: string) => ask(`cluster/${path}`, { method: 'POST' });

export function ClusterView() {
  return (
    <ForOperators title="Cluster" view="cluster">
      <Overview />
    </ForOperators>
  );
}

function summaryOf({ clusterId, members, partitions, database, lastBackup }: Cluster): string {
  const backup = lastBackup === undefined ? [] : [`last backup ${ageText(lastBackup.ageMs)} ago`];
  return [
    shortId(clusterId),
    counted(members.length, 'node'),
    counted(partitions.length, 'partition'),
    ...(database === undefined ? [] : [`PostgreSQL at ${printable(database)}`]),
    ...backup,
  ].join(' · ');
}

function Overview() {
  const status = useResource<Cluster>('cluster', { refreshMs: REFRESH_MS });
  const cluster = status.value && {
    ...status.value,
    members: status.value.members.filter(({ status }) => status !== 'removed'),
  };
  const about = cluster && summaryOf(cluster);
  const remedies = cluster?.database === undefined ? REMEDIES : REMEDIES_ON_POSTGRES;
  return (
    <>
      <Heading title="Cluster" about={about}>
        {cluster && status.error === undefined && (
          <span class={`badge verdict ${cluster.healthy ? 'good' : 'problem'}`} role="status">
            {cluster.healthy ? 'Healthy' : 'Degraded'}
          </span>
        )}
        <Share
          isControl
          path="cluster"
          command={{ name: 'status' }}
          code="console.log(await client.listMembers(), await client.listPartitions());"
          tables={{ nodes: cluster?.members, partitions: cluster?.partitions }}
        />
      </Heading>
      <Progress of={status} />
      <div class="stack findings">
        {cluster && <Outage cluster={cluster} />}
        {cluster?.findings.map(({ severity, kind, message }) => (
          <div key={message} class={`notice ${severity}`}>
            <strong>{withCode(sentence(message))}</strong>
            <p>{withCode(remedies[`${severity} ${kind}`] ?? '')}</p>
          </div>
        ))}
      </div>
      <LoadCharts>
        {cluster && <Nodes cluster={cluster} onDone={status.reload} />}
        {cluster && <Partitions cluster={cluster} onDone={status.reload} />}
      </LoadCharts>
    </>
  );
}

/** Such partitions keep their last leader in the table, because nobody is elected in its place. */
function withoutMajority({ members, partitions }: Cluster): Set<number> {
  const answering = new Set(members.filter(({ answered }) => answered).map(({ nodeId }) => nodeId));
  const stalled = partitions.filter(({ replicas }) => {
    const voters = replicas.filter(({ role }) => role === 'voter');
    return 2 * voters.filter(({ nodeId }) => answering.has(nodeId)).length <= voters.length;
  });
  return new Set(stalled.map(({ partition }) => partition));
}

function Outage({ cluster }: { cluster: Cluster }) {
  const { size } = withoutMajority(cluster);
  if (size === 0 || cluster.database !== undefined) return null;
  return (
    <div class="notice problem">
      <strong>
        This node reaches no majority for {size} of {counted(cluster.partitions.length, 'partition')}: appends
        and reads there fail.
      </strong>
      <p>Start the nodes that are down, or repair the network.</p>
    </div>
  );
}

function hueOfNode({ members }: Cluster, nodeId: string | undefined) {
  return {
    '--hue': NODE_HUES.at(members.findIndex((member) => member.nodeId === nodeId) % NODE_HUES.length),
  };
}

function Nodes({ cluster, onDone }: ClusterProps) {
  return (
    <Card title="Nodes">
      <Table
        rows={cluster.members}
        keyOf={({ nodeId }) => nodeId}
        columns={{
          Node: ({ nodeId }) => (
            <>
              <span class="type" style={hueOfNode(cluster, nodeId)} title={nodeId}>
                {shortId(nodeId)}
              </span>{' '}
              {nodeId === cluster.nodeId && <span class="muted">this node</span>}
            </>
          ),
          State: (member) => <NodeState member={member} />,
          Address: ({ address }) => printable(address),
          Zone: ({ zone, nodeId }) => (zone === '' || zone === nodeId ? '–' : printable(zone)),
          Leads: ({ leaders }) => leaders,
          Replicas: ({ replicas }) => replicas,
          Size: ({ sizeBytes }) => sizeText(sizeBytes),
          Version: ({ softwareVersion = '–' }) => softwareVersion,
          ...(cluster.members.length > 1 &&
            cluster.database === undefined && {
              Actions: (member: Member) => <Drain key={member.status} member={member} onDone={onDone} />,
            }),
        }}
      />
    </Card>
  );
}

function NodeState({ member: { status, health, answered } }: { member: Member }) {
  if (status !== 'active')
    return <span class={status === 'dead' ? 'badge problem' : 'badge warning'}>{status}</span>;
  if (!answered) return <span class="badge problem">{health === 'left' ? 'stopped' : 'no answer'}</span>;
  return health === 'alive' ? (
    <span class="badge good">running</span>
  ) : (
    <span class="badge warning">{health}</span>
  );
}

function Drain({ member: { nodeId, status }, onDone }: { member: Member; onDone(): void }) {
  return status === 'draining' ? (
    <Change
      label="Undrain"
      question={`Keep node ${shortId(nodeId)}?`}
      run={() => operate(`nodes/${nodeId}/undrain`)}
      onDone={onDone}
    >
      <p>It stays in the cluster and gets replicas again.</p>
    </Change>
  ) : (
    <Change
      label="Drain"
      question={`Drain node ${shortId(nodeId)}?`}
      isDangerous
      run={() => operate(`nodes/${nodeId}/drain`)}
      onDone={onDone}
    >
      <p>
        Its data moves to the other nodes. Then it leaves the cluster for good. A cluster needs three nodes to
        survive the loss of one.
      </p>
    </Change>
  );
}

function Partitions({ cluster, onDone }: ClusterProps) {
  const [number, setNumber] = useState(0);
  const chosen = cluster.partitions.find(({ partition }) => partition === number);
  const stalled = withoutMajority(cluster);
  return (
    <Card title="Partitions" aside="In the colour of their leader">
      <div class="partitions">
        {cluster.partitions.map(({ partition, leaderNodeId }) => (
          <button
            key={partition}
            type="button"
            class={leaderNodeId === undefined || stalled.has(partition) ? 'type problem' : 'type'}
            style={hueOfNode(cluster, leaderNodeId)}
            aria-pressed={partition === number}
            aria-label={`Partition ${partition}, ${leaderNodeId === undefined ? 'without a leader' : `led by ${shortId(leaderNodeId)}`}`}
            onClick={() => setNumber(partition)}
          >
            {partition}
          </button>
        ))}
      </div>
      {chosen && <PartitionDetails {...chosen} canSplit={cluster.database === undefined} onDone={onDone} />}
    </Card>
  );
}

function PartitionDetails({
  partition,
  leaderNodeId,
  replicas,
  lagEntries,
  sizeBytes,
  canSplit,
  onDone,
}: Partition & { canSplit: boolean; onDone(): void }) {
  const candidates = replicas.filter(({ nodeId, role }) => role === 'voter' && nodeId !== leaderNodeId);
  const transfer = (form: FormData) =>
    operate(withQuery(`partitions/${partition}/transfer-leader`, { to: String(form.get('to')) }));
  return (
    <div class="partition spread">
      <Figures
        of={{
          Partition: String(partition),
          Leader: leaderNodeId === undefined ? 'none' : shortId(leaderNodeId),
          Replicas: replicas
            .map(({ nodeId, role }) => `${shortId(nodeId)}${role === 'voter' ? '' : ` (${role})`}`)
            .join(', '),
          'Entries behind': lagEntries === undefined ? '–' : numberText(lagEntries),
          Size: sizeText(sizeBytes),
        }}
      />
      <div class="row">
        {candidates.length > 0 && (
          <Change
            label="Change leader"
            question={`Change the leader of partition ${partition}?`}
            run={transfer}
            onDone={onDone}
          >
            <label>
              New leader
              <select name="to">
                {candidates.map(({ nodeId }) => (
                  <option key={nodeId} value={nodeId}>
                    {shortId(nodeId)}
                  </option>
                ))}
              </select>
            </label>
            <p class="muted">The cluster may later move the leader back.</p>
          </Change>
        )}
        {canSplit && (
          <Change
            label="Split"
            question={`Split partition ${partition}?`}
            isDangerous
            run={() => operate(`partitions/${partition}/split`)}
            onDone={onDone}
          >
            <p>A new partition takes over a part of its customers. Partitions cannot be merged again.</p>
          </Change>
        )}
      </div>
    </div>
  );
}
