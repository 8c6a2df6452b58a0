/** The reserved stream of definitions, and the reserved indexes. docs/internals/decisions/0047-segments.md explains them. */
import { z } from 'zod';
import { defineReserved } from '../../core/model/define-aggregate.js';
import { defineBuiltInIndex, reservedIndex } from '../../core/model/define-index.js';
import { segmentEvents } from '../../core/model/segment-events.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';

/** The hidden customer that has the definitions. */
export const DEFINITIONS_ID = `${HIDDEN_ID_PREFIX}segments`;

const initialPath = z.strictObject({ aggregate: z.string(), path: z.array(z.string()) });
const initialPaths = z.array(initialPath);

export type InitialPath = z.output<typeof initialPath>;

export interface StoredDefinition {
  readonly name: string;
  readonly version: number;
  /** The condition, as JSON. */
  readonly condition: string;
  /** The revision and time of the event that has set this condition. */
  readonly revision: number;
  readonly definedAtMs: number;
  /** The revision that created the segment. Earlier memberships under this name belong to a deleted segment. */
  readonly createdRevision: number;
  /** The condition's paths that `initial` had. Earlier releases stored none. */
  readonly initialPaths?: readonly InitialPath[] | undefined;
}

export const segmentDefinitions = defineReserved({
  type: 'segment-definitions',
  stateVersion: 1,
  initial: { segments: [] as readonly StoredDefinition[] },
  events: {
    defined: {
      schema: z.strictObject({
        name: z.string(),
        condition: z.string(),
        initialPaths: initialPaths.optional(),
      }),
      fold: ({ segments }, { data, revision, recordedAtMs: definedAtMs }) => {
        const { version = 0, createdRevision = revision } =
          segments.find(({ name }) => name === data.name) ?? {};
        const others = segments.filter(({ name }) => name !== data.name);
        return {
          segments: [...others, { ...data, version: version + 1, revision, createdRevision, definedAtMs }],
        };
      },
    },
    /** Adds `initialPaths` to a definition that an earlier release has stored. */
    upgraded: {
      schema: z.strictObject({ name: z.string(), initialPaths }),
      fold: ({ segments }, { data }) => ({
        segments: segments.map((one) => (one.name === data.name ? { ...data, ...one } : one)),
      }),
    },
    deleted: {
      schema: z.strictObject({ name: z.string() }),
      fold: ({ segments }, { data }) => ({ segments: segments.filter(({ name }) => name !== data.name) }),
    },
  },
});

export const memberKey = (segment: string) => `in/${segment}`;
export const failureKey = (segment: string) => `failed/${segment}`;

/**
 * The index of memberships. Text keys list each segment's members and failures, and numeric keys are the times of due
 * evaluations.
 */
export const membersIndex = reservedIndex(
  defineBuiltInIndex({
    name: 'members',
    version: 1,
    of: segmentEvents,
    keys: ({ own, failed, dueAtMs }) => [
      ...own.map(memberKey),
      ...failed.map(failureKey),
      dueAtMs || undefined,
    ],
    events: ['entered', 'left', 'backfill-entered', 'backfill-left', 'checked'],
  }),
);
