import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { personPath, streamPath } from '../../api.js';
import { literal } from '../../export-text.js';
import { printable, profileText, sentence } from '../../format.js';
import { CustomerTabs } from '../../parts/customer-tabs.js';
import { type Outcome, OutcomeNotice } from '../../parts/outcome.js';
import { Empty, Heading, Progress } from '../../parts/page.js';
import { Share, type Shared } from '../../parts/share.js';
import { useResource } from '../../resource.js';
import { linkTo } from '../../route.js';
import { hasBuiltInCustomer, may, ownAggregates, useSession } from '../../session.js';
import { AppendEvent } from '../history-changes.js';
import { Membership } from '../segments/membership.js';
import { SaveAccessReport } from './access-report.js';
import { Erase } from './erasure.js';
import { FirstEntries } from './first-entries.js';
import { AddNote, type PersonProps } from './forms.js';
import { KeyFigures } from './key-figures.js';
import { LinkedCustomers } from './links.js';
import { type LoadedPerson, loadPerson } from './load-person.js';
import { Orders, useOrders } from './orders.js';
import { AddedFields, AggregateCard, OwnState } from './own-cards.js';
import { Consents, Contact, Tags, Traits } from './summary.js';
import { Timeline, useTimeline } from './timeline.js';
import { useStreams } from './use-streams.js';
import { Values } from './values.js';

/** The page of a customer and everyone who is linked to it. */
export function PersonView({ customerId }: { customerId: string }) {
  const session = useSession();
  const loaded = useResource(customerId, { load: () => loadPerson(customerId, session) });
  const [outcome, setOutcome] = useState<Outcome>();
  const onDone = (latest?: Outcome) => {
    setOutcome(latest);
    loaded.reload();
  };
  // An erased person leaves the screen at once, even if the next load fails.
  const [erased, setErased] = useState<LoadedPerson>();
  const person = loaded.value === erased ? undefined : loaded.value;
  const onErased = (latest?: Outcome) => {
    setErased(person ?? undefined);
    onDone(latest);
  };
  return (
    <>
      {person ? (
        <Overview {...{ person, onDone, onErased }} progress={<Progress of={loaded} />} />
      ) : (
        <>
          <Heading title={printable(customerId)}>
            {loaded.value === null && (
              <AppendEvent stream={{ customerId, aggregate: 'customer' }} onDone={() => onDone()} />
            )}
          </Heading>
          <CustomerTabs customerId={customerId} filled={loaded.value === null ? [] : undefined} />
          <Progress of={{ ...loaded, value: person }} />
          {loaded.value === null && (
            <Empty title="No events">
              <p>There is no customer with this id, or it was erased.</p>
            </Empty>
          )}
        </>
      )}
      <OutcomeNotice outcome={outcome} onDismiss={() => setOutcome(undefined)} />
    </>
  );
}

function Overview({
  progress,
  onErased,
  ...props
}: PersonProps & { progress: ComponentChildren; onErased: PersonProps['onDone'] }) {
  const session = useSession();
  const { person } = props;
  const { customerId, state, builtIn } = person;
  const timeline = useTimeline(person);
  const orders = useOrders(person);
  const { filled, activity } = useStreams(customerId, person);
  const id = printable(customerId);
  const hasSummary = hasBuiltInCustomer(session) && may(session, 'read', 'customer');
  return (
    <>
      <Heading
        title={profileText(state, 'name') ?? profileText(state, 'email') ?? id}
        about={
          <>
            <code>{id}</code> {builtIn?.closed && <span class="badge warning">Closed</span>}{' '}
            {session.plane === 'control' && (
              <a class="link" href={linkTo('cluster', '', { customer: customerId })}>
                Show on the ring
              </a>
            )}
          </>
        }
      >
        {hasBuiltInCustomer(session) && <AddNote {...props} />}
        <Share {...sharing(person)} tables={{ events: timeline.events }} />
        <SaveAccessReport {...props} />
        <Erase person={person} onDone={onErased} />
      </Heading>
      <CustomerTabs customerId={customerId} filled={filled} />
      {progress}
      {warningsOf(person).map((text) => (
        <p key={text} class="notice warning">
          {text}
        </p>
      ))}
      <KeyFigures person={person} activity={activity} sales={orders.newest.value ?? undefined} />
      <Orders {...orders} />
      <div class="overview">
        <div class="stack">
          {hasSummary ? <Contact {...props} /> : <OwnState person={person} />}
          <AddedFields person={person} />
          {ownAggregates(session).map((aggregate) => (
            <AggregateCard
              key={aggregate}
              person={person}
              aggregate={aggregate}
              aside={
                <button type="button" class="link" onClick={() => timeline.showOnly(aggregate)}>
                  Show events
                </button>
              }
            />
          ))}
          {hasSummary && (
            <>
              <Traits {...props} />
              <Consents {...props} />
              <Tags {...props} />
            </>
          )}
          {may(session, 'read', 'customer') && <Membership person={person} />}
          <LinkedCustomers {...props} />
          <Values person={person} />
          <FirstEntries {...props} hasSummary={hasSummary} />
        </div>
        <Timeline {...props} timeline={timeline} copies={orders.newest.value?.copies} />
      </div>
    </>
  );
}

function warningsOf({ linked, problem, shownIds, customerId }: LoadedPerson): string[] {
  const count = linked?.customers.length ?? 1;
  const warnings = linked?.conflicts.map(sentence) ?? [];
  if (problem !== undefined)
    warnings.push(`The summary covers only ${printable(customerId)}. ${sentence(problem.message)}`);
  if (count > shownIds.length)
    warnings.push(
      `The timeline and the values cover ${shownIds.length} of ${count} linked customers. Open another one to include it.`,
    );
  return warnings;
}

function sharing({ customerId, isMerged }: LoadedPerson): Omit<Shared, 'tables'> {
  const name = isMerged ? 'person' : 'get';
  return {
    path: isMerged ? personPath(customerId) : streamPath({ customerId, aggregate: 'customer' }, ''),
    command: { name, operands: [customerId] },
    code: `console.log(await client.${name}(${literal(customerId)}));`,
  };
}
