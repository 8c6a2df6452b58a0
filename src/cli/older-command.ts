/** A command applies its own release's rules to what it writes, so an older one can undo what the cluster has got right. */
import type { Command } from 'commander';
import type { Client } from '../client/types.js';
import { FEATURE_LEVEL } from '../core/feature-levels.js';
import type { Session } from '../tools/terminal/session.js';

const ASKING_MS_MAX = 2000;

/** The commands that write through the client port. */
const WRITERS = new Set([
  'append',
  'report',
  'import',
  'generate',
  'identify',
  'link',
  'unlink',
  'identifiers release',
  'identifiers block',
  'identifiers unblock',
  'segments define',
  'segments delete',
  'consumers retry',
  'consumers skip',
  'consumers narrow',
  'consumers forget',
  'remove',
  'redact',
  'restore',
]);

export function writesData(command: Command): boolean {
  const name = command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name();
  const options = command.opts();
  if (name === 'values') return options.set !== undefined || options.delete === true;
  return WRITERS.has(name) && options.dryRun !== true;
}

/** Warns if the cluster uses a feature level that this software does not know. */
export async function warnIfOlder(
  client: Client,
  { notes, callOptions }: Pick<Session, 'notes' | 'callOptions'>,
): Promise<void> {
  // The command's own calls report a failure, with better advice.
  const level = await client.featureLevel({ deadlineMs: ASKING_MS_MAX, ...callOptions }).catch(() => 0);
  if (level <= FEATURE_LEVEL) return;
  await notes.prose(
    `warning: this command is older than the cluster: it knows feature level ${FEATURE_LEVEL}, and the cluster uses ${level}. ` +
      "It may store data by outdated rules. Install the cluster's version of Ringfold here, and repeat any import with it.",
  );
}
