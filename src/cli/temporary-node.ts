import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig } from '../config.js';
import { ALL } from '../core/access/account.js';
import type { TemporaryNode } from '../tools/backup/verify/verify-restore.js';
import { fileError } from '../tools/input/text-file.js';
import type { ProgramParts } from './program-dependencies.js';

/**
 * Runs `work` with a node in this process. Its data is in the temporary directory, and is always deleted afterwards.
 */
export async function withTemporaryNode(
  { startNode, connect, connectAdmin }: ProgramParts,
  partitionCount: number,
  work: (node: TemporaryNode) => Promise<void>,
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'ringfold-verify-')).catch((thrown) => {
    throw fileError(tmpdir(), thrown);
  });
  const cleanUps: (() => Promise<void>)[] = [() => rm(directory, { recursive: true, force: true })];
  const closedLater = <Connection extends { close(): Promise<void> }>(connection: Connection) => {
    cleanUps.unshift(() => connection.close());
    return connection;
  };
  try {
    const flags = {
      dataDir: join(directory, 'data'),
      partitions: String(partitionCount),
      splitSizeBytes: '0',
      listen: '127.0.0.1:0',
      httpListen: 'off',
      controlHttpListen: 'off',
      logLevel: 'silent',
    };
    const node = await startNode(loadConfig({ flags, environment: {} }));
    cleanUps.unshift(() => node.stop());
    // Turn access control on, because other users of this machine can reach the ports.
    const { access } = closedLater(await connectAdmin({ address: node.controlAddress }));
    const all = [ALL];
    const { token } = await access.grant('verify', {
      operate: true,
      read: all,
      append: all,
      remove: all,
      values: all,
    });
    const client = closedLater(await connect({ address: node.address, token, discover: false }));
    const admin = closedLater(await connectAdmin({ address: node.controlAddress, token }));
    await work({ client, admin, directory });
  } finally {
    for (const cleanUp of cleanUps) await cleanUp().catch(() => undefined);
  }
}
