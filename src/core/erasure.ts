/** Whether removed data has left the nodes' files, in domain types. */
import { RingfoldError } from './errors.js';
import type { KeyRange } from './key-range.js';

export interface AwaitErasureRequest {
  /** The `customerHash` of each customer, so that removed ids need not be sent again. Empty means all customers. */
  readonly customerHashes: readonly number[];
  /** The answer comes after this time at the latest, complete or not. 0: ask each node once. */
  readonly waitMs: number;
}

/** What one node said when it was last asked. */
export interface NodeErasure {
  readonly nodeId: string;
  /** The node's address for clients. */
  readonly address: string;
  /** How many copies of the customers' partitions the node has checked. */
  readonly copies: number;
  /** Why the node may still have the data. Empty if it has confirmed that the data is gone. */
  readonly obstacle: string;
}

/** Covers every removal and redaction of the customers that was acknowledged before the request. */
export interface ErasureReport {
  /** Every node has confirmed. */
  readonly isComplete: boolean;
  readonly clusterId: string;
  /** When the nodes were last asked, by the clock of the node that answers. */
  readonly checkedAtMs: number;
  readonly nodes: readonly NodeErasure[];
  /** Customers' partitions of which no node has confirmed a copy. */
  readonly unconfirmedPartitions: readonly number[];
  /** Former members. Nobody can ask them what their disks hold. */
  readonly formerNodeIds: readonly string[];
  /** Hosts, database and schema, if PostgreSQL keeps the data. Otherwise empty. */
  readonly database: string;
}

/** A partition's range, and an index in its log. A split continues the indexes in both parts. */
export interface ErasureMark extends KeyRange {
  readonly index: number;
}

/** @param done what has happened already, such as `the removal is done` */
export function unconfirmed(done: string, thrown: unknown): RingfoldError {
  const { code, message, details } = RingfoldError.from(thrown);
  const text = `${done}, but the nodes have not confirmed that their files are clear: ${message}`;
  return new RingfoldError(code, text, { cause: thrown, details: { ...details, outcome: 'done' } });
}

/** Returns a report in the form that the client, the command line and HTTP show. */
export function receiptFrom<Time>(report: ErasureReport, timeOf: (atMs: number) => Time) {
  return {
    complete: report.isComplete,
    clusterId: report.clusterId,
    checkedAt: timeOf(report.checkedAtMs),
    nodes: report.nodes.map(({ obstacle, ...node }) =>
      obstacle === '' ? { ...node, cleared: true } : { ...node, cleared: false, reason: obstacle },
    ),
    unconfirmedPartitions: [...report.unconfirmedPartitions],
    ...(report.database !== '' && { database: report.database }),
    notCovered: notCoveredBy(report),
  };
}

export const COPIES_ELSEWHERE: readonly string[] = [
  'backups, until a new one is taken and `ringfold backup scrub` has rewritten the others',
  'exports and imported files',
  'what subscribers and consumers have copied or sent elsewhere',
];

/** The places that no erasure in the cluster reaches, as phrases for people. */
function notCoveredBy({ database, formerNodeIds }: ErasureReport): string[] {
  return [
    ...COPIES_ELSEWHERE,
    'totals across customers, and mentions in the events of other customers',
    'logs and the read log, which can hold customer ids',
    ...(database === ''
      ? []
      : ["PostgreSQL's own files: dead tuples, its WAL, its standbys and its backups"]),
    ...(formerNodeIds.length === 0 ? [] : [`the disks of former nodes: ${formerNodeIds.join(', ')}`]),
  ];
}
