/** Turns the name on an imported order into a billing name. It keeps the append id that earlier releases gave it. */

import { BILLED_ON_FIELD } from '../../../../core/shop/profile/billing-names.js';
import { billingNameEvent, hasRedactedName } from '../../../../core/shop/sales/buyer-names.js';
import type { Report } from '../../../../core/shop/sales/report.js';
import { dateOf } from '../../../../lib/time/temporal.js';
import type { NumberedAppend } from '../../imported-append.js';
import { extraAppend } from './ledger-appends.js';
import { newEventOf, type PlannedLedger } from './planned-ledger.js';

/** Adds the order's id to the event of a line with a billing name. Other lines stay as they are. */
export function withSaleId(line: NumberedAppend): NumberedAppend {
  if (line.billedOn === undefined) return line;
  const mark = { [BILLED_ON_FIELD]: line.billedOn };
  return { ...line, events: line.events.map((one) => ({ ...one, metadata: { ...one.metadata, ...mark } })) };
}

/** Returns the append that the order's holder needs for a line of `withSaleId`, or undefined if it needs none. */
export function nameAppend(
  line: NumberedAppend,
  report: Report,
  customerId: string,
  stream: PlannedLedger,
): NumberedAppend | undefined {
  const holder = { customerId, ledger: stream.ledger, names: stream.names };
  const stored = stream.versionsOf(line)?.events[0];
  const isNew =
    stored === undefined && stream.ledger.find(customerId, report, report.lines[0]!) === undefined;
  if (isNew && customerId === line.customerId && !hasRedactedName(holder)) return line;
  const { data, metadata, occurredAt } = line.events[0]!;
  const { name } = Object(data);
  // A stage has changed the stored name, so only the append id shows that this one repeats it.
  if (holder.names.some((one) => one.revision === stored?.revision && one.name !== name)) return undefined;
  const needed = billingNameEvent(
    holder,
    report,
    { name, atMs: dateOf(occurredAt ?? Date.now()).getTime() },
    'skipped',
  );
  if (needed === undefined) return undefined;
  const event = { ...needed, metadata: { ...metadata, ...needed.metadata } };
  return stored === undefined
    ? { ...line, customerId, events: [newEventOf(event)] }
    : extraAppend(line, customerId, stream.nextRevision, [event]);
}
