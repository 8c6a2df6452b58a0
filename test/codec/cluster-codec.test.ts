import { describe, expect, it } from 'vitest';
import {
  decodeClusterCommand,
  decodeClusterRecord,
  encodeClusterCommand,
  encodeClusterRecord,
} from '../../src/codec/cluster-record.js';
import type { ClusterCommand } from '../../src/core/cluster/commands.js';
import { NO_MODEL } from '../../src/core/cluster/recorded-model.js';
import { clusterAfter, FOUND, member, profile, recordOf } from '../support/cluster-records.js';
import { thrownBy } from '../support/thrown-by.js';

const commands: Record<ClusterCommand['kind'], ClusterCommand> = {
  found: FOUND,
  join: { kind: 'join', member: profile('b', { zone: 'east' }) },
  update_member: { kind: 'update_member', member: profile('b') },
  drain: { kind: 'drain', nodeId: 'b' },
  undrain: { kind: 'undrain', nodeId: 'b' },
  mark_dead: { kind: 'mark_dead', nodeId: 'b' },
  mark_alive: { kind: 'mark_alive', nodeId: 'b' },
  remove: { kind: 'remove', nodeId: '' },
  set_replication_factor: { kind: 'set_replication_factor', replicationFactor: 5 },
  raise_feature_level: { kind: 'raise_feature_level', featureLevel: 0 },
  begin_split: { kind: 'begin_split', partition: 3, atHash: 2 ** 31 },
  finish_split: { kind: 'finish_split', child: 0 },
  change_access: { kind: 'change_access', change: { kind: 'turn_off' }, by: 'ops', atMs: 1_800_000_000_000 },
  finish_restore: {
    kind: 'finish_restore',
    model: { ...NO_MODEL, definitions: [{ id: 'index/funds/1', parts: { initial: ['a1'] }, texts: ['b2'] }] },
    restoreId: 'r',
    atMs: 1_800_000_000_000,
    accounts: [],
    origins: [],
  },
  set_session_key: { kind: 'set_session_key', key: 'c0ffee' },
  sign_out: { kind: 'sign_out', id: 'ab', expiresAtMs: 1_800_000_000_001, atMs: 1_800_000_000_000 },
  record_folds: { kind: 'record_folds' },
  declare_model: {
    kind: 'declare_model',
    nodeId: 'b',
    model: {
      guards: ['stage/no-card'],
      codeFingerprint: 0,
      hasPrevious: true,
      definitions: [],
      accepted: ['funds'],
    },
  },
  record_backup: { kind: 'record_backup', backup: { id: 'b', location: '/b', takenAtMs: 1_800_000_000_000 } },
  move_replica: { kind: 'move_replica', partition: 0, fromNodeId: 'a', toNodeId: 'b' },
};

describe("the cluster's commands in bytes", () => {
  it.each(Object.values(commands))('are the same after them: $kind', (command) => {
    expect(decodeClusterCommand(encodeClusterCommand(command))).toEqual(command);
  });

  it('of a kind of later versions stop the reader, who is told which and what to do', () => {
    const kind77 = Uint8Array.of(0xe8 | 2, 0x04, 0);
    const thrown = thrownBy(() => decodeClusterCommand(kind77));
    expect(thrown.code).toBe('INTERNAL');
    expect(thrown.message).toBe(
      "a command of the cluster's log is of a kind (number 77) that this version of Ringfold does not know; " +
        "upgrade this node's software",
    );
    expect(() => decodeClusterCommand(new Uint8Array(0))).toThrow('is of a kind (none)');
  });

  it('are refused when they are cut off', () => {
    const bytes = encodeClusterCommand(FOUND);
    expect(() => decodeClusterCommand(bytes.subarray(0, bytes.length - 1))).toThrow(RangeError);
  });
});

describe("the cluster's record in bytes", () => {
  const record = recordOf(
    [
      member('a', { zone: 'east', joinedAtIndex: 2 ** 40 }),
      member('b', { status: 'draining' }),
      member('c', { status: 'dead' }),
      member('d', { status: 'removed' }),
    ],
    { partitionCount: 7, replicationFactor: 5 },
  );

  it('is the same after them', () => {
    expect(decodeClusterRecord(encodeClusterRecord(record))).toEqual(record);
    const split = clusterAfter(
      FOUND,
      { kind: 'begin_split', partition: 1, atHash: 2 ** 30 + 5 },
      { kind: 'finish_split', child: 4 },
      { kind: 'begin_split', partition: 0, atHash: 7 },
      { kind: 'move_replica', partition: 2, fromNodeId: 'b', toNodeId: 'a' },
    );
    expect(decodeClusterRecord(encodeClusterRecord(split))).toEqual(split);
    const odd = { ...record, members: [], partitions: [{ start: 0, end: 2 ** 32 }] };
    expect(decodeClusterRecord(encodeClusterRecord(odd))).toEqual(odd);
  });

  it('with a status of later versions stops the reader', () => {
    const bytes = encodeClusterRecord(recordOf([member('a', { status: 'removed' })], { partitionCount: 1 }));
    // The status is the one place where a 4 follows the tag of field 2.
    const at = bytes.findIndex((byte, i) => byte === 0x10 && bytes[i + 1] === 4);
    bytes[at + 1] = 9;
    expect(() => decodeClusterRecord(bytes)).toThrow('a member of the cluster has a status (number 9)');
  });
});
