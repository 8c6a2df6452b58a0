/** Gives the ledger's events the append ids by which later imports, also of earlier releases, recognise their line. */
import type { NewSaleEvent } from '../../../../core/shop/sales/report.js';
import { quoteIn } from '../../../../core/shop/sales/stored-report.js';
import { moneyIn } from '../../../../core/shop/sales/sums.js';
import { followingId } from '../../append-ids.js';
import type { OnChange } from '../../choices.js';
import type { NumberedAppend } from '../../imported-append.js';
import { newEventOf, type Versions } from './planned-stream.js';

/** Returns the line's first append, or its next correction. */
export function appendFor(
  line: NumberedAppend,
  customerId: string,
  versions: Versions | undefined,
  events: readonly NewSaleEvent[],
  onChange: OnChange,
): NumberedAppend {
  if (versions === undefined) return { ...line, customerId, events: events.map(newEventOf) };
  const corrects = ({ type, data }: NewSaleEvent) =>
    type === 'order-corrected' ||
    type === 'order-voided' ||
    (moneyIn(data)?.amountMinor ?? 0) < 0 ||
    (onChange === 'correct' && type.startsWith('payment-'));
  const append = following(
    line,
    customerId,
    followingId(versions.appendId, 'correction', versions.events.length),
    events,
  );
  return events.some(corrects) ? { ...append, writtenAs: 'corrected' } : append;
}

/** If the ledger takes a line as it is, the line's own event is sent, so that the node recognises a repeat of it. */
export function asGiven(append: NumberedAppend, { events: [given] }: NumberedAppend): NumberedAppend {
  const { type, metadata, data } = append.events[0]!;
  const isAsStated =
    type === given!.type &&
    quoteIn(metadata ?? {}) === undefined &&
    Object(data).items === Object(given!.data).items;
  return isAsStated ? { ...append, events: [{ ...given!, ...(metadata && { metadata }) }] } : append;
}

/** Returns an append for events that a line causes, but that belong to other claims. */
export function extraAppend(
  line: NumberedAppend,
  customerId: string,
  revision: bigint,
  events: readonly NewSaleEvent[],
): NumberedAppend {
  return {
    ...following(line, customerId, followingId(line.appendId, 'mend', Number(revision)), events),
    writtenAs: 'corrected',
  };
}

function following(
  line: NumberedAppend,
  customerId: string,
  appendId: string,
  events: readonly NewSaleEvent[],
): NumberedAppend {
  return {
    ...line,
    customerId,
    appendId,
    isNamed: false,
    contentAppendId: undefined,
    expected: undefined,
    events: events.map(newEventOf),
  };
}
