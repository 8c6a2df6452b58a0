import { type Choices, choiceAt, choicesFor } from './choices.js';
import { Currency, Duration, FieldChoice, RemoveButton, Select } from './controls.js';
import { currencyPaths, type EventDraft, newTest, type Test } from './draft.js';
import { TestFields, TestList } from './test-fields.js';

interface EventProps {
  draft: EventDraft;
  choices: Choices;
  onChange(draft: EventDraft): void;
}

function fieldsOf({ draft: { aggregate, type }, choices }: EventProps) {
  return choicesFor(choices, aggregate)?.events.get(type) ?? [];
}

/** Follows the choice of the event's type: how often, when, and with which data. */
export function EventCondition(props: EventProps) {
  const { draft, choices, onChange } = props;
  const { filters, currency } = draft;
  const fields = fieldsOf(props);
  const filterAt = (path: string, test?: Test) => {
    const choice = choiceAt(fields, path);
    // A path that is being typed keeps its comparison.
    const isKept = test !== undefined && (test.kind === choice.kind || !fields.includes(choice));
    return { path, test: isKept ? test : newTest(choice) };
  };
  const setFilters = (changed: EventDraft['filters']) => onChange({ ...draft, filters: changed });
  // An amount of the sum comes first, so the one field for the currency stands beside it.
  const firstAmountAt =
    currencyPaths({ ...draft, filters: [] }).length > 0
      ? -1
      : filters.findIndex(({ test }) => test.kind === 'money');
  const currencyField = (
    <Currency
      choices={choices}
      value={currency}
      onChange={(code) => onChange({ ...draft, currency: code })}
    />
  );
  return (
    <>
      <Measure {...props} />
      {draft.tests.some(({ kind }) => kind === 'money') && currencyField}
      <TimeWindow {...props} />
      {filters.map(({ path, test }, at) => (
        <div key={at} class="sentence filter-line">
          <span>{at === 0 ? 'where' : 'and'}</span>
          <FieldChoice
            label="Field"
            fields={fields}
            value={path}
            onChange={(chosen) => setFilters(filters.with(at, filterAt(chosen, test)))}
          />
          <TestFields
            test={test}
            choice={choiceAt(fields, path)}
            onChange={(changed) => setFilters(filters.with(at, { path, test: changed }))}
          />
          {test.kind === 'money' && (at === firstAmountAt ? currencyField : <span>{currency}</span>)}
          <RemoveButton label="Remove filter" onClick={() => setFilters(filters.toSpliced(at, 1))} />
        </div>
      ))}
      <button
        type="button"
        class="link"
        onClick={() => setFilters([...filters, filterAt(fields[0]?.path ?? '')])}
      >
        Add filter
      </button>
    </>
  );
}

function Measure(props: EventProps) {
  const { draft, onChange } = props;
  const { isNegated, sum, tests } = draft;
  const fields = fieldsOf(props);
  const numbers = fields.filter(({ kind }) => kind === 'number' || kind === 'money');
  const sumOf = (path: string) => {
    const kind = choiceAt(numbers, path).kind === 'money' ? 'money' : 'number';
    return { sum: path, tests: [newTest({ kind })] };
  };
  const measures = {
    some: { sum: undefined, tests: [] },
    none: { sum: undefined, tests: [] },
    count: { sum: undefined, tests: [newTest({ kind: 'number' })] },
    sum: sumOf((numbers.find(({ kind }) => kind === 'money') ?? numbers[0])?.path ?? ''),
  };
  const compared = sum === undefined ? 'count' : 'sum';
  const mayHaveSum = numbers.length > 0 || fields.length === 0 || sum !== undefined;
  return (
    <>
      {isNegated && tests.length > 0 && <strong>not true:</strong>}
      <Select<keyof typeof measures>
        label="How often"
        options={[
          ['some', 'happened'],
          ['none', 'did not happen'],
          ['count', 'number of times'],
          ...(mayHaveSum ? [['sum', 'sum of'] as const] : []),
        ]}
        value={tests.length > 0 ? compared : isNegated ? 'none' : 'some'}
        onChange={(measure) => onChange({ ...draft, ...measures[measure], isNegated: measure === 'none' })}
      />
      {sum !== undefined && (
        <FieldChoice
          label="Field to sum"
          fields={numbers}
          value={sum}
          onChange={(path) => onChange({ ...draft, ...sumOf(path) })}
        />
      )}
      <TestList tests={tests} onChange={(changed) => onChange({ ...draft, tests: changed })} />
    </>
  );
}

export function TimeWindow<Edited extends Pick<EventDraft, 'within'>>({
  draft,
  onChange,
}: {
  draft: Edited;
  onChange(draft: Edited): void;
}) {
  const { within } = draft;
  const setWithin = (changed: EventDraft['within']) => onChange({ ...draft, within: changed });
  return (
    <>
      <Select
        label="When"
        options={[
          ['ever', 'at any time'],
          ['within', 'in the last'],
        ]}
        value={within ? 'within' : 'ever'}
        onChange={(when) => setWithin(when === 'ever' ? undefined : { text: '30', unit: 'd' })}
      />
      {within && <Duration value={within} onChange={setWithin} />}
    </>
  );
}
