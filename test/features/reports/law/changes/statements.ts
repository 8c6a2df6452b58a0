/**
 * Chooses what the sources say about a sale. Every statement is true at its date. Earlier states may stay unsaid,
 * but the final state never does.
 */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { DAY_MS, END_MS, START_MS } from '../sales/history.js';
import { iso } from '../sales/render.js';
import type { FilePart, Input } from '../trial.js';
import {
  csvHidesCapture,
  deletionNeedsWebhook,
  hasAmbiguousCapture,
  needsAddress,
  needsInternalId,
} from './exceptions.js';
import { type ChargeState, type Form, type OrderState, type Sale, stateOf } from './history.js';
import {
  chargeObject,
  chargeRow,
  partOfCharge,
  reportedPayment,
  stripeWebhook,
  uncapturedCharge,
} from './render-charge.js';
import { orderObject, reportedOrder } from './render-order.js';
import { shopifyNode, shopifyRows } from './render-shopify.js';

/** All histories share two times of export, because each further time costs an import in every round. */
const EARLY_EXPORT_MS = START_MS + 5 * DAY_MS;
const SECOND_MS = 1000;

export interface Statement {
  readonly asOfMs: number;
  readonly input: Input;
  /** Set for a shop's own record of an order. */
  readonly form?: Form;
}

export interface Telling {
  readonly sale: Sale;
  readonly importOptions: readonly string[];
  readonly random: Prng;
}

export function wholeOrder(telling: Telling): Statement[] {
  const { sale, random } = telling;
  const order = sale.order!;
  const final = stateOf(order);
  const webhookShare = random.pick([0, 0.4, 0.9, 1]);
  const reportShare = random.pick([0, 0, needsInternalId(sale) ? 0 : 0.4]);
  const statements = order.states.flatMap((state, at) => [
    ...(random.chance(webhookShare) || (at === 0 && (deletionNeedsWebhook(order) || needsInternalId(sale)))
      ? orderWebhooks(telling, state)
      : []),
    ...(random.chance(reportShare) ? orderReport(sale, state) : []),
  ]);
  if (webhookShare === 0 || random.chance(0.4)) statements.push(...orderFile(telling, EARLY_EXPORT_MS));
  const isFinalStated = statements.some(({ asOfMs }) => asOfMs >= final.atMs);
  if (!isFinalStated) {
    const file = random.chance(0.5) ? orderFile(telling, END_MS) : [];
    statements.push(...(file.length > 0 ? file : finalOrder(telling)));
  } else if (random.chance(0.2)) statements.push(...orderFile(telling, END_MS));
  return statements;
}

export function finalOrder(telling: Telling): Statement[] {
  return orderWebhooks(telling, stateOf(telling.sale.order!));
}

/** Only an address shows that the file's buyer is the webhooks', because a customer number belongs to one shop name. */
export function finalOrderAndNamedFile(telling: Telling): Statement[] {
  const named = { ...telling, importOptions: [...telling.importOptions, '--source', 'november'] };
  const file = needsAddress(stateOf(telling.sale.order!)) ? [] : orderFile(named, END_MS, 'REST');
  return [...finalOrder(telling), ...file];
}

/** The deletion alone, although WooCommerce may also send an update. */
export function finalDeletion(telling: Telling): Statement[] {
  const { vendor, id } = telling.sale.order!;
  const { status, atMs } = stateOf(telling.sale.order!);
  if (status !== 'trashed') return finalOrder(telling);
  return [{ asOfMs: atMs, input: { kind: 'webhook', vendor, topic: 'order.deleted', payload: { id } } }];
}

/** Webhooks from the time when the order was still open. */
export function olderWebhooks(telling: Telling): Statement[] {
  const { states } = telling.sale.order!;
  return orderWebhooks(telling, telling.random.pick(states.filter(({ status }) => status === 'open')));
}

function orderWebhooks({ sale, random }: Telling, state: OrderState): Statement[] {
  const { vendor, id, states } = sale.order!;
  const before = states[states.indexOf(state) - 1];
  const asOfMs = state.atMs;
  const webhook = (topic: string, payload = orderObject(sale, state)): Statement => ({
    asOfMs,
    form: 'REST',
    input: {
      kind: 'webhook',
      vendor,
      topic,
      payload,
      ...(topic === 'orders/delete' && { triggeredAtMs: asOfMs }),
    },
  });
  const some = (...topics: string[]) => someOf(topics, random).map((topic) => webhook(topic));
  if (vendor === 'shopify') {
    if (state.status === 'deleted') return [webhook('orders/delete', { id })];
    if (before === undefined) return some('orders/create', 'orders/updated');
    if (state.status !== before.status) return some('orders/cancelled', 'orders/updated');
    return state.payments.length > before.payments.length
      ? some('orders/paid', 'orders/updated')
      : some('orders/updated');
  }
  if (state.status === 'trashed')
    return someOf([webhook('order.updated'), webhook('order.deleted', { id })], random);
  if (before?.status === 'trashed') return some('order.restored', 'order.updated');
  return some(before === undefined ? 'order.created' : 'order.updated');
}

function orderReport(sale: Sale, state: OrderState): Statement[] {
  if (state.status === 'deleted' || needsAddress(state)) return [];
  const asOfMs = state.atMs + SECOND_MS;
  const report = {
    source: sale.order!.vendor,
    email: state.buyer.email!,
    asOf: new Date(asOfMs),
    order: reportedOrder(sale, state),
  };
  return [{ asOfMs, input: { kind: 'report', report } }];
}

export function formsOf({ order }: Sale): Form[] {
  if (order === undefined) return [];
  return order.vendor === 'shopify' ? ['REST', 'CSV', 'GraphQL'] : ['REST'];
}

export function orderFile(
  telling: Telling,
  asOfMs: number,
  form = telling.random.pick(formsOf(telling.sale)),
): Statement[] {
  const { sale, random } = telling;
  const order = sale.order!;
  if (asOfMs < order.createdAtMs) return [];
  const state = stateOf(order, asOfMs);
  if (state.status === 'deleted') return [];
  if (form === 'GraphQL') {
    const query = random.pick(['totals', 'totals', 'transactions'] as const);
    return [
      { ...file(telling, `shopify ${query}`, 'json', [shopifyNode(sale, state, query)], asOfMs), form },
    ];
  }
  if (form === 'CSV' && !needsAddress(state)) {
    const hasIds = asOfMs === END_MS || needsInternalId(sale);
    const name = hasIds ? 'shopify' : 'shopify without ids';
    return [{ ...file(telling, name, 'csv', shopifyRows(sale, state, hasIds), asOfMs), form }];
  }
  return [{ ...file(telling, order.vendor, 'json', [orderObject(sale, state)], asOfMs), form: 'REST' }];
}

export function wholeCharge(telling: Telling): Statement[] {
  const { sale, random } = telling;
  const { states, atMs } = sale.charge!;
  const webhookShare = random.pick([0, 0.4, 0.9, 1, 1, 1]);
  const reportShare = random.pick([0, 0, 0.4]);
  const delivered = states.filter(() => random.chance(webhookShare));
  const statements = [
    ...delivered.flatMap((state) => chargeWebhooks(telling, state)),
    ...states.flatMap((state) => (random.chance(reportShare) ? paymentReport(sale, state) : [])),
    ...(atMs < EARLY_EXPORT_MS && random.chance(0.6) ? chargeFile(telling, EARLY_EXPORT_MS) : []),
  ];
  const isComplete = delivered.length === states.length;
  return isComplete && random.chance(0.8) ? statements : [...statements, ...finalCharge(telling)];
}

/** Only the dashboard's export shows a dispute's outcome beside its charge. */
export function finalCharge(telling: Telling): Statement[] {
  const { sale, random } = telling;
  const { states } = sale.charge!;
  const exported = random.chance(0.5) ? chargeFile(telling, END_MS) : [];
  if (exported.some(({ input }) => input.kind === 'file' && input.format === 'csv')) return exported;
  const closing = states.findLast(({ cause }) => cause === 'dispute');
  return [
    ...(exported.length > 0 ? exported : [laterChargeEvent(sale, states.at(-1)!)]),
    ...(closing ? chargeWebhooks(telling, closing) : []),
  ];
}

function chargeWebhooks({ sale, random }: Telling, state: ChargeState): Statement[] {
  const { cause, atMs } = state;
  const { authorizedMinor, amountMinor } = sale.charge!;
  const event = (topic: string, object = chargeObject(sale, state), asOfMs = atMs): Statement => ({
    asOfMs,
    input: stripeWebhook(sale, topic, object, asOfMs),
  });
  switch (cause) {
    case 'capture':
      return authorizedMinor === amountMinor
        ? [event('charge.succeeded')]
        : [
            event('charge.succeeded', uncapturedCharge(sale, state)),
            event('charge.captured', undefined, atMs + SECOND_MS),
          ];
    case 'refund':
      return [event('charge.refunded')];
    case 'payer':
      return [event('charge.updated')];
    case 'dispute':
      return [event('charge.dispute.closed', partOfCharge(sale, 'dispute', state.dispute!))];
    default: {
      const topics = [
        'charge.refund.updated',
        'refund.updated',
        ...(cause.status === 'failed' ? ['refund.failed'] : []),
      ];
      return [
        ...someOf(topics, random).map((topic) => event(topic, partOfCharge(sale, 'refund', cause))),
        ...(random.chance(0.3) ? [laterChargeEvent(sale, state)] : []),
      ];
    }
  }
}

function laterChargeEvent(sale: Sale, state: ChargeState): Statement {
  const asOfMs = state.atMs + 60 * SECOND_MS;
  return { asOfMs, input: stripeWebhook(sale, 'charge.updated', chargeObject(sale, state), asOfMs) };
}

function paymentReport(sale: Sale, state: ChargeState): Statement[] {
  if (needsAddress(state)) return [];
  const asOfMs = state.atMs + 2 * SECOND_MS;
  const report = {
    source: 'stripe',
    email: state.payer.email!,
    asOf: new Date(asOfMs),
    payment: reportedPayment(sale, state),
  };
  return [{ asOfMs, input: { kind: 'report', report } }];
}

function chargeFile(telling: Telling, asOfMs: number): Statement[] {
  const { sale, random } = telling;
  const charge = sale.charge!;
  const state = stateOf(charge, asOfMs);
  if (hasAmbiguousCapture(charge, state)) return [];
  return random.chance(0.5) && !csvHidesCapture(charge)
    ? [file(telling, 'stripe', 'csv', [chargeRow(sale, state)], asOfMs)]
    : [file(telling, 'stripe', 'json', [chargeObject(sale, state)], asOfMs)];
}

function file(
  { importOptions }: Telling,
  name: string,
  format: FilePart['format'],
  records: readonly object[],
  asOfMs: number,
): Statement {
  const options = ['--as-of', iso(asOfMs), '--on-change', 'correct', ...importOptions];
  return { asOfMs, input: { kind: 'file', vendor: `${name} ${format}`, format, options, records } };
}

/** At least one, and most often just one. */
function someOf<Item>(items: readonly Item[], random: Prng): Item[] {
  return random.shuffled(items).filter((_, at) => at === 0 || random.chance(0.3));
}
