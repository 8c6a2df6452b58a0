import type { Command } from 'commander';
import type { AdminClient, UpgradeView } from '../../client/admin-types.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../core/feature-levels.js';
import { shortId } from '../../core/short-id.js';
import { viewsText } from '../../core/view-builds.js';
import { sizeText } from '../../lib/numbers/byte-size.js';
import { counted, printable } from '../../lib/text/printable.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { addControlOption, type ControlOptions, withAdmin } from '../control-session.js';
import { type Column, renderTable } from '../output/table.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { buildsOf } from '../status/build-findings.js';
import { askStatus } from './status.js';

interface UpgradeCommandOptions extends ControlOptions {
  check?: boolean;
}

export function addUpgradeCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('upgrade')
    .description('Turn on the features of a new version, once all nodes run it.');
  addControlOption(command)
    .option('--check', 'only say whether the nodes are ready, and what would move')
    .addHelpText('after', EXAMPLES);
  setAction<UpgradeCommandOptions>(command, parts, (session, options) =>
    withAdmin(session, parts, options, (admin) => upgrade(session, parts, options, admin)),
  );
}

const EXAMPLES = `
Examples:
  $ ringfold upgrade --check
  $ ringfold upgrade --control 10.0.0.5:7401
  $ ringfold upgrade --check --json | jq -r '.inTheWay[].address'

First install the new version on every node, as docs/guides/upgrade.md says.
After this command you cannot downgrade.

Exit code 7: some nodes still need the new version, or --check finds that one
lacks disk space.`;

async function upgrade(
  session: Session,
  parts: ProgramParts,
  { check = false }: UpgradeCommandOptions,
  admin: AdminClient,
): Promise<ExitCode> {
  const view = await admin.upgrade({ ...session.callOptions, checkOnly: check });
  const text = sharesText(session, view) + upgradeText(session, view, check);
  await session.out.line(session.settings.json ? upgradeJson(view) : text);
  if (view.inTheWay.length > 0 || lacksRoom(view)) return EXIT.degraded;
  // A node compares the others with its own version, so an outdated one finds nothing to do.
  if (view.featureLevelMax < FEATURE_LEVEL) {
    await session.notes.prose(
      `The node at --control does not know feature level ${FEATURE_LEVEL}. ` +
        (view.featureLevel < PREVIOUS_LEVEL
          ? "To upgrade, make a backup with the cluster's version of this command, stop all nodes, and start them with this version."
          : 'To reach that level, install this version on every node and run the command again.'),
    );
    return EXIT.degraded;
  }
  if (!check && !session.settings.json) await noteBuilds(session, parts, admin);
  return EXIT.ok;
}

async function noteBuilds(session: Session, parts: ProgramParts, admin: AdminClient): Promise<void> {
  // The upgrade has succeeded, whether or not the nodes answer this.
  const builds = await askStatus(session, parts, admin).then(buildsOf, () => []);
  const running = builds.filter(({ state }) => state === 'building');
  if (running.length === 0) return;
  const names = printable(viewsText(running).text);
  await session.out.prose(`The cluster now builds ${names}. \`ringfold status\` shows how far it is.`);
}

function lacksRoom({ shares = [] }: UpgradeView): boolean {
  return shares.some(({ lackingBytes }) => lackingBytes > 0);
}

function upgradeJson({ featureLevel, featureLevelMax, inTheWay, shares }: UpgradeView): string {
  const nodes = inTheWay.map((member) => {
    return {
      nodeId: member.nodeId,
      address: member.addresses.client,
      featureLevelMax: member.featureLevelMax,
    };
  });
  return JSON.stringify({ featureLevel, featureLevelMax, inTheWay: nodes, shares });
}

const COLUMNS: readonly Column[] = [
  { head: 'node' },
  { head: 'clients' },
  { head: 'feature level', align: 'right' },
];

const SHARE_COLUMNS: readonly Column[] = [
  { head: 'node' },
  { head: 'clients' },
  ...['partitions', 'size', 'to copy', 'lacks'].map((head): Column => ({ head, align: 'right' })),
];

function sharesText({ colours }: Session, { shares }: UpgradeView): string {
  if (shares === undefined) return '';
  const rows = shares.map(({ nodeId, address, partitions, sizeBytes, addedBytes, lackingBytes }) => [
    printable(shortId(nodeId)),
    printable(address),
    String(partitions),
    ...[sizeBytes, addedBytes, lackingBytes].map((bytes) => (bytes === 0 ? '-' : sizeText(bytes))),
  ]);
  const table = renderTable(SHARE_COLUMNS, rows, { colours });
  return `The upgrade moves replicas. The nodes get these shares:\n\n${table}\n\n`;
}

function upgradeText({ colours }: Session, view: UpgradeView, isCheck: boolean): string {
  const { featureLevel, featureLevelMax, inTheWay } = view;
  if (inTheWay.length > 0) {
    const rows = inTheWay.map(({ nodeId, addresses, featureLevelMax: known }) => [
      printable(shortId(nodeId)),
      printable(addresses.client),
      String(known),
    ]);
    const nodes = inTheWay.length === 1 ? '1 node runs' : `${counted(inTheWay.length, 'node')} run`;
    return (
      `${nodes} an older version of Ringfold, without feature level ${featureLevelMax}:\n\n` +
      `${renderTable(COLUMNS, rows, { colours })}\n\n` +
      'Install the new version there, one node after the other. Then run this command\nagain.'
    );
  }
  if (lacksRoom(view))
    return 'Make room on the nodes that lack it, or add nodes. Then run this command again.';
  if (isCheck && featureLevel < featureLevelMax) {
    return (
      `All nodes are ready for feature level ${featureLevelMax}; the cluster uses ${featureLevel}.\n` +
      'To change it, run `ringfold upgrade`. You cannot go back to the older version\nafterwards.'
    );
  }
  return `The cluster uses feature level ${featureLevel}. Older versions cannot open its data.`;
}
