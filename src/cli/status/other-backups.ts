import { successionAdvice } from '../../core/backup-admin.js';
import { parentOf } from '../../tools/backup/files/locations.js';
import type { ClusterStatus } from './cluster-status.js';

/** Returns a warning for each cluster whose backups the last backup found beside it, and had to leave alone. */
export function otherBackups({ lastBackup }: ClusterStatus) {
  if (lastBackup?.otherClusterIds === undefined) return [];
  const repository = parentOf(lastBackup.location);
  return lastBackup.otherClusterIds.map((clusterId) => {
    const message =
      `${repository} also has backups of cluster ${clusterId}. Customers that you remove here stay in them, and ` +
      `--keep does not delete them. ${successionAdvice(repository, clusterId)}`;
    return { severity: 'warning', kind: 'backups_left', message } as const;
  });
}
