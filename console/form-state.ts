/** The state of a form in a dialog. With a key it is a draft, so it outlives the dialog, its view and the sign-in. */
import { useState } from 'preact/hooks';
import { type DraftKey, Drafts, useDraftChanges } from './drafts.js';

/** One request, and the key that makes its repeat harmless. */
export interface Attempt {
  readonly request: string;
  readonly key: string;
}

export interface FormState {
  /** Undefined: the dialog is closed. */
  readonly openedAtMs?: number;
  /** By name. Only the edited fields are here, so a draft undoes nobody's change to the others. */
  readonly typed?: Readonly<Record<string, string>>;
  /** While a request runs: the `timeOrigin` of the page that waits for it. A page that is loaded later does not. */
  readonly sentFrom?: number;
  /** An append whose answer is missing. */
  readonly attempt?: Attempt;
  readonly failure?: FormFailure;
}

export interface FormFailure {
  readonly message: string;
  /** The name of the field that shows it. Undefined: it concerns the whole form. */
  readonly field?: string;
  /** The form's name, and the link to its page. */
  readonly label: string;
  readonly link: string;
}

/** By the customer's id and the form's name. */
export const formDrafts = new Drafts<FormState>('form');

/** The functions also work after the component is gone, when a late answer comes. */
export function useFormState(key: DraftKey | undefined) {
  const [own, setOwn] = useState<FormState>({});
  useDraftChanges();
  return {
    state: key === undefined ? own : (formDrafts.get(key) ?? {}),
    change(changes: FormState): void {
      if (key === undefined) setOwn((last) => ({ ...last, ...changes }));
      else changeFormDraft(key, changes);
    },
    discard: () => (key === undefined ? setOwn({}) : formDrafts.delete(key)),
  };
}

export function changeFormDraft(key: DraftKey, changes: FormState): void {
  formDrafts.set(key, { ...formDrafts.get(key), ...changes });
}

/** What was typed about an erased customer must go too. */
export function dropFormDrafts(customerIds: readonly string[]): void {
  for (const { key } of formDrafts.all()) if (customerIds.includes(key[0])) formDrafts.delete(key);
}
