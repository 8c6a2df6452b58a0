/** A history is one customer's stream, but linked customers may hold the person's events. */
import { useState } from 'preact/hooks';
import { ask, type EventPage, type Stream, streamPath } from '../api.js';
import { printable } from '../format.js';
import { type Outcome, OutcomeNotice } from '../parts/outcome.js';
import { Empty, Progress } from '../parts/page.js';
import { useResource } from '../resource.js';
import { historyLink } from '../route.js';
import { type Session, useSession } from '../session.js';
import { type LoadedPerson, loadPerson } from './person/load-person.js';
import { useOrders } from './person/orders.js';
import { AggregateCard } from './person/own-cards.js';
import { Timeline, useTimeline } from './person/timeline.js';

/** Takes the place of a stream without events. @param filled the aggregates in which the person has some */
export function LinkedHistory({ stream, filled = [] }: { stream: Stream; filled?: readonly string[] }) {
  const session = useSession();
  const { aggregate } = stream;
  const loaded = useResource(aggregate, { load: () => loadHolders(stream, session) });
  if (loaded.value === undefined) return <Progress of={loaded} />;
  const { person, holderIds } = loaded.value;
  if (person === null || holderIds.length === 0)
    return (
      <Empty title="No events">
        <p>This customer's {aggregate} stream was never begun, or it was removed.</p>
        {filled
          .filter((other) => other !== aggregate)
          .map((other) => (
            <p key={other}>
              <a href={historyLink({ ...stream, aggregate: other })}>Show the events of {other}</a>
            </p>
          ))}
      </Empty>
    );
  return (
    <>
      <p class="row">
        These events belong to linked customers:
        {holderIds.map((customerId) => (
          <a key={customerId} href={historyLink({ customerId, aggregate })}>
            {printable(customerId)}
          </a>
        ))}
      </p>
      <PersonHistory person={person} aggregate={aggregate} onRefresh={loaded.reload} />
    </>
  );
}

async function loadHolders({ customerId, aggregate }: Stream, session: Session) {
  const person = await loadPerson(customerId, session);
  const ids = person?.shownIds.filter((id) => id !== customerId) ?? [];
  const pages = await Promise.all(
    ids.map((id) => ask<EventPage>(streamPath({ customerId: id, aggregate }, '/events', { limit: 1 }))),
  );
  return { person, holderIds: ids.filter((_, at) => pages[at]!.lastRevision !== undefined) };
}

function PersonHistory({
  person,
  aggregate,
  onRefresh,
}: {
  person: LoadedPerson;
  aggregate: string;
  onRefresh(): void;
}) {
  const timeline = useTimeline(person, aggregate);
  const copies = useOrders(person).newest.value?.copies;
  const [outcome, setOutcome] = useState<Outcome>();
  const onDone = (latest?: Outcome) => {
    setOutcome(latest);
    onRefresh();
  };
  return (
    <div class="overview">
      <div class="stack">
        <AggregateCard person={person} aggregate={aggregate} />
      </div>
      <Timeline person={person} timeline={timeline} copies={copies} onDone={onDone} />
      <OutcomeNotice outcome={outcome} onDismiss={() => setOutcome(undefined)} />
    </div>
  );
}
