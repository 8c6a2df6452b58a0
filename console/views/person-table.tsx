import { type Order, SUM_BY_SORT } from '../../src/features/directory/sort-order.js';
import { shorten } from '../../src/lib/text/shorten.js';
import type { ListedPerson } from '../api.js';
import { printable } from '../format.js';
import { PersonLink } from '../parts/person-link.js';
import type { Query } from '../route.js';
import type { Column } from './person-columns.js';

export function isByAmount({ sort }: Order): boolean {
  return sort in SUM_BY_SORT;
}

interface PersonTableProps {
  persons: readonly ListedPerson[];
  columns: readonly Column[];
  /** Absent: the list has one order only. */
  sorting?: { order: Order; link(change: Query): string };
}

export function PersonTable({ persons, columns, sorting }: PersonTableProps) {
  const currency = sorting && isByAmount(sorting.order) ? sorting.order.currency : undefined;
  return (
    <div class="people person-list table" style={{ '--columns': columns.length }}>
      <table>
        <thead>
          <tr>
            <th scope="col">Customer</th>
            {columns.map((column) => (
              <Head key={column.key} column={column} sorting={sorting} />
            ))}
          </tr>
        </thead>
        <tbody>
          {persons.map((person) => (
            <tr key={person.id}>
              <td>
                <Who person={person} />
              </td>
              {columns.map(({ key, kind, title, cell }) => (
                <td key={key} class={kind} data-label={title}>
                  {cell(person, currency)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Head({ column, sorting }: Pick<PersonTableProps, 'sorting'> & { column: Column }) {
  const { kind, sort, title, meaning } = column;
  if (sort === undefined || sorting === undefined)
    return (
      <th scope="col" class={kind} title={meaning}>
        {title}
      </th>
    );
  const { order, link } = sorting;
  const isSorted = sort === order.sort;
  const direction = order.descending ? 'descending' : 'ascending';
  return (
    <th scope="col" class={kind} aria-sort={isSorted ? direction : undefined}>
      <a href={link({ sort, ascending: (isSorted && order.descending) || undefined })} title={meaning}>
        {title}
      </a>
    </th>
  );
}

/** The rest of a generated id tells the reader nothing. */
const ANONYMOUS_ID_LENGTH_MAX = 14;

function Who({ person: { id, name, customerIds, anonymous, unreadable } }: { person: ListedPerson }) {
  const title = name === undefined && anonymous ? 'Anonymous visitor' : name && printable(name);
  const remarks = [
    title !== undefined && printable(anonymous ? shorten(id, ANONYMOUS_ID_LENGTH_MAX) : id),
    customerIds.length > 1 && `${customerIds.length} linked customers`,
    unreadable && 'cannot be read',
  ];
  return (
    <PersonLink customer={{ customerId: id, aggregate: 'customer' }} name={title}>
      {remarks.filter(Boolean).join(' · ')}
    </PersonLink>
  );
}
