import type { Command } from 'commander';
import type { AdminClient, MemberList, MemberView } from '../../client/admin-types.js';
import { counted } from '../../lib/text/printable.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { confirm } from '../confirm.js';
import { addControlOption, type ControlOptions, withAdmin } from '../control-session.js';
import { drainConfirmation, memberName } from '../drain-confirmation.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { findMember } from '../status/find-member.js';

const NODE = 'node id, a prefix of the id, or an address of the node';

interface DrainOptions extends ControlOptions {
  yes?: boolean;
}

/** Adds `drain` and `undrain`. */
export function addDrainCommands(program: Command, parts: ProgramParts): void {
  const drain = program
    .command('drain')
    .description('Move all data off a node, then remove it from the cluster.')
    .argument('<node>', NODE);
  addControlOption(drain)
    .option('-y, --yes', 'do not ask for confirmation at a terminal')
    .addHelpText('after', DRAIN_EXAMPLES);
  setAction<DrainOptions, [string]>(drain, parts, (session, options, node) =>
    changeMember(session, parts, options, node, {
      change: (admin, member, cluster) => drainMember(session, options, admin, member, cluster),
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
  change(admin: AdminClient, member: MemberView, cluster: MemberList): Promise<void>;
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
    const cluster = await admin.listMembers(session.callOptions);
    const found = findMember(cluster.members, node);
    await change(admin, found, cluster);
    return found;
  });
  const { nodeId, addresses } = member;
  const { settings, out } = session;
  if (settings.json) await out.line(JSON.stringify({ nodeId, address: addresses.client, status }));
  else await out.prose(`${memberName(member)} ${text(member)}`);
  return EXIT.ok;
}

async function drainMember(
  session: Session,
  { yes }: DrainOptions,
  admin: AdminClient,
  member: MemberView,
  cluster: MemberList,
): Promise<void> {
  const { terminal, settings, notes, callOptions } = session;
  const { warning, question } = await drainConfirmation(member, cluster, admin, callOptions);
  // A script may inherit a terminal as its input, and must not wait at a question that nobody sees.
  const isInteractive = terminal.stdin.isTTY && terminal.stderr.isTTY && !settings.json;
  // On PostgreSQL the call is refused, so there is nothing to confirm.
  const mustAsk = !yes && isInteractive && (await admin.describeNode(callOptions)).database === undefined;
  if (mustAsk) {
    if (warning !== undefined) await notes.prose(warning);
    await confirm(session, { question, action: 'drain', declined: 'no node was drained' });
  }
  await admin.drain(member.nodeId, callOptions);
  if (!mustAsk && warning !== undefined) await notes.prose(warning);
}
