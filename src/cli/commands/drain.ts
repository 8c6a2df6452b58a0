import type { Command } from 'commander';
import type { AdminClient, MemberView } from '../../client/admin-types.js';
import { counted, printable } from '../../lib/text/printable.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { addControlOption, type ControlOptions, withAdmin } from '../control-session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { findMember } from '../status/find-member.js';

const NODE = 'node id, a prefix of the id, or an address of the node';

/** Adds `drain` and `undrain`. */
export function addDrainCommands(program: Command, parts: ProgramParts): void {
  const drain = program
    .command('drain')
    .description('Move all data off a node, then remove it from the cluster.')
    .argument('<node>', NODE);
  addControlOption(drain).addHelpText('after', DRAIN_EXAMPLES);
  setAction<ControlOptions, [string]>(drain, parts, (session, options, node) =>
    changeMember(session, parts, options, node, {
      change: (admin, { nodeId }) => admin.drain(nodeId, session.callOptions),
      status: 'draining',
      text: ({ replicas }) =>
        `is draining. Its ${counted(replicas, 'replica')} move to other nodes, then it is removed and stops.\n` +
        'To watch, run `ringfold status --watch`. To cancel, run `ringfold undrain`.',
    }),
  );

  const undrain = program
    .command('undrain')
    .description('Cancel `drain` and keep the node in the cluster.')
    .argument('<node>', NODE);
  addControlOption(undrain).addHelpText('after', UNDRAIN_EXAMPLES);
  setAction<ControlOptions, [string]>(undrain, parts, (session, options, node) =>
    changeMember(session, parts, options, node, {
      change: (admin, { nodeId }) => admin.undrain(nodeId, session.callOptions),
      status: 'active',
      text: () => 'stays in the cluster.',
    }),
  );
}

const DRAIN_EXAMPLES = `
Examples:
  $ ringfold drain 3f2a91c0
  $ ringfold drain 10.0.0.7:7400 --control 10.0.0.5:7401

The command returns at once, and the node moves its data in the background. Its
process exits when the cluster has removed it.
See docs/guides/replace-a-node.md.`;

const UNDRAIN_EXAMPLES = `
Examples:
  $ ringfold undrain 3f2a91c0`;

interface MemberChange {
  change(admin: AdminClient, member: MemberView): Promise<void>;
  /** The member's status after the change. */
  status: MemberView['status'];
  /** The message that follows the member's name. */
  text(member: MemberView): string;
}

async function changeMember(
  session: Session,
  parts: ProgramParts,
  options: ControlOptions,
  node: string,
  { change, status, text }: MemberChange,
): Promise<ExitCode> {
  const member = await withAdmin(session, parts, options, async (admin) => {
    const { members } = await admin.listMembers(session.callOptions);
    const found = findMember(members, node);
    await change(admin, found);
    return found;
  });
  const { nodeId, addresses } = member;
  const { settings, out } = session;
  if (settings.json) await out.line(JSON.stringify({ nodeId, address: addresses.client, status }));
  else await out.prose(`${printable(nodeId)} (${printable(addresses.client)}) ${text(member)}`);
  return EXIT.ok;
}
