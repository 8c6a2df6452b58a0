import { useEffect, useState } from 'preact/hooks';
import { ask, customerPath, type Linked, type Person, type SearchResult, type Unlinked } from '../../api.js';
import { counted, dayText, printable, profileText } from '../../format.js';
import { Change } from '../../parts/dialog.js';
import type { Outcome } from '../../parts/outcome.js';
import { Card, Failure } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { customerLink, withQuery } from '../../route.js';
import { mayChange, useSession } from '../../session.js';
import { CustomerGroup, type LinkedCustomer, OwnDetails } from './customer-lines.js';
import type { FormProps, PersonProps } from './forms.js';

const CUSTOMERS_AT_FIRST = 8;
const MATCHES_MAX = 6;
const KINDS = { account: 'Account', guest: 'Guest', anonymous: 'Device' };

export function LinkedCustomers(props: PersonProps) {
  const { linked } = props.person;
  const [showsAll, setShowsAll] = useState(false);
  if (linked === undefined)
    return (
      <Card title="Linked customers">
        <p class="none">They cannot be listed.</p>
      </Card>
    );
  const { customers } = linked;
  if (customers.length === 1) return null;
  return (
    <Card title="Linked customers" aside={<Link {...props} linked={linked} />}>
      <ul class="lines">
        {customers.slice(0, showsAll ? undefined : CUSTOMERS_AT_FIRST).map((customer) => (
          <CustomerRow key={customer.customerId} {...props} linked={linked} customer={customer} />
        ))}
      </ul>
      {!showsAll && customers.length > CUSTOMERS_AT_FIRST && (
        <p class="none">
          <button type="button" class="link" onClick={() => setShowsAll(true)}>
            Show all {customers.length}
          </button>
        </p>
      )}
    </Card>
  );
}

type LinkProps = PersonProps & { linked: Person };

function CustomerRow({ customer, linked, person, onDone }: LinkProps & { customer: LinkedCustomer }) {
  const session = useSession();
  const { customerId, kind } = customer;
  const id = printable(customerId);
  const isOpen = customerId === person.customerId;
  const { links, staying, leaving } = splitOff(customerId, person.customerId, linked);
  const unlink = async (form: FormData): Promise<Outcome> => {
    let remainingPath: readonly string[] = [];
    for (const { customerIds } of links)
      ({ remainingPath } = await ask<Unlinked>(linkPath(customerIds, form), { method: 'DELETE' }));
    if (remainingPath.length === 0) return { text: `${id} was unlinked.` };
    return { text: `Other links still join them: ${printable(remainingPath.join(' – '))}.`, isPartial: true };
  };
  return (
    <li>
      <div>
        {isOpen ? <strong>{id}</strong> : <a href={customerLink(customer)}>{id}</a>}{' '}
        <span class="badge">{KINDS[kind]}</span>
        <OwnDetails customer={customer} />
        {links[0] && <small>{linkText(links[0])}</small>}
      </div>
      {!isOpen && (
        <Change
          label={`Unlink ${id}`}
          short="Unlink"
          action="Unlink"
          question={`Unlink ${id}?`}
          draftKey={[person.customerId, 'unlink', customerId]}
          isAllowed={mayChange(session, 'links')}
          run={unlink}
          onDone={onDone}
        >
          <p>This makes two persons. Each customer keeps its own events, and nothing is deleted.</p>
          <CustomerGroup title="This person keeps" customers={staying} />
          <CustomerGroup title="The other person gets" customers={leaving} />
          <Reason />
        </Change>
      )}
    </li>
  );
}

/**
 * Plans to unlink `otherId` from the person of `id`. Only the `links` through which it reaches `id` end, so it takes along
 * the customers that are linked only through it.
 */
function splitOff(otherId: string, id: string, { links, customers }: Person) {
  const reached = new Set(id === otherId ? [] : [id]);
  for (const one of reached)
    for (const { customerIds } of links)
      if (customerIds.includes(one) && !customerIds.includes(otherId))
        for (const next of customerIds) reached.add(next);
  return {
    links: links.filter(
      ({ customerIds }) => customerIds.includes(otherId) && customerIds.some((one) => reached.has(one)),
    ),
    staying: customers.filter(({ customerId }) => reached.has(customerId)),
    leaving: customers.filter(({ customerId }) => !reached.has(customerId)),
  };
}

function linkText({ linkedAt, actor, by, evidence }: Person['links'][number]): string {
  const how = by === undefined ? actor && ` by ${actor}` : by !== 'anonymous' && `, same ${by}`;
  return printable(`Linked ${dayText(linkedAt)}${how || ''}${evidence ? `: ${evidence}` : ''}`);
}

function linkPath([id, otherId]: readonly string[], form: FormData): string {
  const evidence = String(form.get('evidence')).trim() || undefined;
  return withQuery(`${customerPath(id!)}/links/${encodeURIComponent(otherId!)}`, { evidence });
}

function Reason() {
  return (
    <label>
      Reason (optional)
      <input name="evidence" autocomplete="off" maxLength={500} />
    </label>
  );
}

export function Link({ linked, person, onDone, short = 'Link' }: LinkProps & FormProps) {
  const link = async (form: FormData): Promise<Outcome> => {
    const otherId = form.get('other');
    if (typeof otherId !== 'string') throw new Error('find the other customer, and choose it');
    const { sharedOrders, warnings = [] } = await ask<Linked>(linkPath([person.customerId, otherId], form), {
      method: 'PUT',
    });
    const shared =
      sharedOrders.length > 0 ? ` They share ${counted(sharedOrders.length, 'order')}, counted once.` : '';
    return {
      text: `${printable(otherId)} was linked.${shared}${warnings.map((warning) => ` ${printable(warning)}.`).join('')}`,
    };
  };
  return (
    <Change
      label="Link a customer"
      short={short}
      action="Link"
      question="Link another customer to this person"
      draftKey={[person.customerId, 'link']}
      isAllowed={mayChange(useSession(), 'links')}
      run={link}
      onDone={onDone}
    >
      <CustomerChoice without={linked.customers.map(({ customerId }) => customerId)} />
      <Reason />
      <p class="muted">Their orders and consents then count together. You can unlink them later.</p>
    </Change>
  );
}

function CustomerChoice({ without }: { without: readonly string[] }) {
  const [text, setText] = useState('');
  const found = useResource<SearchResult | null>(text, {
    load: async (q) => (q === '' ? null : await ask(withQuery('search', { q, states: true, persons: true }))),
  });
  const isBuilding = Boolean(found.value?.building.length);
  // The node waits for an index for a while before it answers, so this needs no pause.
  useEffect(() => {
    if (isBuilding) found.reload();
  }, [found.value]);
  const byId = new Map(found.value?.customers.map(({ customerId, state }) => [customerId, state]));
  const matches = [...byId].filter(([id]) => !without.includes(id));
  return (
    <>
      <label>
        Name, email or id of the other customer
        <input
          type="search"
          autocomplete="off"
          onInput={({ currentTarget }) => setText(currentTarget.value.trim())}
        />
      </label>
      <Failure error={found.error} />
      {found.value && (
        <div class="choices" role="radiogroup" aria-label="Matches">
          {matches.slice(0, MATCHES_MAX).map(([id, state]) => (
            <label key={id}>
              <input type="radio" name="other" value={id} required />
              <span>
                {profileText(state, 'name') ?? printable(id)}
                <small>{[printable(id), profileText(state, 'email')].filter(Boolean).join(' · ')}</small>
              </span>
            </label>
          ))}
          {isBuilding && <p class="muted">Still searching…</p>}
          {matches.length === 0 && !isBuilding && <p class="muted">No other customer matches.</p>}
          {matches.length > MATCHES_MAX && <p class="muted">More customers match. Keep typing.</p>}
        </div>
      )}
    </>
  );
}
