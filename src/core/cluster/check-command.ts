import { splitHostPort } from '../../lib/network/host-port.js';
import { RingfoldError } from '../errors.js';
import { HASH_SPACE_SIZE } from '../hash.js';
import { LIMITS } from '../limits.js';
import type { RecordedBackup } from './cluster-record.js';
import { CLUSTER_LIMITS, type ClusterCommand, type MemberProfile } from './commands.js';
import { ORIGINS_MAX, type Origin } from './restore-origins.js';

/** Ids appear in logs, file names and ring keys, so only a few safe characters are allowed. */
const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;
const FEATURE_LEVEL_MAX = 2 ** 31 - 1;

const encoder = new TextEncoder();

/**
 * Checks a command on its own, without the record. Returns undefined if it is well-formed. `found` comes from a node's
 * options, so it fails with INVALID_CONFIGURATION. Other commands fail with INVALID_ARGUMENT.
 */
export function whatIsWrongWith(command: ClusterCommand): RingfoldError | undefined {
  const wrong = wrongIn(command);
  if (wrong === undefined) return undefined;
  return new RingfoldError(command.kind === 'found' ? 'INVALID_CONFIGURATION' : 'INVALID_ARGUMENT', wrong);
}

function wrongIn(command: ClusterCommand): string | undefined {
  switch (command.kind) {
    case 'found':
      return (
        wrongText('a cluster id', command.clusterId, CLUSTER_LIMITS.clusterIdBytesMax) ??
        wrongInteger('the number of partitions', command.partitionCount, 1, LIMITS.partitionCountMax) ??
        wrongReplicationFactor(command.replicationFactor) ??
        wrongFeatureLevel(command.featureLevel) ??
        wrongProfile(command.member)
      );
    case 'join':
    case 'update_member':
      return wrongProfile(command.member);
    case 'set_replication_factor':
      return wrongReplicationFactor(command.replicationFactor);
    case 'raise_feature_level':
      return wrongFeatureLevel(command.featureLevel);
    case 'begin_split':
      return (
        wrongPartition(command.partition) ?? wrongInteger('a hash', command.atHash, 0, HASH_SPACE_SIZE - 1)
      );
    case 'finish_split':
      return wrongPartition(command.child);
    case 'move_replica':
      return (
        wrongPartition(command.partition) ?? wrongNodeId(command.fromNodeId) ?? wrongNodeId(command.toNodeId)
      );
    case 'finish_restore':
      return wrongOrigins(command.origins);
    case 'record_backup':
      return wrongBackup(command.backup);
    case 'record_folds':
    case 'change_access':
    case 'set_session_key':
    case 'sign_out':
      return undefined;
    default:
      return wrongNodeId(command.nodeId);
  }
}

function wrongOrigins(origins: readonly Origin[]): string | undefined {
  const { partitionCountMax } = LIMITS;
  const wrongOrigin = ({ clusterId, foundedPartitionCount, parts }: Origin) =>
    wrongText('a cluster id', clusterId, CLUSTER_LIMITS.clusterIdBytesMax) ??
    wrongInteger('the number of partitions', foundedPartitionCount, 1, partitionCountMax) ??
    wrongInteger('the number of partitions', parts.length, 1, partitionCountMax);
  return (
    wrongInteger('the number of earlier clusters', origins.length, 0, ORIGINS_MAX) ??
    origins.map(wrongOrigin).find((wrong) => wrong !== undefined)
  );
}

function wrongProfile({ nodeId, addresses, zone, featureLevelMax }: MemberProfile): string | undefined {
  return (
    wrongNodeId(nodeId) ??
    wrongAddress('client', addresses.client) ??
    wrongAddress('control', addresses.control) ??
    wrongAddress('peer', addresses.peer) ??
    (zone === '' ? undefined : wrongText('a zone', zone, CLUSTER_LIMITS.zoneBytesMax)) ??
    wrongFeatureLevel(featureLevelMax)
  );
}

function wrongBackup({ id, location, takenAtMs, otherClusterIds = [] }: RecordedBackup): string | undefined {
  return (
    wrongText('the id of a backup', id, CLUSTER_LIMITS.backupIdBytesMax) ??
    wrongText('the location of a backup', location, CLUSTER_LIMITS.backupLocationBytesMax) ??
    wrongInteger(
      'the number of other clusters',
      otherClusterIds.length,
      0,
      CLUSTER_LIMITS.backupOtherClustersMax,
    ) ??
    otherClusterIds
      .map((one) => wrongText('a cluster id', one, CLUSTER_LIMITS.backupIdBytesMax))
      .find(Boolean) ??
    wrongInteger('the time of a backup', takenAtMs, 1, Number.MAX_SAFE_INTEGER)
  );
}

function wrongNodeId(nodeId: string): string | undefined {
  const wrong = wrongText('a node id', nodeId, CLUSTER_LIMITS.nodeIdBytesMax);
  if (wrong !== undefined || NODE_ID.test(nodeId)) return wrong;
  return `a node id consists of letters, digits, '.', '_' and '-' and begins with a letter or digit; ${JSON.stringify(nodeId)} does not`;
}

/** An empty address is valid, because a founding node reports its addresses only once it has started. */
function wrongAddress(what: string, address: string): string | undefined {
  if (address === '') return undefined;
  const wrong = wrongText(`a ${what} address`, address, CLUSTER_LIMITS.addressBytesMax);
  if (wrong !== undefined || (splitHostPort(address)?.port ?? 0) > 0) return wrong;
  return `a ${what} address is \`host:port\` with the port that others connect to; ${JSON.stringify(address)} is not`;
}

function wrongText(what: string, text: string, sizeBytesMax: number): string | undefined {
  const sizeBytes = encoder.encode(text).length;
  if (sizeBytes >= 1 && sizeBytes <= sizeBytesMax) return undefined;
  return `${what} has 1 to ${sizeBytesMax} bytes of UTF-8, this one has ${sizeBytes}`;
}

/** @throws INVALID_ARGUMENT */
export function checkReplicationFactor(factor: number): void {
  const wrong = wrongReplicationFactor(factor);
  if (wrong !== undefined) throw new RingfoldError('INVALID_ARGUMENT', wrong);
}

function wrongReplicationFactor(factor: number): string | undefined {
  const max = CLUSTER_LIMITS.replicationFactorMax;
  if (Number.isInteger(factor) && factor >= 1 && factor <= max && factor % 2 === 1) return undefined;
  const isEven = factor > 0 && factor % 2 === 0;
  const reason = isEven ? ': an even number of copies tolerates no more failures than one less' : '';
  return `a replication factor is an odd number from 1 to ${max}, not ${factor}${reason}`;
}

function wrongPartition(partition: number): string | undefined {
  return wrongInteger('the number of a partition', partition, 0, LIMITS.partitionCountMax - 1);
}

function wrongFeatureLevel(level: number): string | undefined {
  return wrongInteger('a feature level', level, 0, FEATURE_LEVEL_MAX);
}

function wrongInteger(what: string, value: number, min: number, max: number): string | undefined {
  if (Number.isInteger(value) && value >= min && value <= max) return undefined;
  return `${what} is an integer from ${min} to ${max}, not ${value}`;
}
