/** The fields for one comparison: its operator and its operand. */
import type { Choice } from './choices.js';
import { operatorWords } from './condition-words.js';
import { Duration, Input, Select } from './controls.js';
import { newTest, type Operator, type Test, withOperator } from './draft.js';
import { isTimeKind, type Kind } from './operands.js';
import { isSpan, NAMED_TIMES, offsetIn, timeWords } from './times.js';

const ORDERED: Operator[] = ['gte', 'gt', 'lte', 'lt', 'eq', 'ne'];
const PRESENCE: Operator[] = ['exists', 'missing'];
const TIMED: Operator[] = ['last', 'next', 'ago', 'ahead', ...ORDERED, ...PRESENCE];
const OPERATORS_BY_KIND: Record<Kind, Operator[]> = {
  number: ORDERED,
  money: ORDERED,
  date: TIMED,
  time: TIMED,
  text: ['eq', 'ne', 'in', 'contains', 'lacks', ...PRESENCE],
  boolean: ['eq'],
  list: ['contains', 'lacks'],
  any: [...ORDERED, 'in', 'contains', 'lacks', ...PRESENCE],
};
/** What a stored value may mean: a text may hold an amount or a date, and a number a Unix time. */
const MEANINGS: Partial<Record<Kind, Kind[]>> = {
  text: ['text', 'number', 'time'],
  number: ['number', 'time'],
  time: ['text', 'time'],
  date: ['time'],
  any: ['text', 'number', 'time'],
};
const OFFSET_FORMS = ['today-#d', 'today+#d', 'now-#h', 'now+#h'];

interface TestProps {
  test: Test;
  /** The compared field. Undefined for a count or a sum. */
  choice?: Choice;
  /** Only a whole condition can be negated, so only its single test can say “does not contain”. */
  mayNegate?: boolean;
  /** Offers “is set” and “is not set” for every kind of value. */
  mayBeMissing?: boolean;
  onChange(test: Test): void;
}

export function TestFields(props: TestProps) {
  const { test, choice, mayNegate, mayBeMissing, onChange } = props;
  const { operator, kind } = test;
  const offered = OPERATORS_BY_KIND[kind].filter((one) => one !== 'lacks' || mayNegate);
  const operators = [...new Set([...offered, ...(mayBeMissing ? PRESENCE : []), operator])];
  const meanings = (choice && !choice.hasOneMeaning && MEANINGS[choice.kind]) || [];
  const others = meanings.filter((one) => one !== (isTimeKind(kind) ? 'time' : kind));
  const changed = (chosen: string) => {
    const meaning = others.find((one) => one === chosen);
    return meaning ? newTest({ kind: meaning }) : withOperator(test, chosen as Operator, choice?.kind);
  };
  return (
    <>
      <Select<string>
        label="Comparison"
        options={[
          ...operators.map(
            (one) => [one, operatorWords(one, one === operator ? kind : changed(one).kind)] as const,
          ),
          ...others.map((one) => [one, `compare as a ${one}…`] as const),
        ]}
        value={operator}
        onChange={(chosen) => onChange(changed(chosen))}
      />
      {!PRESENCE.includes(operator) && <Operand {...props} />}
    </>
  );
}

function Operand(props: TestProps) {
  const { test, choice, onChange } = props;
  const { operator, kind, text } = test;
  const setText = (typed: string) => onChange({ ...test, text: typed });
  if (isSpan(operator))
    return (
      <Duration
        value={{ text: text.slice(0, -1), unit: text.slice(-1) }}
        onChange={(duration) => setText(duration.text + duration.unit)}
      />
    );
  if (isTimeKind(kind) && operator !== 'in') return <TimeOperand {...props} />;
  if (kind === 'boolean' && operator === 'eq')
    return (
      <Select
        label="Value"
        options={[
          ['true', 'yes'],
          ['false', 'no'],
        ]}
        value={text}
        onChange={setText}
      />
    );
  const isNumber = operator !== 'in' && (kind === 'money' || kind === 'number');
  return (
    <Input
      label={kind === 'money' ? 'Amount' : 'Value'}
      type={isNumber ? 'number' : 'text'}
      examples={choice?.examples}
      isShort={isNumber}
      placeholder={operator === 'in' ? 'one, another' : undefined}
      value={text}
      onChange={setText}
    />
  );
}

function TimeOperand({ test, choice, onChange }: TestProps) {
  const { operator, kind, text } = test;
  const offset = offsetIn(text);
  const form = offset?.form ?? (NAMED_TIMES.includes(text) ? text : '');
  // Nothing stays equal to the present moment.
  const isOffered = (one: string) => !one.startsWith('now') || (operator !== 'eq' && operator !== 'ne');
  const forms = new Set(['', ...[...NAMED_TIMES, ...OFFSET_FORMS].filter(isOffered), form]);
  const choose = (chosen: string) => {
    if (chosen === 'typed') return onChange({ operator, kind: 'any', text: '' });
    onChange(
      withOperator({ ...test, text: chosen.replace('#', offset?.count ?? '7') }, operator, choice?.kind),
    );
  };
  return (
    <>
      {offset && (
        <Input
          label="Length of time"
          type="number"
          isShort
          value={offset.count}
          onChange={(count) => onChange({ ...test, text: form.replace('#', count) })}
        />
      )}
      <Select<string>
        label="Kind of time"
        options={[
          ...[...forms].map((one) => [one, timeWords(one) ?? 'the date'] as const),
          ['typed', 'another time…'],
        ]}
        value={form}
        onChange={choose}
      />
      {form === '' && (
        <Input
          label="Value"
          type="date"
          value={text}
          onChange={(date) => onChange({ ...test, text: date })}
        />
      )}
      {kind === 'time' && !form.startsWith('now') && <span class="muted">UTC</span>}
    </>
  );
}

/** Several tests come only from a condition that was written by hand. */
export function TestList({
  tests,
  mayNegate,
  onChange,
  ...props
}: Omit<TestProps, 'test' | 'onChange'> & { tests: readonly Test[]; onChange(tests: Test[]): void }) {
  return (
    <>
      {tests.map((test, at) => (
        <>
          {at > 0 && <span>and</span>}
          <TestFields
            {...props}
            test={test}
            mayNegate={mayNegate && tests.length === 1}
            onChange={(changed) => onChange(tests.with(at, changed))}
          />
        </>
      ))}
    </>
  );
}
