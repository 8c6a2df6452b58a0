import { useEffect, useState } from 'preact/hooks';
import { shortId } from '../../../src/core/short-id.js';
import { ageText } from '../../../src/lib/time/duration.js';
import type { Cluster, Member } from '../../api.js';
import { counted, printable, sentence, sizeText } from '../../format.js';
import { ForOperators } from '../../parts/for-operators.js';
import { LoadCharts } from '../../parts/load-charts.js';
import { Card, Heading, Progress, Table, withCode } from '../../parts/page.js';
import { Share } from '../../parts/share.js';
import { type Resource, useResource } from '../../resource.js';
import { Drain } from './changes.js';
import { NodeName, NodeState } from './node-name.js';
import { RingCard } from './ring-card.js';
import { type Ring, ringOf } from './ring-model.js';

const REFRESH_MS = 2000;
/** Allows for one refresh, and for the node's wait for silent members. */
const CURRENT_MS_MAX = 7000;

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
};

/** The database holds the data, so nodes have no replicas, majorities or disks to look after. */
const REMEDIES_ON_POSTGRES: Readonly<Record<string, string>> = {
  'problem no_leader': 'Another node takes over within seconds. If this lasts, check the database.',
  'problem member_silent': REMEDIES['problem member_silent']!,
  'warning member_suspect': 'If this lasts, check its load and its connection to the database.',
};

/** A node with such a finding may have missed changes of the cluster. */
const STALE_VIEW_KINDS = ['member_sick', 'member_unsteady', 'database_unavailable'];

export function ClusterView() {
  return (
    <ForOperators title="Cluster" view="cluster">
      <Overview />
    </ForOperators>
  );
}

function summaryOf({ clusterId, partitions, database, lastBackup }: Cluster, { nodes }: Ring): string {
  const backup = lastBackup === undefined ? [] : [`last backup ${ageText(lastBackup.ageMs)} ago`];
  return [
    shortId(clusterId),
    counted(nodes.length, 'node'),
    counted(partitions.length, 'partition'),
    ...(database === undefined ? [] : [`PostgreSQL at ${printable(database)}`]),
    ...backup,
  ].join(' · ');
}

/** A request to a frozen node takes long to fail, so an old answer counts as a failure too. */
function useCluster(): Resource<Cluster> {
  const status = useResource<Cluster>('cluster', { refreshMs: REFRESH_MS });
  const { value, error } = status;
  const [expired, setExpired] = useState<Cluster>();
  useEffect(() => {
    const timer = setTimeout(() => setExpired(value), CURRENT_MS_MAX);
    return () => clearTimeout(timer);
  }, [value]);
  const isLate = error === undefined && value !== undefined && expired === value;
  return isLate ? { ...status, error: new Error('the page is waiting for the node') } : status;
}

function Overview() {
  const status = useCluster();
  const isStale = status.error !== undefined;
  const cluster = status.value;
  const ring = cluster && ringOf(cluster);
  return (
    <>
      <Heading title="Cluster" about={ring && summaryOf(cluster, ring)}>
        {cluster && <Verdict isHealthy={cluster.healthy} isStale={isStale} />}
        <Share
          isControl
          path="cluster"
          command={{ name: 'status' }}
          code="console.log(await client.listMembers(), await client.listPartitions());"
          tables={{
            nodes: cluster?.members.filter(({ status }) => status !== 'removed'),
            partitions: cluster?.partitions,
          }}
        />
      </Heading>
      <Progress of={status} />
      {ring && (
        <div class={isStale ? 'stack stale' : 'stack'}>
          <Findings cluster={cluster} />
          <RingCard ring={ring} onDone={status.reload} />
          <Nodes ring={ring} ownId={cluster.nodeId} onDone={status.reload} />
        </div>
      )}
      <LoadCharts />
    </>
  );
}

function Verdict({ isHealthy, isStale }: { isHealthy: boolean; isStale: boolean }) {
  const current = isHealthy ? ['good', 'Healthy'] : ['problem', 'Degraded'];
  const [tone, text] = isStale ? ['warning', 'Out of date'] : current;
  return (
    <span class={`badge verdict ${tone}`} role="status">
      {text}
    </span>
  );
}

function Findings({ cluster: { findings, database, nodeId } }: { cluster: Cluster }) {
  const remedies = database === undefined ? REMEDIES : REMEDIES_ON_POSTGRES;
  return (
    <div class="stack findings">
      {[...Map.groupBy(findings, ({ severity, kind }) => `${severity} ${kind}`)].map(([key, alike]) => (
        <div key={key} class={`notice ${alike[0]!.severity}`}>
          {alike.map(({ message }) => (
            <strong key={message}>{withCode(sentence(message))}</strong>
          ))}
          <p>{withCode(remedies[key] ?? '')}</p>
          {alike.some(
            ({ kind, nodeIds }) => STALE_VIEW_KINDS.includes(kind) && nodeIds?.includes(nodeId),
          ) && <p>Node {shortId(nodeId)} serves this page, so the ring may be out of date.</p>}
        </div>
      ))}
    </div>
  );
}

function Nodes({ ring, ownId, onDone }: { ring: Ring; ownId: string; onDone(): void }) {
  return (
    <Card title="Nodes">
      <Table
        rows={ring.nodes}
        keyOf={({ nodeId }) => nodeId}
        columns={{
          Node: ({ nodeId }) => (
            <>
              <NodeName ring={ring} nodeId={nodeId} />{' '}
              {nodeId === ownId && <span class="muted">this node</span>}
            </>
          ),
          State: (node) => (
            <>
              <NodeState node={node} />
              {node.causes.map((cause) => (
                <small key={cause}>{withCode(sentence(cause))}</small>
              ))}
            </>
          ),
          Address: ({ address }) => printable(address),
          Zone: ({ zone, nodeId }) => (zone === '' || zone === nodeId ? '–' : printable(zone)),
          Leads: ({ leaders }) => leaders,
          ...(!ring.isOnDatabase && { Replicas: ({ replicas }: Member) => replicas }),
          Size: ({ sizeBytes }) => sizeText(sizeBytes),
          Version: ({ softwareVersion = '–' }) => softwareVersion,
          ...(ring.nodes.length > 1 &&
            !ring.isOnDatabase && {
              Actions: (member: Member) => <Drain key={member.status} member={member} onDone={onDone} />,
            }),
        }}
      />
    </Card>
  );
}
