import { basename } from 'node:path';
import { TRAITS_CHANGED } from '../../../../core/shop/profile/lists/list-history.js';
import type { ListRow } from '../../../../core/shop/profile/lists/list-row.js';
import { COLUMN_IN_KEY } from '../../../../sources/column-roles.js';
import { listCellsOf } from '../../../../sources/customer-list-cells.js';
import { evaluateMetadata } from '../../../../sources/evaluate-mapping.js';
import type { MappedRecord } from '../../../../sources/mapped-record.js';
import type { MappedEvent } from '../../../../sources/mapping.js';
import type { NamedMapping } from '../../../../sources/ready/index.js';
import { checkOwnWithdrawals } from '../../../../sources/unknown-consent.js';
import { type AppendIds, followingId } from '../../append-ids.js';
import type { ImportedAppend } from '../../imported-append.js';
import type { RowTraits } from './trait-columns.js';

/** Combines a row's events into one append, so that the row is compared with the store as a whole. */
export function listAppend(
  record: MappedRecord,
  { name, vendor, mapping }: NamedMapping,
  ids: AppendIds,
  customerId: string,
  appends: readonly ImportedAppend[],
): ImportedAppend {
  if (vendor === undefined) checkOwnWithdrawals(record, mapping);
  const { aggregate } = mapping;
  const events = appends.flatMap((append) => append.events);
  const appendIds = appends.map(({ appendId }) => appendId);
  const metadata = evaluateMetadata(mapping, { record, parsesJsonTexts: true });
  const appendId = ids.ofKey(aggregate, 'list');
  const row: ListRow = {
    list: {
      name: basename(name),
      ...(ids.source !== '' && { source: ids.source }),
    },
    metadata,
    appendIds,
    ...listCellsOf(record, mapping),
    hasKeyOf({ type, data, appendId: stored }) {
      if (appendIds.includes(stored)) return true;
      const keys = mapping.events.filter((event) => event.type === type).map((event) => keyFor(event, data));
      return [...keys.map((key) => ids.ofKey(aggregate, key)), ...appendIds].some(
        (id) => id === stored || followingId(id, 'restored', 1) === stored,
      );
    },
  };
  const sizeBytes = appends.reduce((sum, append) => sum + append.sizeBytes, 0);
  return { customerId, aggregate, appendId, isNamed: true, events, sizeBytes, row };
}

/** Adds the row's traits as an event. It goes last, because it has no entry in the row's `appendIds`. */
export function withTraitsEvent(append: ImportedAppend, read: RowTraits | undefined): ImportedAppend {
  if (read === undefined || Object.keys(read.traits).length === 0) return append;
  const { traits, texts } = read;
  return {
    ...append,
    row: { ...append.row!, traitTexts: texts },
    events: [...append.events, { type: TRAITS_CHANGED, data: { traits } }],
    sizeBytes: append.sizeBytes + Buffer.byteLength(JSON.stringify(traits)),
  };
}

function keyFor({ key }: MappedEvent, data: unknown): string {
  return key.replace(COLUMN_IN_KEY, () => String(Object(data).tag));
}
