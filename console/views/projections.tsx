import type { ProjectionPage } from '../api.js';
import { literal, printingEach } from '../export-text.js';
import { type Field, fieldText, leavesOf, pathText, printable, rawText, shorten } from '../format.js';
import { JsonButton } from '../parts/event-fields.js';
import { Empty, Heading, Pager, Progress, Table, Tabs } from '../parts/page.js';
import { Share } from '../parts/share.js';
import { useResource } from '../resource.js';
import { linkTo, type Query, type Route, replaceRoute, withQuery } from '../route.js';
import { may, useSession } from '../session.js';

const REFRESH_MS = 5000;
const COLUMNS_MAX = 6;
const TEXT_LENGTH_MAX = 120;

export function ProjectionsView({ route }: { route: Route }) {
  const session = useSession();
  const { projections } = session.model;
  const names = projections
    .filter(
      ({ name, aggregate }) =>
        may(session, 'projections', name) || (!session.rights?.masked && may(session, 'read', aggregate)),
    )
    .map(({ name }) => name);
  const name = route.subject || names[0];
  if (name !== undefined) return <Projection name={name} names={names} query={route.query} />;
  return (
    <>
      <Heading title="Projections" />
      <Empty
        title={
          projections.length === 0
            ? 'The model has no projections'
            : 'Your account may not read any projection'
        }
      >
        <p>
          A projection keeps totals over all customers, such as the revenue of each day. Define one with{' '}
          <code>defineProjection</code>, and start the nodes with <code>--model</code>.
        </p>
      </Empty>
    </>
  );
}

function Projection({
  name,
  names,
  query,
}: {
  name: string;
  names: readonly string[];
  query: URLSearchParams;
}) {
  const prefix = query.get('prefix') || undefined;
  const page = query.get('page') ?? undefined;
  const descending = query.has('descending') || undefined;
  const link = (change: Query) => linkTo('projections', name, { prefix, descending, ...change });
  const path = withQuery(`projections/${encodeURIComponent(name)}`, { prefix, descending, pageToken: page });
  const totals = useResource<ProjectionPage>(path, { refreshMs: REFRESH_MS });
  const { entries, nextPageToken } = totals.value ?? {};
  const projection = literal({ kind: 'projection', name });
  return (
    <>
      <Heading title="Projections" about="Totals over the events of all customers.">
        <input
          aria-label="Keys that begin with"
          placeholder="Keys that begin with…"
          value={prefix ?? ''}
          onInput={({ currentTarget }) => replaceRoute(link({ prefix: currentTarget.value || undefined }))}
        />
        <a class="button" href={link({ descending: descending ? undefined : true })}>
          Reverse order
        </a>
        <Share
          path={path}
          command={{ name: 'projection', operands: [name], options: { prefix, descending } }}
          code={printingEach(
            `client.for(${projection}).list(${literal({ prefix })}, ${literal({ descending })})`,
          )}
          tables={{ totals: entries }}
        />
      </Heading>
      <Tabs
        label="Projections"
        names={names}
        current={name}
        linkOf={(other) => linkTo('projections', other)}
      />
      <Progress of={totals} />
      {entries &&
        (entries.length === 0 ? (
          <Empty title="No totals">
            <p>No event has counted for these keys yet.</p>
          </Empty>
        ) : (
          <Totals entries={entries} />
        ))}
      <Pager current={page} next={nextPageToken} linkOf={(page) => link({ page })} />
    </>
  );
}

function Totals({ entries }: Pick<ProjectionPage, 'entries'>) {
  const rows = entries.map((entry) => ({
    ...entry,
    fields: new Map(
      leavesOf({ path: ['total'], value: entry.value }).map((field) => [
        printable(pathText(field.path)),
        field,
      ]),
    ),
  }));
  const names = [...new Set(rows.flatMap(({ fields }) => [...fields.keys()]))].slice(0, COLUMNS_MAX);
  const columns = names.map((name) => {
    const largest = Math.max(
      0,
      ...rows.map(({ fields }) => fields.get(name)?.value).filter((value) => typeof value === 'number'),
    );
    return [
      name,
      ({ fields }: (typeof rows)[number]) => <Total field={fields.get(name)} largest={largest} />,
    ] as const;
  });
  return (
    <div class="card totals">
      <Table
        rows={rows}
        keyOf={({ key }) => literal(key)}
        columns={{
          Key: ({ key }) => <strong>{printable([key].flat().join(' · '))}</strong>,
          ...Object.fromEntries(columns),
          Actions: ({ key, value }) => <JsonButton title={printable(rawText(key))} value={value} />,
        }}
      />
    </div>
  );
}

function Total({ field, largest }: { field: Field | undefined; largest: number }) {
  if (field === undefined) return null;
  const { value } = field;
  const text = shorten(fieldText(field), TEXT_LENGTH_MAX);
  if (typeof value !== 'number') return <span>{text}</span>;
  return (
    <span class="bar" style={{ '--share': Math.max(0, value / (largest || 1)) }}>
      {text === String(value) && Number.isInteger(value) ? value.toLocaleString() : text}
    </span>
  );
}
