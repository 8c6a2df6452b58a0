import { counted } from '../../lib/text/printable.js';
import type { Workspace } from './update-context.js';

const REPORT_EVERY_ROWS = 1000;

/** Replaces `segment_members`. Time alone changes membership, so the list is read again instead of followed. */
export async function loadSegments(work: Workspace): Promise<void> {
  const { client, report, warn } = work.source;
  await work.run('delete from segment_members');
  let count = 0;
  await work.append('segment_members', async (members) => {
    for (const { name, status, problem } of await client.segments.list(work.lookupOptions)) {
      if (problem !== undefined) warn(`The segment ${name} lacks members: ${problem}`);
      if (status === 'failed') continue;
      if (status === 'building') report(`waiting for the segment ${name}`);
      for await (const { personId } of client.segments.members(name, work.lookupOptions)) {
        members.appendVarchar(name);
        members.appendVarchar(personId);
        members.endRow();
        if (++count % REPORT_EVERY_ROWS === 0) report(counted(count, 'member'));
      }
    }
  });
}
