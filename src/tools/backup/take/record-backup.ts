import type { AdminClient } from '../../../client/admin-types.js';
import { RingfoldError } from '../../../core/errors.js';
import { printable } from '../../../lib/printable.js';
import { shorten } from '../../../lib/shorten.js';
import type { Session } from '../../terminal/session.js';
import { absolute } from '../files/files.js';
import { type Backup, HISTORY_FORMAT } from '../format/manifest.js';

/** A character has at most four bytes, so this fits `backupLocationBytesMax`. */
const LOCATION_LENGTH_MAX = 1000;

/** Has the cluster remember a backup that is durable. If it cannot, the backup is good all the same: that is a warning. */
export async function recordBackup(
  session: Session,
  admin: AdminClient,
  { directory, manifest }: Backup,
): Promise<void> {
  // The cluster is below the feature level that remembers backups.
  if (manifest.format === HISTORY_FORMAT) return;
  const backup = {
    id: manifest.id,
    location: directory === '-' ? 'stdout' : shorten(absolute(directory), LOCATION_LENGTH_MAX),
    takenAtMs: Math.min(...manifest.parts.map(({ takenAt }) => Date.parse(takenAt))),
  };
  try {
    await admin.recordBackup({ ...session.callOptions, clusterId: manifest.clusterId, backup });
  } catch (thrown) {
    await session.notes.prose(
      'warning: the backup is complete, but the cluster could not record it, so `ringfold status` may not ' +
        `show it: ${printable(RingfoldError.from(thrown).message)}`,
    );
  }
}
