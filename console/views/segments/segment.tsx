import { ask, type Segment, type SegmentMembers, segmentPath } from '../../api.js';
import { literal, printingEach } from '../../export-text.js';
import { peopleText, sentence, timeText } from '../../format.js';
import { rowsOf } from '../../pages.js';
import { Change } from '../../parts/dialog.js';
import { Card, Heading, Progress, withCode } from '../../parts/page.js';
import { Pager } from '../../parts/pager.js';
import { SaveAll } from '../../parts/save-all.js';
import { Share } from '../../parts/share.js';
import { type Resource, useResource } from '../../resource.js';
import { linkTo, navigate, withQuery } from '../../route.js';
import { mayChange, useSession } from '../../session.js';
import { ForwardersCard, useForwardingConsumers } from '../forwarders.js';
import { MemberTable } from '../member-table.js';
import { memberRow } from '../person-cells.js';
import type { Choices } from './choices.js';
import { draftWords } from './condition-words.js';
import { type Condition, type Draft, draftOf } from './draft.js';
import { LatestEntries, maySeeEntries } from './latest-entries.js';
import { UnsavedSegments } from './unsaved.js';
import { modelChoices } from './use-choices.js';

const PAGE_ROWS_MAX = 50;
const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium' });
/** An older time is shown with its date. */
const RECENT_MS = 3_600_000;

export function SegmentPage({
  segment,
  list,
  page,
}: {
  segment: Segment;
  list: Resource<unknown>;
  page?: string;
}) {
  const session = useSession();
  const { name, status, count, problem } = segment;
  const choices = modelChoices(session);
  const path = `${segmentPath(name)}/members`;
  const forwarders = useForwardingConsumers().filter(({ forwarder }) => forwarder.segment === name);
  return (
    <>
      <Heading
        title={name}
        about={
          <>
            {status === 'live' && `${peopleText(count)} `}
            <Freshness segment={segment} />
          </>
        }
      >
        {status === 'live' && (
          <SaveAll
            name={name}
            label="Export CSV"
            pages={() => rowsOf<SegmentMembers>(path, {}, ({ members }) => members.map(memberRow))}
          />
        )}
        <Share
          path={path}
          command={{ name: 'segments', operands: ['members', name] }}
          code={printingEach(`client.segments.members(${literal(name)})`)}
          tables={{}}
        />
        <EditButton label="Edit" href={linkTo('segments', name, { edit: true })} />
        <Change
          label="Delete"
          question={`Delete the segment ${name}?`}
          isDangerous
          isAllowed={mayChange(session, 'segments')}
          run={() => ask(segmentPath(name), { method: 'DELETE' })}
          onDone={() => navigate(linkTo('segments'))}
        >
          <p>Its people and their data stay. Programs that use the segment stop finding it.</p>
        </Change>
      </Heading>
      <Progress of={list} />
      <UnsavedSegments name={name} />
      {status === 'failed' ? (
        <div class="notice problem" role="alert">
          <strong>This segment has failed. Nobody enters or leaves it.</strong>
          <p>{withCode(sentence(problem ?? ''))}</p>
        </div>
      ) : (
        problem && <p class="notice warning">{sentence(problem)}</p>
      )}
      <Card title="Conditions" aside={`Saved ${timeText(segment.definedAt)}`}>
        <ul class="reasons">
          <ConditionItem draft={draftOf(segment.condition as Condition, choices)} choices={choices} />
        </ul>
      </Card>
      <ForwardersCard rows={forwarders} />
      {status === 'live' && page === undefined && maySeeEntries(session) && (
        <LatestEntries key={`${name} ${segment.definedAt}`} segment={segment} />
      )}
      {status === 'live' && <Members segment={segment} page={page} />}
    </>
  );
}

export function EditButton({ label, href }: { label: string; href: string }) {
  if (!mayChange(useSession(), 'segments')) return null;
  return (
    <button type="button" onClick={() => navigate(href)}>
      {label}
    </button>
  );
}

export function Freshness({ segment: { status, builtPercent, asOf, problem } }: { segment: Segment }) {
  if (status === 'failed') return <span class="badge problem">Failed</span>;
  if (status === 'building') return <span class="badge warning">Building, {Math.floor(builtPercent)} %</span>;
  const time = new Date(asOf);
  return (
    <>
      <span class={problem ? 'badge warning' : 'badge good'}>{problem ? 'Incomplete' : 'Live'}</span>{' '}
      <span class="muted">
        as of {Date.now() - time.getTime() < RECENT_MS ? CLOCK.format(time) : timeText(asOf)}
      </span>
    </>
  );
}

function ConditionItem({ draft, choices }: { draft: Draft; choices: Choices }) {
  return (
    <li>
      {'parts' in draft ? (
        <span class="muted">{draftWords(draft, choices)}</span>
      ) : (
        draftWords(draft, choices)
      )}
      {'parts' in draft && (
        <ul>
          {draft.parts.map((part, at) => (
            <ConditionItem key={at} draft={part} choices={choices} />
          ))}
        </ul>
      )}
    </li>
  );
}

function Members({ segment: { name, version, count }, page }: { segment: Segment; page?: string }) {
  const path = withQuery(`${segmentPath(name)}/members`, { limit: PAGE_ROWS_MAX, pageToken: page });
  const list = useResource<SegmentMembers>(`${path} ${version} ${count}`, { load: () => ask(path) });
  const { members, nextPageToken } = list.value ?? {};
  return (
    <>
      <Card
        title="Members"
        aside={<a href={linkTo('customers', '', { segment: name })}>Open in Customers</a>}
      >
        <Progress of={list} />
        {members?.length === 0 && (
          <p class="none spaced">
            {page || nextPageToken ? 'Nobody on this page.' : 'Nobody matches at the moment.'}
          </p>
        )}
        {members !== undefined && members.length > 0 && (
          <MemberTable segment={name} members={members} isWhole={members.length >= count} />
        )}
      </Card>
      <Pager current={page} next={nextPageToken} linkOf={(page) => linkTo('segments', name, { page })} />
    </>
  );
}
