import type { Segment, SegmentList } from '../../api.js';
import { printable, sentence, shorten } from '../../format.js';
import { Empty, Heading, Progress, Table } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { linkTo, type Route } from '../../route.js';
import { useSession } from '../../session.js';
import { draftSummary } from './condition-words.js';
import { type Condition, draftOf } from './draft.js';
import { SegmentEditor } from './editor.js';
import { EditButton, Freshness, SegmentPage } from './segment.js';
import { segmentEdits, UnsavedSegments } from './unsaved.js';
import { modelChoices } from './use-choices.js';

const REFRESH_MS = 2000;
const SUMMARY_LENGTH_MAX = 300;

/** The list, one segment, or the builder. */
export function SegmentsView({ route: { subject: name, query } }: { route: Route }) {
  const list = useResource<SegmentList>('segments', { refreshMs: REFRESH_MS });
  const segments = list.value?.segments;
  if (name === '' && query.has('new')) return <SegmentEditor name="" />;
  const segment = segments?.find((one) => one.name === name);
  if (segments && query.has('edit') && (segment ?? segmentEdits.get([name])))
    return <SegmentEditor name={name} segment={segment} />;
  if (segment !== undefined)
    return <SegmentPage segment={segment} list={list} page={query.get('page') ?? undefined} />;
  return (
    <>
      <Heading
        title={printable(name) || 'Segments'}
        about={name === '' && 'Groups of people that stay up to date.'}
      >
        {name === '' && <EditButton label="New segment" href={linkTo('segments', '', { new: true })} />}
      </Heading>
      <Progress of={list} />
      <UnsavedSegments name={name} />
      {segments && name !== '' && (
        <Empty title="There is no such segment">
          <p>It was deleted, or it uses data that your account may not read.</p>
        </Empty>
      )}
      {segments && name === '' && <SegmentTable segments={segments} />}
    </>
  );
}

function SegmentTable({ segments }: { segments: readonly Segment[] }) {
  const choices = modelChoices(useSession());
  if (segments.length === 0)
    return (
      <Empty title="No segments yet">
        <p>
          A segment answers a question such as “Who has spent more than €100, and has not ordered for 90
          days?”
        </p>
      </Empty>
    );
  return (
    <div class="card people segments">
      <Table
        rows={segments}
        keyOf={({ name }) => name}
        columns={{
          Segment: ({ name, condition, problem }) => (
            <a class="person" href={linkTo('segments', name)}>
              <span>
                <strong>{name}</strong>
                <small>
                  {shorten(
                    draftSummary(draftOf(condition as Condition, choices), choices),
                    SUMMARY_LENGTH_MAX,
                  )}
                </small>
                {problem && <small class="danger">{shorten(sentence(problem), SUMMARY_LENGTH_MAX)}</small>}
              </span>
            </a>
          ),
          People: ({ count, status }) => <strong>{status === 'live' ? count.toLocaleString() : '–'}</strong>,
          Status: (segment) => <Freshness segment={segment} />,
        }}
      />
    </div>
  );
}
