import { useState } from 'preact/hooks';
import type { RecordedEvent } from '../api.js';
import {
  currencyOf,
  type Field,
  fieldLabel,
  fieldText,
  hueOf,
  leavesOf,
  pathText,
  printable,
  rawText,
  shorten,
} from '../format.js';
import { Dialog } from './dialog.js';
import { Snippet } from './share.js';

const FIELDS_MAX = 8;
const TEXT_LENGTH_MAX = 120;
const ITEMS_MAX = 3;
const ITEM_NAME_LENGTH_MAX = 40;

/** Related types, such as `order-placed` and `order-cancelled`, share a colour. */
export function EventType({ type }: { type: string }) {
  return (
    <span class="type" style={hueOf(type.split('-')[0]!)}>
      {printable(type)}
    </span>
  );
}

/** The data of an event at a glance. With `onChoose`, each value is a button. */
export function EventFields({
  event,
  onChoose,
}: {
  event: Pick<RecordedEvent, 'data' | 'actor' | 'imported'>;
  onChoose?(field: Field): void;
}) {
  const items = itemsText(event.data);
  const all = rawText(event.data) === '{}' ? [] : leavesOf({ path: ['data'], value: event.data });
  const leaves = items === undefined ? all : all.filter(({ path }) => path[1] !== 'items');
  const amounts = new Set(leaves.filter(currencyOf).map(({ parent }) => parent));
  const fields = leaves.filter(({ path, parent }) => path.at(-1) !== 'currency' || !amounts.has(parent));
  const actor = event.actor === undefined ? [] : [{ path: ['actor'], value: event.actor }];
  return (
    <div class="fields">
      {[...fields.slice(0, FIELDS_MAX), ...actor].map((field) => {
        const text = shorten(fieldText(field), TEXT_LENGTH_MAX);
        return (
          <span key={pathText(field.path)}>
            {pathText(field.path) !== 'data' && (
              <span class="muted">{shorten(labelOf(field), TEXT_LENGTH_MAX)} </span>
            )}
            {onChoose === undefined ? (
              <bdi>{text}</bdi>
            ) : (
              <button
                type="button"
                class="value"
                title="Show only events with this value"
                onClick={() => onChoose(field)}
              >
                {text}
              </button>
            )}
          </span>
        );
      })}
      {items !== undefined && (
        <span>
          <span class="muted">items</span> <bdi>{items}</bdi>
        </span>
      )}
      {fields.length > FIELDS_MAX && <span class="muted">and {fields.length - FIELDS_MAX} more</span>}
      {event.imported && <span class="muted">imported</span>}
    </div>
  );
}

/** `2 × Kettle, 1 × Sieve`, if the data has the items of an order. */
function itemsText(data: unknown): string | undefined {
  const { items } = Object(data);
  if (!Array.isArray(items) || items.length === 0) return undefined;
  if (!items.every((item) => typeof item?.quantity === 'number')) return undefined;
  const texts = items.slice(0, ITEMS_MAX).map(({ quantity, name, sku }) => {
    const label = shorten(printable(rawText(name ?? sku ?? 'item')), ITEM_NAME_LENGTH_MAX);
    return `${quantity} × ${label}`;
  });
  return texts.join(', ') + (items.length > ITEMS_MAX ? ` and ${items.length - ITEMS_MAX} more` : '');
}

/** A nested field has its whole path, such as `company.name`, but without the positions in lists. */
function labelOf(field: Field): string {
  const { path, parent } = field;
  if (path[0] === 'actor') return 'by';
  const outer = path.slice(1, -1).filter((name) => !/^\d+$/.test(name));
  const isAmount = path.length > 2 && path.at(-1) === 'amountMinor' && currencyOf(field) !== undefined;
  const own = outer.length > 0 && (isAmount || Array.isArray(parent)) ? [] : [fieldLabel(field)];
  return [...outer.map(printable), ...own].join('.');
}

export function JsonButton({ title, value }: { title: string; value: unknown }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="link" aria-label={`${title} as JSON`} onClick={() => setOpen(true)}>
        JSON
      </button>
      {isOpen && (
        <Dialog title={title} onClose={() => setOpen(false)}>
          <Snippet
            label="JSON"
            text={JSON.stringify(value, undefined, 2).split('\n').map(printable).join('\n')}
          />
        </Dialog>
      )}
    </>
  );
}
