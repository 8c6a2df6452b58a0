/** Says how old the facts are that a report has just stored. The age is 0 if it has stored none. */

import type { ProfileStatement } from '../../core/shop/profile/decide.js';
import type { NodeReportResult } from '../../core/shop/reports.js';
import type { Report } from '../../core/shop/sales/report.js';

/** A new sale counts from when it happened. A change of a stored one, such as a refund, counts from its report. */
export function saleAgeMs({ lines, asOfMs }: Report, { events }: NodeReportResult, nowMs: number): number {
  if (events.length === 0) return 0;
  const { type, occurredAtMs } = lines[0]!;
  const isNew = events[0]!.type === type;
  return nowMs - ((isNew ? occurredAtMs : undefined) ?? asOfMs ?? nowMs);
}

/** A new consent counts from when it was given, and everything else from the statement. */
export function profileAgeMs(
  { consents, asOfMs }: ProfileStatement,
  { events }: NodeReportResult,
  nowMs: number,
): number {
  const timeOf = ({ type, data }: NodeReportResult['events'][number]) =>
    consents.find(({ purpose }) => type === 'consent-given' && purpose === Object(data).purpose)?.atMs;
  // Leave withdrawals out. A sender who marked them as history would hide them from the tools that must hear of them.
  const stored = events.filter(({ type }) => type !== 'consent-withdrawn');
  return Math.max(0, ...stored.map((event) => nowMs - (timeOf(event) ?? asOfMs)));
}
