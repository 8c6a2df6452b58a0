import { useEffect } from 'preact/hooks';
import type { CustomerPage, FoundCustomer, SearchResult } from '../api.js';
import { literal, printingEach } from '../export-text.js';
import { counted, hueOf, printable, profileText, rawText, sentence, timeText } from '../format.js';
import { Empty, Heading, Pager, Progress, Table } from '../parts/page.js';
import { commandFor, Share, type Shared, Snippet } from '../parts/share.js';
import { useResource } from '../resource.js';
import { customerLink, linkTo, type Route, withQuery } from '../route.js';
import { may, useSession } from '../session.js';

const PAGE_ROWS_MAX = 50;

export function CustomersView({ route: { query } }: { route: Route }) {
  const session = useSession();
  const [text, index, prefix, page] = ['q', 'index', 'prefix', 'page'].map(
    (name) => query.get(name)?.trim() || undefined,
  );
  if (text !== undefined) return <Results text={text} />;
  if (index !== undefined || may(session, 'read', 'customer'))
    return <List index={index} prefix={prefix} page={page} />;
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
  const { model } = useSession();
  const path = withQuery('search', { q: text, states: true });
  const result = useResource<SearchResult>(path);
  const { customers, hasMore, failures = [], building = [] } = result.value ?? {};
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
        about={customers && `${hasMore ? 'The first ' : ''}${counted(customers.length, 'customer')}`}
      >
        {hasMore &&
          indexes.map((index) => (
            <a key={index} class="button" href={linkTo('customers', '', { index, prefix: text })}>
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
          Preparing the search by {building.join(', ')}. This happens once. Results appear here when it is
          done.
        </p>
      )}
      {!isWaiting && failures.length > 0 && (
        <p class="notice warning">Some customers may be missing. {sentence(failures[0]!)}</p>
      )}
      {customers?.length === 0 && !isWaiting && (
        <Empty title="No customer matches">
          <p>
            Type a whole id, or the beginning of a key: {model.indexes.map(({ name }) => name).join(', ')}.
            Only indexes that you may use are searched.
          </p>
        </Empty>
      )}
      <CustomerTable customers={customers} hasMatches />
    </>
  );
}

function List({ index, prefix, page }: { index?: string; prefix?: string; page?: string }) {
  const session = useSession();
  const path = withQuery('customers', { index, prefix, states: true, limit: PAGE_ROWS_MAX, pageToken: page });
  const list = useResource<CustomerPage>(path);
  const { customers, nextPageToken } = list.value ?? {};
  const isAll = index === undefined && page === undefined;
  return (
    <>
      <Heading
        title="Customers"
        about={
          index === undefined
            ? 'Search above, or browse them all.'
            : printable(`Whose ${index} begins with “${prefix ?? ''}”`)
        }
      >
        <Share path={path} tables={{ customers }} {...listing(index, prefix)} />
      </Heading>
      <Progress of={list} />
      {customers?.length === 0 && !isAll && <Empty title="No more customers" />}
      {customers?.length === 0 && isAll && (
        <Empty title="No customers yet">
          <p>A customer begins with its first event.</p>
          <Snippet
            label="Add one"
            text={commandFor(session, {
              name: 'append',
              operands: ['alice', 'registered', '{"name":"Alice"}'],
            })}
          />
          <Snippet
            label="Or add sample data"
            text={commandFor(session, { name: 'generate', options: { customers: 1000, send: true } })}
          />
          <button type="button" onClick={list.reload}>
            Look again
          </button>
        </Empty>
      )}
      <CustomerTable customers={customers} hasMatches={index !== undefined} />
      <Pager
        current={page}
        next={nextPageToken}
        linkOf={(page) => linkTo('customers', '', { index, prefix, page })}
      />
    </>
  );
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
  if (customers.length === 0) return null;
  const match = ({ index = 'id', customerId, key = customerId }: FoundCustomer) => (
    <>
      <span class="badge">{index}</span> {printable(rawText(key))}
    </>
  );
  return (
    <div class="card people">
      <Table
        rows={customers}
        keyOf={({ customerId, key }) => rawText([customerId, key])}
        columns={{
          Customer: (customer) => <Person customer={customer} />,
          ...(hasMatches && { 'Found by': match }),
          Email: ({ state }) => profileText(state, 'email'),
          Revision: ({ revision }) => revision,
          'Last change': ({ recordedAt }) => recordedAt && timeText(recordedAt),
        }}
      />
    </div>
  );
}

function Person({ customer }: { customer: FoundCustomer }) {
  const id = printable(customer.customerId);
  const name = profileText(customer.state, 'name');
  const initials = (name ?? id).split(' ', 2).map(([first]) => first);
  return (
    <a class="person" href={customerLink(customer)}>
      <span class="avatar" style={hueOf(id)} aria-hidden="true">
        {initials}
      </span>
      <span>
        <strong>{name ?? id}</strong>
        {name !== undefined && <small>{id}</small>}
      </span>
    </a>
  );
}
