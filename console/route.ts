/** The state of a view is in the fragment of the URL: `#/customers/ana?at=3`. */
import { useLayoutEffect, useState } from 'preact/hooks';

export type Query = Record<string, string | number | boolean | readonly string[] | undefined>;

export interface Route {
  /** Empty: the link names none. */
  readonly view: string;
  /** Such as the customer's id. Empty: none. */
  readonly subject: string;
  readonly query: URLSearchParams;
}

export function withQuery(path: string, query: Query = {}): string {
  const pairs = Object.entries(query).flatMap(([name, value = []]) =>
    [value].flat().map((one) => [name, String(one)]),
  );
  return pairs.length === 0 ? path : `${path}?${new URLSearchParams(pairs)}`;
}

export function linkTo(view: string, subject = '', query?: Query): string {
  return withQuery(`#/${view}${subject && `/${encodeURIComponent(subject)}`}`, query);
}

/** Opens the page of the customer's person. */
export function customerLink({ customerId }: { customerId: string }): string {
  return linkTo('customers', customerId);
}

/** Opens one stream, with the slider. */
export function historyLink(
  { customerId, aggregate }: { customerId: string; aggregate: string },
  query?: Query,
): string {
  return linkTo('customers', customerId, { aggregate, ...query });
}

/** Links that people have saved may name a revision or a value, but no aggregate. */
export function isHistory({ query }: Route): boolean {
  return ['aggregate', 'at', 'why'].some((name) => query.has(name));
}

/** @param state stays with this step of the history, also through a reload */
export function navigate(link: string, state: object | null = null): void {
  history.pushState(state, '', link);
  dispatchEvent(new Event('hashchange'));
}

/** Like `navigate`, without a step in the history. */
export function replaceRoute(link: string): void {
  history.replaceState(null, '', link);
  dispatchEvent(new Event('hashchange'));
}

export function useRoute(): Route {
  const [route, setRoute] = useState(currentRoute);
  useLayoutEffect(() => {
    const update = () => setRoute(currentRoute());
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return route;
}

function currentRoute(): Route {
  const [, view = '', subject = '', query] = /^#\/([^/?]+)\/?([^?]*)(.*)/.exec(location.hash) ?? [];
  return { view, subject: decoded(subject), query: new URLSearchParams(query) };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
