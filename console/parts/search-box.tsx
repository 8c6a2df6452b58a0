import { useLayoutEffect, useRef } from 'preact/hooks';
import { ask, type SearchResult } from '../api.js';
import { customerLink, linkTo, navigate, type Route, replaceRoute, withQuery } from '../route.js';

/** Typing shows the results in the list of customers. */
export function SearchBox({ route }: { route: Route }) {
  const input = useRef<HTMLInputElement>(null);
  const text = route.query.get('q') ?? '';
  useLayoutEffect(() => {
    const listener = (event: KeyboardEvent) => handleKey(event, input.current!);
    addEventListener('keydown', listener);
    return () => removeEventListener('keydown', listener);
  }, []);
  const search = (q: string) =>
    (text === '' ? navigate : replaceRoute)(linkTo('customers', '', { q: q || undefined }));
  // It asks by itself: after pasting, Enter comes before the list has its results. The list shows any failure.
  const openFirst = async (event: Event) => {
    event.preventDefault();
    const { hash } = location;
    if (text.trim() === '') return;
    let result: SearchResult | undefined;
    // The node waits for an index for a while before it answers, so this loop needs no pause.
    do result = await ask<SearchResult>(withQuery('search', { q: text.trim() })).catch(() => undefined);
    while (result?.customers.length === 0 && result.building.length > 0 && location.hash === hash);
    if (result?.customers[0] === undefined || location.hash !== hash) return;
    input.current?.blur();
    navigate(customerLink(result.customers[0]));
  };
  return (
    <form class="search" onSubmit={openFirst}>
      <input
        ref={input}
        type="search"
        aria-label="Search customers"
        placeholder="Name, email, phone, order or id"
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={text}
        onInput={(event) => search(event.currentTarget.value)}
      />
      {text === '' && <kbd>/</kbd>}
    </form>
  );
}

function handleKey(event: KeyboardEvent, input: HTMLInputElement): void {
  const target = event.target as HTMLElement;
  if (event.ctrlKey || event.metaKey || event.isComposing) return;
  if (event.key === '/' && target.closest('input:not([type=range]), dialog') === null) {
    event.preventDefault();
    input.focus();
    input.select();
  }
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  const stops = [input, ...document.querySelectorAll<HTMLElement>('a.person')];
  if (step === undefined || !stops.includes(target)) return;
  event.preventDefault();
  stops[stops.indexOf(target) + step]?.focus();
}
