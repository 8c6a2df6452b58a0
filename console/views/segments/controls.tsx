/** The fields of which the builder makes its sentences. */

import { useId } from 'preact/hooks';
import { printable } from '../../format.js';
import type { Choice, Choices } from './choices.js';
import { TIME_UNITS } from './times.js';

const OFFERED_TIME_UNITS = ['d', 'h'];

interface ControlProps<Value> {
  label: string;
  value: Value;
  onChange(value: Value): void;
}

export function Select<Value extends string>({
  options,
  label,
  value,
  onChange,
}: ControlProps<Value> & { options: readonly (readonly [value: Value, text: string])[] }) {
  return (
    <select
      aria-label={label}
      value={value}
      onChange={({ currentTarget }) => onChange(currentTarget.value as Value)}
    >
      {options.map(([option, text]) => (
        <option key={option} value={option}>
          {printable(text)}
        </option>
      ))}
    </select>
  );
}

interface InputProps extends ControlProps<string> {
  type?: 'text' | 'number' | 'date';
  examples?: readonly string[];
  placeholder?: string;
  isShort?: boolean;
}

export function Input({
  label,
  value,
  onChange,
  type = 'text',
  examples = [],
  placeholder,
  isShort,
}: InputProps) {
  const listId = useId();
  return (
    <>
      <input
        {...{ type: type as 'text', value, placeholder }}
        class={isShort ? 'short' : undefined}
        aria-label={label}
        step={type === 'number' ? 'any' : undefined}
        list={examples.length > 0 ? listId : undefined}
        autocomplete="off"
        autocapitalize="off"
        required
        onInput={({ currentTarget }) => onChange(currentTarget.value)}
      />
      <datalist id={listId}>
        {examples.map((example) => (
          <option key={example} value={example} />
        ))}
      </datalist>
    </>
  );
}

export function Currency({
  choices,
  value,
  onChange,
}: Omit<ControlProps<string>, 'label'> & { choices: Choices }) {
  return (
    <Input
      label="Currency"
      isShort
      examples={choices.currencies}
      value={value}
      onChange={(code) => onChange(code.toUpperCase())}
    />
  );
}

/** A field of an event. If the model does not list it, its path is typed. */
export function FieldChoice({ fields, ...props }: ControlProps<string> & { fields: readonly Choice[] }) {
  if (!fields.some(({ path }) => path === props.value))
    return <Input {...props} placeholder="name of the field" />;
  return <Select {...props} options={fields.map(({ path, label }) => [path, label])} />;
}

export function Duration({ value, onChange }: Omit<ControlProps<{ text: string; unit: string }>, 'label'>) {
  return (
    <>
      <Input
        label="Length of time"
        type="number"
        isShort
        value={value.text}
        onChange={(text) => onChange({ ...value, text })}
      />
      <Select
        label="Unit of time"
        options={[...new Set([...OFFERED_TIME_UNITS, value.unit])].map((unit) => [
          unit,
          `${TIME_UNITS[unit]}s`,
        ])}
        value={value.unit}
        onChange={(unit) => onChange({ ...value, unit })}
      />
    </>
  );
}

export function RemoveButton({ label, onClick }: { label: string; onClick(): void }) {
  return (
    <button type="button" class="remove" aria-label={label} title={label} onClick={onClick}>
      ×
    </button>
  );
}
