import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { CustomerState, Spend } from '../../../src/core/shop/customer-state.js';
import { localMoneyText } from '../../../src/lib/money.js';
import { type OrderPage, type PersonExplanation, personPath, streamPath } from '../../api.js';
import { addressText } from '../../event-words.js';
import {
  counted,
  dayText,
  fieldLabel,
  fieldText,
  inWords,
  leavesOf,
  pathText,
  printable,
  profileText,
  shorten,
} from '../../format.js';
import { Dialog } from '../../parts/dialog.js';
import { Card, Progress } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { withQuery } from '../../route.js';
import { may, useSession } from '../../session.js';
import { Entries } from './entries.js';
import { AddTag, type PersonProps, RecordConsent, RemoveTag, WithdrawConsent } from './forms.js';
import type { LoadedPerson } from './load-person.js';

const CAUSES_MAX = 100;
const OWN_FIELDS_MAX = 15;
const TEXT_LENGTH_MAX = 200;

interface WhyProps {
  person: LoadedPerson;
  /** Names the value in the title of the dialog. */
  name: string;
  path: readonly string[];
}

/** A value of the state. A click shows the events behind it. */
function Why({ children, ...props }: WhyProps & { children: ComponentChildren }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="value" title="Show why" onClick={() => setOpen(true)}>
        {children}
      </button>
      {isOpen && (
        <Dialog title={`${props.name}: why?`} onClose={() => setOpen(false)}>
          <Causes {...props} />
        </Dialog>
      )}
    </>
  );
}

function Causes({ person: { customerId, isMerged }, path }: WhyProps) {
  const query = { path: pathText(path) };
  const explanation = useResource<PersonExplanation>(
    isMerged
      ? withQuery(`${personPath(customerId)}/why`, query)
      : streamPath({ customerId, aggregate: 'customer' }, '/why', query),
  );
  const events = explanation.value?.events;
  if (events === undefined) return <Progress of={explanation} />;
  return (
    <>
      <p class="muted">
        {counted(events.length, 'event')} led to this value.
        {events.length > CAUSES_MAX && ` These are the latest ${CAUSES_MAX}.`}
      </p>
      <Entries events={events.slice(-CAUSES_MAX).reverse()} openId={customerId} />
    </>
  );
}

interface SpendingProps {
  person: LoadedPerson;
  state: CustomerState;
  /** Undefined until the orders are loaded. */
  netSales: OrderPage['netSales'] | undefined;
}

export function Spending({ person, state, netSales = [] }: SpendingProps) {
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
        {text ? <Why {...{ person, name, path }}>{text}</Why> : <span class="muted">–</span>}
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

export function Contact({ person }: { person: LoadedPerson }) {
  const { rights } = useSession();
  const parts = Object.entries({
    email: profileText(person.state, 'email'),
    phone: profileText(person.state, 'phone'),
    address: addressText(person.builtIn?.profile.address),
  }).filter(([, text]) => text !== undefined);
  return (
    <Card title="Contact">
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

/** The summary for a model with its own aggregate `customer`. */
export function OwnState({ person }: { person: LoadedPerson }) {
  const isAllowed = may(useSession(), 'read', 'customer');
  const fields = person.state === undefined ? [] : leavesOf({ path: [], value: person.state });
  return (
    <Card title="Summary">
      {fields.length === 0 && (
        <p class="none">{isAllowed ? 'No details yet.' : 'Your account may not read customer details.'}</p>
      )}
      <dl class="facts">
        {fields.slice(0, OWN_FIELDS_MAX).map((field) => {
          const name = inWords([...field.path.slice(0, -1), fieldLabel(field)].join(' '));
          return (
            <div key={pathText(field.path)}>
              <dt>{name}</dt>
              <dd>
                <Why person={person} name={name} path={field.path}>
                  {field.value === null ? '–' : shorten(fieldText(field), TEXT_LENGTH_MAX)}
                </Why>
              </dd>
            </div>
          );
        })}
      </dl>
      {fields.length > OWN_FIELDS_MAX && (
        <p class="none">The history has {counted(fields.length - OWN_FIELDS_MAX, 'more value')}.</p>
      )}
    </Card>
  );
}
