/** Why a node that runs and answers cannot do its share of the work. docs/guides/troubleshooting.md has the remedies. */
export const SICKNESS_CAUSES = [
  'disk_stalled',
  'disk_slow',
  'disk_full',
  'cut_off',
  'other_cluster',
  'old_copy',
  'model_unconfirmed',
  'database_unavailable',
] as const;

export type SicknessCause = (typeof SICKNESS_CAUSES)[number];

export interface Sickness {
  /** One of `SICKNESS_CAUSES`. A node with later software may report others. */
  readonly cause: string;
  /** What is wrong and what to do, such as `its disk has stalled. Check the disk`. It does not name the node. */
  readonly message: string;
}

/** Why the founder of a cluster is not ready. It is no sickness, because the founder must keep its leaderships. */
export const FOUNDING_WAIT =
  'the new cluster waits for its replicas on the other hosts of --join. Check their nodes';
