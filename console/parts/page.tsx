/** What the views are made of. */
import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { sentence } from '../format.js';
import type { Resource } from '../resource.js';

interface Titled {
  title: string;
  children?: ComponentChildren;
}

export function Heading({ title, about, children }: Titled & { about?: ComponentChildren }) {
  useEffect(() => {
    document.title = `${title} · Ringfold`;
  }, [title]);
  return (
    <div class="heading">
      <div>
        <h1>{title}</h1>
        <p class="muted">{about}</p>
      </div>
      <div class="row">{children}</div>
    </div>
  );
}

export function Card({ title, aside, children }: Titled & { aside?: ComponentChildren }) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        <div class="row muted">{aside}</div>
      </header>
      {children}
    </section>
  );
}

export function Empty({ title, children }: Titled) {
  return (
    <div class="card empty">
      <h2>{title}</h2>
      {children}
    </div>
  );
}

/** Shows the parts of a message that are in backticks as code. */
export function withCode(text: string) {
  return text.split('`').map((part, at) => (at % 2 === 0 ? part : <code key={part}>{part}</code>));
}

export function Failure({ error }: { error: Pick<Error, 'message'> | undefined }) {
  return error === undefined ? null : (
    <p class="notice problem" role="alert">
      {sentence(error.message)}
    </p>
  );
}

/** Shows that a resource is loading for the first time, or why it failed. */
export function Progress({ of: { error, value, reload } }: { of: Resource<unknown> }) {
  if (error === undefined)
    return value === undefined ? (
      <p class="loading" role="status">
        Loading…
      </p>
    ) : null;
  return (
    <div class="notice problem spread" role="alert">
      <span>
        {sentence(error.message)} {value !== undefined && 'What you see may be out of date.'}
      </span>
      <button type="button" onClick={reload}>
        Try again
      </button>
    </div>
  );
}

export function Figures({ of }: { of: Record<string, string> }) {
  return (
    <dl class="figures">
      {Object.entries(of).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function Tabs({
  label,
  names,
  current,
  linkOf,
}: {
  label: string;
  names: readonly string[];
  current: string;
  linkOf(name: string): string;
}) {
  return (
    <nav class="tabs" aria-label={label}>
      {names.map((name) => (
        <a key={name} href={linkOf(name)} aria-current={name === current ? 'page' : undefined}>
          {name}
        </a>
      ))}
    </nav>
  );
}

interface TableProps<Row> {
  rows: readonly Row[];
  keyOf(row: Row): string;
  /** By heading. */
  columns: Record<string, (row: Row) => ComponentChildren>;
}

/** On a phone each row becomes a block, whose cells carry their headings. */
export function Table<Row>({ rows, keyOf, columns }: TableProps<Row>) {
  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            {Object.keys(columns).map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf(row)}>
              {Object.entries(columns).map(([name, cell]) => (
                <td key={name} data-label={name}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
