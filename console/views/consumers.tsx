import {
  ask,
  type Consumer,
  type ConsumerList,
  type EventPage,
  type FailedEvent,
  streamPath,
} from '../api.js';
import { counted, durationText, numberText, printable, rawText } from '../format.js';
import { Change } from '../parts/dialog.js';
import { EventFields, EventType } from '../parts/event-fields.js';
import { Card, Empty, Figures, Heading, Progress } from '../parts/page.js';
import { Share, Snippet } from '../parts/share.js';
import { useResource } from '../resource.js';
import { historyLink, withQuery } from '../route.js';
import { may, maySeeConsumers, useSession } from '../session.js';
import { ConsumerBadge, type Forwarder, HandledEvents, useForwarders } from './forwarders.js';

const REFRESH_MS = 2000;
const FAILED_EVENTS_MAX = 20;
const EXAMPLE = `client.consume('thanks', { eventTypes: ['order-placed'] }, (event) => {
  console.log('thank', event.customerId);
});`;

export function ConsumersView() {
  const session = useSession();
  if (maySeeConsumers(session)) return <Consumers />;
  return (
    <>
      <Heading title="Consumers" />
      <Empty title="Your account may not see consumers">
        <p>
          That needs the right <code>--operate</code> or <code>--consumer</code>.
        </p>
      </Empty>
    </>
  );
}

/** The node lists only consumers that the caller may change. */
function Consumers() {
  const list = useResource<ConsumerList>(withQuery('consumers', { limit: FAILED_EVENTS_MAX }), {
    refreshMs: REFRESH_MS,
  });
  const consumers = list.value?.consumers;
  const forwarders = useForwarders(consumers);
  const tables = {
    consumers: consumers?.map(({ failedEvents, ...consumer }) => consumer),
    failures: consumers?.flatMap(({ name, failedEvents }) =>
      failedEvents.map((event) => ({ consumer: name, ...event })),
    ),
  };
  return (
    <>
      <Heading title="Consumers" about="Programs that react to events.">
        <Share
          path="consumers"
          command={{ name: 'consumers' }}
          code="console.log(await client.consumers.list());"
          tables={tables}
        />
      </Heading>
      <Progress of={list} />
      {consumers?.length === 0 && (
        <Empty title="No consumers yet">
          <p>A consumer appears here when its first process starts.</p>
          <Snippet label="In your program" text={EXAMPLE} />
        </Empty>
      )}
      {consumers?.map((consumer) => (
        <ConsumerCard
          key={consumer.name}
          consumer={consumer}
          forwarder={forwarders?.get(consumer.name)}
          onDone={list.reload}
        />
      ))}
    </>
  );
}

interface ConsumerProps {
  consumer: Consumer;
  forwarder: Forwarder | undefined;
  onDone(): void;
}

function ConsumerCard({ consumer, forwarder, onDone }: ConsumerProps) {
  const { name, failedEvents, waitingCount, parkedCount, unserved } = consumer;
  const failedCount = waitingCount + parkedCount;
  return (
    <Card
      title={name}
      aside={
        <>
          <span>
            {forwarder ? 'Forwards' : 'Handles'} <HandledEvents consumer={consumer} forwarder={forwarder} />
          </span>
          <ConsumerBadge consumer={consumer} />
        </>
      }
    >
      <Figures
        of={{
          Processes: numberText(consumer.processes),
          'Appends behind': numberText(consumer.appendsBehind),
          Lag: consumer.behindMs === 0 ? '–' : durationText(consumer.behindMs),
          Blocking: numberText(waitingCount),
          Parked: numberText(parkedCount),
        }}
      />
      {unserved && (
        <p class="failed">
          No process asks for {unserved.join(', ')}, so these wait and hold up later events. Start that
          process again, or run <code>ringfold consumers narrow {name}</code> to skip them.
        </p>
      )}
      {failedEvents.map((event) => (
        <div
          class="failed spread"
          key={rawText([event.customerId, event.aggregate, event.revision, event.timer])}
        >
          <Failed event={event} />
          <Resolve name={name} customerId={event.customerId} onDone={onDone} />
        </div>
      ))}
      {failedCount > 1 && (
        <div class="failed spread">
          <span class="muted">
            {failedEvents.length} of {counted(failedCount, 'failed event')}
          </span>
          <Resolve name={name} onDone={onDone} />
        </div>
      )}
    </Card>
  );
}

function Failed({ event }: { event: FailedEvent }) {
  const { customerId, aggregate, revision, timer, attempts, retryAt, parked, message } = event;
  const isReadable = may(useSession(), 'read', aggregate) && timer === undefined;
  return (
    <div class="stack">
      <div class="row">
        <a href={historyLink(event, { at: timer === undefined ? revision : undefined })}>
          <strong>{printable(customerId)}</strong>
        </a>
        <span class="muted">
          {timer === undefined ? `revision ${revision}` : `timer ${printable(timer)}`} ·{' '}
          {counted(attempts, 'attempt')}
          {parked ? ' · parked' : retryAt && ` · next at ${new Date(retryAt).toLocaleTimeString()}`}
        </span>
      </div>
      {isReadable && (
        <Content path={streamPath(event, '/events', { fromRevision: revision, toRevision: revision })} />
      )}
      <code class="problem">{printable(message)}</code>
    </div>
  );
}

function Content({ path }: { path: string }) {
  const event = useResource<EventPage>(path).value?.events[0];
  return event === undefined ? null : (
    <div class="row">
      <EventType type={event.type} />
      <EventFields event={event} />
    </div>
  );
}

function Resolve({ name, customerId, onDone }: { name: string; customerId?: string; onDone(): void }) {
  const run = (action: string) =>
    ask(withQuery(`consumers/${name}/${action}`, { customerId }), { method: 'POST' });
  const [suffix, events] =
    customerId === undefined
      ? [' all', 'all failed events']
      : ['', `the failed events of ${printable(customerId)}`];
  return (
    <div class="row">
      <Change label={`Retry${suffix}`} question={`Retry ${events}?`} run={() => run('retry')} onDone={onDone}>
        <p>
          The consumer <code>{name}</code> gets them again now.
        </p>
      </Change>
      <Change
        label={`Skip${suffix}`}
        question={`Skip ${events}?`}
        isDangerous
        run={() => run('skip')}
        onDone={onDone}
      >
        <p>
          The consumer <code>{name}</code> will never handle them, and continues with later events. You cannot
          undo this.
        </p>
      </Change>
    </div>
  );
}
