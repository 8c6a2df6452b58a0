/** The changes that the vendors allow. Each one adds a state to an order, to its charge, or to both. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { type Item, totalOf } from '../sales/history.js';
import {
  type Buyer,
  buyerOf,
  type ChargeState,
  dueOf,
  itemsOf,
  keptOf,
  type Line,
  type OrderState,
  outstandingOf,
  refundedBy,
  refundedOf,
  type Sale,
  type ShopRefund,
  stateOf,
} from './history.js';

export interface Step {
  readonly sale: Sale;
  readonly atMs: number;
  readonly buyers: readonly Buyer[];
  /** Whether the first payment goes through Stripe. */
  readonly hasProvider: boolean;
  readonly random: Prng;
}

/** Returns false, and changes nothing, if the sale's state does not allow the change. */
type Change = (step: Step) => boolean;

/** These only add to what the sources have said. */
export const ADDITIONS = {
  payment: (step) => pay(step, 0),
  'added item': ofOrder(isOpen, (state, { random }) => addLine(state, random)),
  return: ofOrder(
    (state) => isOpen(state) && outstandingOf(state) === 0 && returnable(state).length > 0,
    (state, step) => {
      const line = step.random.pick(returnable(state));
      line.returned++;
      refund(state, step, 'return', line.priceMinor, [oneOf(line)]);
    },
  ),
  'refund without items': ofOrder(
    (state) => isOpen(state) && outstandingOf(state) === 0 && dueOf(state) > 300,
    (state, step) => refund(state, step, 'goodwill', 100 * step.random.between(1, 3)),
  ),
  cancellation: ofOrder(isOpen, cancel),
  'refund at the provider': ofCharge(
    (state, sale) => refundableOf(state, sale) > 0,
    (state, step) => {
      const leftMinor = refundableOf(state, step.sale);
      addRefund(state, step, Math.min(leftMinor, step.random.pick([200, 500, leftMinor])));
    },
  ),
  'lost dispute': dispute('lost'),
  'won dispute': dispute('won'),
} satisfies Record<string, Change>;

export const TAKE_BACKS = {
  'partial capture': (step) => step.hasProvider && pay(step, 100 * step.random.between(2, 9)),
  'removed item': ofOrder((state) => isOpen(state) && removable(state).length > 0, remove),
  swap: ofOrder(
    (state) => isOpen(state) && state.lines.some((line) => keptOf(line) > 0),
    (state, step) => {
      const line = step.random.pick(state.lines.filter((one) => keptOf(one) > 0));
      addLine(state, step.random, {
        quantity: 1,
        priceMinor: line.priceMinor + step.random.pick([0, 0, 400]),
      });
      remove(state, step, line);
    },
  ),
  'refund of an overpayment': ofOrder(
    (state, sale) => isShopify(sale) && state.status !== 'deleted' && outstandingOf(state) < 0,
    refundOverpayment,
  ),
  reopening: ofOrder(
    ({ status }, sale) => !isShopify(sale) && status === 'cancelled',
    (state) => {
      state.status = 'open';
      delete state.cancelledAtMs;
    },
  ),
  'failed order': ofOrder(
    (state, sale) => !isShopify(sale) && isOpen(state) && refundedBy(state) === 0,
    (state) => {
      state.status = 'failed';
    },
  ),
  trash: ofOrder(
    (_, sale) => !isShopify(sale) && !sale.changes.includes('trash'),
    (state) => {
      state.formerStatus = state.status;
      state.status = 'trashed';
    },
  ),
  restoration: ofOrder(
    ({ status }) => status === 'trashed',
    (state) => {
      state.status = state.formerStatus!;
    },
  ),
  deletion: ofOrder(
    ({ status }, sale) => isShopify(sale) && status !== 'deleted',
    (state) => {
      state.status = 'deleted';
    },
  ),
  'another buyer': ofOrder(
    ({ status }) => status !== 'deleted' && status !== 'trashed',
    (state, step) => {
      state.buyer = otherBuyer(step);
    },
  ),
  'another payer': ofCharge(
    (_, sale) => sale.order === undefined,
    (state, step) => {
      state.cause = 'payer';
      state.payer = otherBuyer(step);
    },
  ),
  'failed refund': endRefund('failed'),
  'cancelled refund': endRefund('canceled'),
  'late win': ofCharge(
    (state) => state.dispute?.status === 'lost',
    (state) => {
      state.cause = 'dispute';
      state.dispute!.status = 'won';
    },
  ),
} satisfies Record<string, Change>;

function ofOrder(
  isPossible: (state: OrderState, sale: Sale) => boolean,
  change: (state: OrderState, step: Step) => void,
): Change {
  return (step) => addState(step.sale.order, step, isPossible, change);
}

function ofCharge(
  isPossible: (state: ChargeState, sale: Sale) => boolean,
  change: (state: ChargeState, step: Step) => void,
): Change {
  return (step) => addState(step.sale.charge, step, isPossible, change);
}

function addState<State extends { atMs: number }>(
  object: { readonly states: State[] } | undefined,
  step: Step,
  isPossible: (state: State, sale: Sale) => boolean,
  change: (state: State, step: Step) => void,
): boolean {
  if (object === undefined || !isPossible(stateOf(object), step.sale)) return false;
  const state = { ...structuredClone(stateOf(object)), atMs: step.atMs };
  change(state, step);
  object.states.push(state);
  return true;
}

function isOpen({ status }: OrderState): boolean {
  return status === 'open';
}

function isShopify({ order }: Sale): boolean {
  return order?.vendor === 'shopify';
}

function oneOf({ sku, priceMinor }: Line): Item {
  return { sku, priceMinor, quantity: 1 };
}

export function addLine({ lines }: OrderState, random: Prng, given: Partial<Item> = {}): void {
  const drawn = { quantity: random.between(1, 2), priceMinor: 100 * random.between(8, 40) };
  lines.push({ sku: `item-${lines.length + 1}`, ...drawn, ...given, removed: 0, returned: 0 });
}

function returnable(state: OrderState): Line[] {
  return state.lines.filter((line) => keptOf(line) > 0 && line.priceMinor <= dueOf(state));
}

/** An edit never empties an order. */
function removable(state: OrderState): Line[] {
  return returnable(state).filter(({ priceMinor }) => priceMinor < dueOf(state));
}

function remove(state: OrderState, step: Step, line = step.random.pick(removable(state))): void {
  line.removed++;
  refund(state, step, 'edit', 0, [oneOf(line)]);
}

/** @param releasedMinor what the provider has authorized beyond the payment */
function pay(step: Step, releasedMinor: number): boolean {
  const { sale, atMs, random } = step;
  const charge = (amountMinor: number, payer: Buyer) => {
    sale.charge = {
      id: `ch_3Changes${sale.number}`,
      atMs,
      amountMinor,
      authorizedMinor: amountMinor + releasedMinor,
      hasOldApi: random.chance(0.5),
      states: [{ atMs, cause: 'capture', payer, refunds: [] }],
    };
  };
  if (sale.order === undefined) {
    if (sale.charge !== undefined) return false;
    charge(100 * random.between(8, 40), random.pick(step.buyers));
    return true;
  }
  if (releasedMinor > 0 && stateOf(sale.order).paidMinor > 0) return false;
  return ofOrder(
    (state) => state.status === 'failed' || (isOpen(state) && outstandingOf(state) > 0),
    (state) => {
      // Stripe does not know the shop's accounts, so it needs an address. Further payments are made in other ways.
      const { email } = state.buyer;
      if (step.hasProvider && state.paidMinor === 0 && email) charge(outstandingOf(state), { email });
      state.status = 'open';
      state.paidMinor += Math.max(0, outstandingOf(state));
      state.paidAtMs ??= atMs;
    },
  )(step);
}

/** The provider pays the refund if its charge has enough left. */
function refund(
  state: OrderState,
  step: Step,
  cause: ShopRefund['cause'],
  amountMinor: number,
  items: readonly Item[] = [],
): void {
  if (amountMinor === 0 && items.length === 0) return;
  state.refunds.push({ cause, atMs: step.atMs, amountMinor, items });
  ofCharge(
    (charge, sale) => amountMinor > 0 && amountMinor <= refundableOf(charge, sale),
    (charge) => addRefund(charge, step, amountMinor),
  )(step);
}

/** A cancelled order may owe money both for removed items and for the rest. */
function refundOverpayment(state: OrderState, step: Step): void {
  const owedMinor = -outstandingOf(state);
  const forRemovedMinor = Math.max(
    0,
    state.paidMinor - refundedBy(state, 'overpayment') - totalOf(itemsOf(state)),
  );
  if (isOpen(state)) refund(state, step, 'overpayment', owedMinor);
  else {
    if (forRemovedMinor > 0)
      state.refunds.push({ cause: 'overpayment', atMs: step.atMs, amountMinor: forRemovedMinor, items: [] });
    refund(state, step, 'cancellation', owedMinor - forRemovedMinor);
  }
}

/** Shopify takes all items out of a cancelled order, and refunds it at once or later. WooCommerce only changes the status. */
function cancel(state: OrderState, step: Step): void {
  state.status = 'cancelled';
  state.cancelledAtMs = step.atMs;
  if (!isShopify(step.sale)) return;
  const items = state.lines.map((line) => ({ ...oneOf(line), quantity: keptOf(line) }));
  refund(
    state,
    step,
    'cancellation',
    0,
    items.filter(({ quantity }) => quantity > 0),
  );
  if (step.random.chance(0.75)) refundOverpayment(state, step);
}

function otherBuyer({ sale, buyers, random }: Step): Buyer {
  const present = JSON.stringify(buyerOf(sale));
  return random.pick(buyers.filter((buyer) => JSON.stringify(buyer) !== present));
}

/** Stripe refuses to refund a charge whose dispute is lost. */
function refundableOf(state: ChargeState, { charge }: Sale): number {
  return state.dispute?.status === 'lost' ? 0 : charge!.amountMinor - refundedOf(state);
}

function addRefund(state: ChargeState, { sale, atMs }: Step, amountMinor: number): void {
  const id = `re_3Changes${sale.number}n${state.refunds.length}`;
  state.cause = 'refund';
  state.refunds.push({ id, atMs, amountMinor, status: 'succeeded' });
}

/** The shop does not learn of it, so its own record of the refund stays. */
function endRefund(status: 'failed' | 'canceled'): Change {
  const succeeded = ({ refunds }: ChargeState) => refunds.filter((one) => one.status === 'succeeded');
  return ofCharge(
    (state) => succeeded(state).length > 0,
    (state, { random }) => {
      state.cause = Object.assign(random.pick(succeeded(state)), { status });
    },
  );
}

function dispute(status: 'lost' | 'won'): Change {
  return ofCharge(
    (state, sale) => state.dispute === undefined && refundableOf(state, sale) > 0,
    (state, { sale, atMs }) => {
      const amountMinor = refundableOf(state, sale);
      state.cause = 'dispute';
      state.dispute = { id: `du_3Changes${sale.number}`, atMs: atMs - 600_000, amountMinor, status };
    },
  );
}
