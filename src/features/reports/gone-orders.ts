/** The answers to statements about an order that has a tombstone. */
import { type NodeReportResult, type ReportWarning, SUPPRESSED } from '../../core/shop/reports.js';
import type { Screening } from '../../core/shop/sales/screen-sale.js';

const ORDER_GONE: ReportWarning = {
  code: 'order-gone',
  message:
    'The shop has since listed this order as failed, trashed or deleted, so it was not stored. If the order is back, send it with a later date.',
};

const DELETION_UNDATED: ReportWarning = {
  code: 'deletion-undated',
  message:
    'The shop has deleted an order with this id at an unknown time. This record is older than the arrival of that deletion, so it was not stored. If the order exists, import a new export with --as-of.',
};

export const MAYBE_GONE: ReportWarning = {
  code: 'maybe-gone',
  message:
    'The shop has trashed an order with this id, but it is unknown whether that was before or after this record. The record was stored. If the order is in the trash, import it with --as-of and --on-change correct.',
};

export function keptOutResult({ keptOutAs, isDoubtful }: Screening): NodeReportResult {
  if (keptOutAs !== 'gone') return SUPPRESSED;
  const warnings = [isDoubtful ? DELETION_UNDATED : ORDER_GONE];
  return { status: 'unchanged', customerId: '', events: [], warnings };
}
