import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { UNDATED_AT_MS } from '../../../src/core/undated-time.js';
import type { OrderPage, RecordedEvent } from '../../api.js';
import { eventWords, type ItemWords } from '../../event-words.js';
import { dayText, hueOf, inWords, printable, timeText } from '../../format.js';
import { EventFields, JsonButton } from '../../parts/event-fields.js';
import { historyLink } from '../../route.js';
import { hasBuiltInCustomer, ownAggregates, useSession } from '../../session.js';
import { Redact } from './erasure.js';
import type { PersonProps } from './forms.js';

const ITEMS_AT_FIRST = 5;
const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: 'short' });

interface EntryProps {
  /** The customer whose page is open. The events of other customers name theirs. */
  openId: string;
  /** Without it, no event offers a change. */
  onDone?: PersonProps['onDone'];
  /** The events of the aggregate `customer` that do not count for the person. */
  copies?: OrderPage['copies'];
}

/** Events in plain words, under a heading for each day. */
export function Entries({ events, ...props }: EntryProps & { events: readonly RecordedEvent[] }) {
  const days = events.map(({ occurredAt }) => dayText(occurredAt));
  return (
    <ol class="timeline">
      {events.map((event, at) => (
        <Fragment key={JSON.stringify([event.customerId, event.aggregate, event.revision])}>
          {days[at] !== days[at - 1] && (
            <li class="day">
              <h3>{days[at]}</h3>
            </li>
          )}
          <Entry event={event} {...props} />
        </Fragment>
      ))}
    </ol>
  );
}

function Entry({ event, openId, onDone, copies }: EntryProps & { event: RecordedEvent }) {
  const session = useSession();
  const { title, details, amount, items } = eventWords(event, hasBuiltInCustomer(session));
  const [isOpen, setOpen] = useState(false);
  const { customerId, aggregate, revision, type, occurredAt, recordedAt, actor, imported } = event;
  const isCopy =
    aggregate === 'customer' &&
    copies?.some((copy) => copy.revision === revision && copy.customerId === customerId);
  const time = new Date(occurredAt);
  return (
    <li class="entry" style={hueOf(type.split('-')[0]!)}>
      <time dateTime={occurredAt}>{time.getTime() !== UNDATED_AT_MS && CLOCK.format(time)}</time>
      <div>
        <div class="headline">
          <button type="button" class="value" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {title}
          </button>
          {amount && <strong>{isCopy ? <s class="muted">{amount}</s> : amount}</strong>}
          {ownAggregates(session).includes(aggregate) && <span class="badge">{inWords(aggregate)}</span>}
        </div>
        {isCopy && (
          <p>
            <span class="badge">{type.endsWith('-corrected') ? 'Corrects a copy' : 'Copy, not counted'}</span>
          </p>
        )}
        {details === undefined ? (
          <EventFields event={{ data: event.data }} />
        ) : (
          details.map((text, line) => (
            <p key={line} class={type === 'note-added' ? 'note' : 'muted'}>
              {text}
            </p>
          ))
        )}
        {items && <Items items={items} />}
        {customerId !== openId && <small>As {printable(customerId)}</small>}
        {isOpen && (
          <div class="row more">
            <small>
              {imported ? 'Imported' : 'Recorded'} {timeText(recordedAt)}
              {actor && ` by ${printable(actor)}`}
            </small>
            <a class="link" href={historyLink(event, { at: revision })}>
              State at this point
            </a>
            <JsonButton title={`Event ${revision}`} value={event} />
            {onDone && !aggregate.startsWith('$') && <Redact event={event} onDone={onDone} />}
          </div>
        )}
      </div>
    </li>
  );
}

function Items({ items }: { items: readonly ItemWords[] }) {
  const [showsAll, setShowsAll] = useState(false);
  return (
    <ul class="items">
      {items.slice(0, showsAll ? undefined : ITEMS_AT_FIRST).map(({ quantity, name, sku, amount }, line) => (
        <li key={line}>
          <span>
            <span class="muted">{quantity} ×</span> <bdi>{name}</bdi> {sku && <bdi class="muted">{sku}</bdi>}
          </span>
          <span>{amount}</span>
        </li>
      ))}
      {items.length > ITEMS_AT_FIRST && (
        <li>
          <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? 'Show fewer items' : `Show all ${items.length} items`}
          </button>
        </li>
      )}
    </ul>
  );
}
