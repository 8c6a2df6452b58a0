import { deletedText, remainingJson, remainingText } from '../../core/shop/deletion-details.js';
import { VENDORS, type VendorName } from '../../core/shop/vendors.js';
import {
  type DeletionRequest,
  secretVariableOf,
  WEBHOOKS_PATH,
  type WriteKey,
} from '../../core/shop/write-keys.js';
import { printable } from '../../lib/text/printable.js';
import type { Session } from '../../tools/terminal/session.js';
import { renderTable } from './table.js';

/** Returns the fields that only a webhook key has in JSON. */
export function webhookFields({ name, webhook, sites, deliveries }: WriteKey) {
  return (
    webhook && {
      webhook,
      sites,
      path: WEBHOOKS_PATH + name,
      secretVariable: secretVariableOf(name),
      topics: VENDORS[webhook.vendor as VendorName].webhooks.topics,
      deliveries: deliveries && {
        lastAt: deliveries.lastAtMs === 0 ? null : new Date(deliveries.lastAtMs),
        counts: deliveries.counts,
      },
    }
  );
}

/** Only the path goes to stdout. */
export async function printNewWebhookKey({ out, notes }: Session, key: WriteKey): Promise<void> {
  const { path, secretVariable, topics, webhook } = webhookFields(key)!;
  await out.line(path);
  await notes.prose(
    `Send these topics${webhook.mapping ? ' and those of your mapping' : ''} to that path on the tracking port:`,
  );
  for (const topic of topics) await notes.line(`  ${topic}`);
  await notes.prose(
    `Give every node the vendor's signing secret, in ${secretVariable} or in the file '${key.name}' of its --webhook-secrets directory.`,
  );
}

export async function printDeliveries(session: Session, keys: readonly WriteKey[]): Promise<void> {
  const rows = keys.flatMap(({ name, deliveries }) => {
    if (deliveries === undefined) return [];
    const { lastAtMs, counts } = deliveries;
    const results = Object.entries(counts).map(([result, count]) => `${count} ${printable(result)}`);
    const last = lastAtMs === 0 ? 'none' : new Date(lastAtMs).toISOString();
    return [[printable(name), last, results[0] ?? ''], ...results.slice(1).map((result) => ['', '', result])];
  });
  if (rows.length === 0) return;
  const columns = ['webhooks of', 'last delivery', 'since this node started'].map((head) => ({ head }));
  await session.out.line(`\n${renderTable(columns, rows, session)}`);
  for (const { name, sites } of keys)
    if (sites) await session.out.line(printable(`Site of '${name}': ${sites.join(', ')}`));
}

export async function printDeletions(
  { settings, out, notes }: Session,
  requests: readonly DeletionRequest[],
): Promise<void> {
  for (const request of requests) {
    const { atMs, keyName, personId, identifier, deleted } = request;
    const at = new Date(atMs).toISOString();
    const remaining = request.remaining && remainingJson(request.remaining);
    const lines = [
      `${at} ${keyName}: ${personId}`,
      identifier,
      `deleted: ${deletedText(deleted)}`,
      ...(remaining ? [`remains: ${remainingText(remaining, remaining.lastSaleAt)}`] : []),
    ];
    if (settings.json)
      await out.line(JSON.stringify({ at, keyName, personId, identifier, deleted, remaining }));
    else await out.line(lines.map(printable).join('\n  '));
  }
  if (settings.json) return;
  await notes.prose(
    requests.length === 0
      ? 'No request to delete a customer is open.'
      : 'A vendor also deletes duplicates and anonymises old orders, so check what remains. ' +
          'To remove a person: `ringfold remove --person ID`. To dismiss a request: `ringfold identifiers release deletion-request=VALUE`.',
  );
}
