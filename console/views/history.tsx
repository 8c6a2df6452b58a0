import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { ask, type Customer, type EventPage, type RecordedEvent, type Stream, streamPath } from '../api.js';
import { literal } from '../export-text.js';
import { leavesOf, pathText, printable, profileText, timeText } from '../format.js';
import { CustomerTabs } from '../parts/customer-tabs.js';
import { EventCause } from '../parts/event-cause.js';
import { EventType, JsonButton } from '../parts/event-fields.js';
import { Card, Heading, Progress } from '../parts/page.js';
import { Share, type Shared } from '../parts/share.js';
import { StateTree } from '../parts/state-tree.js';
import { type Resource, useResource } from '../resource.js';
import { historyLink, type Route, replaceRoute } from '../route.js';
import { AppendEvent, RemoveCustomer } from './history-changes.js';
import { type Revisions, Story, useStory, Why } from './history-events.js';
import { LinkedHistory } from './history-linked.js';
import { useStreams } from './person/use-streams.js';

const REFRESH_MS = 5000;
/** Browsers limit how often a page may change its URL, so the link follows the slider after a pause. */
const LINK_DELAY_MS = 150;

export function HistoryView({ route: { subject: customerId, query } }: { route: Route }) {
  const stream = { customerId, aggregate: query.get('aggregate') ?? 'customer' };
  const revisions = useResource('revisions', { load: () => loadRevisions(stream), refreshMs: REFRESH_MS });
  const { filled } = useStreams(customerId, revisions.value === null);
  const tabs = <CustomerTabs {...stream} filled={filled} />;
  if (revisions.value) return <History {...{ stream, query, revisions, tabs }} {...revisions.value} />;
  return (
    <>
      <Heading title={printable(customerId)}>
        <AppendEvent stream={stream} onDone={revisions.reload} />
      </Heading>
      {tabs}
      <Progress of={revisions} />
      {revisions.value === null && <LinkedHistory stream={stream} filled={filled} />}
    </>
  );
}

/** After a removal, and with retention, the first revision is not 0. Null: there is no stream. */
async function loadRevisions(stream: Stream): Promise<Revisions | null> {
  const { events, lastRevision: last } = await ask<EventPage>(streamPath(stream, '/events', { limit: 1 }));
  return last === undefined ? null : { first: events[0]?.revision ?? last, last };
}

function History({
  stream,
  query,
  revisions,
  tabs,
  first,
  last,
}: Revisions & {
  stream: Stream;
  query: URLSearchParams;
  revisions: Resource<unknown>;
  tabs: ComponentChildren;
}) {
  const why = query.get('why') ?? undefined;
  const linked = /^\d+$/.test(query.get('at') ?? '') ? Number(query.get('at')) : last;
  const [showsOnlyChanges, setOnlyChanges] = useState(false);
  const [slid, setSlid] = useState<number>();
  const at = Math.max(first, Math.min(slid ?? linked, last));
  const show = (revision: number, path: string | undefined) => {
    replaceRoute(historyLink(stream, { at: revision >= last ? undefined : revision, why: path }));
    setSlid(undefined);
  };
  useLayoutEffect(() => {
    if (slid === undefined) return;
    const timer = setTimeout(() => show(at, why), LINK_DELAY_MS);
    return () => clearTimeout(timer);
  }, [slid]);
  const stateAt = (atRevision: number) => ask<Customer>(streamPath(stream, '', { atRevision }));
  const states = useResource(String(at), {
    load: () => Promise.all([stateAt(at), at > first ? stateAt(at - 1) : undefined]),
  });
  const [now, before] = states.value ?? [];
  const story = useStory(stream, at, last);
  const events = story.value?.events;
  const id = printable(stream.customerId);
  const state =
    now &&
    leavesOf({ path: [], value: now.state }).map(({ path, value }) => ({ path: pathText(path), value }));
  const showLatest = () => {
    show(last, undefined);
    revisions.reload();
  };
  return (
    <>
      <Heading
        title={profileText(now?.state, 'name') ?? id}
        about={
          <>
            <code>{id}</code> {profileText(now?.state, 'email')}
          </>
        }
      >
        <Share {...sharing(stream, at === last ? undefined : at, why)} tables={{ events, state }} />
        <AppendEvent stream={stream} onDone={showLatest} />
        <RemoveCustomer stream={stream} onDone={showLatest} />
      </Heading>
      {tabs}
      <Progress of={revisions} />
      <Slider
        first={first}
        last={last}
        at={at}
        event={events?.find(({ revision }) => revision === at)}
        onMove={setSlid}
      />
      <div class="beside">
        <Card
          title="State"
          aside={
            now && (
              <>
                Click a value to see why{' '}
                <button type="button" class="link" onClick={() => setOnlyChanges(!showsOnlyChanges)}>
                  {showsOnlyChanges ? 'Show all' : 'Only changes'}
                </button>
                <JsonButton title="State" value={now.state} />
              </>
            )
          }
        >
          <Progress of={states} />
          {now && (
            <StateTree
              field={{ path: [], value: now.state }}
              before={before && { path: [], value: before.state }}
              showsOnlyChanges={showsOnlyChanges}
              chosen={why}
              onChoose={(path) => show(at, path === why ? undefined : path)}
            />
          )}
        </Card>
        <div class={why === undefined ? 'side' : 'side sheet'}>
          {why === undefined ? (
            <Story
              story={story}
              first={first}
              last={last}
              at={at}
              onChoose={(revision) => show(revision, undefined)}
            />
          ) : (
            <Why
              key={why}
              stream={stream}
              path={why}
              at={at}
              onChoose={(revision) => show(revision, undefined)}
            />
          )}
        </div>
      </div>
    </>
  );
}

function Slider({
  first,
  last,
  at,
  event,
  onMove,
}: Revisions & { at: number; event?: RecordedEvent; onMove(revision: number): void }) {
  return (
    <div class={at < last ? 'card slider past' : 'card slider'}>
      <div class="row">
        <strong>
          Revision {at} of {last}
        </strong>
        {event && (
          <>
            <EventType type={event.type} />
            <span class="muted">
              {timeText(event.occurredAt)}
              {event.actor && ` by ${printable(event.actor)}`}
            </span>
            <EventCause event={event} />
          </>
        )}
      </div>
      <input
        type="range"
        aria-label="Revision"
        min={first}
        max={last}
        value={at}
        disabled={first === last}
        onInput={({ currentTarget }) => onMove(currentTarget.valueAsNumber)}
      />
      <div class="row steps">
        <button
          type="button"
          aria-label="Earlier"
          aria-disabled={at === first}
          onClick={() => onMove(at - 1)}
        >
          ←
        </button>
        <button type="button" aria-label="Later" aria-disabled={at === last} onClick={() => onMove(at + 1)}>
          →
        </button>
        <button type="button" aria-disabled={at === last} onClick={() => onMove(last)}>
          Now
        </button>
      </div>
    </div>
  );
}

function sharing(
  stream: Stream,
  atRevision: number | undefined,
  why: string | undefined,
): Omit<Shared, 'tables'> {
  const { customerId, aggregate } = stream;
  const operands = why === undefined ? [customerId] : [customerId, why];
  const [resource, name, method] = why === undefined ? ['', 'get', 'get'] : ['/why', 'why', 'explain'];
  const options = `{ aggregate: ${literal(aggregate)}${atRevision === undefined ? '' : `, atRevision: ${atRevision}n`} }`;
  return {
    path: streamPath(stream, resource, { atRevision, path: why }),
    command: {
      name,
      operands,
      options: { aggregate: aggregate !== 'customer' && aggregate, 'at-revision': atRevision },
    },
    code: `console.log(await client.${method}(${operands.map(literal).join(', ')}, ${options}));`,
  };
}
