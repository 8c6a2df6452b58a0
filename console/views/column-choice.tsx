/** The user's choice of columns. The browser remembers it for all lists of persons. */
import { useState } from 'preact/hooks';
import type { ListedPerson } from '../api.js';
import { Dialog } from '../parts/dialog.js';
import { hasBuiltInCustomer, useSession } from '../session.js';
import { type ListFields, offeredColumns } from './person-columns.js';
import type { Survey } from './person-survey.js';

const COLUMNS_ITEM = 'ringfold-columns';

/** Whether to show a column, by its key. The data decides for all other columns. */
type Choices = Readonly<Record<string, boolean>>;

/** @param sortedKey a column that must be shown, because the user has sorted by it */
export function useColumns(
  list: { survey: Survey; persons: readonly ListedPerson[] } | undefined,
  fields: Omit<ListFields, 'hasTraits'>,
  sortedKey?: string,
) {
  const session = useSession();
  const [choices, setChoices] = useState(storedChoices);
  const hasTraits = hasBuiltInCustomer(session) && !session.rights?.masked;
  const chosenKeys = Object.keys(choices).filter((key) => choices[key]);
  const offered = list ? offeredColumns(list.survey, { ...fields, hasTraits }, list.persons, chosenKeys) : [];
  const shown = offered.filter(({ key, isDefault }) => key === sortedKey || (choices[key] ?? isDefault));
  const choose = (changed: Choices) => {
    setChoices(changed);
    localStorage.setItem(COLUMNS_ITEM, JSON.stringify(changed));
  };
  return { offered, shown, sortedKey, choices, choose };
}

function storedChoices(): Choices {
  try {
    return Object(JSON.parse(localStorage.getItem(COLUMNS_ITEM) ?? '{}'));
  } catch {
    return {};
  }
}

export function ColumnChoice({ offered, shown, sortedKey, choices, choose }: ReturnType<typeof useColumns>) {
  const [isOpen, setOpen] = useState(false);
  // A column without values is offered only while it is chosen, but must not vanish under the pointer.
  const [listed, setListed] = useState(offered);
  const open = () => {
    setListed(offered);
    setOpen(true);
  };
  if (offered.length === 0 && !isOpen) return null;
  return (
    <>
      <button type="button" onClick={open}>
        Columns
      </button>
      {isOpen && (
        <Dialog title="Columns" onClose={() => setOpen(false)}>
          <div class="choices column-choices">
            {listed.map(({ key, title, meaning }) => (
              <label key={key} title={meaning}>
                <input
                  type="checkbox"
                  checked={shown.some((column) => column.key === key)}
                  disabled={key === sortedKey}
                  onChange={({ currentTarget }) => choose({ ...choices, [key]: currentTarget.checked })}
                />
                <bdi>{title}</bdi>
              </label>
            ))}
          </div>
          <p class="spread">
            <span class="muted">This browser remembers your choice.</span>
            <button type="button" onClick={() => choose({})}>
              Reset
            </button>
          </p>
        </Dialog>
      )}
    </>
  );
}
