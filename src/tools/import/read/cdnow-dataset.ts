import { parseMoment } from '../../../lib/time/moment.js';
import { BadLine } from '../../../sources/bad-line.js';
import type { AppendIds } from '../append-ids.js';
import type { ImportedAppend, LineParser } from '../imported-append.js';

/**
 * The CDNOW purchase history: whitespace-separated rows of master id, sample id, day, number of CDs and dollars. The
 * whole data set has no sample id. Each row is one order: event `order-placed` of customer `cdnow-<sample id>`, or
 * `cdnow-<master id>` without one, at midnight UTC of its day.
 * @see Fader and Hardie, "Forecasting Repeat Sales at CDNOW", Interfaces 31, 2001
 */
export function cdnowParser(appendIds: AppendIds): LineParser {
  return (text) => appendOf(parseCdnowRow(text), appendIds);
}

export interface CdnowRow {
  /** 5 digits: the customer in the whole data set. */
  masterId: string;
  /** 4 digits: the customer in the sample; undefined in the whole data set. */
  sampleId: string | undefined;
  /** YYYYMMDD */
  day: string;
  itemCount: number;
  totalCents: number;
}

/** @throws BadLine naming the column */
export function parseCdnowRow(text: string): CdnowRow {
  const columns = text.trim().split(/\s+/);
  const isSample = columns.length !== 4 || !/^\d{8}$/.test(columns[1]!);
  if (isSample && columns.length !== 5) {
    throw new BadLine(`a row has 5 columns, this one has ${columns.length}`);
  }
  const [masterId, ...others] = columns as [string, ...string[]];
  const sampleId = isSample ? others.shift() : undefined;
  const [day, count, amount] = others as [string, string, string];
  const at = isSample ? 3 : 2;
  if (!/^\d{5}$/.test(masterId))
    throw new BadLine(`the master id (column 1) should be 5 digits: ${masterId}`);
  if (sampleId !== undefined && !/^\d{4}$/.test(sampleId))
    throw new BadLine(`the sample id (column 2) should be 4 digits: ${sampleId}`);
  if (!/^\d{8}$/.test(day) || !isDay(isoDay(day))) {
    throw new BadLine(`the date (column ${at}) should be a day as YYYYMMDD: ${day}`);
  }
  if (!/^[1-9]\d{0,5}$/.test(count))
    throw new BadLine(`the number of CDs (column ${at + 1}) should be 1 or more: ${count}`);
  const totalCents = parseMinorUnits(amount);
  if (totalCents === undefined) {
    throw new BadLine(`the amount (column ${at + 2}) should be dollars with two decimals: ${amount}`);
  }
  return { masterId, sampleId, day, itemCount: Number(count), totalCents };
}

function appendOf(row: CdnowRow, appendIds: AppendIds): ImportedAppend {
  const { masterId, sampleId, day, itemCount, totalCents } = row;
  const customer = sampleId ?? masterId;
  const ids = sampleId === undefined ? masterId : `${masterId} ${sampleId}`;
  const content = `cdnow ${ids} ${day} ${itemCount} ${totalCents}`;
  const { appendId, occurrence } = appendIds.next(content);
  // The order id contains the whole row, so only equal rows can affect it.
  const orderId = `cdnow-${customer}-${day}-${itemCount}-${totalCents}-${occurrence}`;
  return {
    customerId: `cdnow-${customer}`,
    aggregate: 'customer',
    appendId,
    isNamed: false,
    events: [
      {
        type: 'order-placed',
        data: { orderId, itemCount, total: { amountMinor: totalCents, currency: 'USD' } },
        metadata: { cdnowMasterId: masterId },
        occurredAt: parseMoment(isoDay(day)),
      },
    ],
    sizeBytes: EVENT_BYTES,
  };
}

/** A generous estimate of a row's size on the wire. */
const EVENT_BYTES = 300;

function isoDay(day: string): string {
  return `${day.slice(0, 4)}-${day.slice(4, 6)}-${day.slice(6)}`;
}

function isDay(day: string): boolean {
  try {
    parseMoment(day);
    return true;
  } catch {
    return false;
  }
}

/**
 * Converts an amount like `29.33` to minor units, 2933, without floating-point arithmetic.
 * @returns undefined unless the amount has exactly two decimals and fits a safe integer
 */
export function parseMinorUnits(text: string): number | undefined {
  const match = /^(\d{1,14})\.(\d{2})$/.exec(text);
  if (match === null) return undefined;
  const minorUnits = Number(`${match[1]}${match[2]}`);
  return Number.isSafeInteger(minorUnits) ? minorUnits : undefined;
}
