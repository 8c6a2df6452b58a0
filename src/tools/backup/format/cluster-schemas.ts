/** What a manifest says about the cluster as a whole. Each schema is typed, so that a new field cannot be forgotten. */
import { z } from 'zod';
import type { Account } from '../../../core/access/account.js';
import type { Origin } from '../../../core/cluster/origin.js';
import type { ModelSummary } from '../../../core/model/model-summary.js';

export const count = z.int().min(0);
const names = z.array(z.string()).readonly();

export const MARKS = z.array(z.object({ firstIndex: count, mark: count })).readonly();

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
  }),
  tokens: z.array(z.object({ hash: z.string(), expiresAtMs: count })),
  commonName: z.string(),
});

const views = z.array(z.object({ name: z.string(), version: count }));

export const MODEL: z.ZodType<ModelSummary> = z.array(
  z.object({
    type: z.string(),
    stateVersion: count,
    events: z.array(z.object({ type: z.string(), version: count })),
    indexes: views,
    projections: views,
    stages: z.array(z.object({ name: z.string(), fingerprint: z.string() })),
  }),
);

export const ORIGIN: z.ZodType<Origin> = z.looseObject({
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
