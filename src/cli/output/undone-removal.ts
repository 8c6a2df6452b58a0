import type { UndoneRemoval } from '../../core/customer-store.js';
import { counted, printable } from '../../lib/text/printable.js';

export const WITHDRAWALS_UNKNOWN =
  'If an earlier release has removed the customer, and a consent was withdrawn after the last backup, report that again.';

export const WITHDRAWALS_KEPT =
  'Earlier releases kept withdrawn consents only in a removal with --person. If one has removed the customer ' +
  'without it since the last backup, report them again.';

/** Says what `restore --customer` has lifted, and what is left to do. */
export function undoneRemovalNotes(customerId: string, undone: UndoneRemoval): string[] {
  const { removedIds, unnamedCustomers, returnedIds, isRecorded } = undone;
  const notes = [`The suppression of ${customerId} is lifted. Import what has changed since the backup.`];
  if (!isRecorded) notes.push('Identifiers and sales that the backup lacks stay suppressed.');
  if (undone.hasDeletionRequest)
    notes.push('Warning: a vendor has asked to delete this customer. See `ringfold write-key deletions`.');
  if (removedIds.length > 0)
    notes.push(`Linked customers are still removed. Restore each with --customer: ${removedIds.join(', ')}`);
  else if (unnamedCustomers > 0)
    notes.push(
      `Warning: this backup has no link to ${counted(unnamedCustomers, 'other customer')} of the removed person. ` +
        'A customer stays suppressed until you restore it from a backup that has it.',
    );
  for (const id of returnedIds)
    notes.push(
      `Warning: ${id} was created with one of its identifiers after the removal. If both are one person, run ` +
        `\`ringfold link ${customerId} ${id}\`.`,
    );
  return notes.map(printable);
}
