import type { ActivityState } from '../../../src/core/shop/activity.js';
import type { CustomerState, Spend } from '../../../src/core/shop/customer-state.js';
import { localMoneyText } from '../../../src/lib/numbers/money.js';
import type { OrderPage } from '../../api.js';
import { agoText, counted, dayText } from '../../format.js';
import type { LoadedPerson } from './load-person.js';
import { Why } from './why.js';

interface Figure {
  readonly name: string;
  /** Empty or false: the person has none, and the figure is not shown. */
  readonly text: string | false;
  readonly remark?: string | false;
  /** The value's place in the customer's state. With it, a click shows the events behind the figure. */
  readonly path?: readonly string[];
}

interface KeyFiguresProps {
  person: LoadedPerson;
  activity: ActivityState | undefined;
  /** Undefined until the orders are loaded. */
  sales: OrderPage | undefined;
}

export function KeyFigures({ person, activity, sales }: KeyFiguresProps) {
  const { builtIn } = person;
  const figures = [
    ...(builtIn ? customerFigures(builtIn, sales) : []),
    ...(activity ? activityFigures(activity, Boolean(builtIn?.orders.placed)) : []),
  ].filter(({ text }) => text);
  if (figures.length === 0) return null;
  return (
    <section class="card" aria-label="Key figures">
      <dl class="figures key-figures">
        {figures.map(({ name, text, remark, path }) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>
              {path === undefined ? (
                text
              ) : (
                <Why person={person} name={name} path={path} copies={sales?.copies}>
                  {text}
                </Why>
              )}
              {remark && <small>{remark}</small>}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

function customerFigures(state: CustomerState, sales: OrderPage | undefined): Figure[] {
  const { orders, spend, points, registeredAtMs } = state;
  const sums = (amountOf: (sums: Spend) => number) =>
    Object.entries(spend)
      .filter(([, one]) => amountOf(one) !== 0)
      .map(([currency, one]) => localMoneyText(amountOf(one), currency))
      .join(' + ');
  const refunded = sums((one) => one.refundedMinor);
  // Tracking reports refunds but no payments.
  const paid = sums((one) => one.paidMinor && one.paidMinor - one.refundedMinor);
  const net = sales?.netSales.map(({ amountMinor, currency }) => localMoneyText(amountMinor, currency));
  return [
    // The dash keeps the figure's place while the orders load.
    { name: 'Net sales', text: orders.placed > 0 && (net?.join(' + ') || '–') },
    {
      name: 'Ordered',
      path: ['spend'],
      text: sums((one) => one.placedMinor - one.cancelledMinor),
      remark: orders.cancelled > 0 && 'after cancellations',
    },
    { name: 'Paid', path: ['spend'], text: paid, remark: refunded && `after ${refunded} refunded` },
    { name: 'Refunded', path: ['spend'], text: paid === '' && refunded },
    {
      name: 'Orders',
      path: ['orders', 'placed'],
      text: orders.placed > 0 && orders.placed.toLocaleString(),
      remark: orders.cancelled > 0 && `${orders.cancelled.toLocaleString()} cancelled`,
    },
    {
      name: 'Last order',
      path: ['orders', 'lastAtMs'],
      text: orders.lastAtMs !== null && dayText(orders.lastAtMs),
    },
    {
      name: 'Registered',
      path: ['registeredAtMs'],
      text: registeredAtMs !== null && dayText(registeredAtMs),
    },
    { name: 'Loyalty points', path: ['points'], text: points !== 0 && points.toLocaleString() },
  ];
}

/** Sales leave room for one figure only. */
function activityFigures({ events, firstAtMs, lastAtMs }: ActivityState, hasOrders: boolean): Figure[] {
  const lastSeen = { name: 'Last seen', text: lastAtMs !== null && agoText(lastAtMs) };
  if (hasOrders) return [lastSeen];
  return [
    { name: 'First seen', text: firstAtMs !== null && dayText(firstAtMs) },
    lastSeen,
    { name: 'Activity', text: events > 0 && counted(events, 'event') },
  ];
}
