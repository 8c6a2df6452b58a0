import { useEffect, useRef } from 'preact/hooks';
import { ApiError, ask, type PersonPage } from '../api.js';
import { literal, printingEach } from '../export-text.js';
import { peopleText, printable, sentence, timeText } from '../format.js';
import { Empty, Heading, Progress } from '../parts/page.js';
import { Pager } from '../parts/pager.js';
import { SaveAll } from '../parts/save-all.js';
import { commandFor, Share, Snippet } from '../parts/share.js';
import { useResource } from '../resource.js';
import { linkTo, navigate, type Query, withQuery } from '../route.js';
import { maySeeActivity, useSession } from '../session.js';
import { ColumnChoice, useColumns } from './column-choice.js';
import { forgetSurveys, loadSurvey } from './load-survey.js';
import { FIGURES } from './person-columns.js';
import { personExport } from './person-export.js';
import { isByAmount, PersonTable } from './person-table.js';

const PAGE_ROWS = 50;
const POLL_MS = 1000;
const DEFAULT_SORT = 'last-order';

/** Everybody, or the members of a segment. Linked customers are one row. */
export function PersonList({ query }: { query: URLSearchParams }) {
  const session = useSession();
  const [segment, currency, page] = ['segment', 'currency', 'page'].map(
    (name) => query.get(name) || undefined,
  );
  const sort = FIGURES.find((figure) => figure.sort === query.get('sort'))?.sort ?? DEFAULT_SORT;
  const descending = !query.has('ascending');
  const link = (change: Query) =>
    linkTo('customers', '', { segment, sort, ascending: !descending || undefined, currency, ...change });
  const path = withQuery('persons', {
    segment,
    sort,
    descending,
    currency,
    limit: PAGE_ROWS,
    pageToken: page,
  });
  const wantsRecount = useRef(false);
  const list = useResource(path, {
    load: async (key) => {
      const recount = wantsRecount.current ? '&recount' : '';
      wantsRecount.current = false;
      const page = await ask<PersonPage>(`${key}&partial${recount}`);
      return { ...page, segment, survey: await loadSurvey(session, segment, page) };
    },
  });
  // The rows of another segment must not stand under this one's name while it loads.
  const value = list.value?.segment === segment ? list.value : undefined;
  useEffect(() => {
    if (value?.countingPercent === undefined) return;
    const timer = setTimeout(list.reload, POLL_MS);
    return () => clearTimeout(timer);
  }, [value]);
  const recount = () => {
    wantsRecount.current = true;
    forgetSurveys();
    list.reload();
  };
  const order = { sort, descending, currency: currency ?? value?.currency };
  const currencies = [...new Set([...(value?.currencies ?? []), ...(currency ? [currency] : [])])];
  // The rows are newer than the count, which has found the currencies.
  const hasSales = Boolean(value?.currencies.length || value?.persons.some(({ spend }) => spend?.length));
  const fields = { hasSales, hasLastSeen: maySeeActivity(session), isSegment: segment !== undefined };
  const columns = useColumns(value, fields, sort === DEFAULT_SORT ? undefined : sort);
  // Without the names, the list still works. It reports any failure that concerns the chosen segment.
  const { segments = [] } = useResource<{ segments: { name: string }[] }>('segments').value ?? {};
  const segmentNames = [...new Set([...segments.map(({ name }) => name), ...(segment ? [segment] : [])])];
  const isBeingBuilt = list.error instanceof ApiError && list.error.isBeingBuilt;
  const progress = list.error instanceof ApiError && list.error.progress;
  const isTooLarge = list.error instanceof ApiError && list.error.status === 413;
  return (
    <>
      <Heading title="Customers" about={value && <Count page={value} segment={segment} recount={recount} />}>
        {Boolean(value?.persons.length) && <ColumnChoice {...columns} />}
        {!isTooLarge && (
          <SaveAll name={segment ?? 'customers'} label="Export CSV" {...personExport(order, segment)} />
        )}
        <Share path={path} {...listing(segment)} />
      </Heading>
      <div class="row list-controls">
        {segmentNames.length > 0 && (
          <label>
            Segment
            <select
              value={segment ?? ''}
              onChange={({ currentTarget }) => navigate(link({ segment: currentTarget.value || undefined }))}
            >
              <option value="">Everybody</option>
              {segmentNames.map((name) => (
                <option key={name} value={name}>
                  {printable(name)}
                </option>
              ))}
            </select>
          </label>
        )}
        {isByAmount(order) && currencies.length > 1 && (
          <label>
            Sort amounts in
            <select
              value={order.currency}
              onChange={({ currentTarget }) => navigate(link({ currency: currentTarget.value }))}
            >
              {currencies.map((code) => (
                <option key={code}>{code}</option>
              ))}
            </select>
          </label>
        )}
        {hasSales && (
          <label class="sort-choice">
            Sort by
            <select value={link({})} onChange={({ currentTarget }) => navigate(currentTarget.value)}>
              {FIGURES.flatMap(({ sort, title, ends }) =>
                ends.map((end, at) => (
                  <option key={title + end} value={link({ sort, ascending: at === 1 || undefined })}>
                    {title}, {end} first
                  </option>
                )),
              )}
            </select>
          </label>
        )}
      </div>
      {isTooLarge ? (
        <Empty title="Too many customers to sort">
          <p>{sentence(list.error!.message)} The search above works at any size.</p>
          <a class="button" href={linkTo('customers', '', { unsorted: true })}>
            Browse them unsorted
          </a>
        </Empty>
      ) : (
        !isBeingBuilt && <Progress of={{ ...list, value }} />
      )}
      {isBeingBuilt && (
        <p class="notice warning" role="status">
          This segment is being built{progress && ` (${progress})`}. Its members appear here when it is done.
        </p>
      )}
      {value !== undefined && value.countedAt === undefined && (
        <p class={value.persons.length === 0 ? 'loading' : 'muted'} role="status">
          {value.persons.length === 0
            ? 'Loading…'
            : 'The list and its order are incomplete until the count ends.'}
        </p>
      )}
      {value?.persons.length === 0 && value.countedAt !== undefined && (
        <Nobody isAll={segment === undefined && value.count === 0} recount={recount} />
      )}
      {value !== undefined && value.persons.length > 0 && (
        <div class="card">
          <PersonTable persons={value.persons} columns={columns.shown} sorting={{ order, link }} />
        </div>
      )}
      <Pager current={page} next={value?.nextPageToken} linkOf={(page) => link({ page })} />
    </>
  );
}

function Count({
  page,
  segment,
  recount,
}: {
  page: PersonPage;
  segment: string | undefined;
  recount(): void;
}) {
  const { count, countedAt, countingPercent } = page;
  if (count === 0 && countedAt === undefined) return <>Counting…</>;
  const counting = countingPercent === undefined ? '' : ` · counting, ${countingPercent} %`;
  return (
    <>
      <strong class="count">
        {peopleText(count)}
        {segment !== undefined && ` in ${printable(segment)}`}
      </strong>
      {countedAt === undefined ? ' so far' : ` as of ${timeText(countedAt)}`}
      {counting}{' '}
      <button type="button" class="link" aria-disabled={counting !== ''} onClick={recount}>
        Refresh
      </button>
    </>
  );
}

function Nobody({ isAll, recount }: { isAll: boolean; recount(): void }) {
  const session = useSession();
  if (!isAll) return <Empty title="Nobody is here" />;
  return (
    <Empty title="No customers yet">
      <p>A customer begins with its first event.</p>
      <Snippet
        label="Add one"
        text={commandFor(session, { name: 'append', operands: ['alice', 'registered', '{"name":"Alice"}'] })}
      />
      <Snippet
        label="Or add sample data"
        text={commandFor(session, { name: 'generate', options: { customers: 1000, send: true } })}
      />
      <button type="button" onClick={recount}>
        Look again
      </button>
    </Empty>
  );
}

function listing(segment: string | undefined) {
  if (segment === undefined)
    return {
      command: { name: 'customers', options: { states: true } },
      code: printingEach('client.list({ states: true })'),
    };
  return {
    command: { name: 'segments', operands: ['members', segment] },
    code: printingEach(`client.segments.members(${literal(segment)})`),
  };
}
