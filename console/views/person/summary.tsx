import { useState } from 'preact/hooks';
import type { CustomerState, Spend } from '../../../src/core/shop/customer-state.js';
import { localMoneyText } from '../../../src/lib/money.js';
import type { OrderPage } from '../../api.js';
import { addressText, traitText } from '../../event-words.js';
import { dayText, inWords, printable, profileText, shorten } from '../../format.js';
import { Card } from '../../parts/page.js';
import { useSession } from '../../session.js';
import { AddTag, type PersonProps, RecordConsent, RemoveTag, WithdrawConsent } from './forms.js';
import { type LoadedPerson, profileOf } from './load-person.js';
import { EditContact, EditTrait, RemoveTrait } from './profile-forms.js';
import { Why } from './why.js';

const TRAITS_AT_FIRST = 8;
const TEXT_LENGTH_MAX = 200;

interface SpendingProps {
  person: LoadedPerson;
  state: CustomerState;
  /** Undefined until the orders are loaded. */
  sales: OrderPage | undefined;
}

export function Spending({ person, state, sales }: SpendingProps) {
  const { netSales = [], copies } = sales ?? {};
  const { orders, spend, points, registeredAtMs } = state;
  const sums = (amountOf: (sums: Spend) => number) =>
    Object.entries(spend)
      .filter(([, one]) => amountOf(one) !== 0)
      .map(([currency, one]) => localMoneyText(amountOf(one), currency))
      .join(' + ');
  const refunded = sums((one) => one.refundedMinor);
  // Tracking reports refunds but no payments.
  const paid = sums((one) => one.paidMinor && one.paidMinor - one.refundedMinor);
  const net = netSales.map(({ amountMinor, currency }) => localMoneyText(amountMinor, currency)).join(' + ');
  const figure = (name: string, path: string[], text: string | false, remark?: string | false) => (
    <div>
      <dt>{name}</dt>
      <dd>
        {text ? (
          <Why person={person} name={name} path={path} copies={copies}>
            {text}
          </Why>
        ) : (
          <span class="muted">–</span>
        )}
        {remark && <small>{remark}</small>}
      </dd>
    </div>
  );
  return (
    <section class="card" aria-label="Spend">
      <dl class="figures spending">
        <div>
          <dt>Net sales</dt>
          <dd>{net || <span class="muted">–</span>}</dd>
        </div>
        {figure(
          'Ordered',
          ['spend'],
          sums((one) => one.placedMinor - one.cancelledMinor),
          orders.cancelled > 0 && 'after cancellations',
        )}
        {figure('Paid', ['spend'], paid, refunded && `${paid && 'after '}${refunded} refunded`)}
        {figure(
          'Orders',
          ['orders', 'placed'],
          orders.placed.toLocaleString(),
          orders.cancelled > 0 && `${orders.cancelled.toLocaleString()} cancelled`,
        )}
        {figure('Last order', ['orders', 'lastAtMs'], orders.lastAtMs !== null && dayText(orders.lastAtMs))}
        {registeredAtMs !== null && figure('Registered', ['registeredAtMs'], dayText(registeredAtMs))}
        {points !== 0 && figure('Loyalty points', ['points'], points.toLocaleString())}
      </dl>
    </section>
  );
}

export function Contact(props: PersonProps) {
  const { person } = props;
  const { rights } = useSession();
  const parts = Object.entries({
    email: profileText(person.state, 'email'),
    phone: profileText(person.state, 'phone'),
    address: addressText(person.builtIn?.profile.address),
  }).filter(([, text]) => text !== undefined);
  return (
    <Card title="Contact" aside={<EditContact {...props} />}>
      {parts.length === 0 ? (
        <p class="none">{rights?.masked ? 'Hidden from your account.' : 'No contact details.'}</p>
      ) : (
        <dl class="facts">
          {parts.map(([part, text]) => (
            <div key={part}>
              <dt>{inWords(part)}</dt>
              <dd>
                <Why person={person} name={inWords(part)} path={['profile', part]}>
                  {text}
                </Why>
              </dd>
            </div>
          ))}
        </dl>
      )}
    </Card>
  );
}

export function Traits(props: PersonProps) {
  const { person } = props;
  const { rights } = useSession();
  const [showsAll, setShowsAll] = useState(false);
  const traits = Object.entries(profileOf(person.state).traits ?? {});
  return (
    <Card title="Traits" aside={<EditTrait {...props} />}>
      {traits.length === 0 && (
        <p class="none">{rights?.masked ? 'Your account cannot see traits.' : 'No traits.'}</p>
      )}
      <ul class="lines traits">
        {traits.slice(0, showsAll ? undefined : TRAITS_AT_FIRST).map(([name, value]) => (
          <li key={name}>
            <div>
              <small>{printable(name)}</small>
              <Why person={person} name={printable(name)} path={['profile', 'traits', name]}>
                {shorten(traitText(value), TEXT_LENGTH_MAX)}
              </Why>
            </div>
            <EditTrait {...props} name={name} />
            <RemoveTrait {...props} name={name} />
          </li>
        ))}
        {traits.length > TRAITS_AT_FIRST && (
          <li>
            <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
              {showsAll ? 'Show fewer traits' : `Show all ${traits.length} traits`}
            </button>
          </li>
        )}
      </ul>
    </Card>
  );
}

export function Consents(props: PersonProps) {
  const { person } = props;
  const consents = Object.entries(person.builtIn?.consents ?? {});
  return (
    <Card title="Consents" aside={<RecordConsent {...props} />}>
      {consents.length === 0 && <p class="none">None recorded.</p>}
      <ul class="lines">
        {consents.map(([purpose, { givenAtMs, withdrawnAtMs }]) => (
          <li key={purpose}>
            <div>
              <Why person={person} name={purpose} path={['consents', purpose]}>
                {purpose}
              </Why>{' '}
              {withdrawnAtMs === undefined ? (
                <span class="badge good">Given</span>
              ) : (
                <span class="badge">Withdrawn</span>
              )}
              <small>{dayText(withdrawnAtMs ?? givenAtMs!)}</small>
            </div>
            {withdrawnAtMs === undefined && <WithdrawConsent {...props} purpose={purpose} />}
          </li>
        ))}
      </ul>
    </Card>
  );
}

export function Tags(props: PersonProps) {
  const tags = props.person.builtIn?.tags ?? [];
  return (
    <Card title="Tags" aside={<AddTag {...props} />}>
      {tags.length === 0 && <p class="none">No tags.</p>}
      <ul class="chips">
        {tags.map((tag) => (
          <li key={tag}>
            <bdi>{printable(tag)}</bdi> <RemoveTag {...props} tag={tag} />
          </li>
        ))}
      </ul>
    </Card>
  );
}
