import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type EventPage, type Explanation, type RecordedEvent, type Stream, streamPath } from '../api.js';
import { counted, printable, timeText } from '../format.js';
import { EventFields, EventType, JsonButton } from '../parts/event-fields.js';
import { Card, Progress } from '../parts/page.js';
import { type Resource, useResource } from '../resource.js';

const SHOWN_EVENTS_MAX = 100;

export interface Revisions {
  readonly first: number;
  readonly last: number;
}

interface Choice {
  at: number;
  onChoose(revision: number): void;
}

/** The events around a revision, newest first, however long the stream is. */
export function useStory(stream: Stream, at: number, last: number): Resource<EventPage> {
  const centred = Math.min(last, Math.max(at + SHOWN_EVENTS_MAX / 2, SHOWN_EVENTS_MAX - 1));
  const [fromRevision, setFrom] = useState(centred);
  const story = useResource<EventPage>(
    streamPath(stream, '/events', { direction: 'backwards', fromRevision, limit: SHOWN_EVENTS_MAX }),
  );
  const isMissing = story.isCurrent && story.value?.events.every(({ revision }) => revision !== at);
  useEffect(() => {
    // A page of large events may end before its middle.
    if (isMissing && fromRevision !== at) setFrom(fromRevision === centred ? at : centred);
  }, [isMissing, at, story.value]);
  return story;
}

export function Story({
  story,
  first,
  last,
  ...choice
}: Revisions & Choice & { story: Resource<EventPage> }) {
  const events = story.value?.events ?? [];
  const newest = events[0]?.revision ?? last;
  const oldest = events.at(-1)?.revision ?? first;
  const jump = (label: string, revision: number) => (
    <button type="button" class="link" onClick={() => choice.onChoose(revision)}>
      {label}
    </button>
  );
  return (
    <Card
      title="Events"
      aside={
        <>
          {counted(last - first + 1, 'event')}
          {newest < last && jump('Newer', newest + 1)}
          {oldest > first && jump('Older', oldest - 1)}
        </>
      }
    >
      <Progress of={story} />
      <EventList events={events} {...choice} />
    </Card>
  );
}

export function Why({ stream, path, ...choice }: Choice & { stream: Stream; path: string }) {
  const explanation = useResource<Explanation>(streamPath(stream, '/why', { path, atRevision: choice.at }));
  const events = explanation.value?.events;
  return (
    <Card
      title={`Why ${printable(path) || 'this state'}?`}
      aside={
        <button type="button" class="link" onClick={() => choice.onChoose(choice.at)}>
          All events
        </button>
      }
    >
      <Progress of={explanation} />
      {events && (
        <>
          <p class="remark" role="status">
            {events.length === 0
              ? 'No event is needed: this is the initial value.'
              : `${counted(events.length, 'event')} led to this value.`}
            {events.length > SHOWN_EVENTS_MAX && ` These are the latest ${SHOWN_EVENTS_MAX}.`}
          </p>
          <EventList events={events.slice(-SHOWN_EVENTS_MAX).reverse()} {...choice} />
        </>
      )}
    </Card>
  );
}

function EventList({ events, at, onChoose }: Choice & { events: readonly RecordedEvent[] }) {
  const list = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => revealCurrent(list.current!), [at, events[0]?.revision]);
  return (
    <ol class="story" ref={list}>
      {events.map((event) => (
        <li
          key={event.revision}
          class={event.revision > at ? 'future' : undefined}
          aria-current={event.revision === at}
        >
          <span class="revision">{event.revision}</span>
          <div class="row">
            <button
              type="button"
              class="cover"
              title="Show the state after this event"
              onClick={() => onChoose(event.revision)}
            >
              <EventType type={event.type} />
            </button>
            <time class="muted" dateTime={event.occurredAt}>
              {timeText(event.occurredAt)}
            </time>
            <JsonButton title={`Event ${event.revision}`} value={event} />
          </div>
          <EventFields event={{ ...event, actor: undefined }} />
        </li>
      ))}
    </ol>
  );
}

/** Scrolls only the list. `scrollIntoView` would also move the page, and the slider with it. */
function revealCurrent(list: HTMLElement): void {
  const item = list.querySelector<HTMLElement>('[aria-current=true]');
  if (item === null) return;
  const visibleHeight = Math.max(
    item.offsetHeight,
    Math.min(list.clientHeight, innerHeight - list.getBoundingClientRect().top),
  );
  const top = item.offsetTop - list.scrollTop;
  if (top < 0 || top + item.offsetHeight > visibleHeight)
    list.scrollTop = item.offsetTop - (visibleHeight - item.offsetHeight) / 2;
}
