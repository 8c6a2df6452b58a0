/** The steps of a restore and their answers ↔ bytes: proto/ringfold/internal/restore.proto. */

import { PARTITION_ACTIONS, type RestoreAnswer, type RestoreStep } from '../core/backup-restore.js';
import type { FinishedRestore } from '../core/cluster/cluster-record.js';
import { RingfoldError } from '../core/errors.js';
import { LIMITS } from './../core/limits.js';
import { NO_BYTES } from '../lib/binary/bytes.js';
import { ringfold } from './generated/messages.js';
import { coding } from './method.js';
import { decodeOrigin, encodeOrigin } from './origin.js';
import { jsonText } from './plain.js';
import { declarationJson, recordedModelJson } from './recorded-model.js';
import { accountsFromWire, accountsToWire } from './wire/access.js';
import { modelSummaryFromWire, modelSummaryToWire } from './wire/model-summary.js';

const messages = ringfold.internal;
const BUILDS = jsonText<RestoreAnswer['builds']>();

export function encodeRestoreStep(step: RestoreStep): Uint8Array {
  const hash = 'hash' in step ? step.hash : undefined;
  return messages.RestoreStep.encode({ restoreId: step.restoreId, hash, ...kindToMessage(step) }).finish();
}

function kindToMessage(step: RestoreStep): ringfold.internal.IRestoreStep {
  switch (step.kind) {
    case 'check':
      return { check: { cutVersions: [...step.cutVersions] } };
    case 'begin':
      return { begin: step };
    case 'rows':
      return { rows: step };
    case 'keepers':
      return { keepers: step.content };
    case 'finish':
      return {
        finish: {
          ...accountsToWire(step.accounts),
          origins: step.origins.map(encodeOrigin),
          model: recordedModelJson.toWire(step.model),
        },
      };
    case 'begin_partition':
      return { beginPartition: step };
    default:
      return { partition: { action: PARTITION_ACTIONS.indexOf(step.kind) } };
  }
}

/** @throws INVALID_ARGUMENT for a step that this version does not know, RangeError for invalid bytes */
export function decodeRestoreStep(bytes: Uint8Array): RestoreStep {
  const { restoreId, hash, check, begin, rows, keepers, finish, partition, beginPartition } =
    messages.RestoreStep.decode(bytes);
  if (check != null) {
    const cutVersions = (check.cutVersions ?? []).map(({ aggregateType, stateVersion }) => ({
      aggregateType: aggregateType ?? '',
      stateVersion: stateVersion ?? 0,
    }));
    return { kind: 'check', restoreId, cutVersions };
  }
  if (begin != null) return { kind: 'begin', restoreId, ...basesOf(begin) };
  if (rows != null) {
    const sourceIndexBase = rows.sourceIndexBase ?? 0;
    return { kind: 'rows', restoreId, hash, rows: rows.rows ?? NO_BYTES, sourceIndexBase };
  }
  if (keepers != null) return { kind: 'keepers', restoreId, hash, content: keepers };
  if (finish != null) {
    const origins = (finish.origins ?? []).map(decodeOrigin);
    const model = recordedModelJson.fromWire(finish.model);
    return {
      kind: 'finish',
      restoreId,
      accounts: accountsFromWire(finish),
      origins,
      ...(model && { model }),
    };
  }
  if (beginPartition != null) return { kind: 'begin_partition', restoreId, hash, ...basesOf(beginPartition) };
  const kind = partition == null ? undefined : PARTITION_ACTIONS[partition.action ?? 0];
  if (kind !== undefined) return { kind, restoreId, hash };
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    'this node does not know this step of a restore: use the `ringfold` command of its version',
  );
}

function basesOf({ indexBase, versionsUntil }: ringfold.internal.RestoreStep.IBegin) {
  return { indexBase: indexBase ?? 0, versionsUntil: versionsUntil ?? 0 };
}

export function encodeRestoreAnswer({
  partitions,
  model,
  views,
  finished,
  builds,
  declaration,
}: RestoreAnswer): Uint8Array {
  const message = { partitions: [...partitions], model: modelSummaryToWire(model), views, finished };
  return messages.RestoreAnswer.encode({
    ...message,
    builds: BUILDS.toWire(builds),
    declaration: declarationJson.toWire(declaration),
  }).finish();
}

export function decodeRestoreAnswer(bytes: Uint8Array): RestoreAnswer {
  const { partitions, model, views, finished, builds, declaration } = messages.RestoreAnswer.decode(bytes);
  return {
    partitions: partitions.map(({ start, end, restoredAtIndex }) => ({
      start: start ?? 0,
      end: end ?? 0,
      restoredAtIndex: restoredAtIndex ?? 0,
    })),
    model: modelSummaryFromWire(model as ringfold.v1.AggregateModel[]),
    views,
    finished: finished == null ? undefined : finishedRestoreFromMessage(finished),
    ...(declaration !== '' && { declaration: declarationJson.fromWire(declaration) }),
    ...(builds !== '' && { builds: BUILDS.fromWire(builds) }),
  };
}

export function finishedRestoreFromMessage(message: ringfold.internal.IFinishedRestore): FinishedRestore {
  const { restoreId, atMs, hasTakenAccounts, addedAccounts } = message;
  return {
    restoreId: restoreId ?? '',
    atMs: atMs ?? 0,
    hasTakenAccounts: hasTakenAccounts ?? false,
    ...(addedAccounts?.length && { addedAccounts }),
  };
}

export const restoreBackupCodec = {
  request: coding(
    ringfold.v1.RestoreBackupRequest,
    (step: RestoreStep) => ({ step: encodeRestoreStep(step) }),
    ({ step }) => decodeRestoreStep(step),
  ),
  response: coding(
    ringfold.v1.RestoreBackupResponse,
    (answer: RestoreAnswer) => ({ answer: encodeRestoreAnswer(answer) }),
    ({ answer }) => decodeRestoreAnswer(answer),
  ),
  requestBytesMax: LIMITS.restoreBytesMax,
};
