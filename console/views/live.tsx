import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { RecordedEvent } from '../api.js';
import { literal, shellWord } from '../export-text.js';
import { type FeedListener, filterText, followFeed } from '../feed.js';
import {
  currencyOf,
  dayText,
  type Field,
  fieldOf,
  hasFields,
  pathText,
  printable,
  rawText,
  shorten,
  valueAt,
} from '../format.js';
import { EventFields, EventType, JsonButton } from '../parts/event-fields.js';
import { Empty, Failure, Heading } from '../parts/page.js';
import { Share, type Shared } from '../parts/share.js';
import { historyLink, linkTo, navigate, type Route, withQuery } from '../route.js';
import { FilterField } from './live-filter.js';

const KEPT_EVENTS_MAX = 200;
const DRAW_INTERVAL_MS = 250;
const FILTER_LENGTH_MAX = 80;

export function LiveView({ route }: { route: Route }) {
  const filters = route.query.getAll('where').flatMap(parseFilter);
  const [isPaused, setPaused] = useState(false);
  // A value that moves cannot be clicked.
  const [isPointed, setPointed] = useState(false);
  // A click also gives the focus, but only the keyboard's is visible.
  const [isFocused, setFocused] = useState(false);
  const list = useRef<HTMLOListElement>(null);
  const checkFocus = () => setFocused(Boolean(list.current?.querySelector(':focus-visible')));
  const isHeld = isPaused || isPointed || isFocused;
  const { events, status, hasSkipped, isSample } = useTail(filters, isHeld);
  // An erasure can take the focused row away.
  useLayoutEffect(checkFocus, [events.length]);
  useLayoutEffect(() => setPointed(false), [route, events.length === 0]);
  const others = (fields: readonly Field[]) =>
    filters.filter((filter) => fields.every(({ path }) => pathText(path) !== pathText(filter.path)));
  const chips = useRef<HTMLDivElement>(null);
  const keepOnly = useMemo(
    () => (field: Field) => {
      const chosen = withCurrency(field);
      navigate(liveLink([...others(chosen), ...chosen]));
      // The user wants to see the matching events arrive, so the focus must not hold the list.
      if (list.current?.contains(document.activeElement)) chips.current?.focus({ preventScroll: true });
    },
    [route],
  );
  const state = status !== 'live' ? 'Not connected' : isHeld ? 'Paused' : 'Listening';
  return (
    <>
      <Heading title="Live events" about="Click a value or type a filter to keep only the events that match.">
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
      <div ref={chips} class="stack live-filters" tabIndex={-1}>
        <FilterField onAdd={keepOnly} />
        <div class="row">
          {filters.map((filter) => (
            <a
              key={pathText(filter.path)}
              class="filter"
              title="Remove this filter"
              href={liveLink(others([filter]))}
            >
              {printable(shorten(`${pathText(filter.path)} = ${rawText(filter.value)}`, FILTER_LENGTH_MAX))} ×
            </a>
          ))}
        </div>
      </div>
      {isSample && (
        <p class="muted">Only a part of the stored events was searched, so some may be missing.</p>
      )}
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
          ref={list}
          class="card tail"
          onFocusIn={checkFocus}
          onFocusOut={checkFocus}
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
        <time class="muted" dateTime={event.recordedAt} title={new Date(event.recordedAt).toLocaleString()}>
          {timeOrDayText(event.recordedAt)}
        </time>
        <button
          type="button"
          class="value customer"
          title={printable(event.customerId)}
          onClick={() => choose('customerId')}
        >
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

function timeOrDayText(time: string): string {
  return dayText(time) === dayText(Date.now()) ? new Date(time).toLocaleTimeString() : dayText(time);
}

/** The latest matching events, newest first. While the view is held, they are collected but not shown. */
function useTail(filters: readonly Field[], isHeld: boolean) {
  const held = useRef(isHeld);
  held.current = isHeld;
  const [shown, setShown] = useState<readonly RecordedEvent[]>([]);
  const [status, onStatus] = useState<'live' | Error>();
  const [hasSkipped, setSkipped] = useState(false);
  const [isSample, setSample] = useState(false);
  const key = filters.map(filterText).join();
  useLayoutEffect(() => onStatus(undefined), [key]);
  useEffect(() => {
    const leaving = new AbortController();
    let kept: readonly RecordedEvent[] | undefined;
    let hasErased = false;
    const listener: FeedListener = {
      onStatus,
      onSkip: () => setSkipped(true),
      onLatest({ events, isComplete }) {
        // The pointer may rest where the list appears, which must not keep it empty.
        if (kept === undefined) setShown(events);
        else if (hasErased) {
          // Erasures often come together, and no message reports those between the old feed and this list.
          const current = new Set(events.map(rawText));
          setShown((shown) => shown.filter((event) => current.has(rawText(event))));
        }
        hasErased = false;
        kept = events;
        setSample(!isComplete);
      },
      onEvent(event) {
        if (hasFields(event, filters)) kept = [event, ...kept!.slice(0, KEPT_EVENTS_MAX - 1)];
      },
      onErasure(isErased) {
        const without = (events: readonly RecordedEvent[]) => events.filter((event) => !isErased(event));
        hasErased = true;
        kept = without(kept!);
        setShown(without);
      },
    };
    setSkipped(false);
    const query = { type: typeIn(filters), where: filters.filter(isNotType), limit: KEPT_EVENTS_MAX };
    void followFeed(query, listener, leaving.signal);
    const timer = setInterval(() => {
      // A dialog would disappear with its row.
      if (kept !== undefined && !held.current && document.querySelector('dialog') === null) setShown(kept);
    }, DRAW_INTERVAL_MS);
    return () => {
      leaving.abort();
      clearInterval(timer);
    };
  }, [key]);
  return { events: shown.filter((event) => hasFields(event, filters)), status, hasSkipped, isSample };
}

/** An amount is its number and its currency. In `{ EUR: { paidMinor } }`, the path has the currency already. */
function withCurrency(field: Field): Field[] {
  const currency = currencyOf(field);
  if (currency === undefined || valueAt(field.parent, 'currency') !== currency) return [field];
  return [field, { path: field.path.with(-1, 'currency'), value: currency }];
}

function liveLink(filters: readonly Field[]): string {
  return linkTo('live', '', { where: filters.map(filterText) });
}

function parseFilter(text: string): Field[] {
  try {
    const parts: unknown[] = JSON.parse(text);
    return parts.length > 1 ? [fieldOf(parts)] : [];
  } catch {
    return [];
  }
}

function isNotType({ path }: Field): boolean {
  return path[0] !== 'type';
}

/** The feed applies this filter; the page applies the others. */
function typeIn(filters: readonly Field[]): string | undefined {
  const filter = filters.find(({ path }) => path[0] === 'type');
  return filter && rawText(filter.value);
}

function sharing(filters: readonly Field[]): Omit<Shared, 'tables'> {
  const type = typeIn(filters);
  const rest = filters.filter(isNotType);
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
