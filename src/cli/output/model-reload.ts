import { changeText } from '../../core/model/model-change-text.js';
import { isBackward, type ModelChange } from '../../core/model/model-changes.js';
import { printable, printableLines } from '../../lib/text/printable.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ModelReload, RunningNode } from '../program-dependencies.js';
import { nodeJson } from './node-banner.js';

/** Prints what `start --watch` has done about a changed file. */
export async function printReload(session: Session, reload: ModelReload, node: RunningNode): Promise<void> {
  const { out, settings } = session;
  if ('failure' in reload)
    return await warn(session, `the node keeps its old model: ${reload.failure.message}`);
  const { changes, staleFiles } = reload;
  await out.line(settings.json ? nodeJson(node) : 'Restarted with the new model.');
  for (const change of changes.filter(isLoss)) await warn(session, changeText(change));
  for (const path of staleFiles)
    await warn(session, `${path} was not loaded again. To use its change, stop the node and start it again`);
}

function isLoss(change: ModelChange): boolean {
  return isBackward(change) || change.kind === 'masks-removed' || change.kind === 'view-removed';
}

async function warn({ notes, settings, colours }: Session, warning: string): Promise<void> {
  await notes.release();
  if (settings.json) await notes.line(printable(JSON.stringify({ warning })));
  else await notes.prose(`${colours.red('warning:')} ${printableLines(warning)}`);
}
