import { useEffect } from 'preact/hooks';
import { ask, type CustomerPage, type FoundCustomer, type SearchResult } from '../api.js';
import { literal, printingEach } from '../export-text.js';
import { peopleText, printable, profileText, rawText, sentence, timeText } from '../format.js';
import { rowsOf } from '../pages.js';
import { Empty, Heading, Progress, Table } from '../parts/page.js';
import { Pager } from '../parts/pager.js';
import { PersonLink } from '../parts/person-link.js';
import { SaveAll } from '../parts/save-all.js';
import { Share, type Shared } from '../parts/share.js';
import { useResource } from '../resource.js';
import { linkTo, type Query, type Route, withQuery } from '../route.js';
import { hasBuiltInCustomer, may, useSession } from '../session.js';
import { PersonList } from './person-list.js';

const PAGE_ROWS_MAX = 50;
/** A page leaves out the states that do not fit it. */
const EXPORT_PAGE_ROWS = 100;

export function CustomersView({ route: { query } }: { route: Route }) {
  const session = useSession();
  const [text, index, prefix, page] = ['q', 'index', 'prefix', 'page'].map(
    (name) => query.get(name)?.trim() || undefined,
  );
  // Links that people have saved name the text as `prefix`.
  if (index !== undefined) return <List index={index} text={text ?? prefix} page={page} />;
  if (text !== undefined) return <Results text={text} />;
  if (query.has('unsorted')) return <List page={page} />;
  if (may(session, 'read', 'customer')) return <PersonList query={query} />;
  return (
    <>
      <Heading title="Customers" />
      <Empty title="Your account may not list customers">
        <p>
          That needs the right <code>--read customer</code>. The search finds what you may read.
        </p>
      </Empty>
    </>
  );
}

function Results({ text }: { text: string }) {
  const { model, rights } = useSession();
  const path = withQuery('search', { q: text, states: true, persons: true });
  const result = useResource<SearchResult>(path);
  const { customers, hasMore, failures = [], building = [], buildProgress } = result.value ?? {};
  const isWaiting = building.length > 0;
  useEffect(() => {
    if (isWaiting && result.isCurrent) result.reload();
  }, [result.value]);
  const indexes = [...new Set(customers?.flatMap(({ index }) => index ?? []))];
  const aggregate = customers?.[0]?.aggregate;
  const byId = {
    command: { name: 'get', operands: [text], options: { aggregate } },
    code: `console.log(await client.get(${literal(text)}, ${literal({ aggregate })}));`,
  };
  return (
    <>
      <Heading
        title={`Results for “${printable(text)}”`}
        about={customers && `${hasMore ? 'The first ' : ''}${peopleText(customers.length)}`}
      >
        {hasMore &&
          indexes.map((index) => (
            <a key={index} class="button" href={linkTo('customers', '', { index, q: text })}>
              All by {index}
            </a>
          ))}
        <Share
          path={path}
          tables={{ customers }}
          {...(indexes[0] === undefined ? byId : listing(indexes[0], text))}
        />
      </Heading>
      <Progress of={result} />
      {isWaiting && (
        <p class="notice warning" role="status">
          Preparing the search by {building.join(', ')}
          {buildProgress && ` (${buildProgress})`}. This happens once. Results appear here when it is done.
        </p>
      )}
      {!isWaiting && failures.length > 0 && (
        <p class="notice warning">Some customers may be missing. {sentence(failures[0]!)}</p>
      )}
      {customers?.length === 0 && !isWaiting && (
        <Empty title={hasMore ? 'Too many names begin like this: type more' : 'No customer matches'}>
          <p>
            Type a whole id, or the beginning of one of these:{' '}
            {model.indexes.map(({ name }) => name).join(', ')}.
            {rights !== undefined && ' The search covers only what your account may see.'}
          </p>
        </Empty>
      )}
      <CustomerTable customers={customers} hasMatches />
    </>
  );
}

/** All that the search finds in one index, or all customers as they are stored. It needs no count, so it works at any size. */
function List({ index, text, page }: { index?: string; text?: string; page?: string }) {
  const query = { index, q: text, states: true, limit: PAGE_ROWS_MAX, pageToken: page };
  const path = withQuery('customers', query);
  const list = useResource(path, { load: () => loadFilledPage(query) });
  const { customers, nextPageToken } = list.value ?? {};
  const everyRow = () =>
    rowsOf<CustomerPage>(
      'customers',
      { ...query, limit: EXPORT_PAGE_ROWS, pageToken: undefined },
      (one) => one.customers,
    );
  return (
    <>
      <Heading
        title="Customers"
        about={
          index === undefined
            ? 'Unsorted. Linked customers have a row each.'
            : printable(`Whose ${index} matches “${text ?? ''}”. Linked customers have a row each.`)
        }
      >
        <SaveAll name="customers" label="Export CSV" pages={everyRow} />
        <Share path={path} {...listing(index, text)} />
      </Heading>
      <Progress of={list} />
      {customers?.length === 0 && <Empty title="No more customers" />}
      <CustomerTable customers={customers} hasMatches={index !== undefined} />
      <Pager
        current={page}
        next={nextPageToken}
        linkOf={(page) =>
          linkTo('customers', '', { index, q: text, unsorted: index === undefined || undefined, page })
        }
      />
    </>
  );
}

/** A search may read many keys without a match, and then answers with an empty page. */
async function loadFilledPage(query: Query): Promise<CustomerPage> {
  let page = await ask<CustomerPage>(withQuery('customers', query));
  while (page.customers.length === 0 && page.nextPageToken !== undefined)
    page = await ask(withQuery('customers', { ...query, pageToken: page.nextPageToken }));
  return page;
}

function listing(index: string | undefined, prefix: string | undefined): Pick<Shared, 'command' | 'code'> {
  if (index === undefined)
    return {
      command: { name: 'customers', options: { states: true } },
      code: printingEach('client.list({ states: true })'),
    };
  return {
    command: { name: 'find', operands: [index], options: { prefix, states: true } },
    code: printingEach(`client.find(${literal(index)}, ${literal({ prefix })}, { states: true })`),
  };
}

function CustomerTable({
  customers = [],
  hasMatches,
}: {
  customers?: readonly FoundCustomer[];
  hasMatches: boolean;
}) {
  const session = useSession();
  if (customers.length === 0) return null;
  // The columns do not depend on the rows, which change with every key that the user types.
  const hidesContact = session.rights?.masked && hasBuiltInCustomer(session);
  const contact = ({ state }: FoundCustomer) =>
    [profileText(state, 'email'), profileText(state, 'phone')].filter(Boolean).join(' · ') || undefined;
  const match = ({ index = 'id', customerId, key = customerId, state }: FoundCustomer) => {
    const text = printable(rawText(key));
    const isShownBeside = [
      printable(customerId),
      profileText(state, 'name'),
      profileText(state, 'email'),
    ].includes(text);
    return (
      <>
        <span class="badge">{index}</span> {!isShownBeside && text}
      </>
    );
  };
  return (
    <div class="card people found">
      <Table
        rows={customers}
        keyOf={({ customerId, key }) => rawText([customerId, key])}
        columns={{
          Customer: (customer) => (
            <PersonLink customer={customer} name={profileText(customer.state, 'name')} />
          ),
          ...(hasMatches && { 'Found by': match }),
          ...(!hidesContact && { Contact: contact }),
          'Last change': ({ recordedAt }) => recordedAt && timeText(recordedAt),
        }}
      />
    </div>
  );
}
