import type { Command } from 'commander';
import type { RecoveryReport } from '../../core/recovery-report.js';
import { printable } from '../../lib/text/printable.js';
import { EXIT } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { renderTable } from '../output/table.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface RecoverCommandOptions {
  dataDir: string;
  acceptLoss?: boolean;
  forceNewCluster?: boolean;
}

export function addRecoverCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('recover')
    .description('Check the data directory of a stopped node, and repair it.')
    .requiredOption('--data-dir <directory>', 'data directory of the node; a node on PostgreSQL has none')
    .option('--accept-loss', 'repair the directory and give up the lost data')
    .option(
      '--force-new-cluster',
      'make a new cluster from this directory; only if all other nodes are lost for good',
    )
    .addHelpText('after', EXAMPLES);
  setAction<RecoverCommandOptions>(command, parts, async (session, options) => {
    const report = await parts.recover({
      dataDirectory: options.dataDir,
      acceptLoss: options.acceptLoss === true,
      forceNewCluster: options.forceNewCluster === true,
      signal: session.stopped,
    });
    await session.out.line(
      session.settings.json ? JSON.stringify(report) : reportText(session, report, options),
    );
    return report.healthy ? EXIT.ok : EXIT.storage;
  });
}

const EXAMPLES = `
Examples:
  $ ringfold recover --data-dir ./data
  $ ringfold recover --data-dir ./data --accept-loss
  $ ringfold recover --data-dir ./data --accept-loss --force-new-cluster

Stop the node first. Without --accept-loss this command changes nothing. Copy
the directory before you add that option.
In a cluster, a node replaces damaged data from the other nodes by itself.
--accept-loss is then refused, unless you add --force-new-cluster.
A node on PostgreSQL has nothing to recover: repair or restore the database,
or run \`ringfold restore\` into a new schema.
See docs/reference/recovery.md.
Exit code 6: the directory is damaged and was not repaired.`;

const SEVERITY_COLOURS = { note: 'dim', warning: 'yellow', damage: 'red' } as const;

function reportText({ colours }: Session, report: RecoveryReport, options: RecoverCommandOptions): string {
  const sections = [conclusion(report, options)];
  if (report.findings.length > 0) {
    const rows = report.findings.map(({ severity, where, what }) => {
      return [colours[SEVERITY_COLOURS[severity]](severity), printable(where), printable(what)];
    });
    sections.push(
      renderTable([{ head: 'severity' }, { head: 'where' }, { head: 'what' }], rows, { colours }),
    );
  }
  const lost = Object.entries(report.lost).filter(([, count]) => count > 0);
  if (lost.length > 0) {
    const rows = lost.map(([kind, count]) => [kind, count.toLocaleString('en-US')]);
    sections.push(renderTable([{ head: 'lost' }, { head: 'count', align: 'right' }], rows, { colours }));
  }
  if (report.partitions.length > 0) sections.push(partitionTable(report, colours));
  if (report.salvageFile !== undefined) {
    sections.push(`The readable part of the damaged data is in ${report.salvageFile}`);
  }
  return sections.join('\n\n');
}

function partitionTable({ partitions }: RecoveryReport, colours: Session['colours']): string {
  const rows = partitions.map(({ partition, state, customers, events }) => {
    return [String(partition), state, customers.toLocaleString('en-US'), events.toLocaleString('en-US')];
  });
  const columns = [
    { head: 'partition', align: 'right' },
    { head: 'state' },
    { head: 'customers', align: 'right' },
    { head: 'events', align: 'right' },
  ] as const;
  return renderTable(columns, rows, { colours });
}

function conclusion(
  { healthy, findings, hasCopiesElsewhere, isNewCluster }: RecoveryReport,
  { dataDir, acceptLoss }: RecoverCommandOptions,
): string {
  const damaged = findings.some((finding) => finding.severity === 'damage');
  if (isNewCluster && healthy)
    return `${dataDir} is now a new cluster of one node.\nStart the node without --join.`;
  if (healthy && !damaged) return `${dataDir} is not damaged.`;
  if (healthy) return `${dataDir} is repaired. Start the node again.`;
  if (acceptLoss) return `${dataDir} is damaged and could not be repaired completely.`;
  if (hasCopiesElsewhere)
    return `${dataDir} is damaged, but other nodes have the data.\nNothing was changed.`;
  if (isNewCluster && !damaged)
    return `${dataDir} is not damaged. Nothing was changed.\nTo make a new cluster from it, add --accept-loss.`;
  return `${dataDir} is damaged. Nothing was changed.\nTo repair it and give up the lost data, add --accept-loss.`;
}
