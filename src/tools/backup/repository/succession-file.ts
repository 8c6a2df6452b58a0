/** The file that declares which cluster has replaced another one in a repository. See ADR 50. */
import { z } from 'zod';
import { RingfoldError } from '../../../core/errors.js';
import { join, readText, writeText } from '../files/files.js';

const SUCCESSION = z.object({
  successorId: z.string(),
  /** The moment of the replaced cluster's newest backup, by its own clock. A later backup ends the succession. */
  backedUpAtMs: z.int(),
});

export type Succession = z.infer<typeof SUCCESSION>;

/** The file is named after the replaced cluster, so a cluster has one successor at most. */
export function successionFile(repository: string, clusterId: string): string {
  return join(repository, `.successor-of-${encodeURIComponent(clusterId)}.json`);
}

/** Returns the replaced cluster's id from a succession file's name, or undefined for any other file. */
export function clusterOfSuccession(name: string): string | undefined {
  return /^\.successor-of-([\w.-]+)\.json$/.exec(name)?.[1];
}

/** Returns undefined if there is none. @throws STORAGE_DAMAGED */
export async function readSuccession(repository: string, clusterId: string): Promise<Succession | undefined> {
  const file = successionFile(repository, clusterId);
  const text = await readText(file);
  if (text === undefined) return undefined;
  try {
    return SUCCESSION.parse(JSON.parse(text));
  } catch {
    const message = `${file} is damaged. Delete it, and back up with --successor-of again`;
    throw new RingfoldError('STORAGE_DAMAGED', message, { details: { backup: file } });
  }
}

export async function writeSuccession(
  repository: string,
  clusterId: string,
  succession: Succession,
): Promise<void> {
  await writeText(successionFile(repository, clusterId), `${JSON.stringify(succession)}\n`);
}
