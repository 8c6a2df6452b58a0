import type { AdminClient } from '../../client/admin-types.js';
import type { CallOptions } from '../../client/types.js';
import { type Digests, sumDigests } from '../../partition/backup/row-digest.js';
import { ClusterMoment } from './cluster-moment.js';

/** Returns the digests that a backup of the cluster would have now. It also works while a restore has closed the cluster. */
export async function digestsOfCluster(
  admin: Pick<AdminClient, 'listPartitions' | 'backups'>,
  callOptions: CallOptions = {},
): Promise<Digests> {
  const { clusterId } = await admin.listPartitions(callOptions);
  const moment = await ClusterMoment.open(
    admin.backups,
    { clusterId, fromHash: 0, digestsOnly: true },
    callOptions,
  );
  try {
    const digests: Digests[] = [];
    for (const part of moment.description.parts)
      digests.push((await moment.read(part, undefined, async () => undefined)).digests);
    return sumDigests(digests);
  } finally {
    await moment.close();
  }
}
