import type { AdminClient } from '../../client/admin-types.js';
import { refuseOldCluster } from '../../client/old-cluster.js';
import type { CallOptions } from '../../client/types.js';
import { busiestOf } from '../../core/busiest-customers.js';
import { shortId } from '../../core/short-id.js';
import { printable } from '../../lib/text/printable.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { type Column, renderTable } from '../output/table.js';
import { askMembers } from './cluster-status.js';

const COLUMNS: readonly Column[] = [
  { head: 'customer' },
  { head: 'partition', align: 'right' },
  { head: 'appends', align: 'right' },
];

/** Runs `partitions --busiest`. Each node lists the customers of the partitions that it leads. */
export async function listBusiestCustomers(
  session: Session,
  admin: AdminClient,
  options: CallOptions,
): Promise<ExitCode> {
  const { settings, out, colours } = session;
  const { members, featureLevel } = await admin.listMembers(options);
  refuseOldCluster(featureLevel);
  const asked = await askMembers(members, ({ nodeId }) =>
    admin.describeNode({ ...options, nodeId, withBusiest: true }),
  );
  const missing = asked.filter(({ error }) => error !== undefined);
  for (const { member, error } of missing) {
    await session.notes.prose(
      printable(`warning: the customers of node ${shortId(member.nodeId)} are missing: ${error!.message}`),
    );
  }
  const customers = busiestOf(asked.flatMap(({ node }) => node?.busiest?.customers ?? []));
  const rows = customers.map(({ customerId, partition, appends }) => [
    printable(customerId),
    String(partition),
    appends.toLocaleString('en-US'),
  ]);
  if (settings.json) for (const customer of customers) await out.line(JSON.stringify(customer));
  else if (rows.length > 0) await out.line(renderTable(COLUMNS, rows, { colours }));
  else if (missing.length === 0) await out.prose('No customer has been unusually busy in the last minutes.');
  return EXIT.ok;
}
