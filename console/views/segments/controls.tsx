/** The fields of which the builder makes its sentences. */
import { useId } from 'preact/hooks';
import { printable } from '../../format.js';
import type { Choice, Choices } from './choices.js';
import { operatorWords } from './condition-words.js';
import type { Operator, Test } from './draft.js';
import type { Kind } from './operands.js';

const ORDERED: Operator[] = ['gte', 'gt', 'lte', 'lt', 'eq', 'ne'];
const PRESENCE: Operator[] = ['exists', 'missing'];
const OPERATORS_BY_KIND: Record<Kind, Operator[]> = {
  number: ORDERED,
  money: ORDERED,
  date: ['gte', 'lt', ...PRESENCE],
  text: ['eq', 'ne', 'in', 'contains', 'lacks', ...PRESENCE],
  boolean: ['eq'],
  list: ['contains', 'lacks'],
  any: [...ORDERED, 'in', 'contains', 'lacks', ...PRESENCE],
};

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

interface TestProps {
  test: Test;
  examples?: readonly string[];
  /** Only a whole condition can be negated, so only its single test can say “does not contain”. */
  mayNegate?: boolean;
  onChange(test: Test): void;
}

export function TestFields({ test, examples, mayNegate, onChange }: TestProps) {
  const { operator, kind, text } = test;
  const offered = OPERATORS_BY_KIND[kind].filter((one) => one !== 'lacks' || mayNegate);
  const operators = offered.includes(operator) ? offered : [...offered, operator];
  const operand = { value: text, onChange: (typed: string) => onChange({ ...test, text: typed }) };
  const type =
    operator === 'in'
      ? 'text'
      : kind === 'date'
        ? 'date'
        : kind === 'money' || kind === 'number'
          ? 'number'
          : 'text';
  const label = kind === 'money' ? 'Amount' : 'Value';
  return (
    <>
      <Select
        label="Comparison"
        options={operators.map((one) => [one, operatorWords(one, kind)])}
        value={operator}
        onChange={(chosen) => onChange({ ...test, operator: chosen })}
      />
      {kind === 'boolean' && operator === 'eq' ? (
        <Select
          label={label}
          options={[
            ['true', 'yes'],
            ['false', 'no'],
          ]}
          {...operand}
        />
      ) : (
        !PRESENCE.includes(operator) && (
          <Input
            {...{ label, type, examples, ...operand }}
            isShort={type === 'number'}
            placeholder={operator === 'in' ? 'one, another' : undefined}
          />
        )
      )}
    </>
  );
}

/** Several tests come only from a condition that was written by hand. */
export function TestList({
  tests,
  examples,
  mayNegate,
  onChange,
}: Pick<TestProps, 'examples' | 'mayNegate'> & { tests: readonly Test[]; onChange(tests: Test[]): void }) {
  return (
    <>
      {tests.map((test, at) => (
        <>
          {at > 0 && <span>and</span>}
          <TestFields
            {...{ test, examples }}
            mayNegate={mayNegate && tests.length === 1}
            onChange={(changed) => onChange(tests.with(at, changed))}
          />
        </>
      ))}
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
