/**
 * Keeps what the user has typed but not saved, so that it outlives its view.
 *
 * - Drafts belong to one user in one tab. A sign-out, or another user's sign-in, drops them all.
 * - A draft is also in `sessionStorage`, so it outlives a reload.
 * - A personal draft may hold a person's data, which a browser must not keep on its disk. It is stored only while the tab
 *   visits the sign-in provider.
 */
import { useLayoutEffect, useState } from 'preact/hooks';

const DRAFTS_ITEM = 'ringfold-drafts';
const DRAFTS_CHANGED = 'drafts-changed';
/** Past this limit, the draft that was edited longest ago is dropped. */
const DRAFTS_MAX = 100;

/** Begins with what the draft is about: a customer's id, or a segment's name. */
export type DraftKey = readonly [subject: string, ...more: string[]];

interface Entry {
  readonly kind: string;
  readonly key: DraftKey;
  readonly draft: unknown;
  readonly isPersonal: boolean;
}

/** The user who was signed in last. Undefined after a sign-out, when nothing is kept. */
let owner: string | undefined;
let entries: readonly Entry[] = [];

/** The drafts of one kind. */
export class Drafts<Draft> {
  readonly #kind: string;
  readonly #isPersonal: (draft: Draft) => boolean;

  /** @param isPersonal Default: every draft is. */
  constructor(kind: string, isPersonal: (draft: Draft) => boolean = () => true) {
    this.#kind = kind;
    this.#isPersonal = isPersonal;
  }

  get(key: DraftKey): Draft | undefined {
    return this.#entryAt(key)?.draft as Draft | undefined;
  }

  set(key: DraftKey, draft: Draft): void {
    const entry = { kind: this.#kind, key, draft, isPersonal: this.#isPersonal(draft) };
    keep([...this.#without(key), entry].slice(-DRAFTS_MAX));
  }

  delete(key: DraftKey): void {
    keep(this.#without(key));
  }

  all(): { key: DraftKey; draft: Draft }[] {
    return entries.flatMap(({ kind, key, draft }) =>
      kind === this.#kind ? { key, draft: draft as Draft } : [],
    );
  }

  #entryAt(key: DraftKey): Entry | undefined {
    return entries.find((one) => one.kind === this.#kind && JSON.stringify(one.key) === JSON.stringify(key));
  }

  #without(key: DraftKey): Entry[] {
    const entry = this.#entryAt(key);
    return entries.filter((one) => one !== entry);
  }
}

/** Draws the component again whenever a draft changes. */
export function useDraftChanges(): void {
  const [, setShown] = useState(entries);
  useLayoutEffect(() => {
    const update = () => setShown(entries);
    addEventListener(DRAFTS_CHANGED, update);
    return () => removeEventListener(DRAFTS_CHANGED, update);
  }, []);
}

/** Call it once, when the page loads. */
export function restoreDrafts(): void {
  ({ owner, entries = [] } = JSON.parse(sessionStorage.getItem(DRAFTS_ITEM) ?? '{}'));
  // The event also comes when Back returns from the provider without loading the page again.
  addEventListener('pageshow', () => keep(entries));
}

/** Call it when a user is signed in. It drops the drafts of any other. */
export function openDrafts(user: string): void {
  if (user === owner) return;
  owner = user;
  keep([]);
}

/** Call it just before the tab leaves for the sign-in provider. */
export function storeAllDrafts(): void {
  store(entries);
}

export function dropAllDrafts(): void {
  keep([]);
  owner = undefined;
}

function keep(changed: readonly Entry[]): void {
  if (owner === undefined) return;
  entries = changed;
  store(entries.filter(({ isPersonal }) => !isPersonal));
  dispatchEvent(new Event(DRAFTS_CHANGED));
}

function store(stored: readonly Entry[]): void {
  if (stored.length === 0) sessionStorage.removeItem(DRAFTS_ITEM);
  else sessionStorage.setItem(DRAFTS_ITEM, JSON.stringify({ owner, entries: stored }));
}
