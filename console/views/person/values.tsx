import { useLayoutEffect, useState } from 'preact/hooks';
import { ask, customerPath, type ValueList } from '../../api.js';
import { printable, timeText } from '../../format.js';
import { EventFields, JsonButton } from '../../parts/event-fields.js';
import { Card, Progress } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { may, useSession } from '../../session.js';
import type { LoadedPerson } from './load-person.js';

/** Each content costs a request. */
const VALUES_PER_STEP = 10;

type Listed = ValueList['values'][number] & { customerId: string };

/** Shows nothing for a person without values. */
export function Values({ person }: { person: LoadedPerson }) {
  const session = useSession();
  const { masked = false, values: granted = [] } = session.rights ?? {};
  const isAllowed = granted.length > 0 || (!masked && may(session, 'read', 'customer'));
  const list = useResource('values', { load: () => listValues(isAllowed ? person.shownIds : []) });
  useLayoutEffect(list.reload, [person]);
  const [count, setCount] = useState(VALUES_PER_STEP);
  const values = list.value ?? [];
  if (values.length === 0 && list.error === undefined) return null;
  return (
    <Card title="Values">
      <Progress of={list} />
      <ul class="lines">
        {values.slice(0, count).map((value) => (
          <Value
            key={`${valuePath(value)} ${value.version}`}
            value={value}
            namesCustomer={value.customerId !== person.customerId}
          />
        ))}
      </ul>
      {values.length > count && (
        <p class="none">
          <button type="button" class="link" onClick={() => setCount(count + VALUES_PER_STEP)}>
            Show more ({values.length - count} left)
          </button>
        </p>
      )}
    </Card>
  );
}

async function listValues(customerIds: readonly string[]): Promise<Listed[]> {
  const lists = customerIds.map(async (customerId) => {
    const { values } = await ask<ValueList>(`${customerPath(customerId)}/values`);
    return values.map((value) => ({ ...value, customerId }));
  });
  return (await Promise.all(lists)).flat();
}

function valuePath({ customerId, name }: Listed): string {
  return `${customerPath(customerId)}/values/${encodeURIComponent(name)}`;
}

function Value({ value, namesCustomer }: { value: Listed; namesCustomer: boolean }) {
  const content = useResource<unknown>(valuePath(value));
  const name = printable(value.name);
  const remarks = [
    namesCustomer && `As ${printable(value.customerId)}`,
    value.expiresAt && `until ${timeText(value.expiresAt)}`,
    content.error && printable(content.error.message),
  ];
  return (
    <li>
      <div>
        <strong>{name}</strong>
        {content.value !== undefined && <EventFields event={{ data: content.value }} />}
        <small>{remarks.filter(Boolean).join(' · ')}</small>
      </div>
      {content.value !== undefined && <JsonButton title={name} value={content.value} />}
    </li>
  );
}
