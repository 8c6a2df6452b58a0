import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { RecordedEvent } from '../api.js';
import { literal, shellWord } from '../export-text.js';
import { type FeedListener, followFeed } from '../feed.js';
import { type Field, pathText, printable, rawText, shorten, valueAt } from '../format.js';
import { EventFields, EventType, JsonButton } from '../parts/event-fields.js';
import { Empty, Failure, Heading } from '../parts/page.js';
import { Share, type Shared } from '../parts/share.js';
import { historyLink, linkTo, navigate, type Route, withQuery } from '../route.js';

const KEPT_EVENTS_MAX = 200;
const DRAW_INTERVAL_MS = 250;
const FILTER_LENGTH_MAX = 80;

export function LiveView({ route }: { route: Route }) {
  const filters = route.query.getAll('where').flatMap(parseFilter);
  const [isPaused, setPaused] = useState(false);
  // A value that moves cannot be clicked.
  const [isPointed, setPointed] = useState(false);
  const { events, status, hasSkipped } = useTail(filters, isPaused || isPointed);
  useLayoutEffect(() => setPointed(false), [route, events.length === 0]);
  const others = ({ path }: Field) => filters.filter((filter) => pathText(filter.path) !== pathText(path));
  const keepOnly = useMemo(() => (field: Field) => navigate(liveLink([...others(field), field])), [route]);
  const state = status !== 'live' ? 'Not connected' : isPaused || isPointed ? 'Paused' : 'Listening';
  return (
    <>
      <Heading title="Live events" about="Click a value to keep only the events that have it.">
        <span class={state === 'Listening' ? 'badge good' : 'badge warning'} role="status">
          {status === undefined ? 'Connecting' : state}
        </span>
        <button type="button" onClick={() => setPaused(!isPaused)}>
          {isPaused ? 'Resume' : 'Pause'}
        </button>
        <Share {...sharing(filters)} tables={{ events }} />
      </Heading>
      <Failure error={status === 'live' ? undefined : status} />
      {hasSkipped && (
        <p class="notice warning">
          Events came too fast, so some were skipped. Filter by type, or use <code>ringfold tail</code>.
        </p>
      )}
      <div class="row">
        {filters.map((filter) => (
          <a
            key={pathText(filter.path)}
            class="filter"
            title="Remove this filter"
            href={liveLink(others(filter))}
          >
            {printable(shorten(`${pathText(filter.path)} = ${rawText(filter.value)}`, FILTER_LENGTH_MAX))} ×
          </a>
        ))}
      </div>
      {events.length === 0 ? (
        status === 'live' && (
          <Empty title="Waiting for events">
            <p>
              {filters.length === 0 ? 'Events' : 'Matching events'} appear here as soon as they are appended.
            </p>
          </Empty>
        )
      ) : (
        <ol
          class="card tail"
          onPointerMove={({ pointerType }) => setPointed(pointerType === 'mouse')}
          onPointerLeave={() => setPointed(false)}
        >
          {events.map((event) => (
            <Row
              key={rawText([event.customerId, event.aggregate, event.revision])}
              event={event}
              onChoose={keepOnly}
            />
          ))}
        </ol>
      )}
    </>
  );
}

function Row({ event, onChoose }: { event: RecordedEvent; onChoose(field: Field): void }) {
  const choose = (name: 'type' | 'customerId') => onChoose({ path: [name], value: event[name] });
  return useMemo(
    () => (
      <li>
        <time class="muted" dateTime={event.recordedAt}>
          {new Date(event.recordedAt).toLocaleTimeString()}
        </time>
        <button type="button" class="value" onClick={() => choose('customerId')}>
          {printable(event.customerId)}
        </button>
        <button type="button" class="value" onClick={() => choose('type')}>
          <EventType type={event.type} />
        </button>
        <EventFields event={event} onChoose={onChoose} />
        <div class="row">
          <JsonButton title="Event" value={event} />
          <a class="link" href={historyLink(event, { at: event.revision })}>
            Open
          </a>
        </div>
      </li>
    ),
    [event, onChoose],
  );
}

/** The latest matching events, newest first. While the view is held, they are collected but not shown. */
function useTail(filters: readonly Field[], isHeld: boolean) {
  const matches = (event: RecordedEvent) =>
    filters.every(({ path, value }) => JSON.stringify(valueAt(event, ...path)) === JSON.stringify(value));
  const latest = useRef({ matches, isHeld });
  latest.current = { matches, isHeld };
  const kept = useRef<RecordedEvent[]>([]);
  const [shown, setShown] = useState(kept.current);
  const [status, onStatus] = useState<'live' | Error>();
  const [hasSkipped, setSkipped] = useState(false);
  const path = withQuery('feed', { type: typeIn(filters), removals: true });
  useLayoutEffect(() => onStatus(undefined), [path]);
  useEffect(() => {
    const leaving = new AbortController();
    const listener: FeedListener = {
      onStatus,
      onSkip: () => setSkipped(true),
      onEvent(event) {
        if (latest.current.matches(event))
          kept.current = [event, ...kept.current.slice(0, KEPT_EVENTS_MAX - 1)];
      },
      onRemoval({ customerId, aggregate }) {
        kept.current = kept.current.filter(
          (event) => event.customerId !== customerId || event.aggregate !== aggregate,
        );
      },
    };
    setSkipped(false);
    void followFeed(path, listener, leaving.signal);
    const timer = setInterval(() => {
      // A dialog would disappear with its row.
      if (!latest.current.isHeld && document.querySelector('dialog') === null) setShown(kept.current);
    }, DRAW_INTERVAL_MS);
    return () => {
      leaving.abort();
      clearInterval(timer);
    };
  }, [path]);
  return { events: shown.filter(matches), status, hasSkipped };
}

/** In a link, a filter is a JSON list: the members of the path, then the value. */
function liveLink(filters: readonly Field[]): string {
  return linkTo('live', '', { where: filters.map(({ path, value }) => JSON.stringify([...path, value])) });
}

function parseFilter(text: string): Field[] {
  try {
    const parts: unknown[] = JSON.parse(text);
    return parts.length > 1 ? [{ path: parts.slice(0, -1).map(String), value: parts.at(-1) }] : [];
  } catch {
    return [];
  }
}

/** The node applies this filter; the page applies the others. */
function typeIn(filters: readonly Field[]): string | undefined {
  const filter = filters.find(({ path }) => path[0] === 'type');
  return filter && rawText(filter.value);
}

function sharing(filters: readonly Field[]): Omit<Shared, 'tables'> {
  const type = typeIn(filters);
  const rest = filters.filter(({ path }) => path[0] !== 'type');
  const member = (name: string) => `[${/^(0|[1-9]\d*)$/.test(name) ? name : literal(name)}]`;
  const selections = rest.map(
    ({ path, value }) => `select(.${path.map(member).join('?')}? == ${literal(value)})`,
  );
  const conditions = rest.map(({ path, value }) => {
    const found = `Object(item.event)${path.map(member).join('?.')}`;
    return typeof value === 'object'
      ? `JSON.stringify(${found}) !== ${literal(rawText(value))}`
      : `${found} !== ${literal(value)}`;
  });
  return {
    path: withQuery('feed', { type }),
    command: { name: 'tail', options: { type, json: rest.length > 0 } },
    pipe: rest.length === 0 ? undefined : `| jq -c ${shellWord(selections.join(' | '))}`,
    code: [
      `for await (const item of client.subscribe(${literal({ from: 'now', eventTypes: type && [type] })})) {`,
      ...["item.kind !== 'event'", ...conditions].map((condition) => `  if (${condition}) continue;`),
      '  console.log(item.event);',
      '}',
    ].join('\n'),
  };
}
