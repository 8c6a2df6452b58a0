/** Links to the customers that a value names, such as a user's `companyId`. */
import { ask, type EventPage, streamPath } from '../../api.js';
import { printable } from '../../format.js';
import { useResource } from '../../resource.js';
import { customerLink } from '../../route.js';
import { readableAggregates, useSession } from '../../session.js';

/** A lookup puts the value into the read log, which a removal does not erase. So a `taxId` must not match. */
const ID_FIELD =
  /^(company|group|account|organi[sz]ation|org|team|workspace|customer|user|member|owner)[_-]?ids?$|^(user|member)s$/i;
/** Each costs a request. */
const IDS_MAX = 10;

/** Shows nothing unless the field's name speaks of customers, and they exist. */
export function NamedCustomers({ name, value }: { name: string; value: unknown }) {
  const aggregates = readableAggregates(useSession());
  const texts = ID_FIELD.test(name) ? [value].flat().filter((one) => typeof one === 'string') : [];
  const ids = [...new Set(texts)].filter((id) => id !== '').slice(0, IDS_MAX);
  const exists = async (customerId: string) => {
    for (const aggregate of aggregates) {
      const page = await ask<EventPage>(streamPath({ customerId, aggregate }, '/events', { limit: 1 }));
      if (page.lastRevision !== undefined) return true;
    }
    return false;
  };
  const load = async () => {
    const answers = await Promise.all(ids.map((id) => exists(id).catch(() => false)));
    return ids.filter((_, at) => answers[at]);
  };
  const found = useResource(JSON.stringify(ids), { load });
  if (!found.isCurrent || !found.value?.length) return null;
  return (
    <span class="named-customers">
      {found.value.map((customerId) => (
        <a
          key={customerId}
          class="link"
          href={customerLink({ customerId })}
          aria-label={`Open ${printable(customerId)}`}
        >
          {Array.isArray(value) ? `Open ${printable(customerId)}` : 'Open'}
        </a>
      ))}
    </span>
  );
}
