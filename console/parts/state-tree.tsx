import { useState } from 'preact/hooks';
import {
  childNames,
  childOf,
  type Field,
  fieldLabel,
  fieldText,
  pathText,
  printable,
  rawText,
  shorten,
} from '../format.js';

/** Members of one object that are shown before a click asks for more. */
const MEMBERS_AT_ONCE_MAX = 50;
const TEXT_LENGTH_MAX = 500;

interface TreeProps {
  field: Field;
  /** The same place one revision earlier. Undefined: no changes are marked. */
  before: Field | undefined;
  showsOnlyChanges: boolean;
  /** The path whose events are shown. */
  chosen: string | undefined;
  onChoose(path: string): void;
}

export function StateTree(props: TreeProps) {
  if (isHidden(props)) return <p class="remark">This event changed nothing.</p>;
  return (
    <div class="state">{namesOf(props).length === 0 ? <Leaf {...props} /> : <Members {...props} />}</div>
  );
}

function differ(one: Field, other: Field): boolean {
  return JSON.stringify(one.value) !== JSON.stringify(other.value);
}

function isHidden({ field, before, showsOnlyChanges }: TreeProps): boolean {
  return showsOnlyChanges && before !== undefined && !differ(before, field);
}

function isBlank(value: unknown): boolean {
  return value == null || (typeof value === 'object' && Object.keys(value).length === 0);
}

/** Includes the members that the last event removed. */
function namesOf({ field, before }: TreeProps): string[] {
  const names = childNames(field);
  if (before === undefined || (names.length === 0 && !isBlank(field.value))) return names;
  return [...new Set([...names, ...childNames(before)])];
}

function Members(props: TreeProps) {
  const [shown, setShown] = useState(MEMBERS_AT_ONCE_MAX);
  const propsOf = (name: string) => ({
    ...props,
    field: childOf(props.field, name),
    before: props.before && childOf(props.before, name),
  });
  const names = namesOf(props).filter((name) => !isHidden(propsOf(name)));
  return (
    <>
      {names.slice(0, shown).map((name) => {
        const member = propsOf(name);
        if (namesOf(member).length === 0) return <Leaf key={name} {...member} />;
        return (
          <details key={name} open>
            <summary>{fieldLabel(member.field)}</summary>
            <div>
              <Members {...member} />
            </div>
          </details>
        );
      })}
      {names.length > shown && (
        <button type="button" class="link" onClick={() => setShown(2 * shown)}>
          Show more ({names.length - shown} left)
        </button>
      )}
    </>
  );
}

function Leaf({ field, before, chosen, onChoose }: TreeProps) {
  const path = pathText(field.path);
  const isChanged = before !== undefined && differ(before, field);
  const text = isBlank(field.value) ? (
    <span class="muted">–</span>
  ) : (
    shorten(fieldText(field), TEXT_LENGTH_MAX)
  );
  return (
    <button
      type="button"
      class={isChanged ? 'leaf changed' : 'leaf'}
      aria-pressed={path === chosen}
      title={printable(shorten(`${path} = ${rawText(field.value)}`, TEXT_LENGTH_MAX))}
      onClick={() => onChoose(path)}
    >
      <span class="muted">{fieldLabel(field)}</span>
      <span>
        {isChanged && !isBlank(before.value) && (
          <>
            <del>{shorten(fieldText(before), TEXT_LENGTH_MAX)}</del>{' '}
          </>
        )}
        {isChanged ? <ins>{text}</ins> : text}
      </span>
    </button>
  );
}
