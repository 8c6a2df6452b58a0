import type { AdminClient } from '../../src/client/admin-types.js';
import { connectAdmin } from '../../src/client/index.js';

/** Reports a cluster that is not upgraded, so that `ringfold backup` writes format 1. */
export function connectFormat1Admin(controlAddress: string): AdminClient {
  const admin = connectAdmin(controlAddress);
  const listMembers = admin.listMembers.bind(admin);
  admin.listMembers = async (options) => ({ ...(await listMembers(options)), featureLevel: 6 });
  return admin;
}
