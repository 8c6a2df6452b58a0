import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { writingModel } from '../../core/model/rollout.js';
import { type Refusal, refusalText } from '../../core/shop/sales/decision.js';
import { NOTE_EVENT, type Report } from '../../core/shop/sales/report.js';
import { TRACKING_SOURCE } from '../../core/shop/write-keys.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import type { SalesParts } from '../reports/dependencies.js';
import type { SaleOutcome, SaleRequest, SaleWriter } from '../reports/sale-writer.js';
import { Rejection } from '../write-keys/rejections.js';
import { buyersOnDevice } from './device-buyers.js';
import { invalidMessage, type Message } from './message.js';
import { orderLineOf } from './order-ledger-line.js';
import { type OrderMessage, priceUnknown } from './order-message.js';

export interface OrderParts extends Pick<SalesParts, 'people'> {
  readonly sales: SaleWriter;
}

/** Whether a message can be kept until its order arrives. */
export function canKeepMessages({ people }: OrderParts): boolean {
  const customer = writingModel(people.services.model).aggregates.find(({ type }) => type === CUSTOMER);
  return customer?.eventVersions.has(NOTE_EVENT) === true;
}

export interface OrderRequest extends Omit<SaleRequest, 'report'> {
  readonly message: Message;
  readonly order: OrderMessage;
}

/** Gives an order message to the ledger. @throws Rejection, and as `SaleWriter.write` */
export async function writeOrder(
  parts: OrderParts,
  { message, order, appendId = parts.people.services.random.uuid(), ...recipient }: OrderRequest,
  context: CallContext,
): Promise<Pick<SaleOutcome, 'appended' | 'warnings' | 'isRemoved'>> {
  const { messageId, choices, occurredAtMs } = message;
  const orderLine = orderLineOf(order, message.data, canKeepMessages(parts));
  if (orderLine === undefined) return { appended: undefined, warnings: [] };
  const metadata = JSON.parse(
    JSON.stringify({
      source: TRACKING_SOURCE,
      messageId,
      context: message.context,
      ...choices,
      ...orderLine.metadata,
    }),
  );
  const line = { ...orderLine, id: uuidText(appendId), metadata, occurredAtMs };
  const report: Report = {
    entrance: 'tracking',
    source: TRACKING_SOURCE,
    asOfMs: occurredAtMs,
    lines: [line],
  };
  let isIncomplete: boolean | undefined;
  const otherBuyers = async () => {
    const buyers = await buyersOnDevice(parts, { message, order, report }, context);
    isIncomplete = buyers.isIncomplete;
    return buyers.customerIds;
  };
  const outcome = await parts.sales.write({ ...recipient, appendId, report, otherBuyers }, context);
  if (outcome.refusal !== undefined) throw rejectionOf(outcome.refusal);
  return isIncomplete ? { ...outcome, warnings: [...outcome.warnings, 'not-searched'] } : outcome;
}

function rejectionOf(refusal: Refusal): Rejection {
  if (refusal.reason === 'price-unknown') return priceUnknown();
  if (refusal.reason !== 'unsupported') return invalidMessage(refusalText(refusal));
  if (refusal.event.type !== NOTE_EVENT) return new Rejection('refused-by-model', refusalText(refusal));
  return new Rejection(
    'unknown-order',
    'this person has no order with that order_id; send the order first, or add properties.total',
  );
}
