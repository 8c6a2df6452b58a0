/**
 * A backup is one part for each partition, and a manifest. A part is a sequence of checksummed records (`records.ts`),
 * in the order of customer hashes.
 *
 * The manifest is written last, so a backup without one is incomplete. Its parts cover the whole hash space. An
 * incremental backup names its base, and the backups from a full one up to it are its chain. All released formats must
 * stay readable.
 */

import { crc32 } from 'node:zlib';
import { z } from 'zod';
import type { Account } from '../../../core/access/account.js';
import { PEOPLE_KINDS } from '../../../core/access/account.js';
import { RECORDED_MODEL } from '../../../core/cluster/recorded-model.js';
import type { Origin } from '../../../core/cluster/restore-origins.js';
import { RingfoldError } from '../../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import type { ModelSummary } from '../../../core/model/model-summary.js';
import { damaged } from './records.js';

/** Format 1 holds customers' histories, and format 2 the rows of the store. */
export const HISTORY_FORMAT = 1;
export const ROW_FORMAT = 2;
export const MANIFEST_FILE = 'manifest.json';

const time = z.iso.datetime();
const count = z.int().min(0);
const names = z.array(z.string()).readonly();

const MARKS = z.array(z.object({ firstIndex: count, mark: count })).readonly();

// The schemas of accounts, model and origins are typed, so that a new field cannot be forgotten.
export const ACCOUNT: z.ZodType<Account> = z.object({
  name: z.string(),
  rights: z.object({
    read: names,
    append: names,
    remove: names,
    indexes: names,
    projections: names,
    values: names,
    consumers: names,
    operate: z.boolean(),
    masked: z.boolean(),
    // The following rights have defaults, because backups of earlier releases lack them.
    writeValues: names.default([]),
    links: z.boolean().default(false),
    segments: z.boolean().default(false),
  }),
  tokens: z.array(z.object({ hash: z.string(), expiresAtMs: count })),
  commonName: z.string(),
  people: z.array(z.object({ kind: z.enum(PEOPLE_KINDS), name: z.string(), grantedAtMs: count })).optional(),
});

const views = z.array(z.object({ name: z.string(), version: count }));

const MODEL: z.ZodType<ModelSummary> = z.array(
  z.object({
    type: z.string(),
    stateVersion: count,
    events: z.array(z.object({ type: z.string(), version: count })),
    indexes: views,
    projections: views,
    stages: z.array(z.object({ name: z.string(), fingerprint: z.string() })),
  }),
);

const ORIGIN: z.ZodType<Origin> = z.looseObject({
  clusterId: z.string(),
  foundedPartitionCount: count,
  indexBase: count,
  takenAtMs: z.int(),
  restoredAtMs: z.int(),
  untilMs: z.int().optional(),
  parts: z.array(
    z.object({
      partition: count,
      start: count,
      end: count,
      index: count,
      restoredAtIndex: count,
      marks: MARKS,
    }),
  ),
});

/** The snapshot of one partition. */
const PART = z.object({
  /** The partition's number at the time of the backup. Only the range identifies its customers. */
  partition: count,
  /** Half-open range of customer hashes. */
  start: count,
  end: count,
  /** The moment of the snapshot, as a log position and as a time. */
  index: count,
  mark: count,
  takenAt: time,
  file: z.string().regex(/^[\w.-]+$/),
  sizeBytes: count,
  events: count,
  values: count,
  removals: count,
  /** The part has only the changes after this index of the earlier backup. */
  sinceIndex: count.optional(),
  /** Format 2: digests of all rows that were live at the moment, even in an incremental part. */
  digests: z.record(z.string(), z.object({ rows: count, checksum: count })).optional(),
  /** Format 2: where the records of views and consumers begin in the file. */
  keepersOffset: count.optional(),
  /** Format 2: as in `PartSummary`, but only the recent marks. */
  marks: MARKS.optional(),
  restoredAtIndex: count.optional(),
  indexBase: count.optional(),
  versionsUntil: count.optional(),
  firstEventAt: time.optional(),
});

const MANIFEST = z.object({
  format: z.literal([HISTORY_FORMAT, ROW_FORMAT]),
  id: z.string(),
  clusterId: z.string(),
  startedAt: time,
  finishedAt: time,
  /** The backup that this one continues. */
  since: z
    .object({
      id: z.string(),
      directory: z.string(),
      /** The command checked that no scrub had erased rows from the chain that this backup needs. */
      isChecked: z.boolean().optional(),
    })
    .optional(),
  /** Format 2: as in `BackupMoment`. Accounts have the hashes of their tokens. */
  foundedPartitionCount: count.optional(),
  model: MODEL.optional(),
  accounts: z.array(ACCOUNT).readonly().optional(),
  origins: z.array(ORIGIN).readonly().optional(),
  recoveredFromIds: z.array(z.string()).readonly().optional(),
  recordedModel: RECORDED_MODEL.optional(),
  /** In the order of their ranges, which cover all hashes. */
  parts: z.array(PART).min(1),
});

export type BackupPart = z.infer<typeof PART>;
export type Manifest = z.infer<typeof MANIFEST>;

/** A complete backup. */
export interface Backup {
  readonly directory: string;
  readonly manifest: Manifest;
}

export function manifestText(manifest: Manifest): string {
  const text = JSON.stringify(manifest, undefined, 2);
  return `${text.slice(0, -2)},\n  "checksum": "${checksumOf(manifest)}"\n}\n`;
}

/**
 * @param name for messages
 * @throws STORAGE_DAMAGED, or INVALID_ARGUMENT if a later version wrote it
 */
export function parseManifest(text: string, name: string): Manifest {
  let value: { format?: unknown; checksum?: unknown } | null;
  try {
    value = JSON.parse(text);
  } catch {
    throw damaged(name);
  }
  const { checksum, ...manifest } = value ?? {};
  if (typeof manifest.format === 'number' && manifest.format > ROW_FORMAT) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${name} is of format ${manifest.format}, and this version of Ringfold knows formats up to ${ROW_FORMAT}: ` +
        'use the version that made the backup',
    );
  }
  const parsed = MANIFEST.safeParse(manifest);
  if (
    !parsed.success ||
    checksum !== checksumOf(manifest) ||
    !coversAll(parsed.data.parts) ||
    lacksFields(parsed.data)
  )
    throw damaged(name);
  return parsed.data;
}

function checksumOf(manifest: object): string {
  return crc32(JSON.stringify(manifest)).toString(16).padStart(8, '0');
}

/**
 * Whether a manifest of format 2 lacks a required field. Without its accounts, for example, it would restore a cluster
 * without access control.
 */
function lacksFields({ format, foundedPartitionCount, model, accounts, origins, parts }: Manifest): boolean {
  if (format !== ROW_FORMAT) return false;
  const ofParts = parts.flatMap((part) => [
    part.digests,
    part.keepersOffset,
    part.marks,
    part.restoredAtIndex,
    part.indexBase,
    part.versionsUntil,
  ]);
  return [foundedPartitionCount, model, accounts, origins, ...ofParts].includes(undefined);
}

function coversAll(parts: readonly BackupPart[]): boolean {
  const ends = parts.map(({ end }) => end);
  return parts.every(({ start }, at) => start === (ends[at - 1] ?? 0)) && ends.at(-1) === HASH_SPACE_SIZE;
}

/** Whether a name belongs to a part's file or its draft. */
export function isPartFile(name: string): boolean {
  return /^range-[0-9a-f]{8}(\.\d+)?\.backup(\.\d+\.draft)?$/.test(name);
}

export function partFile(start: number): string {
  return `range-${start.toString(16).padStart(8, '0')}.backup`;
}

/**
 * Returns the file name under which a scrub rewrites a part. The name is new, so a reader that still has the old
 * manifest never opens the rewritten file by mistake.
 */
export function nextPartFile({ start, file }: BackupPart): string {
  const generation = Number(/\.(\d+)\.backup$/.exec(file)?.[1] ?? 0) + 1;
  return partFile(start).replace('.', `.${generation}.`);
}

/** Whether a scrub has rewritten the backup. Only a scrub changes the file name of a part. */
export function isScrubbed({ manifest }: Backup): boolean {
  return manifest.parts.some(({ start, file }) => file !== partFile(start));
}

/** The last backup of a chain that has nothing from after this time. */
export function lastBackupUntil(
  chain: readonly Backup[],
  untilMs = Number.POSITIVE_INFINITY,
): Backup | undefined {
  return chain.findLast(({ manifest }) =>
    manifest.parts.every(({ takenAt }) => Date.parse(takenAt) <= untilMs),
  );
}
