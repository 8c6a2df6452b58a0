import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import {
  ask,
  type EventPage,
  type OrderPage,
  type RecordedEvent,
  type Stream,
  streamPath,
} from '../../api.js';
import { isBookkeeping } from '../../event-words.js';
import { valueAt } from '../../format.js';
import { Card, Progress } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { may, readableAggregates, type Session, useSession } from '../../session.js';
import { Entries } from './entries.js';
import type { PersonProps } from './forms.js';
import type { LoadedPerson } from './load-person.js';
import { MergedStreams } from './merged-streams.js';

const EVENTS_PER_STEP = 50;
const PAGE_EVENTS = 100;
const RESERVED = new Map([
  ['$identity', 'links'],
  ['$segments', 'segments'],
]);

function aggregatesOf(session: Session, { linked }: LoadedPerson): string[] {
  const seesReserved = linked !== undefined && !session.rights?.masked;
  const reserved = [...RESERVED.keys()].filter((name) => seesReserved && may(session, 'read', name));
  return [...readableAggregates(session), ...reserved];
}

export function useTimeline(person: LoadedPerson, firstChoice = '') {
  const aggregates = aggregatesOf(useSession(), person);
  const [chosen, choose] = useState(firstChoice);
  const [count, setCount] = useState(EVENTS_PER_STEP);
  const merged = useMemo(() => {
    const streams = (chosen === '' ? aggregates : [chosen]).flatMap((aggregate) =>
      person.shownIds.map((customerId) => ({ customerId, aggregate })),
    );
    return new MergedStreams(streams.map((stream) => (pageToken) => readPage(stream, pageToken, person)));
  }, [person, chosen]);
  const newest = useResource(String(count), { load: () => merged.newest(count) });
  useLayoutEffect(newest.reload, [merged]);
  const showOlder = () => newest.isCurrent && setCount(count + EVENTS_PER_STEP);
  const filter = useRef<HTMLSelectElement>(null);
  /** The focus also scrolls to the timeline. */
  const showOnly = (aggregate: string) => {
    choose(aggregate);
    filter.current?.focus();
  };
  return {
    aggregates,
    chosen,
    filter,
    showOnly,
    showOlder,
    newest,
    events: newest.value?.events.filter(isNews),
  };
}

async function readPage(
  stream: Stream,
  pageToken: string | undefined,
  person: LoadedPerson,
): Promise<EventPage> {
  const query = { direction: 'backwards', limit: PAGE_EVENTS, pageToken };
  const page = await ask<EventPage>(streamPath(stream, '/events', query));
  return {
    ...page,
    events: page.events.filter(
      (event) =>
        !isBookkeeping(event) && !isMirror(event, person) && (!isRestated(event) || isWithdrawal(event)),
    ),
  };
}

/** The node appends a value again where it would otherwise lose to an outdated one, for example after a link. */
function isRestated({ metadata }: RecordedEvent): boolean {
  return valueAt(metadata, 'restated') === true;
}

function isWithdrawal({ type }: RecordedEvent): boolean {
  return type === 'consent-withdrawn';
}

/** A restated withdrawal may be the opt-out of an address, which no other event of the person shows. */
function isNews(event: RecordedEvent, at: number, newestFirst: readonly RecordedEvent[]): boolean {
  if (!isRestated(event)) return true;
  const previous = newestFirst
    .slice(at + 1)
    .find(
      ({ type, data }) =>
        type.startsWith('consent-') && valueAt(data, 'purpose') === valueAt(event.data, 'purpose'),
    );
  return previous === undefined || !isWithdrawal(previous);
}

/** Both customers of a link record it. The one that the page lists first shows it. */
function isMirror({ aggregate, customerId, data }: RecordedEvent, { shownIds }: LoadedPerson): boolean {
  const earlierIds: readonly unknown[] = shownIds.slice(0, shownIds.indexOf(customerId));
  return aggregate === '$identity' && earlierIds.includes(valueAt(data, 'customerId'));
}

export function Timeline({
  person,
  onDone,
  timeline,
  copies,
}: PersonProps & { timeline: ReturnType<typeof useTimeline>; copies: OrderPage['copies'] | undefined }) {
  const { aggregates, chosen, filter, showOnly, showOlder, newest, events } = timeline;
  return (
    <Card
      title="Timeline"
      aside={
        <>
          <button type="button" class="link" onClick={() => onDone()}>
            Refresh
          </button>
          <select
            ref={filter}
            value={chosen}
            aria-label="Events to show"
            onChange={({ currentTarget }) => showOnly(currentTarget.value)}
          >
            <option value="">All events</option>
            {aggregates.map((name) => (
              <option key={name} value={name}>
                Only {RESERVED.get(name) ?? name}
              </option>
            ))}
          </select>
        </>
      }
    >
      <Progress of={newest} />
      {events?.length === 0 && <p class="none">No events.</p>}
      <Entries events={events ?? []} openId={person.customerId} onDone={onDone} copies={copies} />
      {newest.value?.hasMore && (
        <p class="none">
          <button type="button" aria-busy={!newest.isCurrent} onClick={showOlder}>
            Show older events
          </button>
        </p>
      )}
    </Card>
  );
}
